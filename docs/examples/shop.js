// A shop. Each task has a wrong and a right form.
const { randomUUID } = require("node:crypto");
const { held, main, retry, table, transact } = require("./dynamo");

const shop = table("shop");

main({
  restock: {
    // The SDK repeats the call if its answer is lost.
    async wrong() {
      await shop.update("tea", "ADD stock :n", { ":n": 5 });
    },
    async right() {
      const values = { ":n": 5, ":id": "delivery-7", ":ids": new Set(["delivery-7"]) };
      await held(shop.update("tea", "ADD stock :n, deliveries :ids", values, "NOT contains(deliveries, :id)"));
    },
  },

  // Each run is a new sale.
  sell: {
    // Another sale can come between the read and the write.
    async wrong() {
      const tea = await shop.get("tea");
      if (tea.stock > 0) await shop.put({ ...tea, stock: tea.stock - 1 });
    },
    async right() {
      await held(transact([shop.toUpdate("tea", "SET stock = stock - :n", { ":n": 1 }, "stock >= :n")]));
    },
  },

  // Each run is a new reservation.
  reserve: {
    // After a lost answer, the loop takes its own write for that of a rival.
    async wrong() {
      for (;;) {
        const tea = await shop.get("tea");
        const next = { ...tea, stock: tea.stock - 2, version: tea.version + 1 };
        if (await held(shop.put(next, "version = :v", { ":v": tea.version }))) return;
      }
    },
    async right() {
      const change = randomUUID();
      for (;;) {
        const tea = await shop.get("tea");
        if (tea.changes.includes(change)) return;
        const next = { ...tea, stock: tea.stock - 2, version: tea.version + 1, changes: [...tea.changes, change] };
        if (await held(shop.put(next, "version = :v", { ":v": tea.version }))) return;
      }
    },
  },

  order: {
    // Each attempt makes a new id.
    async wrong() {
      await retry(() => shop.put({ id: `order-${randomUUID()}`, cart: "cart-9", placed: Date.now() }));
    },
    async right() {
      const order = { id: "order-of-cart-9", cart: "cart-9", placed: Date.now() };
      await retry(() => held(shop.put(order, "attribute_not_exists(id)")));
    },
  },

  register: {
    // The first attempt of this very call may have taken the name.
    async wrong() {
      const isMine = await held(shop.put({ id: "name-ann", customer: "c-4" }, "attribute_not_exists(id)"));
      console.log(isMine ? "Welcome." : "That name is taken.");
    },
    async right() {
      const isNew = await held(shop.put({ id: "name-ann", customer: "c-4" }, "attribute_not_exists(id)"));
      const isMine = isNew || (await shop.get("name-ann")).customer === "c-4";
      console.log(isMine ? "Welcome." : "That name is taken.");
    },
  },

  pack: {
    // The read may not show the new stage yet, and the put then restores the old one.
    async wrong() {
      await shop.update("order-1", "SET stage = :s", { ":s": "packed" });
      const order = await shop.get("order-1", { ConsistentRead: false });
      await shop.put({ ...order, sticker: `Parcel for ${order.id}` });
    },
    async right() {
      await shop.update("order-1", "SET stage = :s", { ":s": "packed" });
      const order = await shop.get("order-1");
      const values = { ":text": `Parcel for ${order.id}`, ":s": order.stage };
      await shop.update(order.id, "SET sticker = :text", values, "stage = :s");
    },
  },

  review: {
    // The error is only logged.
    async wrong() {
      await shop.put({ id: "review-c-4", stars: 5, written: new Date().toISOString() }).catch(console.error);
    },
    async right() {
      await shop.put({ id: "review-c-4", stars: 5, written: new Date().toISOString() });
    },
  },

  // Each run is another visitor. Only one may get the coupon.
  redeem: {
    // Two visitors can both see that it is free.
    async wrong() {
      if ((await shop.get("coupon")).visitor) return console.log("Too late.");
      await shop.update("coupon", "SET visitor = :me", { ":me": randomUUID() });
      console.log("It is yours.");
    },
    async right() {
      const condition = "attribute_not_exists(visitor) OR visitor = :me";
      const isMine = await held(shop.update("coupon", "SET visitor = :me", { ":me": randomUUID() }, condition));
      console.log(isMine ? "It is yours." : "Too late.");
    },
  },

  // Each run adds a note.
  note: {
    // The condition stops the SDK's repeats. The application's retry has a new time, and passes.
    async wrong() {
      await retry(() => addNote(`${new Date().toISOString()} The customer called.`));
    },
    async right() {
      const note = `${new Date().toISOString()} The customer called. (${randomUUID()})`;
      await retry(() => addNote(note));
    },
  },
});

function addNote(note) {
  const values = { ":note": note, ":notes": [note] };
  return held(shop.update("order-1", "SET notes = list_append(notes, :notes)", values, "NOT contains(notes, :note)"));
}

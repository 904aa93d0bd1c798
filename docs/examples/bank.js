// A bank. Each task has a wrong and a right form.
const { randomUUID } = require("node:crypto");
const { held, main, retry, sleep, table, transact } = require("./dynamo");

const bank = table("bank");
const add = (account, amount) => bank.toUpdate(account, "ADD balance :n", { ":n": amount });
// A transaction with a receipt takes effect only once.
const receipt = (id) => bank.toPut({ id, booked: Date.now() }, "attribute_not_exists(id)");
const endsInTime = (work) => Promise.race([work.then(() => true), sleep(1000, false, { ref: false })]);

main({
  transfer: {
    // After a failure between the two writes, the receipt says that all is done.
    async wrong() {
      if (await held(transact([receipt("transfer-1"), add("ann", -30)]))) await transact([add("bob", 30)]);
    },
    async right() {
      await held(transact([receipt("transfer-1"), add("ann", -30), add("bob", 30)]));
    },
  },

  // Each run is a new deposit.
  deposit: {
    // The SDK makes a new token for each retry of the application.
    async wrong() {
      await retry(() => transact([add("ann", 20)]));
    },
    async right() {
      const token = randomUUID();
      await retry(() => transact([add("ann", 20)], token));
    },
  },

  fee: {
    // A conflict cancels a transaction too.
    async wrong() {
      try {
        await transact([receipt("fee-may"), add("ann", -2)]);
      } catch (error) {
        if (error.name !== "TransactionCanceledException") throw error;
        console.log("Already charged.");
      }
    },
    async right() {
      if (!(await held(transact([receipt("fee-may"), add("ann", -2)])))) console.log("Already charged.");
    },
  },

  bonus: {
    // After a crash before the receipt, the next run pays again.
    async wrong() {
      if (await bank.get("bonus-may")) return;
      await transact([add("ann", 5), add("bob", 5)]);
      await bank.put({ id: "bonus-may", booked: Date.now() });
    },
    async right() {
      if (await bank.get("bonus-may")) return;
      await held(transact([add("ann", 5), add("bob", 5), receipt("bonus-may")]));
    },
  },

  quote: {
    // A failed read is taken for a missing item.
    async wrong() {
      const rates = await bank.get("rates").catch(() => undefined);
      await bank.put({ id: "quote-1", euros: 50 * (rates?.euro ?? 1) });
    },
    async right() {
      const rates = await bank.get("rates");
      await bank.put({ id: "quote-1", euros: 50 * (rates?.euro ?? 1) });
    },
  },

  close: {
    // The lock of a dead process never expires.
    async wrong() {
      const me = { ":me": randomUUID() };
      const isFree = "attribute_not_exists(holder) OR holder = :me";
      while (!(await held(bank.update("books", "SET holder = :me", me, isFree)))) await sleep(300);
      await held(bank.update("books", "SET closed = :m REMOVE holder", { ...me, ":m": "may" }, "holder = :me"));
    },
    async right() {
      const me = { ":me": randomUUID() };
      const isFree = "attribute_not_exists(holder) OR holder = :me OR expires < :now";
      while ((await bank.get("books"))?.closed !== "may") {
        const lease = { ...me, ":now": Date.now(), ":end": Date.now() + 500 };
        if (await held(bank.update("books", "SET holder = :me, expires = :end", lease, isFree))) {
          await held(bank.update("books", "SET closed = :m REMOVE holder, expires", { ...me, ":m": "may" }, "holder = :me"));
        } else {
          await sleep(300);
        }
      }
    },
  },

  // Each run is a new payment.
  pay: {
    // A call that takes too long has not failed.
    async wrong() {
      const pay = () => held(transact([receipt(randomUUID()), add("ann", -10)]));
      if (!(await endsInTime(pay()))) await pay();
    },
    async right() {
      const id = randomUUID();
      const pay = () => held(transact([receipt(id), add("ann", -10)]));
      if (!(await endsInTime(pay()))) await pay();
    },
  },
});

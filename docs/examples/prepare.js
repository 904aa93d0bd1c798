// node prepare.js APPLICATION: creates the tables of an example, with their first items.
const { call } = require("./dynamo");

async function create(TableName, keys, items, options) {
  await call("CreateTable", {
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: keys.map((AttributeName, place) => ({ AttributeName, KeyType: place ? "RANGE" : "HASH" })),
    AttributeDefinitions: keys.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    ...options,
  });
  for (const Item of items) await call("PutItem", { TableName, Item });
}

const applications = {
  shop: () =>
    create("shop", ["id"], [
      { id: "tea", stock: 10, version: 1, changes: [] },
      { id: "order-1", stage: "paid", notes: [] },
      { id: "coupon", cents: 500 },
    ]),
  bank: () =>
    create("bank", ["id"], [
      { id: "ann", balance: 100 },
      { id: "bob", balance: 100 },
      { id: "rates", euro: 2 },
    ]),
  async feed() {
    const sales = [3, 4].map((cents, place) => ({ till: "front", id: `sale-${place}`, cents }));
    await create("sales", ["till", "id"], sales, { StreamSpecification: { StreamEnabled: true, StreamViewType: "NEW_IMAGE" } });
    await create("feed", ["id"], []);
  },
  library: () =>
    create("library", ["kind", "id"], [
      { kind: "book", id: "emma", cents: 900, copies: 2 },
      { kind: "book", id: "ulysses", cents: 1500, copies: 1 },
      { kind: "loan", id: "ann-emma", book: "emma" },
    ]),
  archive: () => create("archive", ["id"], [..."abcd"].map((id) => ({ id, page: id.repeat(360_000) }))),
};

applications[process.argv[2]]();

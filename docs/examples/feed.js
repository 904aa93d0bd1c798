// Consumers of the stream of the table `sales`. Each task has a wrong and a right form.
// They stop at the first empty answer. On Amazon, where more records can follow that answer, a consumer keeps polling.
const { call, held, main, retry, table, transact } = require("./dynamo");

const feed = table("feed");

async function* shards() {
  const StreamArn = (await call("DescribeTable", { TableName: "sales" })).Table.LatestStreamArn;
  const { StreamDescription } = await call("DescribeStream", { StreamArn });
  for (const { ShardId } of StreamDescription.Shards) yield { StreamArn, ShardId };
}

async function open(shard, ShardIteratorType, SequenceNumber) {
  return (await call("GetShardIterator", { ...shard, ShardIteratorType, SequenceNumber })).ShardIterator;
}

const read = (ShardIterator) => call("GetRecords", { ShardIterator });

/** Each sale after the last checkpoint, with a function that moves the checkpoint past it. */
async function* sales(readPage = read) {
  for await (const shard of shards()) {
    const last = (await feed.get(shard.ShardId))?.sequence;
    let iterator = await open(shard, last ? "AFTER_SEQUENCE_NUMBER" : "TRIM_HORIZON", last);
    while (iterator) {
      const { Records, NextShardIterator } = await readPage(iterator, shard);
      for (const { dynamodb } of Records) {
        yield [dynamodb.NewImage, () => feed.put({ id: shard.ShardId, sequence: dynamodb.SequenceNumber })];
      }
      iterator = Records.length > 0 && NextShardIterator;
    }
  }
}

async function copy(readPage) {
  for await (const [sale, checkpoint] of sales(readPage)) {
    await feed.put(sale);
    await checkpoint();
  }
}

main({
  copy: {
    // After an error it goes on at the end of the stream.
    wrong: () => copy((iterator, shard) => read(iterator).catch(async () => read(await open(shard, "LATEST")))),
    right: () => copy((iterator) => retry(() => read(iterator))),
  },

  invoice: {
    // The checkpoint comes before the work.
    async wrong() {
      for await (const [sale, checkpoint] of sales()) {
        await checkpoint();
        await feed.put({ id: `invoice-${sale.id}`, cents: sale.cents });
      }
    },
    async right() {
      for await (const [sale, checkpoint] of sales()) {
        await feed.put({ id: `invoice-${sale.id}`, cents: sale.cents });
        await checkpoint();
      }
    },
  },

  total: {
    // After a crash before the checkpoint, the record comes again.
    async wrong() {
      for await (const [sale, checkpoint] of sales()) {
        await transact([feed.toUpdate("total", "ADD cents :n", { ":n": sale.cents })]);
        await checkpoint();
      }
    },
    async right() {
      for await (const [sale, checkpoint] of sales()) {
        const once = feed.toPut({ id: `counted-${sale.id}` }, "attribute_not_exists(id)");
        await held(transact([once, feed.toUpdate("total", "ADD cents :n", { ":n": sale.cents })]));
        await checkpoint();
      }
    },
  },
});

// Consumers of the stream of the table `sales`. Each task has a wrong and a right form.
// They stop at the first empty answer. On Amazon, where more records can follow that answer, a consumer keeps polling.
const { call, held, main, retry, table, transact } = require("./dynamo");

const feed = table("feed");

async function list(StreamArn, ExclusiveStartShardId) {
  const page = (await call("DescribeStream", { StreamArn, ExclusiveStartShardId })).StreamDescription;
  return page.Shards.concat(page.LastEvaluatedShardId ? await list(StreamArn, page.LastEvaluatedShardId) : []);
}

/** A shard that has closed since it was read may have more records. */
const state = (shard) => `${shard.ShardId} ${"EndingSequenceNumber" in shard.SequenceNumberRange}`;

/** Each shard after its parent. A shard can close while it is read, so the list is fetched again each time. */
async function* shards() {
  const StreamArn = (await call("DescribeTable", { TableName: "sales" })).Table.LatestStreamArn;
  for (const done = new Set(); ; ) {
    const left = (await list(StreamArn)).filter((shard) => !done.has(state(shard)));
    const next = left.find(({ ParentShardId }) => !left.some(({ ShardId }) => ShardId === ParentShardId));
    if (!next) return;
    yield { StreamArn, ShardId: next.ShardId };
    done.add(state(next));
  }
}

async function open(shard, ShardIteratorType, SequenceNumber) {
  return (await call("GetShardIterator", { ...shard, ShardIteratorType, SequenceNumber })).ShardIterator;
}

const read = (ShardIterator) => call("GetRecords", { ShardIterator });

/** Each sale after the last checkpoint, with a function that moves the checkpoint past it. */
async function* sales(readPage = read, listShards = shards) {
  for await (const shard of listShards()) {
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

async function copy(readPage, listShards) {
  for await (const [sale, checkpoint] of sales(readPage, listShards)) {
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

  follow: {
    // A small table had only one shard when this was written.
    wrong: () => copy(read, async function* () { yield (await shards().next()).value; }),
    right: () => copy(),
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

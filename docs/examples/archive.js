// An archive of scanned pages, which has grown beyond 1 MB.
const { call, main } = require("./dynamo");

const scan = (ExclusiveStartKey) => call("Scan", { TableName: "archive", Select: "COUNT", ExclusiveStartKey });

main({
  count: {
    // One call reads at most 1 MB.
    async wrong() {
      console.log((await scan()).Count);
    },
    async right() {
      let page;
      let count = 0;
      do {
        page = await scan(page?.LastEvaluatedKey);
        count += page.Count;
      } while (page.LastEvaluatedKey);
      console.log(count);
    },
  },
});

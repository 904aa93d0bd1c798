// A tiny stand-in for the AWS SDK's document client, so that the examples need no packages.
// It retries and labels its attempts as the SDK does. It signs nothing, so only Gantry accepts its calls.
const { randomUUID } = require("node:crypto");
const http = require("node:http");
const { json } = require("node:stream/consumers");
const { setTimeout: sleep } = require("node:timers/promises");

const { AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_REGION, AWS_MAX_ATTEMPTS = 3 } = process.env;
const ITEMS = ["Item", "Key", "Attributes", "ExpressionAttributeValues", "NewImage"];
const STREAM_OPERATIONS = ["DescribeStream", "GetShardIterator", "GetRecords"];

const mapValues = (object, change) => Object.fromEntries(Object.entries(object).map(([k, v]) => [k, change(v, k)]));

function encode(value) {
  if (typeof value === "string") return { S: value };
  if (typeof value === "number") return { N: String(value) };
  if (value instanceof Set) return { SS: [...value] };
  return Array.isArray(value) ? { L: value.map(encode) } : { M: mapValues(value, encode) };
}

function decode({ S, N, SS, L, M }) {
  if (N) return Number(N);
  if (SS) return new Set(SS);
  return S ?? L?.map(decode) ?? mapValues(M, decode);
}

function convert(body, change) {
  if (Array.isArray(body)) return body.map((part) => convert(part, change));
  if (typeof body !== "object" || body === null) return body;
  return mapValues(body, (part, name) => (part && ITEMS.includes(name) ? mapValues : convert)(part, change));
}

async function send(headers, body) {
  const response = await new Promise((resolve, reject) => {
    http.request(AWS_ENDPOINT_URL, { method: "POST", headers }, resolve).on("error", reject).end(body);
  });
  const answer = convert(await json(response), decode);
  if (response.statusCode === 200) return answer;
  throw Object.assign(new Error(), answer, { name: answer.__type?.split("#").pop(), status: response.statusCode });
}

const isTransient = ({ status, name }) => !status || status >= 500 || /Throttling|Exceeded|InProgress/.test(name);

async function call(operation, input) {
  const service = STREAM_OPERATIONS.includes(operation) ? "DynamoDBStreams" : "DynamoDB";
  const now = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  const credential = `${AWS_ACCESS_KEY_ID}/${now.slice(0, 8)}/${AWS_REGION}/dynamodb/aws4_request`;
  const headers = {
    authorization: `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=host, Signature=0`,
    "content-type": "application/x-amz-json-1.0",
    "x-amz-date": now,
    "x-amz-target": `${service}_20120810.${operation}`,
    "amz-sdk-invocation-id": randomUUID(),
  };
  const body = JSON.stringify(convert(input, encode));
  for (let attempt = 1; ; attempt++) {
    try {
      return await send({ ...headers, "amz-sdk-request": `attempt=${attempt}; max=${AWS_MAX_ATTEMPTS}` }, body);
    } catch (error) {
      if (attempt >= AWS_MAX_ATTEMPTS || !isTransient(error)) throw error;
      await sleep(Math.random() * 50 * 2 ** attempt);
    }
  }
}

/** Short forms for a table with the key `id`. `toPut` and `toUpdate` make the parts of a transaction. */
function table(TableName) {
  const toPut = (Item, ConditionExpression, ExpressionAttributeValues) => ({
    Put: { TableName, Item, ConditionExpression, ExpressionAttributeValues },
  });
  const toUpdate = (id, UpdateExpression, ExpressionAttributeValues, ConditionExpression) => ({
    Update: { TableName, Key: { id }, UpdateExpression, ExpressionAttributeValues, ConditionExpression },
  });
  return {
    toPut,
    toUpdate,
    get: async (id, options) => (await call("GetItem", { TableName, Key: { id }, ConsistentRead: true, ...options })).Item,
    put: (...parts) => call("PutItem", toPut(...parts).Put),
    update: (...parts) => call("UpdateItem", toUpdate(...parts).Update),
  };
}

function transact(TransactItems, ClientRequestToken = randomUUID()) {
  return call("TransactWriteItems", { TransactItems, ClientRequestToken });
}

/** Whether the condition of a write held. Other errors are thrown. */
async function held(write) {
  try {
    await write;
    return true;
  } catch (error) {
    if (error.name === "ConditionalCheckFailedException") return false;
    if (error.CancellationReasons?.some(({ Code }) => Code === "ConditionalCheckFailed")) return false;
    throw error;
  }
}

/** The application's own retries, above those of the SDK. */
async function retry(work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (attempt === 3 || !isTransient(error)) throw error;
      await sleep((1 + Math.random()) * 25 * 2 ** attempt);
    }
  }
}

/** Runs the task that the command line names. An uncaught error ends Node with status 1. */
function main(tasks) {
  const [script, task, variant] = process.argv.slice(1);
  if (AWS_ENDPOINT_URL && tasks[task]?.[variant]) return tasks[task][variant]();
  console.error(`Usage: gantry explore --before … -- node ${script} ${Object.keys(tasks).join("|")} wrong|right`);
  process.exit(2);
}

module.exports = { call, held, main, retry, sleep, table, transact };

"""The table's items, and the requests of each case as a workload of `gantry load`."""

from dataclasses import dataclass
from pathlib import Path
from string import Template

CLIENTS = 64
ORDERS = 100
STATUSES = ["SCHEDULED", "ARRIVED", "IN_PROGRESS", "COMPLETED"]
MODALITIES = ["CT", "MR", "US", "XR"]
NOTE_LENGTH = 310
BATCH_SIZE = 25

KEY = 'PK: "PATIENT#{patient:8}", SK: "ORDER#{order:4}"'
ITEM = (
    f'{{{KEY}, GSI1PK: "STATUS#{{status}}", GSI1SK: "{{digits:20}}", GSI2PK: "MODALITY#{{modality}}", '
    f'GSI2SK: "{{digits:20}}", version: 1, note: "{{letters:{NOTE_LENGTH}}}"}}'
)


@dataclass(frozen=True)
class Pattern:
    name: str
    percent: int
    p99_limit_ms: int
    request: str
    conflict_percent_max: int = 0

    def text(self) -> str:
        lines = [f"name: {self.name}", f"weight: {self.percent}", self.request]
        if self.conflict_percent_max:
            # A refusal is quick, so many of them would flatter the result. Further ones are errors.
            lines += ["expect: [conflict]", f"conflictPercentMax: {self.conflict_percent_max}"]
        return "  - " + "\n    ".join(lines) + "\n"


PUT = "PutItem: {TableName: tracking, Item: $item}"
GET = "GetItem: {TableName: tracking, Key: {$key}, ConsistentRead: true}"
QUERY = (
    'Query: {TableName: tracking, KeyConditionExpression: "PK = :p", Limit: 100, '
    'ExpressionAttributeValues: {":p": "PATIENT#{patient:8}"}}'
)
UPDATE = (
    'UpdateItem: {TableName: tracking, Key: {$key}, ConditionExpression: "attribute_exists(PK)", '
    'UpdateExpression: "SET GSI1PK = :s, GSI1SK = :t ADD version :one", '
    'ExpressionAttributeValues: {":s": "STATUS#{status}", ":t": "{digits:20}", ":one": 1}}'
)
TRANSACTION = (
    "TransactWriteItems: {TransactItems: "
    "[{repeat: 3, vary: [patient], each: {Put: {TableName: tracking, Item: $item}}}]}"
)
BATCH = (
    "BatchWriteItem: {RequestItems: {tracking: [{repeat: $batch, vary: [patient], each: {PutRequest: {Item: $item}}}]}}"
)

PUTS = [Pattern("put", 100, 10, PUT)]
MIX = [
    Pattern("get", 60, 10, GET),
    Pattern("query", 8, 50, QUERY),
    Pattern("put", 15, 10, PUT, conflict_percent_max=1),
    Pattern("update", 12, 10, UPDATE, conflict_percent_max=1),
    Pattern("transaction", 4, 100, TRANSACTION, conflict_percent_max=1),
    Pattern("batch", 1, 100, BATCH, conflict_percent_max=1),
]


def text(patterns: list[Pattern], patients: int) -> str:
    table = Path(__file__).with_name("table.yaml").read_text()
    template = Template(table + "\npatterns:\n" + "".join(pattern.text() for pattern in patterns))
    return template.substitute(patients=patients, item=ITEM, key=KEY, batch=BATCH_SIZE)

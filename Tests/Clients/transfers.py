"""What the tests of exports, imports and bulk puts share."""

import gzip
import json
import pathlib
import time
import uuid
from collections.abc import Callable
from typing import Any

from emulation import Cluster, Json
from waiting import until

TOPOLOGY = """
exportPeriodMsMin: 1000
regions:
  - {name: us-east-1, shards: 3, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
"""
EVERY_TYPE = {
    "s": {"S": 'é "😀"\n'},
    "n": {"N": "-1.5"},
    "b": {"B": b"\x00\xff"},
    "l": {"L": [{"NULL": True}, {"BOOL": False}, {"M": {"a b": {"SS": ["x"]}}}]},
    "ns": {"NS": ["1"]},
    "bs": {"BS": [b"\x01"]},
}


def fresh() -> str:
    return f"t-{uuid.uuid4().hex[:10]}"


def bucket(cluster: Cluster, files: dict[str, str | bytes] | None = None) -> pathlib.Path:
    """A new bucket of the default folder. Its name is the bucket's."""
    folder = cluster.data / "buckets.d/us-east-1" / fresh()
    for name, content in (files or {}).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    return folder


def definition(name: str) -> Json:
    """The key `k`, and the global index `byGroup` on the number `g`."""
    by_group = [{"AttributeName": "g", "KeyType": "HASH"}]
    return {
        "TableName": name,
        "BillingMode": "PAY_PER_REQUEST",
        "AttributeDefinitions": [
            {"AttributeName": "k", "AttributeType": "S"},
            {"AttributeName": "g", "AttributeType": "N"},
        ],
        "KeySchema": [{"AttributeName": "k", "KeyType": "HASH"}],
        "GlobalSecondaryIndexes": [
            {"IndexName": "byGroup", "KeySchema": by_group, "Projection": {"ProjectionType": "ALL"}}
        ],
    }


def recoverable(client: Any, items: list[Json]) -> tuple[str, str]:
    """The name and the ARN of a new table with recovery."""
    name = fresh()
    arn = client.create_table(**definition(name))["TableDescription"]["TableArn"]
    for item in items:
        client.put_item(TableName=name, Item=item)
    recovery = {"PointInTimeRecoveryEnabled": True}
    client.update_continuous_backups(TableName=name, PointInTimeRecoverySpecification=recovery)
    return name, arn


def ended(describe: Callable[[], Json], status: str) -> Json:
    until(lambda: describe()[status] not in ("IN_PROGRESS", "CANCELLING"))
    return describe()


def export_end(client: Any, arn: str) -> Json:
    return ended(lambda: client.describe_export(ExportArn=arn)["ExportDescription"], "ExportStatus")


def exported(client: Any, **request: Any) -> Json:
    started = client.export_table_to_point_in_time(**request)["ExportDescription"]
    assert started["ExportStatus"] == "IN_PROGRESS"
    return export_end(client, started["ExportArn"])


def import_request(source: str, prefix: str = "", form: str = "DYNAMODB_JSON", **more: Any) -> Json:
    where = {"S3Bucket": source, "S3KeyPrefix": prefix}
    return {"S3BucketSource": where, "InputFormat": form, "TableCreationParameters": definition(fresh())} | more


def import_end(client: Any, arn: str) -> Json:
    return ended(lambda: client.describe_import(ImportArn=arn)["ImportTableDescription"], "ImportStatus")


def imported(client: Any, *source: str, **more: Any) -> Json:
    started = client.import_table(**import_request(*source, **more))["ImportTableDescription"]
    assert started["ImportStatus"] == "IN_PROGRESS"
    return import_end(client, started["ImportArn"])


def items_of(client: Any, table: str) -> list[Json]:
    pages = client.get_paginator("scan").paginate(TableName=table, ConsistentRead=True)
    return sorted((item for page in pages for item in page["Items"]), key=lambda item: item["k"]["S"])


def lines_of(folder: pathlib.Path, pattern: str) -> list[Json]:
    texts = [
        gzip.decompress(f.read_bytes()) if f.suffix == ".gz" else f.read_bytes() for f in sorted(folder.glob(pattern))
    ]
    return [json.loads(line) for text in texts for line in text.splitlines()]


def record(key: str, condition: str = "", **others: Json) -> str:
    more = {"ConditionExpression": condition} if condition else {}
    return json.dumps({"Item": {"k": {"S": key}, **others}, **more}) + "\n"


def next_second() -> int:
    """A whole second that has passed, after all writes so far and before all later ones."""
    second = int(time.time()) + 3
    time.sleep(second - time.time() + 0.1)
    return second

"""A small cluster with several coordinators, for the tests of error rules, throttling and separate access keys."""

import json
import pathlib
import urllib.request
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import boto3
import botocore.config
import botocore.exceptions
import pytest
from clusters import gantry, running_cluster

TOPOLOGY = """
throttling: real
accessKeys: separate
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}],
     coordinators: [{name: c1, loops: 2}, {name: c2, port: 0, loops: 2}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n2}], coordinators: [{name: c3, port: 0}]}
"""
SESSION = boto3.session.Session()
Json = dict[str, Any]


class Cluster:
    def __init__(self, data: pathlib.Path) -> None:
        self.data = data
        self.coordinators = json.loads((data / "cluster.json").read_text())["regions"][0]["coordinators"]

    def command(self, *arguments: str) -> Any:
        return json.loads(gantry("cluster", *arguments, "--data", str(self.data), "--json"))

    def admin(self, path: str, body: Any = None, at: int = 0, **headers: str) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.coordinators[at]['admin']}{path}", data, headers)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as answer:
            return json.load(answer)

    def add(self, error: str, **rule: Any) -> str:
        return self.admin("/errors", {"error": error, **rule})["id"]

    def client(self, key: str = "local", at: int = 0, service: str = "dynamodb", region: str = "us-east-1") -> Any:
        """It never retries."""
        return SESSION.client(
            service,
            region_name=region,
            endpoint_url=f"http://{self.coordinators[at]['address']}",
            aws_access_key_id=key,
            aws_secret_access_key="unchecked",
            config=botocore.config.Config(retries={"total_max_attempts": 1}),
        )


def started(factory: pytest.TempPathFactory, topology: str = TOPOLOGY, *flags: str) -> Iterator[Cluster]:
    with running_cluster(factory.mktemp("emulation"), topology, *flags) as cluster:
        yield Cluster(cluster.data)


def without(*keys: str) -> str:
    return "\n".join(line for line in TOPOLOGY.splitlines() if not line.startswith(keys))


def create(client: Any, name: str = "", index: Json | None = None, **settings: Any) -> str:
    """A table with the key `k`, a stream, and the global index `byGroup` on `g`."""
    name = name or f"t-{uuid.uuid4().hex[:8]}"
    by_group = {
        "IndexName": "byGroup",
        "KeySchema": [{"AttributeName": "g", "KeyType": "HASH"}],
        "Projection": {"ProjectionType": "ALL"},
    }
    client.create_table(
        TableName=name,
        BillingMode="PROVISIONED" if "ProvisionedThroughput" in settings else "PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": attribute, "AttributeType": "S"} for attribute in "kg"],
        KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
        GlobalSecondaryIndexes=[by_group | (index or {})],
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
        **settings,
    )
    return name


def item(key: str, **others: str) -> Json:
    return {name: {"S": value} for name, value in {"k": key, **others}.items()}


def stored(client: Any, table: str) -> list[str]:
    return sorted(row["k"]["S"] for row in client.scan(TableName=table, ConsistentRead=True)["Items"])


def outcome(call: Callable[..., Json], **request: Any) -> Json:
    """The answer, also if it is an error."""
    try:
        return call(**request)
    except botocore.exceptions.ClientError as error:
        return error.response


def code(answer: Json) -> str | None:
    return answer.get("Error", {}).get("Code")


def mark(answer: Json) -> str | None:
    return answer["ResponseMetadata"]["HTTPHeaders"].get("x-gantry-injected")


def iterators(streams: Any, table: str) -> list[str]:
    arn = streams.list_streams(TableName=table)["Streams"][0]["StreamArn"]
    start = {"StreamArn": arn, "ShardIteratorType": "TRIM_HORIZON"}
    shards = streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]
    return [streams.get_shard_iterator(ShardId=shard["ShardId"], **start)["ShardIterator"] for shard in shards]

"""A stream drops records while its readers are down, and they have read none before."""

import json
import pathlib
from collections.abc import Iterator
from typing import Any

import boto3
import pytest
from background import started
from clusters import gantry, running_cluster
from conftest import environment_of
from waiting import eventually

TOPOLOGY: str = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
nodeSettings: {streamBytesMax: 65536}
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
sink: {table: orders}
"""


class ShortStream:
    def __init__(self, data: str, description: dict[str, Any]) -> None:
        self.data: str = data
        self.environment: dict[str, str] = environment_of(description)
        self.postgres: str = description["regions"][0]["sink"]["postgres"]
        session: Any = boto3.session.Session("local", "local", region_name="us-east-1")
        self.tables: Any = session.client("dynamodb", endpoint_url=self.environment["AWS_ENDPOINT_URL"])
        self.streams: Any = session.client("dynamodbstreams", endpoint_url=self.environment["AWS_ENDPOINT_URL"])

    def put(self, key: str, size: int = 1) -> None:
        self.tables.put_item(TableName="orders", Item={"id": {"S": key}, "text": {"S": "x" * size}})

    def put_and_trim(self, key: str) -> None:
        arn: str = self.tables.describe_table(TableName="orders")["Table"]["LatestStreamArn"]
        before: Any = self.streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]
        self.put(key, 100_000)
        eventually(lambda: self.streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"] != before)

    def mirrored(self) -> tuple[int, int, int]:
        (table,) = json.loads(gantry("sink", "status", "--postgres", self.postgres, "--json"))["tables"]
        return table["items"], table["gaps"], table["openGaps"]


@pytest.fixture
def stream(tmp_path: pathlib.Path) -> Iterator[ShortStream]:
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        yield ShortStream(str(cluster.data), cluster.description)


def test_the_sink_loads_the_table_again_after_each_gap(stream: ShortStream) -> None:
    for count in (1, 2):
        gantry("cluster", "stop", "sink", "--data", stream.data)
        stream.put_and_trim(str(count))
        gantry("cluster", "start", "sink", "--data", stream.data)
        eventually(stream.mirrored, (count, count, 0))


def test_records_that_an_unread_child_has_dropped_are_a_gap(stream: ShortStream, tmp_path: pathlib.Path) -> None:
    trigger = ["trigger", "--table", "orders", "--state", "state", "--", "true"]
    stream.put("read")
    with started(tmp_path, stream.environment, *trigger):
        eventually(lambda: "a batch succeeded" in (tmp_path / "log").read_text())
    gantry("cluster", "stop", "sink", "--data", stream.data)
    gantry("cluster", "split", "1", "--data", stream.data)
    stream.put_and_trim("missed")
    gantry("cluster", "start", "sink", "--data", stream.data)
    with started(tmp_path, stream.environment, *trigger):
        eventually(stream.mirrored, (2, 1, 0))
        eventually(lambda: len(list(tmp_path.glob("state/gaps/*.json"))), 1)


def test_a_trigger_notes_only_a_gap_after_its_first_start(stream: ShortStream, tmp_path: pathlib.Path) -> None:
    def gaps_after(command: str, message: str) -> int:
        stream.put(command)
        with started(tmp_path, stream.environment, "trigger", "--table", "orders", "--state", "state", "--", command):
            eventually(lambda: message in (tmp_path / "log").read_text())
        return len(list(tmp_path.glob("state/gaps/*.json")))

    stream.put_and_trim("earlier")
    assert gaps_after("false", "a batch failed") == 0
    stream.put_and_trim("missed")
    assert gaps_after("true", "a batch succeeded") == 1

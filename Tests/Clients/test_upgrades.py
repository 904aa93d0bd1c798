"""Data that an earlier release wrote opens whole. `Cluster/test --only upgrades` builds the releases."""

import json
import os
import subprocess

import boto3
import pytest
from conftest import BINARY
from waiting import eventually

EARLIER = os.environ.get("GANTRY_EARLIER_RELEASE")
TABLE = "ris-patient-tracking"
VALUES = {
    "text": {"S": "Zoë" * 500},
    "number": {"N": "-1.25"},
    "bytes": {"B": b"\0\xff"},
    "nested": {"M": {"list": {"L": [{"NULL": True}, {"BOOL": False}, {"SS": ["a"]}]}}},
}

pytestmark = pytest.mark.skipif(EARLIER is None, reason="GANTRY_EARLIER_RELEASE names no binary")


class Release:
    def __init__(self, binary, data):
        self.binary, self.data = binary, data

    def run(self, *words):
        command = [self.binary, "cluster", *words, "--data", self.data, "--json"]
        return json.loads(subprocess.check_output(command, timeout=180))

    def up(self):
        region = self.run("up", "--topology", "local", "--port", "0", "--detach")["regions"][0]
        session = boto3.Session("local", "local", region_name=region["name"])
        self.client = session.client("dynamodb", endpoint_url=region["endpoint"])
        self.streams = session.client("dynamodbstreams", endpoint_url=region["endpoint"])

    def scan(self, table, **options):
        pages = self.client.get_paginator("scan").paginate(TableName=table, **options)
        return {(item["PK"]["S"], item["SK"]["S"]): item for page in pages for item in page["Items"]}

    def records(self, table):
        arn = self.client.describe_table(TableName=table)["Table"]["LatestStreamArn"]
        found = {}
        for shard in self.streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
            start = self.streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
            for record in self.streams.get_records(ShardIterator=start["ShardIterator"])["Records"]:
                change = record["dynamodb"]
                found[shard["ShardId"], change["SequenceNumber"]] = (record["eventName"], change["Keys"], change.get("NewImage"))
        return found

    def contents(self):
        return self.scan(TABLE, ConsistentRead=True), self.scan("own", ConsistentRead=True), self.records("own")


def key(number):
    return {"PK": {"S": str(number)}, "SK": {"S": "a"}}


@pytest.mark.parametrize("ending", ["stop", "kill"])
def test_items_indexes_and_streams_of_an_earlier_release_open(tmp_path, ending):
    earlier, today = Release(EARLIER, tmp_path / "data"), Release(BINARY, tmp_path / "data")
    try:
        earlier.up()
        earlier.client.create_table(
            TableName="own",
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ("PK", "SK")],
            KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"},
        )
        earlier.client.get_waiter("table_exists").wait(TableName="own", WaiterConfig={"Delay": 1})
        for number in range(100):
            earlier.client.put_item(TableName="own", Item=key(number) | VALUES)
        earlier.client.delete_item(TableName="own", Key=key(0))
        eventually(lambda: len(earlier.records("own")), 101)
        sample, own, records = earlier.contents()
        indexed = {name: item for name, item in sample.items() if "GSI1PK" in item and "GSI1SK" in item}
        assert indexed and len(own) == 99
        for node in ("n1", "n2", "n3"):
            earlier.run(ending, node)
        earlier.run("down")

        today.up()
        assert today.contents() == (sample, own, records)
        eventually(lambda: today.scan(TABLE, IndexName="GSI1-StatusBoard") == indexed)
        today.client.put_item(TableName="own", Item=key(0))
        eventually(lambda: len(today.records("own")), 102)
        eventually(lambda: today.run("status")["healthy"])
    finally:
        today.run("down", "--wipe")

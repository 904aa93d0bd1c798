"""Streams and their consumers while the shards of an encrypted cluster split."""

import json

import boto3
import pytest
from background import started
from botocore.exceptions import ClientError
from clusters import ROOT, gantry, running_cluster
from test_board import Department, ask
from waiting import eventually

KEYS = range(16)
ON = {"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"}


@pytest.fixture(scope="module")
def department(tmp_path_factory):
    text = (ROOT / "Cluster/topologies/cached.yaml").read_text().split("redis:")[0]
    text += "gateway: {table: ris-patient-tracking}\nencryption: generated\n"
    with running_cluster(tmp_path_factory.mktemp("splits"), text) as cluster:
        yield Department(str(cluster.data), cluster.printed)


@pytest.fixture(scope="module")
def cluster(department):
    return department.cluster


def split_all(department):
    count = len(json.loads(department.command("status", "--json"))["shards"])
    department.command("split", "--to", str(2 * count))
    return count


class Stream:
    """A new table with a stream."""

    def __init__(self, client, table):
        self.client, self.table = client, table
        session = boto3.session.Session("local", "local", region_name="us-east-1")
        self.api = session.client("dynamodbstreams", endpoint_url=client.meta.endpoint_url)
        self.arn = client.create_table(
            TableName=table,
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "N"}],
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            StreamSpecification=ON,
        )["TableDescription"]["LatestStreamArn"]

    def put(self, value):
        for key in KEYS:
            self.client.put_item(TableName=self.table, Item={"id": {"N": str(key)}, "n": {"N": str(value)}})

    def shards(self, **more):
        page = self.api.describe_stream(StreamArn=self.arn, Limit=3, **more)["StreamDescription"]
        last = page.get("LastEvaluatedShardId")
        return page["Shards"] + (self.shards(**more | {"ExclusiveStartShardId": last}) if last else [])

    def read(self, shard, kind="TRIM_HORIZON", **more):
        start = self.api.get_shard_iterator(
            StreamArn=self.arn, ShardId=shard["ShardId"], ShardIteratorType=kind, **more
        )
        page = self.api.get_records(ShardIterator=start["ShardIterator"])
        assert ("NextShardIterator" in page) != ("EndingSequenceNumber" in shard["SequenceNumberRange"])
        return page["Records"]

    def records(self):
        return [record for shard in self.shards() for record in self.read(shard)]


def histories(records):
    images = [record["dynamodb"]["NewImage"] for record in records]
    return {"".join(image["n"]["N"] for image in images if image["id"]["N"] == str(key)) for key in KEYS}


def test_a_stream_shows_the_shards_that_served_while_it_was_on(department, client):
    kept, off, dropped = (Stream(client, name) for name in ("kept", "off", "dropped"))
    for stream in kept, off, dropped:
        stream.put(1)
    client.update_table(TableName="off", StreamSpecification={"StreamEnabled": False})
    client.delete_table(TableName="dropped")
    count = split_all(department)
    kept.put(2)
    eventually(lambda: client.describe_table(TableName="kept")["Table"]["ItemCount"], len(KEYS))

    parents, children = kept.shards()[:count], kept.shards()[count:]
    for parent in parents:
        own = kept.shards(ShardFilter={"Type": "CHILD_SHARDS", "ShardId": parent["ShardId"]})
        assert len(own) == 2 and own == [child for child in children if child["ParentShardId"] == parent["ShardId"]]
        end, start = (
            parent["SequenceNumberRange"]["EndingSequenceNumber"],
            own[0]["SequenceNumberRange"]["StartingSequenceNumber"],
        )
        assert int(end) < int(start)
        assert kept.read(parent, "LATEST") == kept.read(parent, "AFTER_SEQUENCE_NUMBER", SequenceNumber=end) == []
        assert kept.read(own[0], "AT_SEQUENCE_NUMBER", SequenceNumber=start) == kept.read(own[0])
        with pytest.raises(ClientError, match="Invalid SequenceNumber"):
            kept.read(own[1], "AT_SEQUENCE_NUMBER", SequenceNumber=start)
    assert len({record["dynamodb"]["SequenceNumber"] for child in children for record in kept.read(child)}) == len(KEYS)
    assert len({record["eventID"] for record in kept.records()}) == 2 * len(KEYS)

    client.delete_table(TableName="kept")
    assert histories(kept.records()) == {"12"}
    for stream in off, dropped:
        assert len(stream.shards()) == count and histories(stream.records()) == {"1"}
    off.arn = client.update_table(TableName="off", StreamSpecification=ON)["TableDescription"]["LatestStreamArn"]
    for stream in off, Stream(client, "later"):
        assert [shard.get("ParentShardId") for shard in stream.shards()] == [None] * 2 * count


def test_mirror_board_and_trigger_follow_splits(department, client, environment, tmp_path):
    def delivered():
        files = sorted(tmp_path.glob("event.*"))
        return histories([record for file in files for record in json.loads(file.read_text())["Records"]])

    def order(name):
        patients = [f"{name.upper()}{number}" for number in range(4)]
        for patient in patients:
            department.order(patient, f"{name}^Ida")
        eventually(lambda: all(patient in ask(department.url, "/changes", {})[2] for patient in patients))

    stream = Stream(client, "counted")
    keep = "cat > part$$ && mv part$$ event.$(date +%s%N).$$"
    trigger = ["trigger", "--table", "counted", "--state", "state", "--", "sh", "-c", keep]
    order("Before")
    with started(tmp_path, environment, *trigger):
        eventually(lambda: "trigger started" in (tmp_path / "log").read_text())
        stream.put(1)
        split_all(department)
        stream.put(2)
        eventually(delivered, {"12"})
    order("Between")
    department.command("stop", "sink")
    stream.put(3)
    split_all(department)
    stream.put(4)
    order("Later")
    department.command("start", "sink")
    with started(tmp_path, environment, *trigger):
        eventually(delivered, {"1234"})
    assert not list(tmp_path.glob("state/gaps/*"))

    def mirrored():
        (table,) = json.loads(gantry("sink", "status", "--postgres", postgres, "--json"))["tables"]
        is_read = all(shard["finished"] or shard["sinceCaughtUpSeconds"] is not None for shard in table["shards"])
        return is_read, table["items"], table["gaps"]

    postgres, table = department.cluster["regions"][0]["sink"]["postgres"], "ris-patient-tracking"
    eventually(mirrored, (True, client.scan(TableName=table, ConsistentRead=True)["Count"], 0))
    gantry("sink", "verify", "--endpoint", client.meta.endpoint_url, "--table", table, "--postgres", postgres)

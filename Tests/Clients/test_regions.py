"""Clients of two regions over one endpoint, against real processes."""

import time
from pathlib import Path

import boto3
import botocore.config
import pytest

from clusters import gantry
from waiting import QUICKLY, until


@pytest.fixture(scope="module")
def regions(global_cluster):
    """One boto3 client for each region, all with the first region's endpoint."""
    described = global_cluster["regions"]
    return {
        region["name"]: boto3.client(
            "dynamodb", endpoint_url=described[0]["endpoint"], region_name=region["name"],
            aws_access_key_id="local", aws_secret_access_key="local",
            config=botocore.config.Config(retries={"max_attempts": 1}))
        for region in described
    }


@pytest.fixture(scope="module")
def stream_of(global_cluster):
    """What the stream of a region's table shows, by the region's own endpoint."""

    def read(region, table):
        endpoint = next(each["endpoint"] for each in global_cluster["regions"] if each["name"] == region)
        client = boto3.client(
            "dynamodbstreams", endpoint_url=endpoint, region_name=region, aws_access_key_id="local",
            aws_secret_access_key="local")
        arn = client.list_streams(TableName=table)["Streams"][0]["StreamArn"]
        changes = []
        for shard in client.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
            iterator = client.get_shard_iterator(
                StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")["ShardIterator"]
            changes += [record["dynamodb"] for record in client.get_records(ShardIterator=iterator)["Records"]]
        return changes

    return read


def create_table(client, name):
    client.create_table(
        TableName=name, BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}])
    client.get_waiter("table_exists").wait(TableName=name, WaiterConfig=QUICKLY)


def test_a_request_goes_to_the_region_that_it_is_signed_for(regions):
    there = regions["eu-west-1"]
    create_table(there, "far")
    text = "é" * 50_000  # Long enough to be packed on the way.
    there.put_item(TableName="far", Item={"id": {"S": "a"}, "text": {"S": text}})
    assert there.get_item(TableName="far", Key={"id": {"S": "a"}})["Item"]["text"]["S"] == text
    assert there.describe_table(TableName="far")["Table"]["TableArn"].split(":")[3] == "eu-west-1"
    assert regions["us-east-1"].list_tables()["TableNames"] == []
    with pytest.raises(there.exceptions.ResourceNotFoundException):
        regions["us-east-1"].describe_table(TableName="far")


def test_the_arn_of_another_region_does_not_reach_the_local_table(regions):
    here = regions["us-east-1"]
    create_table(here, "twin")
    own = here.describe_table(TableName="twin")["Table"]["TableArn"]
    other, item = own.replace("us-east-1", "eu-west-1"), {"id": {"S": "a"}}
    for call, request in [
        (here.put_item, {"TableName": other, "Item": item}),
        (here.batch_write_item, {"RequestItems": {other: [{"PutRequest": {"Item": item}}]}}),
        (here.transact_write_items, {"TransactItems": [{"Put": {"TableName": other, "Item": item}}]}),
        (here.delete_table, {"TableName": other}),
    ]:
        with pytest.raises(here.exceptions.ClientError, match="Invalid AWS region"):
            call(**request)
    note = {"id": {"S": other}, "TableName": {"S": other}}
    here.put_item(TableName=own, Item=note)
    assert here.scan(TableName="twin", ConsistentRead=True)["Items"] == [note]
    here.delete_table(TableName="twin")


def test_a_table_gets_a_replica_and_loses_it(regions, stream_of):
    here, there = regions["us-east-1"], regions["eu-west-1"]
    here.create_table(
        TableName="shared", BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}, {"AttributeName": "c", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        GlobalSecondaryIndexes=[{
            "IndexName": "by-c", "KeySchema": [{"AttributeName": "c", "KeyType": "HASH"}],
            "Projection": {"ProjectionType": "ALL"}}],
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"})
    here.get_waiter("table_exists").wait(TableName="shared", WaiterConfig=QUICKLY)
    here.put_item(TableName="shared", Item={"id": {"S": "before"}, "c": {"S": "red"}})
    here.update_table(TableName="shared", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])

    def replicas(client):
        return client.describe_table(TableName="shared")["Table"].get("Replicas", [])

    active = {"ReplicaStatus": "ACTIVE", "GlobalTableSettingsReplicationMode": "ENABLED_WITH_OVERRIDES"}
    active["WarmThroughput"] = {"ReadUnitsPerSecond": 12_000, "WriteUnitsPerSecond": 4_000, "Status": "ACTIVE"}
    until(lambda: replicas(here) == [{"RegionName": "eu-west-1", **active}])
    until(lambda: replicas(there) == [{"RegionName": "us-east-1", **active}])
    table = there.describe_table(TableName="shared")["Table"]
    assert table["GlobalTableVersion"] == "2019.11.21" and table["StreamSpecification"]["StreamEnabled"]
    for change, words in [
        ({"ReplicaUpdates": [{"Delete": {"RegionName": "sa-east-1"}}]}, "not part of the global table"),
        ({"StreamSpecification": {"StreamEnabled": False}}, "Disabling Stream is not allowed"),
    ]:
        with pytest.raises(here.exceptions.ClientError, match=words):
            here.update_table(TableName="shared", **change)
    assert table["TableId"] != here.describe_table(TableName="shared")["Table"]["TableId"]
    written = time.time()
    here.put_item(TableName="shared", Item={"id": {"S": "after"}, "c": {"S": "red"}})

    def red():
        found = there.query(
            TableName="shared", IndexName="by-c", KeyConditionExpression="c = :c",
            ExpressionAttributeValues={":c": {"S": "red"}})
        return {item["id"]["S"] for item in found["Items"]}

    until(lambda: red() == {"before", "after"})
    # Nobody writes there, and yet its stream tells when.
    told = [change for change in stream_of("eu-west-1", "shared") if change["Keys"] == {"id": {"S": "after"}}]
    assert [written - 2 <= change["ApproximateCreationDateTime"].timestamp() <= time.time() + 2 for change in told] == [True]
    with pytest.raises(here.exceptions.ClientError, match="acted as a source region"):
        here.delete_table(TableName="shared")
    here.update_table(TableName="shared", ReplicaUpdates=[{"Delete": {"RegionName": "eu-west-1"}}])
    until(lambda: replicas(here) == [] and "shared" not in there.list_tables()["TableNames"])
    here.delete_table(TableName="shared")


def test_a_new_replica_serves_only_when_it_has_all_items(regions, global_cluster):
    here, there = regions["us-east-1"], regions["eu-west-1"]
    create_table(here, "filled")
    here.put_item(TableName="filled", Item={"id": {"S": "a"}, "v": {"N": "100"}})

    def add():
        return there.update_item(
            TableName="filled", Key={"id": {"S": "a"}}, UpdateExpression="ADD v :one",
            ExpressionAttributeValues={":one": {"N": "1"}}, ReturnValues="ALL_NEW")["Attributes"]["v"]["N"]

    data = str(Path(global_cluster["regions"][0]["nodes"][0]["dataDir"]).parents[1])
    gantry("cluster", "pause-replication", "--table", "filled", "--data", data)
    here.update_table(TableName="filled", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(lambda: "filled" in there.list_tables()["TableNames"])
    # Settings must reach it meanwhile: it would otherwise expire items by an outdated time to live.
    here.update_table(TableName="filled", TableClass="STANDARD_INFREQUENT_ACCESS")
    until(lambda: "INFREQUENT" in str(there.describe_table(TableName="filled")["Table"].get("TableClassSummary")))
    for _ in range(10):
        time.sleep(0.1)
        assert there.describe_table(TableName="filled")["Table"]["TableStatus"] == "CREATING"
        with pytest.raises(there.exceptions.ResourceNotFoundException):
            add()
    gantry("cluster", "resume-replication", "--table", "filled", "--data", data)
    until(lambda: here.describe_table(TableName="filled")["Table"]["Replicas"][0]["ReplicaStatus"] == "ACTIVE")
    assert add() == "101"


def test_a_replica_fails_where_another_table_has_its_name(regions):
    here, there = regions["us-east-1"], regions["eu-west-1"]
    for client in (here, there):
        create_table(client, "taken")
    there.put_item(TableName="taken", Item={"id": {"S": "own"}})
    here.update_table(TableName="taken", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(lambda: [
        replica["ReplicaStatus"] for replica in here.describe_table(TableName="taken")["Table"]["Replicas"]
    ] == ["CREATION_FAILED"])
    assert "Replicas" not in there.describe_table(TableName="taken")["Table"]
    assert there.scan(TableName="taken")["Count"] == 1
    until(lambda: here.describe_table(TableName="taken")["Table"]["TableStatus"] == "ACTIVE")
    here.update_table(TableName="taken", ReplicaUpdates=[{"Delete": {"RegionName": "eu-west-1"}}])
    until(lambda: "Replicas" not in here.describe_table(TableName="taken")["Table"])
    assert there.scan(TableName="taken")["Count"] == 1

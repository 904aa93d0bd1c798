"""Requests go around cut links."""

import boto3
import botocore.config
import pytest

from clusters import running_cluster
from waiting import until

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 3, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]}
"""


def connect(cluster, service="dynamodb"):
    config = botocore.config.Config(retries={"total_max_attempts": 1})
    endpoint = cluster.description["regions"][0]["endpoint"]
    return boto3.Session("local", "local").client(service, "us-east-1", endpoint_url=endpoint, config=config)


@pytest.mark.long
def test_an_index_follows_across_a_cut_between_two_leaders(tmp_path):
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        client = connect(cluster)
        index = {"IndexName": "by-g", "KeySchema": [{"AttributeName": "g", "KeyType": "HASH"}]}
        client.create_table(
            TableName="cut", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in "kg"],
            GlobalSecondaryIndexes=[index | {"Projection": {"ProjectionType": "ALL"}}])
        until(lambda: {shard["leader"] for shard in cluster.run("cluster", "status")["shards"]} == {"n1", "n2", "n3"})
        cluster.text("cluster", "partition", "n1", "n2")
        for number in range(60):
            client.put_item(TableName="cut", Item={"k": {"S": str(number)}, "g": {"S": f"g{number}"}})
        until(lambda: client.scan(TableName="cut", IndexName="by-g")["Count"] == 60, seconds=30)
        until(lambda: "n1 reaches n2 only through another node" in cluster.attempt("cluster", "status").stdout)


@pytest.mark.long
def test_a_coordinator_serves_while_it_reaches_one_node(tmp_path):
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        def status():
            return cluster.attempt("cluster", "status").stdout

        client = connect(cluster)
        streams = connect(cluster, "dynamodbstreams")
        cluster.text("cluster", "partition", "c1", "n1,n2")
        stream = client.create_table(
            TableName="cut", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"})["TableDescription"]["LatestStreamArn"]
        puts = [{"TableName": "cut", "Item": {"k": {"S": str(number)}}} for number in range(60)]
        for put in puts[:40]:
            client.put_item(**put)
        client.transact_write_items(TransactItems=[{"Put": put} for put in puts[40:]])
        until(lambda: "c1 reaches n2 only through another node" in status())

        cluster.text("cluster", "kill", "c1")
        cluster.text("cluster", "start", "c1")
        until(status, accepts=lambda text: "c1 reaches n2 only through" in text and "not ready" not in text)
        assert client.scan(TableName="cut", ConsistentRead=True)["Count"] == 60
        records = []
        for shard in streams.describe_stream(StreamArn=stream)["StreamDescription"]["Shards"]:
            start = streams.get_shard_iterator(StreamArn=stream, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
            records += streams.get_records(ShardIterator=start["ShardIterator"])["Records"]
        assert len(records) == 60

        cluster.text("cluster", "partition", "c1", "n1,n2,n3")
        until(lambda: "c1 is not ready" in status())
        cluster.text("cluster", "heal")
        until(status, accepts=lambda text: "is healthy" in text and "another node" not in text)


@pytest.mark.long
def test_a_link_that_loses_large_messages_is_avoided_and_reported(tmp_path):
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        client = connect(cluster)
        client.create_table(
            TableName="cut", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}])
        until(lambda: {shard["leader"] for shard in cluster.run("cluster", "status")["shards"]} == {"n1", "n2", "n3"})
        cluster.text("cluster", "loss", "c1", "n2", "--above-bytes", 1400)
        for number in range(60):
            client.put_item(TableName="cut", Item={"k": {"S": str(number)}, "v": {"S": "x" * 4000}})
        problem = "c1 reaches n2 only through another node (check the network between them)"
        until(lambda: problem in cluster.run("cluster", "status")["problems"])
        assert cluster.attempt("cluster", "status", "--expect-healthy").returncode == 99
        cluster.text("cluster", "heal")
        until(lambda: cluster.run("cluster", "status")["healthy"])

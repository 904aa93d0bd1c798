"""Clusters that get more shards, and another number of replicas."""

import urllib.request

import boto3
from clusters import refusal
from test_members import site  # noqa: F401
from waiting import until

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [%s], coordinators: [{name: c1, loops: 1}]}
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamViewType: KEYS_ONLY}
"""


def orders(cluster):
    session = boto3.Session("key", "secret", region_name="us-east-1")
    return session.resource("dynamodb", endpoint_url=cluster.run("status")["endpoint"]).Table("orders")


def test_shards_and_replicas_grow_and_stay_so(site):  # noqa: F811
    topology = TOPOLOGY % "{name: n1}, {name: n2}, {name: n3}"
    site.start(topology)
    with orders(site).batch_writer() as batch:
        for number in range(50):
            batch.put_item({"id": str(number)})
    for choice in (["--table", "orders", "--key", 7], [1]):
        assert [split["children"] for split in site.run("split", *choice)["splits"]] == [[2, 3]]
    assert site.run("split", "--to", 4)["shards"] == 4
    until(lambda: {shard["leader"] for shard in site.run("status")["shards"]} >= {"n2", "n3"})
    assert "add nodes first" in refusal("cluster", "replication", 5, "--data", site.data)
    site.run("replication", 3)

    site.run("down")
    site.start(topology)
    until(lambda: site.run("status")["healthy"])
    status = site.run("status", "--checksums")
    assert sorted(shard["range"][0][0] for shard in status["shards"]) == list("048c")
    assert [shard["id"] for shard in status["closedShards"]] == [1, 2, 3]
    assert {len(group["replicas"]) for group in [status["metadata"], *status["shards"], *status["closedShards"]]} == {3}
    assert orders(site).scan(ConsistentRead=True)["Count"] == 50


def test_a_large_shard_splits_by_itself(site):  # noqa: F811
    site.start(TOPOLOGY % "{name: n1}" + "splits: {bytes: 1048576, shardsMax: 2}")
    table = orders(site)
    for number in range(12):
        table.put_item(Item={"id": str(number), "text": "x" * 300_000})
    metrics = f"http://{site.leader()['admin']}/metrics"
    until(lambda: b'gantry_replica_leader{shard="3"} 1' in urllib.request.urlopen(metrics).read())
    assert [shard["id"] for shard in site.run("status")["shards"]] == [2, 3]

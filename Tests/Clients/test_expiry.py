"""The expiry index takes in older items, and follows transactions, a split and a restart."""

import time

import boto3

from test_members import THREE, Cluster, site  # noqa: F401
from waiting import until

TABLE = """
tables:
  - TableName: visits
    AttributeDefinitions: [{AttributeName: id, AttributeType: N}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
"""


def test_items_expire_in_the_children_of_their_shard(site: Cluster) -> None:
    def put(numbers, seconds):
        items = [{"id": {"N": str(number)}, "ends": {"N": f"{time.time() + seconds:.1f}"}} for number in numbers]
        client.transact_write_items(TransactItems=[{"Put": {"TableName": "visits", "Item": item}} for item in items])

    def left():
        pages = client.get_paginator("scan").paginate(TableName="visits", ConsistentRead=True)
        return {int(item["id"]["N"]) for page in pages for item in page["Items"]}

    endpoint = site.start(THREE + TABLE)["regions"][0]["endpoint"]
    client = boto3.Session("local", "local").client("dynamodb", "us-east-1", endpoint_url=endpoint)
    put(range(40), 3600)
    put(range(40, 60), -60)
    client.update_time_to_live(TableName="visits", TimeToLiveSpecification={"Enabled": True, "AttributeName": "ends"})
    until(lambda: left() == set(range(40)))

    put(range(20, 40), 3)
    site.run("split", 1)
    site.run("kill", "n1")
    site.run("start", "n1")
    put(range(10, 20), -60)
    until(lambda: left() == set(range(10)))

    def sums():
        return [
            {each["checksum"] for each in shard["replicas"]} for shard in site.run("status", "--checksums")["shards"]
        ]

    until(sums, accepts=lambda shards: all(len(found) == 1 and None not in found for found in shards))

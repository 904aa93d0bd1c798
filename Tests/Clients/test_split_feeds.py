"""Indexes and another region follow a table whose shards split."""

import boto3

from test_lost_region import TOPOLOGY, change_replica
from test_members import Cluster, site  # noqa: F401
from waiting import until

INDEXED = TOPOLOGY.replace(
    "AttributeType: S}]",
    """AttributeType: S}, {AttributeName: ward, AttributeType: S}]
    GlobalSecondaryIndexes:
      - {IndexName: wards, KeySchema: [{AttributeName: ward, KeyType: HASH}], Projection: {ProjectionType: ALL}}""",
)


def test_a_paused_region_holds_up_no_index_and_gets_everything_later(site: Cluster) -> None:
    def put(count, ward):
        for number in range(count):
            here.put_item(TableName="orders", Item={"id": {"S": f"o{number}"}, "ward": {"S": f"{ward}{number}"}})
            wanted[f"o{number}"] = f"{ward}{number}"

    def is_indexed(client):
        pages = client.get_paginator("scan").paginate(TableName="orders", IndexName="wards")
        rows = [(row["id"]["S"], row["ward"]["S"]) for page in pages for row in page["Items"]]
        return sorted(rows) == sorted(wanted.items())

    def comparison():
        tables = site.run("status", "--checksums")["tables"] or []
        return [(table["equal"], [region["items"] for region in table["regions"]]) for table in tables]

    wanted = {}
    here, there = (
        boto3.Session("local", "local").client("dynamodb", region["name"], endpoint_url=region["endpoint"])
        for region in site.start(INDEXED)["regions"]
    )
    change_replica(here, "Create", ["ACTIVE"])
    put(30, "a")
    until(lambda: comparison() == [(True, [30, 30])])
    site.run("pause-replication")
    put(20, "b")
    site.run("split", "--to", 3, "--region", "us-east-1")
    site.run("split", 1, "--region", "eu-west-1")
    put(10, "c")
    here.delete_item(TableName="orders", Key={"id": {"S": "o15"}})
    del wanted["o15"]
    until(lambda: is_indexed(here))
    assert not is_indexed(there)

    site.run("resume-replication")
    until(lambda: is_indexed(there))
    until(lambda: comparison() == [(True, [29, 29])])

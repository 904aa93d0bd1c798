"""A region holds as many tables as the manual says, each with a global index."""

import os
import time
from pathlib import Path
from typing import Any

import boto3
import pytest

from cluster_measures import healthy_status, processor_seconds, term_sum
from clusters import ROOT, LocalCluster, running_cluster
from floods import OK, Caller, key, request
from waiting import eventually

TABLES_MAX = 2_500
# Fewer tables make a quick trial, which cannot test the refusal.
TABLES = int(os.environ.get("GANTRY_TABLES", TABLES_MAX))
PUTS = 2_000
PLAIN = {
    "BillingMode": "PAY_PER_REQUEST",
    "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
    "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
}
INDEXED = PLAIN | {
    "AttributeDefinitions": [{"AttributeName": name, "AttributeType": "S"} for name in ["id", "ward"]],
    "GlobalSecondaryIndexes": [
        {"IndexName": "wards", "KeySchema": [{"AttributeName": "ward", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}
    ],
}


def connect(cluster: LocalCluster) -> Any:
    region = cluster.description["regions"][0]
    return boto3.Session("local", "local").client("dynamodb", region["name"], endpoint_url=region["endpoint"])


def create(client: Any, name: str, definition: dict[str, Any]) -> None:
    client.create_table(TableName=name, **definition)
    eventually(lambda: client.describe_table(TableName=name)["Table"]["TableStatus"], "ACTIVE")


def processor_ms_of_a_put(cluster: LocalCluster) -> float:
    with Caller(cluster.description["regions"][0]["coordinators"][0]["address"]) as caller:
        before = processor_seconds(cluster)
        for number in range(PUTS):
            assert caller.call(request("PutItem", TableName="plain", Item=key(number)))[0] == OK
    return (processor_seconds(cluster) - before) * 1000 / PUTS


def check_index(client: Any, table: str, ward: str) -> None:
    client.put_item(TableName=table, Item=key(ward) | {"ward": {"S": ward}})
    condition = {"KeyConditionExpression": "ward = :ward", "ExpressionAttributeValues": {":ward": {"S": ward}}}
    eventually(lambda: client.query(TableName=table, IndexName="wards", **condition)["Count"], 1)


@pytest.mark.long
def test_a_region_holds_its_limit_of_tables_with_indexes(tmp_path: Path) -> None:
    topology = (ROOT / "Cluster/topologies/bare.yaml").read_text()
    names = [f"indexed-{number:04}" for number in range(TABLES)]
    with running_cluster(tmp_path, topology) as cluster:
        client = connect(cluster)
        create(client, "plain", PLAIN)
        terms_before = term_sum(cluster)
        alone_ms = processor_ms_of_a_put(cluster)
        began = time.monotonic()
        for name in names[:-1]:
            create(client, name, INDEXED)
        print(f"\ncreated {TABLES - 1} tables in {time.monotonic() - began:.0f} s")
        print(f"processor time of a put: {alone_ms:.2f} ms alone, {processor_ms_of_a_put(cluster):.2f} ms beside them")

        # The plain table counts too, so it makes room for the last one.
        client.delete_table(TableName="plain")
        eventually(lambda: "plain" in client.list_tables(ExclusiveStartTableName=names[-1])["TableNames"], False)
        create(client, names[-1], INDEXED)
        if TABLES == TABLES_MAX:
            with pytest.raises(client.exceptions.LimitExceededException, match=f"limit of {TABLES_MAX} tables"):
                client.create_table(TableName="surplus", **INDEXED)
        check_index(client, names[-1], "before")
        assert term_sum(cluster) == terms_before

        cluster.text("cluster", "down")
        began = time.monotonic()
        cluster.start(topology)
        healthy_status(cluster)
        print(f"restarted in {time.monotonic() - began:.1f} s")
        client = connect(cluster)
        assert list(client.get_paginator("list_tables").paginate().search("TableNames")) == names
        assert "Item" in client.get_item(TableName=names[-1], Key=key("before"), ConsistentRead=True)
        for name in names[0], names[-1]:
            check_index(client, name, "after")

"""A region whose only node loses its data directory."""

import contextlib
import ctypes
import os
import shutil
import signal
import time
from collections.abc import Iterator
from typing import Any

import boto3
import pytest

from privileges import need
from test_members import Cluster, site  # noqa: F401
from waiting import until

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2}]}
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamViewType: NEW_AND_OLD_IMAGES}
"""


def replica_statuses(client: Any) -> list[str]:
    return [each["ReplicaStatus"] for each in client.describe_table(TableName="orders")["Table"].get("Replicas", [])]


def request_replica(client: Any, action: str) -> None:
    until(lambda: client.describe_table(TableName="orders")["Table"]["TableStatus"] == "ACTIVE")
    client.update_table(TableName="orders", ReplicaUpdates=[{action: {"RegionName": "eu-west-1"}}])


def change_replica(client: Any, action: str, statuses: list[str]) -> None:
    request_replica(client, action)
    until(lambda: replica_statuses(client) == statuses)


def test_a_lost_replica_is_reported_and_can_be_added_again(site):
    def comparison():
        tables = site.run("status", "--checksums")["tables"] or []
        return [(table["equal"], [region["items"] for region in table["regions"]]) for table in tables]

    up = site.start(TOPOLOGY)
    client = boto3.client(
        "dynamodb", endpoint_url=up["regions"][0]["endpoint"], region_name="us-east-1",
        aws_access_key_id="local", aws_secret_access_key="local")
    change_replica(client, "Create", ["ACTIVE"])
    until(lambda: comparison() == [(True, [0, 0])])
    client.put_item(TableName="orders", Item={"id": {"S": "a"}})
    until(lambda: comparison() == [(True, [1, 1])])

    lost = boto3.client(
        "dynamodb", endpoint_url=up["regions"][1]["endpoint"], region_name="eu-west-1",
        aws_access_key_id="local", aws_secret_access_key="local")
    assert lost.list_tables()["TableNames"] == ["orders"]
    # The region that takes its place will not reach this version of the catalog.
    arn = lost.describe_table(TableName="orders")["Table"]["TableArn"]
    for number in range(200):
        lost.tag_resource(ResourceArn=arn, Tags=[{"Key": "round", "Value": str(number)}])
    time.sleep(1.5)
    site.run("stop", "e1")
    shutil.rmtree(site.data / "e1/data")
    site.run("start", "e1")
    until(lambda: lost.list_tables()["TableNames"] == [])
    until(lambda: comparison() == [(False, [1, None])])

    change_replica(client, "Delete", [])
    until(lambda: comparison() == [])
    # The table gets another number there than it had.
    lost.create_table(
        TableName="other", BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}])
    change_replica(client, "Create", ["ACTIVE"])
    until(lambda: comparison() == [(True, [1, 1])])


def test_a_lost_replica_stays_away_when_another_is_added_and_can_be_added_at_once(site: Cluster) -> None:
    def statuses() -> dict[str, str]:
        table = clients[0].describe_table(TableName="orders")["Table"]
        replicas = {each["RegionName"]: each["ReplicaStatus"] for each in table.get("Replicas", [])}
        return replicas if table["TableStatus"] == "ACTIVE" else {"us-east-1": "UPDATING"}

    def add(region: str) -> None:
        clients[0].update_table(TableName="orders", ReplicaUpdates=[{"Create": {"RegionName": region}}])

    third = "  - {name: ap-south-1, shards: 1, replication: 1, nodes: [{name: a1}], coordinators: [{name: c3}]}\n"
    session = boto3.Session("local", "local")
    clients = [
        session.client("dynamodb", region["name"], endpoint_url=region["endpoint"])
        for region in site.start(TOPOLOGY.replace("tables:", third + "tables:"))["regions"]]
    clients[0].put_item(TableName="orders", Item={"id": {"S": "a"}})
    add("eu-west-1")
    until(lambda: statuses() == {"eu-west-1": "ACTIVE"})
    site.wipe("e1")
    site.run("start", "e1")
    until(lambda: clients[1].list_tables()["TableNames"] == [])

    add("ap-south-1")
    until(lambda: statuses() == {"ap-south-1": "ACTIVE"})
    assert clients[1].list_tables()["TableNames"] == []
    add("eu-west-1")
    until(lambda: statuses() == {"ap-south-1": "ACTIVE", "eu-west-1": "ACTIVE"})
    assert [client.scan(TableName="orders", ConsistentRead=True)["Count"] for client in clients] == [1, 1, 1]


def test_a_replica_is_added_again_only_when_its_region_knows_of_the_removal(site: Cluster) -> None:
    def is_accepted() -> bool:
        with contextlib.suppress(client.exceptions.ResourceInUseException):
            request_replica(client, "Create")
            return True
        return False

    endpoint = site.start(TOPOLOGY + "nodeSettings: {replicaRemovalMs: 1000}")["regions"][0]["endpoint"]
    client = boto3.Session("local", "local").client("dynamodb", "us-east-1", endpoint_url=endpoint)
    site.run("kill", "e1")
    request_replica(client, "Create")
    request_replica(client, "Delete")
    until(lambda: replica_statuses(client) == [])
    with pytest.raises(client.exceptions.ResourceInUseException, match="is still being removed"):
        request_replica(client, "Create")
    site.run("start", "e1")
    until(is_accepted, 60)
    until(lambda: replica_statuses(client) == ["ACTIVE"])


def test_a_replica_that_was_removed_while_its_disk_was_away_is_not_taken_for_a_new_one(site: Cluster) -> None:
    session = boto3.Session("local", "local")
    home, away = (
        session.client("dynamodb", region["name"], endpoint_url=region["endpoint"])
        for region in site.start(TOPOLOGY)["regions"])
    change_replica(home, "Create", ["ACTIVE"])
    disk, aside = site.data / "e1/data", site.data.parent / "aside"
    site.run("stop", "e1")
    disk.rename(aside)
    site.run("start", "e1")
    change_replica(home, "Delete", [])
    until(lambda: site.run("status")["replication"] == [])
    site.wipe("e1")
    aside.rename(disk)
    site.run("start", "e1")

    change_replica(home, "Create", ["CREATION_FAILED"])
    change_replica(home, "Delete", [])
    until(lambda: not away.describe_table(TableName="orders")["Table"].get("Replicas"))


@pytest.mark.long
def test_processes_that_missed_a_new_node_find_it_after_its_region_lost_all_data(site: Cluster) -> None:
    session = boto3.Session("local", "local")
    home, lost = (
        session.client("dynamodb", region["name"], endpoint_url=region["endpoint"])
        for region in site.start(TOPOLOGY.replace("eu-west-1, shards: 1", "eu-west-1, shards: 2"))["regions"])
    for number in range(20):
        home.put_item(TableName="orders", Item={"id": {"S": str(number)}})
    for name in "n1", "c2":
        site.run("pause", name)
    site.run("add", "e2", "--region", "eu-west-1")
    for name in "e1", "e2":
        site.wipe(name)
    for name in "e1", "e2":
        site.run("start", name)
    for name in "n1", "c2":
        site.run("resume", name)

    home.update_table(TableName="orders", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(lambda: home.describe_table(TableName="orders")["Table"]["Replicas"][0]["ReplicaStatus"] == "ACTIVE", 60)
    assert lost.scan(TableName="orders", ConsistentRead=True)["Count"] == 20


@contextlib.contextmanager
def hidden_end(pid: int) -> Iterator[None]:
    """Traces the process, so its parent learns of its end only afterwards. A thread in a slow sync has that effect too."""
    seize = 0x4206
    need("to trace a process", ctypes.CDLL(None).ptrace(seize, pid, None, None) == 0)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)


def test_a_lost_region_is_founded_anew_while_a_killed_node_is_still_ending(site: Cluster) -> None:
    site.start(TOPOLOGY)
    site.run("add", "e2", "--region", "eu-west-1")
    with hidden_end(next(each["pid"] for each in site.run("status")["processes"] if each["name"] == "e2")):
        for name in "e1", "e2":
            site.wipe(name)
        site.run("start", "e1")
    assert site.run("start", "e2")["state"] == "up"
    until(lambda: site.run("status")["healthy"])

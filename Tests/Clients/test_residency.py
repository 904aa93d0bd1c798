"""Residency rules that meet a table in a state in which they could cost it values."""

import contextlib
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError
from test_members import TWO_REGIONS, Cluster, site  # noqa: F401
from waiting import until

RULE: str = "residency: [{table: patients, unlistedTable: true, region: eu-west-1, drop: [name], mask: [phone]}]\n"
THREE_REGIONS = TWO_REGIONS.replace("tables:", """\
  - {name: us-west-2, shards: 1, replication: 1, nodes: [{name: w1}], coordinators: [{name: c3, loops: 1}]}
tables:""")
KEY: dict[str, Any] = {"id": {"S": "7"}}
ITEM: dict[str, Any] = KEY | {"name": {"S": "A"}, "phone": {"S": "555"}}


def up(cluster: Cluster, rule: str, regions: str = TWO_REGIONS, *flags: str) -> list[Any]:
    session: boto3.Session = boto3.Session("local", "local")
    return [session.client("dynamodb", region["name"], endpoint_url=region["endpoint"])
            for region in cluster.start(regions + rule, *flags)["regions"]]


def create(client: Any) -> None:
    client.create_table(
        TableName="patients", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"})
    until(lambda: client.describe_table(TableName="patients")["Table"]["TableStatus"] == "ACTIVE")
    client.put_item(TableName="patients", Item=ITEM)


def add_replica(client: Any, region: str) -> None:
    client.update_table(TableName="patients", ReplicaUpdates=[{"Create": {"RegionName": region}}])
    until(lambda: client.describe_table(TableName="patients")["Table"]["Replicas"][0]["ReplicaStatus"] == "ACTIVE")


def read(client: Any) -> Any:
    return client.get_item(TableName="patients", Key=KEY, ConsistentRead=True).get("Item")


def test_a_restricted_region_with_withheld_values_adds_no_first_replica(site: Cluster) -> None:  # noqa: F811
    whole, restricted = up(site, RULE)
    create(restricted)
    # The only item with withheld values lies behind the first page.
    for number in range(8):
        restricted.put_item(TableName="patients", Item={"id": {"S": str(number)}, "scan": {"S": "x" * 300_000}})
    pages = restricted.get_paginator("scan").paginate(TableName="patients", ProjectionExpression="id")
    last = pages.build_full_result()["Items"][-1]
    restricted.put_item(TableName="patients", Item=ITEM | last)
    with pytest.raises(ClientError, match="holds attributes that a residency rule withholds"):
        add_replica(restricted, "us-east-1")
    for key in last, KEY:
        restricted.put_item(TableName="patients", Item=key)
    add_replica(restricted, "us-east-1")
    assert read(whole) == KEY


def test_a_batch_that_is_partly_refused_names_what_it_left(site: Cluster) -> None:  # noqa: F811
    whole, restricted = up(site, RULE)
    create(whole)
    add_replica(whole, "eu-west-1")
    until(lambda: restricted.describe_table(TableName="patients")["Table"]["TableStatus"] == "ACTIVE")
    puts: list[Any] = [{"PutRequest": {"Item": item}} for item in (ITEM, {"id": {"S": "8"}})]
    left: Any = restricted.batch_write_item(RequestItems={"patients": puts})["UnprocessedItems"]
    assert left == {"patients": puts[:1]}
    with pytest.raises(ClientError, match="residency rule"):
        restricted.batch_write_item(RequestItems=left)


def test_a_restricted_region_removes_no_withheld_attribute(site: Cluster) -> None:  # noqa: F811
    whole, restricted = up(site, RULE)
    create(whole)
    add_replica(whole, "eu-west-1")
    until(lambda: restricted.describe_table(TableName="patients")["Table"]["TableStatus"] == "ACTIVE")
    for attribute in "name", "phone":
        with pytest.raises(ClientError, match="residency rule"):
            restricted.update_item(
                TableName="patients", Key=KEY, UpdateExpression="REMOVE #a", ExpressionAttributeNames={"#a": attribute})
    assert read(whole) == ITEM


def test_withheld_attributes_keep_their_last_copy(site):  # noqa: F811
    whole, restricted = up(site, RULE)
    # The table begins in the restricted region, so the other one has not acted as a source.
    create(restricted)
    restricted.delete_item(TableName="patients", Key=KEY)
    restricted.update_time_to_live(
        TableName="patients", TimeToLiveSpecification={"Enabled": True, "AttributeName": "ends"})
    add_replica(restricted, "us-east-1")
    until(lambda: whole.describe_table(TableName="patients")["Table"]["TableStatus"] == "ACTIVE")
    whole.put_item(TableName="patients", Item=ITEM | {"ends": {"N": "9000000000"}})
    until(lambda: read(restricted))

    with pytest.raises(ClientError, match="last replica"):
        whole.delete_table(TableName="patients")
    with pytest.raises(ClientError, match="last replica"):
        restricted.update_table(TableName="patients", ReplicaUpdates=[{"Delete": {"RegionName": "us-east-1"}}])
    for ends in {}, {"ends": {"N": "9000000001"}}, {"ends": {"N": "0"}}, {"ends": {"N": "1000000000"}}:
        with pytest.raises(ClientError, match="ValidationError"):
            restricted.transact_write_items(TransactItems=[{"Put": {"TableName": "patients", "Item": KEY | ends}}])
        with pytest.raises(ClientError, match="time to live"):
            restricted.put_item(TableName="patients", Item=KEY | ends)
    for ends in "9000000000", "8000000000":
        restricted.put_item(TableName="patients", Item=KEY | {"ends": {"N": ends}})
    until(lambda: read(whole) == ITEM | {"ends": {"N": "8000000000"}})
    # An item that never expires can get any time.
    whole.put_item(TableName="patients", Item=ITEM | {"ends": {"N": "0"}})
    until(lambda: read(restricted)["ends"] == {"N": "0"})
    restricted.put_item(TableName="patients", Item=KEY | {"ends": {"N": "9000000000"}})

    whole.delete_item(TableName="patients", Key=KEY)
    whole.delete_table(TableName="patients")


def replicas(client):
    listed = client.describe_table(TableName="patients")["Table"].get("Replicas", [])
    return [replica["ReplicaStatus"] for replica in listed]


def remove_replica(client, region):
    client.update_table(TableName="patients", ReplicaUpdates=[{"Delete": {"RegionName": region}}])


@pytest.mark.long
def test_two_whole_replicas_do_not_rely_on_each_other(site):  # noqa: F811
    east, restricted, west = clients = up(site, RULE + "nodeSettings: {replicaRemovalMs: 10000}", THREE_REGIONS)
    create(restricted)
    restricted.delete_item(TableName="patients", Key=KEY)
    for region in "us-east-1", "us-west-2":
        add_replica(restricted, region)
    for client in restricted, east, west:
        until(lambda client=client: replicas(client) == ["ACTIVE"] * 2)
    east.put_item(TableName="patients", Item=ITEM)
    until(lambda: all(map(read, clients)))
    # A whole replica that is listed may be lost.
    with pytest.raises(ClientError, match="show the masked ones as whole"):
        add_replica(restricted, "us-west-2")

    for cut in ("us-east-1", "us-west-2"), ("eu-west-1", "us-east-1"), ("eu-west-1", "us-west-2"):
        site.run("partition", *cut)
    for whole in east, west:
        with pytest.raises(ClientError, match="UpdateTable in a region that keeps whole items"):
            whole.delete_table(TableName="patients")

    def is_removed(region):
        with contextlib.suppress(ClientError):
            remove_replica(restricted, region)
            return True

    # A removal is refused until the region counts as unreachable.
    for region in "us-east-1", "us-west-2":
        until(lambda region=region: is_removed(region))
    site.run("heal")
    # The first may go: it was asked while the second was still to stay.
    until(lambda: not replicas(restricted) and not replicas(west))
    assert read(west) == ITEM

    until(lambda: west.describe_table(TableName="patients")["Table"]["TableStatus"] == "ACTIVE")
    west.delete_table(TableName="patients")
    until(lambda: "patients" not in west.list_tables()["TableNames"])
    with pytest.raises(ClientError, match="show the masked ones as whole"):
        add_replica(restricted, "us-west-2")


def test_indexes_from_both_sides_of_a_cut_stay(site):  # noqa: F811
    clients = dict(zip(["ward", "room"], up(site, RULE)))

    def table(name):
        return clients[name].describe_table(TableName="patients")["Table"]

    create(clients["ward"])
    add_replica(clients["ward"], "eu-west-1")
    until(lambda: table("room")["TableStatus"] == "ACTIVE")
    site.run("partition", "us-east-1", "eu-west-1")
    for name, client in clients.items():
        client.update_table(
            TableName="patients", AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"}],
            GlobalSecondaryIndexUpdates=[{"Create": {
                "IndexName": name, "KeySchema": [{"AttributeName": name, "KeyType": "HASH"}],
                "Projection": {"ProjectionType": "ALL"}}}])
    site.run("heal")
    until(lambda: [index["IndexStatus"] for name in clients for index in table(name)["GlobalSecondaryIndexes"]]
         == ["ACTIVE"] * 4)


def test_changes_wait_while_a_replica_lacks_its_rule(site: Cluster) -> None:  # noqa: F811
    whole, restricted = up(site, RULE)
    create(whole)
    add_replica(whole, "eu-west-1")
    site.run("pause-replication", "--from", "eu-west-1")
    restricted.update_item(TableName="patients", Key=KEY, AttributeUpdates={"ward": {"Value": {"S": "B"}}})
    site.run("down")

    whole, _ = up(site, "", TWO_REGIONS, "--without", "residency")
    site.run("heal")
    until(lambda: "a residency rule was removed or loosened" in (site.data / "e1" / "log").read_text())
    assert read(whole) == ITEM
    site.run("down")

    whole, _ = up(site, RULE)
    until(lambda: read(whole) != ITEM)
    assert read(whole) == ITEM | {"ward": {"S": "B"}}


def test_a_misspelt_rule_gets_no_replica(site):  # noqa: F811
    whole, restricted = up(site, RULE.replace("[name]", "[name, address.street], keep: [phones]"))
    create(whole)
    for similar in "Name", "nmae", "address":
        whole.put_item(TableName="patients", Item=KEY | {similar: {"S": "A"}})
        with pytest.raises(ClientError, match=f"have only '{similar}'"):
            add_replica(whole, "eu-west-1")
    # One similar name is listed, and the other stands beside the rule's own.
    whole.put_item(TableName="patients", Item=KEY | dict.fromkeys(["phones", "game", "name"], {"S": "A"}))
    add_replica(whole, "eu-west-1")
    assert read(restricted).keys() == {"id", "phones", "game", "gantry:withheld"}


@pytest.mark.long
def test_three_whole_replicas_that_remove_each_other_keep_the_items(site):  # noqa: F811
    regions = THREE_REGIONS.replace("tables:", """\
  - {name: us-east-2, shards: 1, replication: 1, nodes: [{name: o1}], coordinators: [{name: c4, loops: 1}]}
tables:""")
    wholes = up(site, RULE + "nodeSettings: {replicaRemovalMs: 10000}", regions)
    restricted = wholes.pop(1)
    names = [client.meta.region_name for client in wholes]
    create(restricted)
    restricted.delete_item(TableName="patients", Key=KEY)

    def is_settled(client, others):
        status = client.describe_table(TableName="patients")["Table"]["TableStatus"]
        return [status, *replicas(client)] == ["ACTIVE"] * (1 + others)

    for count, name in enumerate(names, 1):
        add_replica(restricted, name)
        until(lambda count=count: all(is_settled(client, count) for client in [restricted, *wholes[:count]]))
    wholes[0].put_item(TableName="patients", Item=ITEM)
    until(lambda: all(map(read, wholes)))

    site.run("partition", *names)
    for client, following in zip(wholes, names[1:] + names[:1]):
        remove_replica(client, following)
    site.run("heal")

    def is_separate(client):
        with contextlib.suppress(ClientError):
            return is_settled(client, 0) and read(client) == ITEM

    until(lambda: any(map(is_separate, wholes)))

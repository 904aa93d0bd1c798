"""Two access keys use the same table name, and see nothing of each other."""

import uuid

import pytest
from emulation import code, create, item, iterators, outcome, started, stored, without
from waiting import until


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, without("throttling", "accessKeys"), "--separate-access-keys")


@pytest.fixture
def clients(cluster):
    """By access key. Each has a table Orders."""
    made = {key: cluster.client(key) for key in [uuid.uuid4().hex, f"with/{uuid.uuid4().hex}"]}
    for client in made.values():
        create(client, "Orders")
    return made


def test_tables_and_their_settings_are_separate(cluster, clients):
    one, two = clients.values()
    longest = create(one, "z" * 255)
    pages = one.get_paginator("list_tables").paginate(Limit=1)
    assert [page["TableNames"] for page in pages] == [["Orders"], [longest]]
    assert cluster.client().list_tables()["TableNames"] == []
    arn = one.describe_table(TableName="Orders")["Table"]["TableArn"]
    assert arn.endswith(":table/Orders")
    one.tag_resource(ResourceArn=arn, Tags=[{"Key": "a", "Value": "b"}])
    assert [len(client.list_tags_of_resource(ResourceArn=arn)["Tags"]) for client in [one, two]] == [1, 0]
    assert one.delete_table(TableName=arn)["TableDescription"]["TableName"] == "Orders"
    assert "Table: Orders not found" in outcome(one.describe_table, TableName="Orders")["Error"]["Message"]
    assert two.list_tables()["TableNames"] == ["Orders"]


def test_items_tokens_and_streams_are_separate(cluster, clients):
    for key, client in clients.items():
        client.batch_write_item(RequestItems={"Orders": [{"PutRequest": {"Item": item(key)}}]})
        client.execute_statement(Statement="INSERT INTO Orders VALUE {'k': 'statement'}")
        put = {"Put": {"TableName": "Orders", "Item": item("token")}}
        client.transact_write_items(TransactItems=[put], ClientRequestToken="t" * 36)
    for key, client in clients.items():
        assert stored(client, "Orders") == sorted([key, "statement", "token"])
        streams = cluster.client(key, at=1, service="dynamodbstreams")
        assert [stream["TableName"] for stream in streams.list_streams()["Streams"]] == ["Orders"]
        pages = [streams.get_records(ShardIterator=iterator) for iterator in iterators(streams, "Orders")]
        changed = [record["dynamodb"]["Keys"]["k"]["S"] for page in pages for record in page["Records"]]
        assert sorted(changed) == stored(client, "Orders")


def test_error_rules_are_separate(cluster, clients):
    for key in clients:
        cluster.add("InternalServerError", table="Orders", accessKey=key)
    cluster.admin("/errors/heal", {"accessKey": next(iter(clients))})
    codes = [code(outcome(client.scan, TableName="Orders")) for client in clients.values()]
    assert codes == [None, "InternalServerError"]


def test_a_replica_belongs_to_the_same_key(cluster, clients):
    one = next(iter(clients.values()))
    one.put_item(TableName="Orders", Item=item("a"))
    one.update_table(TableName="Orders", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    own, other = (cluster.client(key, region="eu-west-1") for key in clients)
    until(lambda: outcome(own.scan, TableName="Orders").get("Items") == [item("a")])
    assert other.list_tables()["TableNames"] == []

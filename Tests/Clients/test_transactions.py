"""Transactions by boto3, PynamoDB and the AWS CLI, against real processes."""

import concurrent.futures
import json
import random
import re
import time
import urllib.request
import uuid

import pynamodb.attributes
import pynamodb.connection
import pynamodb.exceptions
import pynamodb.models
import pynamodb.transactions
import pytest
from botocore.exceptions import ClientError

from test_aws_cli import aws  # noqa: F401
from test_regions import regions  # noqa: F401
from waiting import QUICKLY, until

pytestmark = pytest.mark.shared_cluster


@pytest.fixture(params=["one shard", "several shards"])
def keys(request):
    """A hundred keys, all in one partition or each in its own."""
    return [key("p00" if request.param == "one shard" else f"p{number:02}", number) for number in range(100)]


@pytest.fixture
def indexed(client):
    name = create_indexed(client)
    yield name
    client.delete_table(TableName=name)


def create_indexed(client):
    """A table with a stream, and with a global and a local index on `colour`."""
    def schema(*names):
        return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ["HASH", "RANGE"])]

    def index(name, *names):
        return [{"IndexName": name, "KeySchema": schema(*names), "Projection": {"ProjectionType": "ALL"}}]

    table = f"indexed-{uuid.uuid4().hex[:8]}"
    client.create_table(
        TableName=table, BillingMode="PAY_PER_REQUEST", KeySchema=schema("PK", "SK"),
        AttributeDefinitions=[
            {"AttributeName": name, "AttributeType": kind} for name, kind in [("PK", "S"), ("SK", "N"), ("colour", "S")]],
        GlobalSecondaryIndexes=index("global", "colour"), LocalSecondaryIndexes=index("local", "PK", "colour"),
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"})
    client.get_waiter("table_exists").wait(TableName=table, WaiterConfig=QUICKLY)
    return table


def key(partition, sort=0):
    return {"PK": {"S": partition}, "SK": {"N": str(sort)}}


def put(table, key, **attributes):
    return {"Put": {"TableName": table, "Item": key | attributes}}


def add(table, key, amount):
    return {"Update": {"TableName": table, "Key": key, "UpdateExpression": "ADD n :n",
                       "ExpressionAttributeValues": {":n": {"N": str(amount)}}}}


def delete(table, key):
    return {"Delete": {"TableName": table, "Key": key}}


def check(table, key, condition, returns="NONE"):
    return {"ConditionCheck": {"TableName": table, "Key": key, "ConditionExpression": condition,
                               "ReturnValuesOnConditionCheckFailure": returns}}


def get(table, key, **more):
    return {"Get": {"TableName": table, "Key": key, **more}}


def write(client, actions, **more):
    return client.transact_write_items(TransactItems=actions, **more)


def read(client, table, keys):
    answer = client.transact_get_items(TransactItems=[get(table, key) for key in keys])
    return [response.get("Item") for response in answer["Responses"]]


def amounts(client, table, keys):
    return [item and int(item["n"]["N"]) for item in read(client, table, keys)]


def reasons(client, actions, **more):
    with pytest.raises(client.exceptions.TransactionCanceledException) as raised:
        write(client, actions, **more)
    return raised.value.response["CancellationReasons"]


def test_a_hundred_actions_of_all_kinds_are_applied(client, table, keys):
    write(client, [add(table, key, 1) for key in keys])
    write(client, [delete(table, keys[0]), check(table, keys[1], "attribute_exists(n)"), put(table, keys[2], n={"N": "7"})]
          + [add(table, key, 1) for key in keys[3:]])
    assert amounts(client, table, keys) == [None, 1, 7] + [2] * 97


def test_a_cancelled_transaction_gives_its_reasons_and_changes_nothing(client, table, keys):
    items = [key | {"n": {"S": "text"}} for key in keys[:4]]
    write(client, [put(table, item) for item in items])
    failed = {"Code": "ConditionalCheckFailed", "Message": "The conditional request failed"}
    assert reasons(client, [
        delete(table, keys[0]), check(table, keys[1], "attribute_not_exists(n)", "ALL_OLD"),
        check(table, keys[2], "attribute_not_exists(n)"), add(table, keys[3], 1),
    ]) == [
        {"Code": "None"}, failed | {"Item": items[1]}, failed,
        {"Code": "ValidationError", "Message": "An operand in the update expression has an incorrect data type"},
    ]
    assert read(client, table, keys[:4]) == items


def test_four_megabytes_fit_and_more_do_not(client, table, keys):
    items = [key | {"v": {"S": "x" * 381_000}} for key in keys[:12]]
    with pytest.raises(ClientError, match="ValidationException.*cannot exceed 4MB"):
        write(client, [put(table, item) for item in items])
    write(client, [put(table, item) for item in items[:11]])
    assert read(client, table, keys[:12]) == items[:11] + [None]
    found = reasons(client, [check(table, key, "attribute_not_exists(v)", "ALL_OLD") for key in keys[:11]])
    assert [reason["Item"] for reason in found] == items[:11]
    client.put_item(TableName=table, Item=items[11])
    with pytest.raises(ClientError, match="ValidationException.*Payload in response is too large"):
        read(client, table, keys[:12])
    with pytest.raises(ClientError, match="ValidationException.*4 MB"):
        write(client, [add(table, key, 1) for key in keys[:12]])
    write(client, [delete(table, key) for key in keys[:12]])
    assert read(client, table, keys[:12]) == [None] * 12


def test_a_token_applies_a_request_once(client, table, keys):
    options = {"ClientRequestToken": str(uuid.uuid4()), "ReturnConsumedCapacity": "TOTAL"}
    actions = [add(table, key, 1) for key in keys[:5]] + [put(table, keys[5], v={"S": "x" * 5_000})]
    first, repeat = (write(client, actions, **options)["ConsumedCapacity"] for _ in range(2))
    assert first == [{"TableName": table, "CapacityUnits": 20, "WriteCapacityUnits": 20}]
    assert repeat == [{"TableName": table, "CapacityUnits": 14, "ReadCapacityUnits": 14}]
    for other in [actions[1:]] + [[add(table, key(f"other{number}"), 1)] for number in range(6)]:
        with pytest.raises(client.exceptions.IdempotentParameterMismatchException):
            write(client, other, **options)
    assert amounts(client, table, keys[:5]) == [1] * 5


def test_a_cancellation_does_not_stick_to_its_token(client, table, keys):
    token = str(uuid.uuid4())
    actions = [check(table, keys[5], "attribute_exists(PK)")] + [add(table, key, 1) for key in keys[:5]]
    assert reasons(client, actions, ClientRequestToken=token)[0]["Code"] == "ConditionalCheckFailed"
    client.put_item(TableName=table, Item=keys[5])
    write(client, actions, ClientRequestToken=token)
    assert amounts(client, table, keys[:5]) == [1] * 5


def test_simultaneous_requests_with_one_token_count_once(client, table, keys):
    def send(token):
        try:
            return write(client, [add(table, key, 1) for key in keys[:8]], ClientRequestToken=token)
        except client.exceptions.TransactionInProgressException:
            return None

    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        assert any(list(pool.map(send, [str(uuid.uuid4())] * 6)))
    assert amounts(client, table, keys[:8]) == [1] * 8


def test_two_tables_report_their_units_and_collections(client, table, indexed):
    red = {"S": "red"}
    client.put_item(TableName=indexed, Item=key("checked") | {"colour": red})
    arn = client.describe_table(TableName=indexed)["Table"]["TableArn"]
    answer = write(client, [
        put(indexed, key("a"), colour=red), add(table, key("a"), 1), put(arn, key("a", 1)),
        check(indexed, key("checked"), "attribute_exists(PK)"),
    ], ReturnConsumedCapacity="INDEXES", ReturnItemCollectionMetrics="SIZE")

    def units(count):
        return {"CapacityUnits": count, "WriteCapacityUnits": count}

    assert answer["ConsumedCapacity"] == [
        {"TableName": indexed, **units(8), "Table": units(6),
         "GlobalSecondaryIndexes": {"global": units(1)}, "LocalSecondaryIndexes": {"local": units(1)}},
        {"TableName": table, **units(2), "Table": units(2)}]
    assert answer["ItemCollectionMetrics"] == {
        indexed: [{"ItemCollectionKey": {"PK": {"S": "a"}}, "SizeEstimateRangeGB": [0, 1]}]}
    answer = client.transact_get_items(ReturnConsumedCapacity="TOTAL", TransactItems=[
        get(indexed, key("a"), ProjectionExpression="colour"), get(table, key("a"), ProjectionExpression="colour"),
        get(table, key("absent"))])
    assert answer["Responses"] == [{"Item": {"colour": red}}, {}, {}]
    assert [each["ReadCapacityUnits"] for each in answer["ConsumedCapacity"]] == [2, 4]


def test_indexes_and_the_stream_show_only_committed_changes(client, session, indexed, keys):
    def paint(colour):
        return [put(indexed, key, colour={"S": colour}) for key in keys[:6]]

    def colours(index, **more):
        return [item["colour"]["S"] for item in client.scan(TableName=indexed, IndexName=index, **more)["Items"]]

    write(client, paint("red"))
    reasons(client, paint("green") + [check(indexed, keys[6], "attribute_exists(PK)")])
    write(client, paint("blue"))
    write(client, [delete(indexed, keys[0]), check(indexed, keys[1], "attribute_exists(PK)")])
    assert colours("local", ConsistentRead=True) == ["blue"] * 5
    until(lambda: colours("global") == ["blue"] * 5)

    streams = session.client("dynamodbstreams", endpoint_url=client.meta.endpoint_url)
    arn = client.describe_table(TableName=indexed)["Table"]["LatestStreamArn"]
    events = [[] for _ in range(6)]
    for shard in streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
        start = streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
        records = streams.get_records(ShardIterator=start["ShardIterator"])["Records"]
        numbers = [int(record["dynamodb"]["SequenceNumber"]) for record in records]
        assert numbers == sorted(set(numbers))
        for record in records:
            events[keys.index(record["dynamodb"]["Keys"])].append(record["eventName"])
    assert events == [["INSERT", "MODIFY", "REMOVE"]] + [["INSERT", "MODIFY"]] * 5


def test_items_of_a_transaction_expire(client, table):
    client.update_time_to_live(TableName=table, TimeToLiveSpecification={"Enabled": True, "AttributeName": "n"})
    now = int(time.time())
    write(client, [add(table, key(f"old{number}"), now - 60) for number in range(6)] + [add(table, key("new"), now + 3_600)])
    until(lambda: client.scan(TableName=table, ConsistentRead=True)["Count"] == 1)
    assert amounts(client, table, [key("new")]) == [now + 3_600]


def test_concurrent_transfers_keep_the_sum_and_leave_no_locks(client, cluster, table):
    accounts = [key(f"account{number}") for number in range(6)]
    write(client, [add(table, account, 100) for account in accounts])

    def transfer(seed):
        source, target = random.Random(seed).sample(range(6), 2)
        moved = [0] * 6
        try:
            write(client, [add(table, accounts[source], -1), add(table, accounts[target], 1)])
            moved[source], moved[target] = -1, 1
            assert sum(amounts(client, table, accounts)) == 600
        except client.exceptions.TransactionCanceledException as error:
            assert {reason["Code"] for reason in error.response["CancellationReasons"]} - {"None"} == {"TransactionConflict"}
        return moved

    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        moves = list(pool.map(transfer, range(60)))
    assert any(any(moved) for moved in moves)
    assert amounts(client, table, accounts) == [100 + sum(column) for column in zip(*moves)]

    def page(node, path):
        with urllib.request.urlopen(f"http://{node['admin']}/{path}", timeout=10) as response:
            return response.read().decode()

    for node in cluster["regions"][0]["nodes"]:
        until(lambda: {(group["locks"], group["transactions"]) for group in json.loads(page(node, "status"))["groups"]}
              == {(0, 0)})
        until(lambda: set(re.findall(r"gantry_transaction_(locks|records)\{shard=.*\} (\d+)", page(node, "metrics")))
              == {("locks", "0"), ("records", "0")})


def test_a_transaction_reaches_the_other_region(regions):
    here, there = regions["us-east-1"], regions["eu-west-1"]
    table = create_indexed(here)
    here.update_table(TableName=table, ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    for client in here, there:
        until(lambda: [replica["ReplicaStatus"] for replica in
                       client.describe_table(TableName=table)["Table"].get("Replicas", [])] == ["ACTIVE"])

    def stored(client):
        return [item["n"]["N"] for item in client.scan(TableName=table, ConsistentRead=True)["Items"]]

    keys = [key(f"p{number}") for number in range(8)]
    write(here, [add(table, key, 1) for key in keys])
    until(lambda: stored(there) == ["1"] * 8)
    write(there, [delete(table, keys[0])] + [add(table, key, 1) for key in keys[1:]])
    until(lambda: stored(here) == ["2"] * 7)
    assert amounts(here, table, keys) == amounts(there, table, keys) == [None] + [2] * 7


def test_pynamodb(client, table):
    settings = {"host": client.meta.endpoint_url, "region": client.meta.region_name,
                "aws_access_key_id": "local", "aws_secret_access_key": "local"}
    connection = pynamodb.connection.Connection(**settings)

    class Account(pynamodb.models.Model):
        Meta = type("Meta", (), settings | {"table_name": table})
        PK = pynamodb.attributes.UnicodeAttribute(hash_key=True)
        SK = pynamodb.attributes.NumberAttribute(range_key=True)
        balance = pynamodb.attributes.NumberAttribute()
        version = pynamodb.attributes.VersionAttribute()

    ann, bob = Account("ann", 0, balance=100), Account("bob", 0, balance=0)
    with pynamodb.transactions.TransactWrite(connection=connection) as transaction:
        transaction.save(ann)
        transaction.save(bob)

    def pay(amount):
        with pynamodb.transactions.TransactWrite(connection=connection) as transaction:
            transaction.condition_check(Account, "frozen", 0, condition=Account.PK.does_not_exist())
            transaction.update(ann, actions=[Account.balance.add(-amount)], condition=Account.balance >= amount)
            transaction.update(bob, actions=[Account.balance.add(amount)])

    pay(70)
    with pytest.raises(pynamodb.exceptions.TransactWriteError) as raised:
        pay(70)
    assert [reason and reason.code for reason in raised.value.cancellation_reasons] == [None, "ConditionalCheckFailed", None]
    with pynamodb.transactions.TransactGet(connection=connection) as transaction:
        futures = [transaction.get(Account, name, 0) for name in ["ann", "bob"]]
    assert [(future.get().balance, future.get().version) for future in futures] == [(30, 2), (70, 2)]


def test_the_cli(aws, table):
    def run(command, items, **more):
        return aws("dynamodb", command, "--transact-items", json.dumps(items), **more)

    run("transact-write-items", [put(table, key("a")), put(table, key("b"))])
    refused = [delete(table, key("a")), check(table, key("b"), "attribute_not_exists(PK)")]
    assert "[None, ConditionalCheckFailed]" in run("transact-write-items", refused, fails=True)
    found = run("transact-get-items", [get(table, key("a")), get(table, key("c"))])
    assert found["Responses"] == [{"Item": key("a")}, {}]


def test_placeholders_count_only_beside_an_expression(client, table):
    names = {"TableName": table, "ExpressionAttributeNames": {"#n": "n"}}
    both = names | {"ExpressionAttributeValues": {":n": {"N": "1"}}}
    put, at = both | {"Item": key("a", 1)}, {"Key": key("a", 1)}
    client.transact_write_items(TransactItems=[{"Put": put}])
    assert client.transact_get_items(TransactItems=[{"Get": names | at}])["Responses"] == [{"Item": key("a", 1)}]
    client.transact_write_items(TransactItems=[{"Delete": both | at}])
    assert "Item" not in client.get_item(TableName=table, ConsistentRead=True, **at)
    with pytest.raises(ClientError, match="unused in expressions"):
        client.transact_write_items(TransactItems=[{"Put": put | {"ConditionExpression": "attribute_exists(#n)"}}])

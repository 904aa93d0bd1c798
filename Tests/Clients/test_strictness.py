"""Foreign ARNs, and requests at the edge of what the service takes."""

import pytest
from emulation import code, create, item, outcome, started, stored
from test_validation import INVALID, ONE, nested, refused

ONE_NODE = "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]"
ITEM_BYTES = 400 * 1024
TOO_LARGE = "Item size to update has exceeded the maximum allowed size"
KEY = item("a")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, ONE_NODE)


@pytest.fixture(scope="module")
def client(cluster):
    return cluster.client()


@pytest.fixture(scope="module")
def table(client):
    return create(client, index={"Projection": {"ProjectionType": "KEYS_ONLY"}})


def message(call, **request):
    return outcome(call, **request).get("Error", {}).get("Message")


@pytest.mark.parametrize("place, error", [
    ("eu-west-1:000000000000", "ValidationException"), ("us-east-1:111122223333", "AccessDeniedException"),
])
def test_a_foreign_arn_changes_nothing(client, place, error):
    name = create(client)
    client.put_item(TableName=name, Item=KEY)
    arn = f"arn:aws:dynamodb:{place}:table/{name}"
    named = {"TableName": arn}
    for call, request in [
        (client.put_item, named | {"Item": item("b")}),
        (client.update_item, named | {"Key": item("b")}),
        (client.delete_item, named | {"Key": KEY}),
        (client.batch_write_item, {"RequestItems": {arn: [{"DeleteRequest": {"Key": KEY}}]}}),
        (client.transact_write_items, {"TransactItems": [{"Delete": named | {"Key": KEY}}]}),
        (client.update_table, named | {"DeletionProtectionEnabled": True}),
        (client.update_time_to_live, named | {"TimeToLiveSpecification": {"Enabled": True, "AttributeName": "t"}}),
        (client.create_backup, named | {"BackupName": "copy"}),
        (client.tag_resource, {"ResourceArn": arn, "Tags": [{"Key": "a", "Value": "b"}]}),
        (client.delete_table, named),
    ]:
        assert code(outcome(call, **request)) == error, call
    assert code(outcome(client.delete_resource_policy, ResourceArn=arn)) == "ValidationException"
    assert stored(client, name) == ["a"]
    assert code(outcome(client.get_item, Key=KEY, **named)) == error


def test_the_region_of_the_client_and_of_dynamodb_local_are_not_foreign(cluster, table):
    northern = cluster.client(region="eu-north-1")
    for region in ["us-east-1", "eu-north-1", "ddblocal"]:
        northern.put_item(TableName=f"arn:aws:dynamodb:{region}:000000000000:table/{table}", Item=KEY)


@pytest.mark.parametrize("clause, charge", [
    ("", 0), (", n = :z", 21), (", m.ab = :z", 27), (", l[0] = :z", 26), (", n = :z - :z", 72),
    (", n = if_not_exists(n, :z)", 76), (" ADD n :z", 21), (" REMOVE abc", 4),
])
def test_each_clause_of_an_update_counts_towards_its_size(client, table, clause, charge):
    client.put_item(TableName=table, Item=KEY | {"m": {"M": {}}, "l": {"L": []}})

    def update(excess):
        values = {":v": {"S": "x" * (ITEM_BYTES - 23 - charge + excess)}} | ({":z": {"N": "0"}} if ":z" in clause else {})
        return {"TableName": table, "Key": KEY, "UpdateExpression": "SET v = :v" + clause, "ExpressionAttributeValues": values}

    client.update_item(**update(0))
    assert message(client.update_item, **update(1)) == TOO_LARGE
    assert message(client.transact_write_items, TransactItems=[{"Update": update(1)}]) == TOO_LARGE


def test_mistakes_are_refused_although_their_meaning_is_clear(client, table):
    deep = {"Key": KEY, "ConditionExpression": "d <> :d", "ExpressionAttributeValues": {":d": nested(32)}}
    by_group = {"IndexName": "byGroup", "KeyConditionExpression": "g = :g", "ExpressionAttributeValues": {":g": {"S": "g"}}}
    for call, request, text in [
        (client.update_item, deep, ONE + "Nesting Levels"),
        (client.update_item, {"Key": KEY, "UpdateExpression": "SET v = ((k))"}, "redundant parentheses"),
        (client.query, by_group | {"ExpressionAttributeValues": {":g": {"S": "g" * 2049}}}, "Size of hashkey"),
        (client.scan, {"ExclusiveStartKey": item("")}, "empty string value. IndexName: byGroup, IndexKey: k"),
        (client.query, by_group | {"ExpressionAttributeValues": {":g": {"S": ""}}}, "empty string value. Key: g"),
        (client.query, by_group | {"FilterExpression": "colour = :g"}, "filter attributes: [colour]"),
    ]:
        assert text in message(call, TableName=table, **request)


def test_an_item_that_is_too_long_for_an_index_is_refused(client):
    def schema(partition, sort):
        return [{"AttributeName": name, "KeyType": "HASH" if name in partition else "RANGE"} for name in partition + sort]

    indexes = {"inverted": schema("s", "k"), "several": schema("gh", "ab")}
    client.create_table(
        TableName="long-keys",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=schema("k", "s"),
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in "ksghab"],
        GlobalSecondaryIndexes=[
            {"IndexName": name, "KeySchema": keys, "Projection": {"ProjectionType": "KEYS_ONLY"}}
            for name, keys in indexes.items()
        ],
    )
    client.get_waiter("table_exists").wait(TableName="long-keys", WaiterConfig={"Delay": 1})
    for key, values, text in [
        ("k" * 1025, {"z": "z"}, "Aggregated size of all range keys"),
        ("k", {"g": "g", "h": "h", "a": "a" * 600, "b": "b" * 425}, "Aggregated size of all range keys"),
        ("k", {"g": "g" * 1025, "h": "h" * 1024, "a": "a", "b": "b"}, "Aggregated size of all hash keys"),
    ]:
        puts = [{"PutRequest": {"Item": one}} for one in [item("fits", s="s"), item(key, s="s", **values)]]
        assert text in refused(client.batch_write_item, RequestItems={"long-keys": puts})
        updates = {name: {"Value": {"S": value}} for name, value in values.items()}
        assert text in refused(client.update_item, TableName="long-keys", Key=item(key, s="s"), AttributeUpdates=updates)
    assert stored(client, "long-keys") == []
    client.put_item(TableName="long-keys", Item=item("k" * 1024, s="s", g="g" * 1024, h="h" * 1024, a="a" * 600, b="b" * 424))


def test_errors_about_sizes_name_what_is_too_large(client, table):
    text = INVALID + "Size limit exceeded for Index Key g Actual Size: 3000 bytes Max Size: 2048 bytes IndexName: byGroup"
    assert refused(client.put_item, TableName=table, Item=item("a", g="x" * 3000)) == text
    assert refused(client.update_item, TableName=table, Key=KEY, AttributeUpdates={"g": {"Value": {"S": "x" * 3000}}}) == text
    assert refused(client.put_item, TableName=table, Item=KEY | {"n" * 65_536: {"S": ""}}).startswith(ONE + "Attribute name is")


def test_transactions_word_their_errors_in_the_newer_way(client, table):
    write = client.transact_write_items
    assert refused(write, TransactItems=[{}], ClientRequestToken="t" * 37).startswith(ONE + "Value at 'ClientRequestToken'")
    assert refused(write, TransactItems=[{}] * 101).startswith(ONE + "Value at 'TransactItems'")
    assert refused(write, TransactItems=[{}], ReturnConsumedCapacity="SOME").startswith("2 validation errors")
    assert '["x", "x"]' in refused(write, TransactItems=[{"Put": {"TableName": table, "Item": KEY | {"s": {"SS": ["x", "x"]}}}}])


def test_statements_name_the_type_or_limit_that_they_break(client, table):
    select = f'SELECT * FROM "{table}" WHERE v '
    assert "IS operator: Integer4Type" in refused(client.execute_statement, Statement=select + "IS INT4")
    assert refused(client.execute_statement, Statement=select + "= ?", Parameters=[nested(32)]).endswith("supported limits")


def test_unusual_filters(client, table):
    client.put_item(TableName=table, Item=item("a", g="g") | {"flags": {"L": [{"BOOL": True}]}})
    scan = {"TableName": table, "ConsistentRead": True}
    assert client.scan(FilterExpression="attribute_exists(g.part)", **scan)["Count"] == 0
    has_true = {"flags": {"ComparisonOperator": "CONTAINS", "AttributeValueList": [{"BOOL": True}]}}
    assert client.scan(ScanFilter=has_true, **scan)["Count"] == 1
    bounds = {":low": {"B": b"\xff"}, ":high": {"B": b"\x00"}}
    assert "{B:/w==}" in refused(client.scan, FilterExpression="b BETWEEN :low AND :high", ExpressionAttributeValues=bounds, **scan)


def test_a_batch_shows_empty_metrics_without_local_indexes(client, table):
    writes = {table: [{"PutRequest": {"Item": KEY}}]}
    assert client.batch_write_item(RequestItems=writes, ReturnItemCollectionMetrics="SIZE")["ItemCollectionMetrics"] == {}


def test_a_second_signature_in_the_url(cluster):
    client = cluster.client()
    client.meta.events.register("before-call", lambda params, **_: params.update(url=params["url"] + "?X-Amz-Algorithm=x"))
    assert code(outcome(client.list_tables)) == "InvalidSignatureException"


def test_the_provisioned_mode_again_without_units(client):
    units = {"ProvisionedThroughput": {"ReadCapacityUnits": 1, "WriteCapacityUnits": 1}}
    answer = outcome(client.update_table, TableName=create(client, index=units, **units), BillingMode="PROVISIONED")
    assert code(answer) == "ValidationException"

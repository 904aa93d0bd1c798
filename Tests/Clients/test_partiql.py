"""PartiQL through boto3, and `gantry explain`."""

import base64
import json
import uuid

import pytest
from clusters import gantry
from test_boto3 import failing, fill, key

pytestmark = pytest.mark.shared_cluster


def run(client, statement, **more):
    return client.execute_statement(Statement=statement, ConsistentRead=True, **more)["Items"]


def refusal(client, statement, code="ValidationException", **more):
    return failing(code, client.execute_statement, Statement=statement, **more)["Error"]["Message"]


def pages(client, statement, **more):
    found = []
    for _ in range(100):
        found.append(client.execute_statement(Statement=statement, ConsistentRead=True, **more))
        if "NextToken" not in found[-1]:
            return found
        more["NextToken"] = found[-1]["NextToken"]
    pytest.fail("the pages do not end")


def names(found):
    return [item["PK"]["S"] + item["SK"]["N"] for page in found for item in page["Items"]]


def listed(*statements, **more):
    return [{"Statement": statement, **more} for statement in statements]


def test_an_item_is_inserted_updated_and_deleted(client, table):
    at = "WHERE PK = 'a' AND SK = 1"
    insert = f"""INSERT INTO "{table}" VALUE {{'PK': 'a', 'SK': 1, 'n': 1, 'l': [], 's': <<'x'>>, 'b': ?}}"""
    assert run(client, insert, Parameters=[{"B": b"\0"}]) == []
    refusal(client, insert, "DuplicateItemException", Parameters=[{"N": "1"}])
    changes = "SET n = n + 2, l = list_append(l, [true]) SET s = set_add(s, <<'y'>>) REMOVE b"
    changed = {"n": {"N": "3"}, "l": {"L": [{"BOOL": True}]}, "s": {"SS": ["x", "y"]}}
    assert run(client, f'UPDATE "{table}" {changes} {at} RETURNING MODIFIED NEW *') == [changed]
    assert run(client, f'SELECT n, l[0] FROM "{table}" {at}') == [{"n": {"N": "3"}, "l[0]": {"BOOL": True}}]
    assert run(client, f'SELECT * FROM "{table}" {at} AND n = 4') == []
    failure = failing(
        "ConditionalCheckFailedException", client.execute_statement,
        Statement=f'DELETE FROM "{table}" {at} AND n = 4', ReturnValuesOnConditionCheckFailure="ALL_OLD",
    )
    assert failure["Item"] == key("a", 1) | changed
    assert run(client, f'DELETE FROM "{table}" {at} RETURNING ALL OLD *') == [key("a", 1) | changed]
    assert run(client, f'DELETE FROM "{table}" {at} AND n = 4') == []
    refusal(client, f'UPDATE "{table}" SET n = 1 {at}', "ConditionalCheckFailedException")


def test_pages_of_any_size_add_up_to_the_result(client, table):
    for partition in "abc":
        fill(client, table, partition, 4)
    expected = {
        "PK IN ['c', 'x', 'a'] AND SK > 1": "a2 a3 c2 c3",
        "PK IN ['a', 'c'] AND (SK < 2 OR SK = 3) ORDER BY PK DESC, SK DESC": "c3 c1 c0 a3 a1 a0",
        "PK IN ['c', 'a'] AND SK > 1 ORDER BY PK": "a3 a2 c3 c2",
        "PK = 'b' AND SK IN [9, 2, 0]": "b0 b2",
        "PK = 'b' AND SK > 0 AND SK <= 3 AND SK <> 2": "b1 b3",
        "PK = 'b' AND SK > 2 AND SK < 1": "",
        "PK = 'b' AND SK BETWEEN -+1 AND - -1": "b0 b1",
        "PK = 'b' AND SK > 0 AND SK <= 2 AND true = (x IS MISSING)": "b1 b2",
    }
    for limit in (1, 2, 3, 100):
        for where, result in expected.items():
            found = pages(client, f'SELECT * FROM "{table}" WHERE {where}', Limit=limit)
            assert names(found) == result.split(), where
            assert all(len(page["Items"]) <= limit for page in found)
        assert sorted(names(pages(client, f'SELECT * FROM "{table}" WHERE SK = 1', Limit=limit))) == ["a1", "b1", "c1"]
    negated = f'''SELECT * FROM "{table}" WHERE PK = 'b' AND (SK = 0 OR SK > 2) = false'''
    assert "non-primary key attributes" in refusal(client, negated)


@pytest.mark.parametrize("rest", ["", " WHERE PK = 'a' ORDER BY SK DESC", " WHERE PK = 'a' AND SK IN [0, 1, 2]"])
def test_a_page_with_a_token_names_its_last_key(client, table, rest):
    fill(client, table, "a", 3)
    first, last = pages(client, f'SELECT "value" FROM "{table}"{rest}', Limit=2)
    assert first["LastEvaluatedKey"] == key("a", 1)
    assert "LastEvaluatedKey" not in last


def test_a_page_ends_at_a_megabyte_over_all_partitions(client, table):
    for partition in "ab":
        fill(client, table, partition, 2, x={"S": "x" * 390_000})
    found = pages(client, f"""SELECT PK, SK FROM "{table}" WHERE PK IN ['a', 'b']""")
    assert [names([page]) for page in found] == [["a0", "a1", "b0"], ["b1"]]


def test_a_token_serves_only_its_statement(client, table):
    fill(client, table, "a", 3)
    statement, own = f'SELECT * FROM "{table}" WHERE PK = ?', [{"S": "a"}]
    token = client.execute_statement(Statement=statement, Parameters=own, Limit=1, ConsistentRead=True)["NextToken"]
    assert refusal(client, statement, Parameters=[{"S": "b"}], NextToken=token) == "NextToken does not match request"
    raw = base64.b64decode(token)
    other_step, other_table = raw[:9] + b"\xff" + raw[10:], raw[:13] + b"\x7f" + raw[14:]
    for damaged in (raw[:-1], other_step, other_table):
        text = base64.b64encode(damaged).decode()
        assert refusal(client, statement, Parameters=own, NextToken=text) == "Invalid NextToken"


def test_statements_are_bounded(client, table):
    statement = f'SELECT * FROM "{table}" WHERE '
    assert run(client, (statement + "NOT " * 97 + "a = 1").ljust(8192)) == []
    assert "less than or equal to 8192" in refusal(client, (statement + "a = 1").ljust(8193))
    assert "levels of nesting" in refusal(client, statement + "(" * 8000)
    assert "cannot exceed" in refusal(client, statement + "a = ?", Parameters=[{"S": "x" * 1_100_000}])
    fill(client, table, "a", 1, m={"M": {}})
    for levels, ending in {31: "supported limits", 32: "under root" + "[0]" * 32}.items():
        deep = "[" * levels + "1" + "]" * levels
        assert refusal(client, f"""UPDATE "{table}" SET m.d = {deep} WHERE PK = 'a' AND SK = 0""").endswith(ending)


@pytest.fixture
def indexed(client):
    def schema(*attributes):
        return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(attributes, ("HASH", "RANGE"))]

    name, projection = f"test-{uuid.uuid4().hex[:12]}", {"ProjectionType": "KEYS_ONLY"}
    types = {"PK": "S", "SK": "N", "value": "S"}
    client.create_table(
        TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=schema("PK", "SK"),
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": kind} for name, kind in types.items()],
        LocalSecondaryIndexes=[{"IndexName": "near", "KeySchema": schema("PK", "value"), "Projection": projection}],
        GlobalSecondaryIndexes=[{"IndexName": "far", "KeySchema": schema("value"), "Projection": projection}],
    )
    yield name
    client.delete_table(TableName=name)


def test_only_a_local_index_fetches_what_it_lacks(client, indexed):
    fill(client, indexed, "a", 3, x={"N": "7"})
    source = f""""{indexed}".near WHERE PK = 'a' AND "value" > 'a-1'"""
    assert run(client, f"SELECT * FROM {source}") == [key("a", 2) | {"value": {"S": "a-2"}}]
    (page,) = pages(client, f"SELECT x FROM {source}", ReturnConsumedCapacity="INDEXES")
    assert page["Items"] == [{"x": {"N": "7"}}]
    assert (page["ConsumedCapacity"]["CapacityUnits"], page["ConsumedCapacity"]["Table"]) == (2, {"CapacityUnits": 1})
    assert refusal(client, f"SELECT * FROM {source} AND x = 7").endswith("filter attributes: [x]")
    assert run(client, f"SELECT * FROM {source} AND PK <> 'b' AND x = 7") == []
    assert refusal(client, f'SELECT y, x FROM "{indexed}".far').endswith("does not project [y, x]")


def test_statements_of_a_batch_fail_one_by_one(client, table):
    fill(client, table, "a", 1)
    inserts = [f"""INSERT INTO "{table}" VALUE {{'PK': 'a', 'SK': {sort}}}""" for sort in (0, 1)]
    answer = client.batch_execute_statement(Statements=listed(*inserts, "DELETE FROM absent WHERE a = 1", "DELETE"))
    codes = [response.get("Error", {}).get("Code") for response in answer["Responses"]]
    assert codes == ["DuplicateItem", None, "ResourceNotFound", "ValidationError"]
    reads = [f"""SELECT SK FROM "{table}" WHERE PK = 'a' AND SK = {sort}""" for sort in range(1, 27)]
    answer = client.batch_execute_statement(
        Statements=listed(*reads[:2], ConsistentRead=True), ReturnConsumedCapacity="TOTAL"
    )
    assert answer["Responses"] == [{"TableName": table, "Item": {"SK": {"N": "1"}}}, {"TableName": table}]
    assert answer["ConsumedCapacity"] == [{"TableName": table, "CapacityUnits": 2}]
    for refused in (reads, [reads[0], reads[0]], [reads[0], inserts[0]]):
        failing("ValidationException", client.batch_execute_statement, Statements=listed(*refused))


def test_a_transaction_writes_all_or_nothing_and_once(client, table):
    for partition in "ab":
        fill(client, table, partition, 1, n={"N": "0"})
    writes = listed(
        f"""UPDATE "{table}" SET n = n + 1 WHERE PK = 'a' AND SK = 0""",
        f"""EXISTS(SELECT * FROM "{table}" WHERE PK = 'b' AND SK = 0 AND n = 0)""",
        f"""INSERT INTO "{table}" VALUE {{'PK': 'c', 'SK': 0, 'n': 5}}""",
    )
    transact, token = client.execute_transaction, uuid.uuid4().hex
    for _ in range(2):
        assert transact(TransactStatements=writes, ClientRequestToken=token)["Responses"] == []
    failing("IdempotentParameterMismatchException", transact, TransactStatements=writes[:2], ClientRequestToken=token)
    reasons = failing("TransactionCanceledException", transact, TransactStatements=writes)["CancellationReasons"]
    assert [reason["Code"] for reason in reasons] == ["None", "None", "DuplicateItem"]
    reads = listed(*(f"""SELECT n FROM "{table}" WHERE PK = '{partition}' AND SK = 0""" for partition in "abcd"))
    assert transact(TransactStatements=reads)["Responses"] == [{"Item": {"n": {"N": n}}} for n in "105"] + [{}]
    failing("ValidationException", transact, TransactStatements=[writes[0], reads[1]])


def test_refused_statements_do_not_refuse_their_batch(client, table):
    at = "WHERE PK = 'a' AND SK = 0"
    fill(client, table, "a", 1)
    delete = f'DELETE FROM "{table}" {at}'
    statements = listed(f"SELECT * FROM absent {at}", f'UPDATE "{table}" REMOVE SK {at}', delete)
    responses = client.batch_execute_statement(Statements=statements)["Responses"]
    assert [one.get("Error", {}).get("Code") for one in responses] == ["ResourceNotFound", "ValidationError", None]
    assert run(client, f'SELECT * FROM "{table}" {at}') == []
    mixed = listed(f'SELECT * FROM "{table}"', delete)
    failing("ValidationException", client.batch_execute_statement, Statements=mixed)


def test_a_read_of_one_item_is_planned_before_it_is_refused(client, table):
    overlap = f"""SELECT * FROM "{table}" WHERE PK = 'a' AND (SK = 0 OR n = 1)"""
    for statement, text in {overlap: "Overlapping conditions", " ": "empty"}.items():
        (response,) = client.batch_execute_statement(Statements=listed(statement))["Responses"]
        whole = failing("ValidationException", client.execute_transaction, TransactStatements=listed(statement))
        assert text in response["Error"]["Message"] and text in whole["Error"]["Message"]


def test_a_failed_condition_counts_only_in_the_total_of_its_batch(client, table):
    fill(client, table, "a", 1)
    updates = listed(*(f"""UPDATE "{table}" SET n = 1 WHERE PK = 'a' AND SK = {sort}""" for sort in (0, 1)))
    (used,) = client.batch_execute_statement(Statements=updates, ReturnConsumedCapacity="INDEXES")["ConsumedCapacity"]
    assert (used["CapacityUnits"], used["Table"]) == (2, {"CapacityUnits": 1})


def cancellation(client, statements):
    failure = failing("TransactionCanceledException", client.execute_transaction, TransactStatements=statements)
    return failure["CancellationReasons"]


@pytest.mark.parametrize("verb, misfit", [("SELECT *", "PK = 1 AND SK = 0"), ("DELETE", "PK = 'a'")])
def test_every_statement_that_does_not_fit_gets_its_reason(client, table, verb, misfit):
    fill(client, table, "a", 1)
    good, bad = (f'{verb} FROM "{table}" WHERE {where}' for where in ("PK = 'a' AND SK = 0", misfit))
    for third, code in ((bad, "ValidationError"), (good.replace(table, "absent"), "ResourceNotFound")):
        reasons = cancellation(client, listed(bad, good, third))
        assert [reason["Code"] for reason in reasons] == ["ValidationError", "None", code]
    assert len(run(client, f'SELECT * FROM "{table}"')) == 1


def test_the_first_statement_with_a_wrong_form_refuses_the_transaction(client, table):
    statements = listed("SELECT * FROM absent", f'SELECT * FROM "{table}"', "DELETE")
    failure = failing("ValidationException", client.execute_transaction, TransactStatements=statements)
    assert "TransactStatements[1]: Select statements" in failure["Error"]["Message"]


def test_a_transaction_leaves_selected_values_nested(client, table):
    fill(client, table, "a", 1, m={"M": {"x": {"L": [{"N": "1"}, {"N": "2"}]}, "y": {"N": "3"}}})
    for columns, item in {"m.x[1]": {"m": {"M": {"x": {"L": [{"N": "2"}]}}}}, "m.z": {}}.items():
        read = listed(f"""SELECT {columns} FROM "{table}" WHERE PK = 'a' AND SK = 0""")
        assert client.execute_transaction(TransactStatements=read)["Responses"] == [{"Item": item}]


def test_a_failed_exists_shows_the_item_if_asked(client, table):
    client.put_item(TableName=table, Item=key("a", 0))
    check = f"""EXISTS(SELECT COUNT(*) FROM "{table}" WHERE PK = 'a' AND SK = 0 AND n = 1)"""
    for asked, item in {"ALL_OLD": key("a", 0), "NONE": None}.items():
        (reason,) = cancellation(client, listed(check, ReturnValuesOnConditionCheckFailure=asked))
        assert (reason["Code"], reason.get("Item")) == ("ConditionalCheckFailed", item)


def test_explain_predicts_the_cost_and_runs_nothing(client, table, environment):
    def explain(statement, *more):
        place = ("--endpoint", environment["AWS_ENDPOINT_URL"], "--region", environment["AWS_DEFAULT_REGION"])
        return gantry("explain", statement, *place, *more)

    fill(client, table, "a", 1)
    delete = f'DELETE FROM "{table}" WHERE PK = ? AND SK = 0'
    assert "PK = 'a' AND SK = 0  (shard " in explain(delete, "--parameters", '[{"S": "a"}]')
    for where, access in {"PK = 'a' AND SK IN [0, 1, 2]": "get", "PK = 'a'": "query", "SK = 0": "scan"}.items():
        statement = f'SELECT * FROM "{table}" WHERE {where}'
        plan = json.loads(explain(statement, "--json", "--consistent-read"))
        (page,) = pages(client, statement, ReturnConsumedCapacity="TOTAL")
        assert names([page]) == ["a0"]
        assert (plan["access"], plan["scans"]) == (access, access == "scan")
        assert plan["readUnitsMin"] == page["ConsumedCapacity"]["CapacityUnits"]
        assert len(plan["shards"]) == (plan["shardCount"] if plan["scans"] else 1)

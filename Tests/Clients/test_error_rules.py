"""Errors on demand. Rules are added at the first coordinator, and most calls go to the second."""

import concurrent.futures
import json
import shutil
import subprocess
import urllib.error

import botocore.exceptions
import pytest
from clusters import attempt
from emulation import code, create, item, iterators, mark, outcome, started, stored, without
from waiting import until


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, without("throttling", "accessKeys"))


@pytest.fixture
def client(cluster):
    yield cluster.client(at=1)
    cluster.admin("/errors/heal", {})


@pytest.fixture
def table(client):
    return create(client)


def put(client, table, key="a", **others):
    return outcome(client.put_item, TableName=table, Item=item(key, **others))


def test_every_error_of_the_service_models_is_marked_and_has_no_effect(cluster, client, table):
    models = [client.meta.service_model, cluster.client(service="dynamodbstreams").meta.service_model]
    for name in {shape.name for model in models for shape in model.error_shapes}:
        rule = cluster.add(name, operation="PutItem", calls=1)
        answer = put(client, table)
        assert (code(answer), mark(answer)) == (name, f"{name}; rule={rule}")
    assert stored(client, table) == []
    assert mark(put(client, table)) is None


def test_calls_are_counted_once_for_all_loops_and_coordinators(cluster, client, table):
    rule = cluster.command("errors", "add", "ThrottlingException", "--calls", "3", "--duration", "10m")
    clients = [cluster.client(), client]
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda n: put(clients[n % 2], table, str(n)), range(24)))
    reasons = [answer["throttlingReasons"][0]["reason"] for answer in answers if code(answer)]
    assert reasons == ["TableWriteKeyRangeThroughputExceeded"] * 3
    [listed] = cluster.command("errors", "list")["rules"]
    assert (listed["injected"], listed["active"], listed["durationMs"]) == (3, False, 600_000)
    assert cluster.command("errors", "heal", rule["id"])["rules"] == [listed]
    assert cluster.admin("/errors", at=1) == {"rules": []}


def test_a_missing_table_gets_a_warning_with_the_nearest_name(cluster, client, table):
    def said(name):
        done = attempt("cluster", "errors", "add", "ThrottlingException", "--table", name, "--data", cluster.data)
        assert done.returncode == 0
        return done.stderr

    assert f"warning: us-east-1 has no table '{table.upper()}'; did you mean '{table}'?" in said(table.upper())
    assert said(table) == ""


def test_a_rule_with_attempts_lets_the_retry_pass(cluster, client, table):
    cluster.command("errors", "add", "InternalServerError", "--attempts", "2")
    assert [code(put(client, table)) is None for _ in range(6)] == [False, False, True] * 2


def test_a_rule_chooses_by_table_key_and_access_key(cluster, client, table):
    other = create(client)
    cluster.add("ServiceUnavailable", table=table, keyPrefix="😀#", accessKey="local")
    assert put(client, table, "😀#1")["ResponseMetadata"]["HTTPStatusCode"] == 503
    assert code(outcome(client.execute_statement, Statement=f"SELECT * FROM \"{table}\" WHERE k = '😀#2'"))
    spared = [put(client, table), put(client, other, "😀#1"), put(cluster.client("else"), table, "😀#1")]
    assert not any(map(code, spared))


def test_calls_about_tables_fail_without_effect(cluster, client, table):
    cluster.add("LimitExceededException", table=table)
    assert code(outcome(client.describe_table, TableName=table)) == "LimitExceededException"
    assert code(outcome(client.delete_table, TableName=table)) == "LimitExceededException"
    assert table in client.list_tables()["TableNames"]


def test_a_seed_repeats_and_a_duration_ends(cluster, client, table):
    runs = []
    for _ in range(2):
        cluster.add("InternalServerError", share=0.5, seed=9)
        runs.append([code(put(client, table)) for _ in range(12)])
        cluster.admin("/errors/heal", {})
    assert runs[0] == runs[1] and len(set(runs[0])) == 2
    cluster.add("InternalServerError", durationMs=200)
    until(lambda: not code(put(client, table)))


@pytest.mark.parametrize("region", ["us-east-1", "eu-west-1"])
def test_a_connection_breaks_before_or_after_the_effect(cluster, client, region):
    regional = cluster.client(region=region)
    table = create(regional)
    cluster.add("AccessDeniedException", region="eu-west-1" if region == "us-east-1" else "us-east-1")
    for kind in ["disconnect-before", "disconnect-after"]:
        cluster.add(kind, calls=1, region=region)
        with pytest.raises(botocore.exceptions.ConnectionClosedError):
            put(regional, table, kind)
    rule = cluster.add("error-after", calls=1)
    answer = put(regional, table, "error-after")
    assert (code(answer), mark(answer)) == ("InternalServerError", f"error-after; rule={rule}")
    assert stored(regional, table) == ["disconnect-after", "error-after"]


@pytest.mark.skipif(not shutil.which("curl"), reason="needs curl")
def test_rules_apply_over_http2(cluster, client, table):
    def curl(key, *more):
        command = ["curl", "-si", "--noproxy", "*", "--http2-prior-knowledge", client.meta.endpoint_url, *more]
        command += ["-H", "x-amz-target: DynamoDB_20120810.PutItem", "-H", "content-type: application/json"]
        body = json.dumps({"TableName": table, "Item": item(key)})
        return subprocess.run([*command, "-d", body], capture_output=True, text=True, timeout=60).stdout

    for kind in ["disconnect-before", "disconnect-after", "ThrottlingException"]:
        cluster.add(kind, calls=1)
    assert curl("exempt", "-H", "x-gantry-errors: off").startswith("HTTP/2 200")
    assert [curl("before"), curl("after")] == ["", ""]
    assert "x-gantry-injected: ThrottlingException" in curl("throttled")
    assert stored(client, table) == ["after", "exempt"]


def test_a_delay_holds_a_call_and_combines_with_an_error(cluster, client, table):
    error, delay = cluster.add("InternalServerError", calls=1), cluster.add("delay", delayMs=1, calls=1)
    assert mark(put(client, table)) == f"delay; rule={delay}, InternalServerError; rule={error}"
    cluster.add("delay", delayMs=3000, keyPrefix="slow")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        slow = pool.submit(put, client, table, "slow")
        assert not concurrent.futures.wait([slow], timeout=0.2).done
        assert not code(slow.result())
    assert stored(client, table) == ["slow"]


def test_unprocessed_items_are_not_written(cluster, client, table):
    cluster.add("partial-batch", itemShare=0.25)
    keys = list("abcdefgh")
    answer = client.batch_write_item(RequestItems={table: [{"PutRequest": {"Item": item(key)}} for key in keys]})
    left = [request["PutRequest"]["Item"]["k"]["S"] for request in answer["UnprocessedItems"][table]]
    assert len(left) == 2 and sorted(left + stored(client, table)) == keys
    while answer["UnprocessedItems"]:
        answer = client.batch_write_item(RequestItems=answer["UnprocessedItems"])
    read = client.batch_get_item(RequestItems={table: {"Keys": list(map(item, keys)), "ConsistentRead": True}})
    assert (len(read["Responses"][table]), len(read["UnprocessedKeys"][table]["Keys"])) == (6, 2)
    statements = [{"Statement": f"DELETE FROM \"{table}\" WHERE k = '{key}'"} for key in keys]
    responses = client.batch_execute_statement(Statements=statements)["Responses"]
    refused = [key for key, response in zip(keys, responses, strict=True) if code(response)]
    assert len(refused) == 2 and refused == stored(client, table)


def test_stale_reads_hide_writes_through_any_coordinator(cluster, client, table):
    writer = cluster.client()
    for key in ["changed", "deleted"]:
        put(writer, table, key, v="old")
    cluster.add("stale-read", delayMs=60_000)
    assert writer.execute_statement(Statement=f"UPDATE \"{table}\" SET v = 'new' WHERE k = 'changed'")["Items"] == []
    writer.transact_write_items(TransactItems=[{"Delete": {"TableName": table, "Key": item("deleted")}}])
    writer.batch_write_item(RequestItems={table: [{"PutRequest": {"Item": item("added", v="old")}}]})
    answer = client.get_item(TableName=table, Key=item("changed"))
    assert answer["Item"] == item("changed", v="old") and mark(answer)
    assert "Item" not in client.get_item(TableName=table, Key=item("added"))
    old = client.scan(TableName=table, FilterExpression="v = :v", ExpressionAttributeValues={":v": {"S": "old"}})
    assert sorted(row["k"]["S"] for row in old["Items"]) == ["changed", "deleted"]
    assert stored(client, table) == ["added", "changed"]


def test_a_stale_read_hides_nothing_from_before_its_rule(cluster, client, table):
    writer = cluster.client()
    put(writer, table, v="first")
    earlier = cluster.add("stale-read", delayMs=60_000)
    put(writer, table, v="second")
    cluster.admin("/errors/heal", {"id": earlier})
    put(writer, table, v="third")
    cluster.add("stale-read", delayMs=60_000)
    put(writer, table, v="fourth")
    for reader in client, writer:
        assert [row["v"]["S"] for row in reader.scan(TableName=table)["Items"]] == ["third"]


def test_a_select_is_stale_in_its_later_partitions(cluster, client, table):
    cluster.add("stale-read", delayMs=60_000, share=1e-9)
    cluster.add("stale-read", delayMs=60_000, calls=1)
    for key in "bc":
        put(client, table, key)
    select = f"SELECT * FROM \"{table}\" WHERE k IN ['a', 'b', 'c']"
    assert [len(client.execute_statement(Statement=select)["Items"]) for _ in range(2)] == [0, 2]
    rare, once = cluster.admin("/errors")["rules"]
    assert (rare["matched"], once["injected"]) == (2, 1)


def test_an_error_spares_calls_that_cannot_have_it(cluster, client, table):
    errors = ["DuplicateItemException", "ConditionalCheckFailedException"]
    for error in [*errors, "TransactionCanceledException"]:
        cluster.add(error)
    statements = ["INSERT INTO %s VALUE {'k': 'a'}", "DELETE FROM %s WHERE k = 'a'", "SELECT * FROM %s"]
    answers = [outcome(client.execute_statement, Statement=text % f'"{table}"') for text in statements]
    assert list(map(code, answers)) == [*errors, None]
    missing = [{"Put": {"TableName": "missing", "Item": item("a")}}]
    assert code(outcome(client.transact_write_items, TransactItems=missing)) == "ResourceNotFoundException"


def test_an_index_lags_while_its_table_does_not(cluster, client, table):
    def group(name):
        condition = {"KeyConditionExpression": "g = :g", "ExpressionAttributeValues": {":g": {"S": name}}}
        return client.query(TableName=table, IndexName="byGroup", **condition)["Items"]

    put(client, table, g="open")
    rule = cluster.add("index-lag", delayMs=60_000)
    put(client, table, g="done")
    assert (group("open"), group("done")) == ([item("a", g="open")], [])
    assert client.scan(TableName=table)["Items"] == [item("a", g="done")]
    cluster.add("index-lag", delayMs=200)
    cluster.admin("/errors/heal", {"id": rule})
    until(lambda: group("done"))


def test_a_conflict_names_the_chosen_item(cluster, client, table):
    cluster.add("transaction-conflict", keyPrefix="b")
    puts = [{"Put": {"TableName": table, "Item": item(key)}} for key in "abc"]
    reasons = outcome(client.transact_write_items, TransactItems=puts)["CancellationReasons"]
    assert [reason["Code"] for reason in reasons] == ["None", "TransactionConflict", "None"]
    assert code(put(client, table, "b")) == "TransactionConflictException"
    assert stored(client, table) == []


def test_an_iterator_stays_expired(cluster, client, table):
    first, second = (cluster.client(at=at, service="dynamodbstreams") for at in range(2))
    iterator = iterators(first, table)[0]
    cluster.add("expired-iterator", table=table, calls=1)
    for streams in [second, first, second]:
        assert code(outcome(streams.get_records, ShardIterator=iterator)) == "ExpiredIteratorException"
    assert first.get_records(ShardIterator=iterators(first, table)[0])["Records"] == []


@pytest.mark.parametrize(
    ("rule", "words"),
    [
        ({"error": "throttling"}, "did you mean 'ThrottlingException'"),
        ({"operation": "PutItm"}, "did you mean 'PutItem'"),
        ({"error": "partial-batch", "operation": "PutItem"}, "takes BatchGetItem"),
        ({"tabel": "abc"}, "did you mean 'table'"),
        ({"region": "mars"}, "us-east-1, eu-west-1"),
        ({"share": 10}, "'share' takes a number from"),
        ({"seed": -1}, "'seed' takes a whole number from"),
        ({"operation": ","}, "names no operation"),
        ({"operation": "ListTables", "table": "abc"}, "can never match"),
        ({"error": "delay", "attempts": 1}, "needs an error's name"),
        ({"error": "SlowDown", "attempts": 1}, "only to calls of DynamoDB"),
        ({"delayMs": 10}, "needs the error delay"),
        ({"keyPrefix": "x" * 3000}, "at most"),
        ({"keyPrefix": "a", "operation": "Scan"}, "can never match"),
        ({"keyPrefix": "a", "error": "expired-iterator"}, "can never match"),
        ([], "expected keys"),
    ],
)
def test_a_wrong_rule_is_refused(cluster, rule, words):
    with pytest.raises(urllib.error.HTTPError, match="400") as refusal:
        cluster.admin("/errors", rule)
    assert words in refusal.value.read().decode()


@pytest.mark.parametrize("name", ["id", "accessKey"])
def test_a_heal_with_null_removes_nothing(cluster, name):
    rule = cluster.add("InternalServerError")
    with pytest.raises(urllib.error.HTTPError, match="400"):
        cluster.admin("/errors/heal", {name: None})
    assert rule in str(cluster.command("errors", "heal"))


def test_web_pages_may_not_add_rules(cluster):
    with pytest.raises(urllib.error.HTTPError, match="403"):
        cluster.admin("/errors", {}, Origin="http://localhost:3000")


def test_a_restart_keeps_rules_but_never_counts_anew(cluster, client, table):
    cluster.add("InternalServerError", keyPrefix="counted", calls=2)
    cluster.add("InternalServerError", keyPrefix="always")
    assert code(put(cluster.client(), table, "counted"))
    cluster.command("kill", "c1")
    assert code(put(client, table, "always"))
    cluster.command("start", "c1")
    restarted = cluster.client()
    until(lambda: mark(put(restarted, table, "always")))
    assert not mark(put(restarted, table, "counted")) and not mark(put(client, table, "counted"))


def test_a_paused_coordinator_learns_of_a_heal(cluster, client, table):
    cluster.add("InternalServerError")
    cluster.command("pause", "c2")
    cluster.command("errors", "heal")
    cluster.command("resume", "c2")
    until(lambda: not code(put(client, table)))

"""What the audit trail holds, and what it never holds."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from audited import VALUE, Audited, audited, item, key
from botocore.exceptions import ClientError
from waiting import until

WARD = {"TableName": "ward"}
NO_KEYS = {"ProjectionExpression": "illness"}
ANN = WARD | {"Key": key("ann")}
SELECT = {"Statement": "SELECT illness FROM ward WHERE PK='ann' AND SK=1"}
UPDATE = f"UPDATE ward SET illness='{VALUE}' WHERE PK='ann' AND SK=1"
ILL = {"ExpressionAttributeValues": {":v": {"S": VALUE}}}
OF_ANN = {"ExpressionAttributeValues": {":v": {"S": "ann"}}}
FAILS = {"ConditionExpression": "illness <> :v", "ReturnValuesOnConditionCheckFailure": "ALL_OLD"} | ILL
SECOND_REGION = "  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n2}], coordinators: [{name: c2}]}\n"


@pytest.fixture(scope="module")
def ward(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Audited]:
    with audited(tmp_path_factory.mktemp("audit")) as cluster:
        client = cluster.client()
        for patient in ("ann", "joanna"):
            client.put_item(**WARD, Item=item(patient))
        until(lambda: client.scan(**WARD, IndexName="ill")["Count"] == 2)
        yield cluster


def patients(entry: dict[str, Any], part: str) -> str:
    return " ".join(sorted(one["PK"]["S"] for group in entry[part] for one in group["keys"]))


@pytest.mark.parametrize(
    ("operation", "parameters", "named", "returned"),
    [
        ("get_item", ANN | NO_KEYS, "ann", "ann"),
        ("get_item", WARD | {"Key": key("nobody")}, "nobody", ""),
        ("query", WARD | NO_KEYS | OF_ANN | {"KeyConditionExpression": "PK = :v"}, "ann", "ann"),
        (
            "query",
            WARD | NO_KEYS | ILL | {"IndexName": "ill", "KeyConditionExpression": "illness = :v"},
            "",
            "ann joanna",
        ),
        ("scan", WARD | NO_KEYS, "", "ann joanna"),
        ("scan", WARD | NO_KEYS | OF_ANN | {"FilterExpression": "PK = :v"}, "", "ann"),
        ("scan", WARD | {"Select": "COUNT"}, "", ""),
        ("batch_get_item", {"RequestItems": {"ward": NO_KEYS | {"Keys": [key("ann"), key("x")]}}}, "ann x", "ann"),
        ("transact_get_items", {"TransactItems": [{"Get": ANN | NO_KEYS}]}, "ann", "ann"),
        ("execute_statement", SELECT, "ann", "ann"),
        ("execute_statement", {"Statement": f"SELECT illness FROM ward.ill WHERE illness='{VALUE}'"}, "", "ann joanna"),
        ("batch_execute_statement", {"Statements": [SELECT]}, "ann", "ann"),
        ("execute_transaction", {"TransactStatements": [SELECT]}, "ann", "ann"),
        ("put_item", WARD | {"Item": item("ann")}, "ann", ""),
        (
            "update_item",
            ANN | ILL | {"UpdateExpression": "SET illness = :v", "ReturnValues": "UPDATED_OLD"},
            "ann",
            "ann",
        ),
        ("delete_item", WARD | {"Key": key("nobody")}, "nobody", ""),
        ("batch_write_item", {"RequestItems": {"ward": [{"PutRequest": {"Item": item("ann")}}]}}, "ann", ""),
        ("transact_write_items", {"TransactItems": [{"Put": WARD | {"Item": item("ann")}}]}, "ann", ""),
        ("execute_statement", {"Statement": UPDATE}, "ann", ""),
        ("execute_statement", {"Statement": f"{UPDATE} RETURNING MODIFIED OLD *"}, "ann", "ann"),
        ("execute_transaction", {"TransactStatements": [{"Statement": UPDATE}]}, "ann", ""),
    ],
)
def test_keys_but_no_values(
    ward: Audited, operation: str, parameters: dict[str, Any], named: str, returned: str
) -> None:
    getattr(ward.client(), operation)(**parameters)
    entry = ward.newest()
    assert entry["operation"] == operation.title().replace("_", "")
    assert (entry["accessKey"], entry["address"], entry["decision"]) == ("local", "127.0.0.1", "allowed")
    assert (patients(entry, "accesses"), patients(entry, "returned")) == (named, returned)
    assert not ward.holders(VALUE)


@pytest.mark.parametrize(
    ("operation", "parameters", "returned"),
    [
        ("delete_item", ANN | FAILS, "ann"),
        ("transact_write_items", {"TransactItems": [{"ConditionCheck": ANN | FAILS}]}, "ann"),
        ("put_item", WARD | {"Item": key("ann") | {"twice": {"SS": [VALUE, VALUE]}}}, ""),
        ("get_item", WARD | {"Key": key("€" * 50_000)}, ""),
    ],
)
def test_errors(ward: Audited, operation: str, parameters: dict[str, Any], returned: str) -> None:
    with pytest.raises(ClientError) as raised:
        getattr(ward.client(), operation)(**parameters)
    entry = ward.newest()
    assert (entry["error"], patients(entry, "returned")) == (raised.value.response["Error"]["Code"], returned)
    assert len(str(entry)) < 3000
    assert not ward.holders(VALUE)


def test_the_key_that_ends_a_page_counts_as_returned(ward: Audited) -> None:
    page = ward.client().scan(**WARD, Select="COUNT", Limit=1)
    assert ward.newest()["returned"] == [{"table": "ward", "keys": [page["LastEvaluatedKey"]]}]


def test_stream_records(ward: Audited) -> None:
    streams = ward.client("dynamodbstreams")
    arn = streams.list_streams()["Streams"][0]["StreamArn"]
    seen = set()
    for shard in streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
        start = streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
        page = streams.get_records(ShardIterator=start["ShardIterator"])
        entry = ward.newest()
        seen |= set(patients(entry, "returned").split())
        assert not streams.get_records(ShardIterator=page["NextShardIterator"])["Records"]
        assert ward.newest() == entry
    assert seen == {"ann", "joanna"}
    assert not ward.holders(VALUE)


def test_who_shows_one_patient(ward: Audited) -> None:
    ward.client(aws_access_key_id="curious").scan(**WARD, **NO_KEYS)
    time = ward.newest()["time"]
    found = ward.entries("who", "ann", "--since", time)
    assert {entry["time"] for entry in found} == {time}
    assert (found[-1]["accessKey"], patients(found[-1], "returned")) == ("curious", "ann")
    assert patients(ward.entries("who", "ann", "--contains")[-1], "returned") == "ann joanna"
    assert "curious" not in ward.text("audit", "who", "ann", "--before", time)
    assert not ward.entries("who", "ann", "--table", "other")
    assert ward.attempt("audit", "who", "ann", "--since", "2026-13-01").returncode == 2


def test_a_key_cannot_forge_a_line(ward: Audited) -> None:
    odd = 'é "\n\x1b[2J'
    ward.client().get_item(**WARD, Key=key(odd))
    shown = ward.text("audit", "who", odd)
    assert len(shown.splitlines()) == 2
    assert "\x1b" not in shown


def test_off_leaves_no_files(cluster: dict[str, Any], table: str) -> None:
    assert not (Path(cluster["regions"][0]["coordinators"][0]["dataDir"]) / "audit").exists()


def test_users_policies_and_refusals(tmp_path: Path) -> None:
    only_ann = {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": ["ann"]}}
    statement = {"Effect": "Allow", "Action": "dynamodb:*", "Resource": "*", "Condition": only_ann}
    (tmp_path / "own.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    key_file = tmp_path / "nurse.key"
    with audited(tmp_path, SECOND_REGION + "authentication: required\nencryption: generated") as cluster:
        cluster.text("users", "create", "nurse", "--policy", tmp_path / "own.json", "--output", key_file)
        nurse = cluster.client(key_file=key_file)
        other = {"Statement": SELECT["Statement"].replace("ann", "key-marker")}
        nurse.batch_execute_statement(Statements=[SELECT, other])
        for client in (nurse, cluster.client(aws_access_key_id="GUESSED"), cluster.client(aws_access_key_id="s" * 40)):
            with pytest.raises(ClientError):
                client.get_item(**WARD, Key=key("key-marker"))
        with pytest.raises(ClientError):
            cluster.client("sts", key_file).assume_role(
                RoleArn="arn:aws:iam::000000000000:role/chief", RoleSessionName="me"
            )
        cluster.client(key_file=key_file, region_name="eu-west-1").describe_limits()
        arn = nurse.describe_table(**WARD)["Table"]["TableArn"]
        denial = {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:Scan", "Resource": arn}
        policy = json.dumps({"Version": "2012-10-17", "Statement": [denial]})
        nurse.put_resource_policy(ResourceArn=arn, Policy=policy)
        entries = cluster.entries("list")
        looks = cluster.entries("who", "key-marker")
        assert not cluster.holders("key-marker")

    user = "arn:aws:iam::000000000000:user/nurse"
    assert [(look["principal"], look["decision"]) for look in looks] == [(user, "partlyRefused"), (user, "refused")]
    strangers = [entry for entry in entries if entry["operation"] == "GetItem" and "principal" not in entry]
    assert [(entry.get("accessKey"), entry["decision"]) for entry in strangers] == [
        ("GUESSED", "refused"),
        (None, "refused"),
    ]
    last = {entry["operation"]: entry for entry in entries}
    assert last["CreatePrincipal"]["subject"].startswith("user/nurse")
    assert "LeadingKeys" in last["CreatePrincipal"]["change"]["Policies"]["own"]
    assert last["PutResourcePolicy"]["change"] == {"Policy": policy}
    assert (last["AssumeRole"]["decision"], last["AssumeRole"]["error"]) == ("refused", "AccessDenied")
    assert (last["DescribeLimits"]["chain"], last["DescribeLimits"]["principal"]) == ("c2@eu-west-1", user)
    assert key_file.read_text().split("aws_secret_access_key")[1].split()[1] not in str(entries)
    assert "Secret" not in str(entries)

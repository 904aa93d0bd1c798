"""Policies on a real cluster. The expected decisions are model-labelled from IAM's documentation."""

import configparser
import json
import pathlib
import subprocess
import urllib.request
from collections.abc import Iterator
from typing import Any

import botocore.config
import pytest
from clusters import ROOT, attempt, gantry, running_cluster
from emulation import SESSION, Cluster, Json, code, create, item, iterators, outcome
from waiting import until

TOPOLOGY = """
authentication: required
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
"""
TABLES = "arn:aws:dynamodb:us-east-1:000000000000:table/"
ROLES = "arn:aws:iam::000000000000:role/"
DENIED = "AccessDeniedException"
OWN, OTHER = "PATIENT#7", "PATIENT#8"
CHARTS = {"TableName": "charts"}
# The manual's example.
PATIENT = (ROOT / "docs/operating/policies.md").read_text().split("```json")[1].split("```")[0]
Call = tuple[str, Json]


def rule(action: Any = "*", resource: str = "*", effect: str = "Allow", **more: Any) -> Json:
    return {"Effect": effect, "Action": action, "Resource": resource, **more}


def document(*statements: Json) -> str:
    return json.dumps({"Version": "2012-10-17", "Statement": statements})


class Clinic:
    """The user `ann` and the role `staff` may do everything. The role `patient` has the manual's policy."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.data, folder = cluster, ["--data", str(cluster.data)], cluster.data.parent
        (folder / "staff.json").write_text(document(rule()))
        (folder / "patient.json").write_text(PATIENT)
        gantry("users", "create", "ann", "--policy", f"{folder}/staff.json", "--output", f"{folder}/key", *self.data)
        for role in "staff", "patient":
            gantry("users", "create-role", role, "--trust", "ann", "--policy", f"{folder}/{role}.json", *self.data)
        profiles = configparser.ConfigParser()
        profiles.read(folder / "key")
        key = dict(profiles[profiles.sections()[0]])
        self.ann, self.sts, self.streams = (self.client(name, key) for name in ("dynamodb", "sts", "dynamodbstreams"))
        until(lambda: not code(outcome(self.sts.assume_role, RoleArn=ROLES + "patient", RoleSessionName="web")))
        create(self.ann, "charts", Tags=[{"Key": "site", "Value": "north"}])
        self.ann.put_item(**CHARTS, Item=item(OTHER, g=OWN))

    def client(self, service: str, key: Json) -> Any:
        config = botocore.config.Config(retries={"total_max_attempts": 3}, parameter_validation=False)
        endpoint = f"http://{self.cluster.coordinators[0]['address']}"
        return SESSION.client(service, "us-east-1", endpoint_url=endpoint, config=config, **key)

    def assume(self, role: str, service: str = "dynamodb", **request: Any) -> Any:
        given = self.sts.assume_role(RoleArn=ROLES + role, RoleSessionName="web", **request)["Credentials"]
        key = {"aws_access_key_id": given["AccessKeyId"], "aws_secret_access_key": given["SecretAccessKey"]}
        return self.client(service, key | {"aws_session_token": given["SessionToken"]})

    def limited(self, *statements: Json, service: str = "dynamodb") -> Any:
        return self.assume("staff", service, Policy=document(*statements))


@pytest.fixture(scope="module")
def clinic(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Clinic]:
    with running_cluster(tmp_path_factory.mktemp("clinic"), TOPOLOGY) as cluster:
        yield Clinic(Cluster(cluster.data))


@pytest.fixture(scope="module")
def patient(clinic: Clinic) -> Any:
    return clinic.assume("patient", Tags=[{"Key": "patient", "Value": "7"}])


def error(client: Any, call: Call) -> str | None:
    answer = outcome(getattr(client, call[0]), **call[1])
    if call[0] == "batch_execute_statement" and (part := code(answer["Responses"][0])):
        return part + "Exception"
    return code(answer)


def sql(text: str, **more: Any) -> Call:
    return "execute_statement", {"Statement": text, **more}


def transact(**parts: Json) -> Call:
    return "transact_write_items", {"TransactItems": [{kind: part} for kind, part in parts.items()]}


def equals(value: str, name: str = "k") -> Json:
    return {name: {"ComparisonOperator": "EQ", "AttributeValueList": [{"S": value}]}}


def calls_about(key: str) -> Iterator[Call]:
    """Every way to name one partition. All succeed in this order."""
    for table in "charts", TABLES + "charts":
        named = {"TableName": table}
        keyed, whole = named | {"Key": item(key)}, named | {"Item": item(key)}
        yield from [("put_item", whole), ("get_item", keyed), ("update_item", keyed), ("delete_item", keyed)]
        yield "query", named | {"KeyConditions": equals(key)}
        yield "query", named | {"KeyConditionExpression": "k = :k", "ExpressionAttributeValues": {":k": {"S": key}}}
        yield "batch_get_item", {"RequestItems": {table: {"Keys": [item(key)]}}}
        yield "batch_write_item", {"RequestItems": {table: [{"PutRequest": {"Item": item(key)}}]}}
        yield "batch_write_item", {"RequestItems": {table: [{"DeleteRequest": {"Key": item(key)}}]}}
        yield "transact_get_items", {"TransactItems": [{"Get": keyed}]}
        yield transact(Put=whole)
        yield transact(Update=keyed | {"UpdateExpression": "REMOVE g"})
        yield transact(ConditionCheck=keyed | {"ConditionExpression": "attribute_exists(k)"})
        yield transact(Delete=keyed)
    select = "SELECT * FROM charts WHERE k = ?"
    texts = ["INSERT INTO charts VALUE {'k': ?}", select, "UPDATE charts SET a = 1 WHERE k = ?"]
    delete, given = "DELETE FROM charts WHERE k = ?", {"Parameters": [{"S": key}]}
    for text in *texts, "EXPLAIN " + select, delete:
        yield sql(text, **given)
    for text in *texts, delete:
        yield "batch_execute_statement", {"Statements": [{"Statement": text} | given]}
    for text in *texts, f"EXISTS({select} AND a = 1)", delete:
        yield "execute_transaction", {"TransactStatements": [{"Statement": text} | given]}


def test_a_patient_reaches_one_chart_by_every_operation(clinic: Clinic, patient: Any) -> None:
    for call in calls_about(OWN):
        assert error(patient, call) is None, call
    for call in calls_about(OTHER):
        assert error(patient, call) == DENIED, call
    assert clinic.ann.scan(**CHARTS, ConsistentRead=True)["Items"] == [item(OTHER, g=OWN)]


def test_an_own_key_takes_no_other_along(clinic: Clinic, patient: Any) -> None:
    both = [item(OWN, g="new"), item(OTHER)]
    selects = [{"Statement": f"SELECT * FROM charts WHERE k = '{key}'"} for key in (OWN, OTHER)]
    wheres = [f"k IN ['{OWN}', '{OTHER}']", f"k = '{OWN}' OR k = '{OTHER}'", f"k = '{OWN}' OR g > ''", f"k >= '{OWN}'"]
    for call in [
        ("batch_get_item", {"RequestItems": {"charts": {"Keys": [item(OWN), item(OTHER)]}}}),
        ("batch_write_item", {"RequestItems": {"charts": [{"PutRequest": {"Item": one}} for one in both]}}),
        transact(Put=CHARTS | {"Item": both[0]}, Delete=CHARTS | {"Key": both[1]}),
        ("execute_transaction", {"TransactStatements": selects}),
        ("scan", CHARTS | {"ScanFilter": equals(OWN)}),
        ("query", CHARTS | {"IndexName": "byGroup", "KeyConditions": equals(OWN, "g")}),
        sql(f"SELECT * FROM charts.byGroup WHERE g = '{OWN}'"),
        *(sql(f"SELECT * FROM charts WHERE {where}") for where in wheres),
    ]:
        assert error(patient, call) == DENIED, call
    assert both[0] not in clinic.ann.scan(**CHARTS, ConsistentRead=True)["Items"]
    parts = patient.batch_execute_statement(Statements=selects)["Responses"]
    assert [code(part) for part in parts] == [None, "AccessDenied"] and OTHER not in str(parts)


def test_tokens_and_iterators_grant_nothing(clinic: Clinic, patient: Any) -> None:
    token = clinic.ann.execute_statement(Statement="SELECT * FROM charts", Limit=1)["NextToken"]
    assert error(patient, sql("SELECT * FROM charts", NextToken=token)) == DENIED
    assert error(patient, sql(f"SELECT * FROM charts WHERE k = '{OWN}'", NextToken=token)) == "ValidationException"
    stream = {"StreamArn": clinic.streams.list_streams(**CHARTS)["Streams"][0]["StreamArn"]}
    shard = clinic.streams.describe_stream(**stream)["StreamDescription"]["Shards"][0]["ShardId"]
    calls = [
        ("list_streams", CHARTS),
        ("describe_stream", stream),
        ("get_shard_iterator", stream | {"ShardId": shard, "ShardIteratorType": "LATEST"}),
        ("get_records", {"ShardIterator": iterators(clinic.streams, "charts")[0]}),
    ]
    for resource, expected in ("charts", DENIED), ("charts/stream/*", None):
        client = clinic.limited(rule(resource=TABLES + resource), service="dynamodbstreams")
        assert [error(client, call) for call in calls] == [expected] * 4


def test_each_operation_on_tables_needs_its_action(clinic: Clinic, patient: Any) -> None:
    named = {"TableName": create(clinic.ann)}
    arn = {"ResourceArn": TABLES + named["TableName"]}
    for call in [
        *((name, {}) for name in ("list_tables", "describe_limits", "describe_endpoints", "list_global_tables")),
        *((f"describe_{name}", named) for name in ("table", "time_to_live", "continuous_backups")),
        ("update_table", named | {"TableClass": "STANDARD_INFREQUENT_ACCESS"}),
        ("update_time_to_live", named | {"TimeToLiveSpecification": {"Enabled": True, "AttributeName": "t"}}),
        (
            "update_continuous_backups",
            named | {"PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": True}},
        ),
        ("tag_resource", arn | {"Tags": [{"Key": "a", "Value": "b"}]}),
        ("untag_resource", arn | {"TagKeys": ["a"]}),
        ("put_resource_policy", arn | {"Policy": document(rule("dynamodb:Scan", Principal="*"))}),
        *((name, arn) for name in ("list_tags_of_resource", "get_resource_policy", "delete_resource_policy")),
        ("delete_table", named),
    ]:
        assert error(patient, call) == DENIED, call
        assert error(clinic.limited(rule("dynamodb:" + call[0].replace("_", ""))), call) is None, call
    assert error(patient, ("get_item", named | {"Key": item(OWN)})) == DENIED
    maker = clinic.limited(rule("dynamodb:*Table"))
    for more in {"Tags": [{"Key": "a", "Value": "b"}]}, {"ResourcePolicy": document(rule(Principal="*"))}:
        with pytest.raises(maker.exceptions.ClientError, match=DENIED):
            create(maker, "refused", **more)
    assert "refused" not in clinic.ann.list_tables()["TableNames"]
    replica = {"ReplicaUpdates": [{"Create": {"RegionName": "eu-west-1"}}]}
    assert "CreateTableReplica" in outcome(maker.update_table, **CHARTS, **replica)["Error"]["Message"]


KEYED = CHARTS | {"Key": item(OWN)}
WHERE = f"WHERE k = '{OWN}'"
OLD = {"ReturnValuesOnConditionCheckFailure": "ALL_OLD"}
BY_GROUP = CHARTS | {"IndexName": "byGroup", "KeyConditions": equals("x", "g")}
REQUESTS_WITH: dict[str, list[Call]] = {
    "dynamodb:Attributes=g": [
        ("put_item", CHARTS | {"Item": item(OWN, g="x")}),
        ("get_item", KEYED | {"ProjectionExpression": "#n", "ExpressionAttributeNames": {"#n": "g"}}),
        ("batch_get_item", {"RequestItems": {"charts": {"Keys": [item(OWN)], "AttributesToGet": ["g"]}}}),
        ("update_item", KEYED | {"UpdateExpression": "SET a = if_not_exists(b, g)"}),
        ("update_item", KEYED | {"AttributeUpdates": {"g": {"Action": "DELETE"}}}),
        ("delete_item", KEYED | {"Expected": equals("x", "g")}),
        ("scan", CHARTS | {"FilterExpression": "size(g) > a"}),
        ("query", BY_GROUP),
        transact(ConditionCheck=KEYED | {"ConditionExpression": "attribute_exists(g)"}),
        sql(f"SELECT g FROM charts {WHERE}"),
        sql(f"SELECT k FROM charts {WHERE} AND g = 'x'"),
        sql(f"UPDATE charts SET a = g {WHERE}"),
        sql("INSERT INTO charts VALUE {'k': 'x', 'g': 'x'}"),
    ],
    "dynamodb:Select=ALL_ATTRIBUTES": [
        ("get_item", KEYED),
        ("scan", CHARTS),
        ("query", BY_GROUP | {"Select": "ALL_ATTRIBUTES"}),
        ("batch_get_item", {"RequestItems": {"charts": {"Keys": [item(OWN)]}}}),
        ("transact_get_items", {"TransactItems": [{"Get": KEYED}]}),
        sql(f"SELECT * FROM charts {WHERE}"),
    ],
    "dynamodb:Select=ALL_PROJECTED_ATTRIBUTES": [("query", BY_GROUP), sql("SELECT * FROM charts.byGroup")],
    "dynamodb:Select=COUNT": [("scan", CHARTS | {"Select": "COUNT"})],
    "dynamodb:ReturnValues=ALL_OLD": [
        ("delete_item", KEYED | {"ReturnValues": "ALL_OLD"}),
        ("update_item", KEYED | OLD | {"ReturnValues": "UPDATED_NEW"}),
        transact(Delete=KEYED | OLD),
        sql(f"DELETE FROM charts {WHERE} RETURNING ALL OLD *"),
        sql(f"DELETE FROM charts {WHERE}", **OLD),
    ],
    "dynamodb:LeadingKeys=x": [("query", BY_GROUP), sql("SELECT * FROM charts.byGroup WHERE g = 'x'")],
    "dynamodb:FullTableScan=true": [sql("SELECT k FROM charts WHERE g = 'x'")],
    "dynamodb:EnclosingOperation=TransactWriteItems": [transact(Delete=KEYED)],
    "dynamodb:ReturnConsumedCapacity=TOTAL": [("get_item", KEYED | {"ReturnConsumedCapacity": "TOTAL"})],
    "aws:RequestTag/a=b": [("tag_resource", {"ResourceArn": TABLES + "charts", "Tags": [{"Key": "a", "Value": "b"}]})],
    "aws:TagKeys=site": [("untag_resource", {"ResourceArn": TABLES + "charts", "TagKeys": ["site"]})],
}


@pytest.mark.parametrize("pair", REQUESTS_WITH)
def test_requests_have_their_condition_keys(clinic: Clinic, pair: str) -> None:
    key, value = pair.split("=")
    client = clinic.limited(rule(), rule(effect="Deny", Condition={"ForAnyValue:StringEquals": {key: value}}))
    for call in REQUESTS_WITH[pair]:
        assert error(client, call) == DENIED, call
    for call in sql(f"SELECT k FROM charts {WHERE}"), ("delete_item", KEYED):
        assert error(client, call) is None, call


def test_conditions_see_the_connection_the_time_and_the_table(clinic: Clinic) -> None:
    condition = {
        "IpAddress": {"aws:SourceIp": "127.0.0.0/8"},
        "Bool": {"aws:SecureTransport": False},
        "DateGreaterThan": {"aws:CurrentTime": "2020-01-01"},
        "DateLessThan": {"aws:CurrentTime": "2999-01-01"},
        "StringEquals": {"aws:ResourceTag/site": "north", "aws:RequestedRegion": "us-east-1"},
    }
    assert error(clinic.limited(rule(Condition=condition)), ("get_item", KEYED)) is None


def test_a_deny_holds_however_the_resource_is_spelled(clinic: Clinic) -> None:
    name = create(clinic.ann, index={"IndexName": "byKind"})
    client = clinic.limited(rule(), rule(resource=f"{TABLES}{name}/index/byKind", effect="Deny"))
    elsewhere = f"arn:aws:dynamodb:ddblocal:000000000000:table/{name}"
    assert error(client, ("scan", {"TableName": elsewhere, "IndexName": "byKind"})) == DENIED
    assert error(client, sql(f'SELECT * FROM "{name}"."by\N{KELVIN SIGN}ind"')) == "ValidationException"
    assert error(client, sql(f'SELECT * FROM "{name}".byKind')) == DENIED


def test_a_resource_policy_grants_denies_and_can_be_recovered_from(clinic: Clinic, patient: Any) -> None:
    condition = {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": OWN}}
    grant = rule("dynamodb:Scan", Sid="Open", Principal={"AWS": ROLES + "patient"}, Condition=condition)
    name = create(clinic.ann, ResourcePolicy=document(grant))
    scan, arn = ("scan", {"TableName": name}), {"ResourceArn": TABLES + name}
    assert error(patient, scan) is None
    assert "(Open) of the resource policy lets a scan" in gantry("cluster", "logs", "c1", *clinic.data)
    explained = gantry("policy", "explain", "Scan", name, "--role", "patient", *clinic.data)
    assert explained.startswith("Allowed by statement 1 (Open) of the resource policy.")
    lock = arn | {"Policy": document(rule(effect="Deny", Principal="*"))}
    assert error(clinic.ann, ("put_resource_policy", lock)) == DENIED
    clinic.ann.put_resource_policy(**lock, ConfirmRemoveSelfResourceAccess=True)
    until(lambda: error(patient, scan) == error(clinic.ann, scan) == DENIED)
    assert error(clinic.limited(rule("dynamodb:*")), ("delete_resource_policy", arn)) == DENIED
    clinic.ann.delete_resource_policy(**arn)
    until(lambda: error(clinic.ann, scan) is None)


def test_what_cannot_take_effect_is_refused(clinic: Clinic, tmp_path: pathlib.Path) -> None:
    foreign = rule(resource=TABLES.replace("000000000000", "111122223333") + "charts", effect="Deny")
    path = tmp_path / "pasted.json"
    path.write_text(document(rule(), foreign))
    for words in ["policy", "check", str(path)], ["users", "update", "ann", "--policy", str(path), *clinic.data]:
        refused = attempt(*words)
        assert refused.returncode == 1 and "account 111122223333" in refused.stderr, refused.stderr
    assert code(outcome(lambda: clinic.limited(foreign))) == "MalformedPolicyDocument"
    stranger = document(rule("dynamodb:Scan", effect="Deny", Principal={"AWS": "111122223333"}))
    answer = outcome(clinic.ann.put_resource_policy, ResourceArn=TABLES + "charts", Policy=stranger)
    assert "account 111122223333" in answer["Error"]["Message"]
    answer = outcome(clinic.ann.update_table, **CHARTS, SSESpecification={"Enabled": True})
    assert "would encrypt nothing" in answer["Error"]["Message"]


@pytest.mark.parametrize("is_encrypted", [True, False])
def test_without_archive_and_audit_the_nodes_tell_of_encryption(tmp_path: pathlib.Path, is_encrypted: bool) -> None:
    topology = TOPOLOGY + "archive: off\n" + ("encryption: generated\n" if is_encrypted else "")
    with running_cluster(tmp_path, topology) as local:
        ann = Clinic(Cluster(local.data)).ann
        answer = outcome(ann.update_table, **CHARTS, SSESpecification={"Enabled": True})
        if is_encrypted:
            assert not code(answer), answer
        else:
            assert "would encrypt nothing" in answer["Error"]["Message"]


def test_the_policies_of_the_packages_can_take_effect() -> None:
    gantry("policy", "check", *map(str, (ROOT / "deploy/policies").glob("*.json")))


def test_resource_policies_have_revisions_without_authentication(client: Any) -> None:
    name, missing = create(client), "PolicyNotFoundException"
    table = client.describe_table(TableName=name)["Table"]
    first, second = (document(rule(effect=effect, Principal="*")) for effect in ("Allow", "Deny"))
    put, get, delete = client.put_resource_policy, client.get_resource_policy, client.delete_resource_policy
    arns = [{"ResourceArn": table[member]} for member in ("TableArn", "LatestStreamArn")]
    for arn in arns:
        assert code(outcome(get, **arn)) == missing
        revision = put(**arn, Policy=first, ExpectedRevisionId="NO_POLICY")["RevisionId"]
        assert put(**arn, Policy=first)["RevisionId"] == revision
        late = outcome(put, **arn, Policy=second, ExpectedRevisionId="NO_POLICY")
        assert code(late) == missing and f"but a policy exists with revision id {revision}." in late["Error"]["Message"]
        assert put(**arn, Policy=second, ExpectedRevisionId=revision)["RevisionId"] != revision
        assert code(outcome(delete, **arn, ExpectedRevisionId=revision)) == missing
        assert code(outcome(get, ResourceArn=arn["ResourceArn"] + "0")) == "ResourceNotFoundException"
        for wrong in "{", document(rule()), first + " " * 20_480:
            assert code(outcome(put, **arn, Policy=wrong)) == "ValidationException"
    for arn in arns:
        held = get(**arn)
        assert json.loads(held["Policy"]) == json.loads(second)
        assert delete(**arn)["RevisionId"] == held["RevisionId"] and "RevisionId" not in delete(**arn)
    client.delete_table(TableName=name)


def test_errors_logs_and_metrics_have_no_keys(clinic: Clinic, patient: Any) -> None:
    between = f"SELECT * FROM charts WHERE k BETWEEN '{OTHER}' AND '{OWN}'"
    long = f"SELECT * FROM charts {WHERE}" + " " * 9_000 + f"OR k = '{OTHER}'"
    for name, request in [
        ("get_item", CHARTS | {"Key": item(OTHER)}),
        ("get_item", CHARTS | {"Key": {"k": {"N": OWN}}}),
        ("put_item", CHARTS | {"Item": {"k": {"SS": [OWN, OWN]}}}),
        ("query", CHARTS | {"KeyConditionExpression": f"k = '{OWN}'"}),
        ("batch_get_item", {"RequestItems": {"?": {"Keys": [item(OWN)]}}}),
        transact(Delete=CHARTS | {"Key": {"k": {"N": OWN}}}),
        *(sql(text) for text in (between, long)),
        *(("batch_execute_statement", {"Statements": [{"Statement": text}]}) for text in (between, long)),
        *(("execute_transaction", {"TransactStatements": [{"Statement": text}]}) for text in (between, long)),
    ]:
        answer = str(outcome(getattr(patient, name), **request))
        assert "'Error'" in answer and "PATIENT" not in answer, answer
    region = json.loads((clinic.cluster.data / "cluster.json").read_text())["regions"][0]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for process in region["nodes"] + region["coordinators"]:
        assert "PATIENT" not in gantry("cluster", "logs", process["name"], *clinic.data)
        with opener.open(f"http://{process['admin']}/metrics", timeout=60) as metrics:
            assert b"PATIENT" not in metrics.read()


def policy_command(*arguments: str) -> subprocess.CompletedProcess[str]:
    return attempt("policy", *arguments)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_are_explained_and_checked(tmp_path: pathlib.Path, encoding: str) -> None:
    path = tmp_path / "own.json"
    path.write_text(f'{{"PolicyVersion": {{"Document": {PATIENT}}}}}', encoding, newline="\r\n")
    ask = ["explain", "GetItem", "charts", "--policy", str(path), "--tag", "patient=7", "--expect", "allow"]
    assert json.loads(gantry("policy", *ask, "--key", OWN, "--json"))["decidedBy"]["sid"] == "OwnChart"
    denied = policy_command(*ask, "--key", OTHER)
    assert denied.returncode == 99 and "dynamodb:LeadingKeys is not met" in denied.stdout
    assert json.loads(gantry("policy", "check", str(path), "--json")) == {"warnings": []}
    for wrong, status, message in ('"true"', 99, "lets a scan"), ("nope", 1, "own.json: line 11"):
        path.write_text(PATIENT.replace('"false"', wrong), encoding)
        checked = policy_command("check", str(path))
        assert checked.returncode == status and message in checked.stdout + checked.stderr


@pytest.mark.parametrize("quantifier, expected", [("", "allow"), ("ForAllValues:", "allow"), ("ForAnyValue:", "deny")])
def test_a_quantifier_decides_about_a_missing_key(tmp_path: pathlib.Path, quantifier: str, expected: str) -> None:
    path = tmp_path / "own.json"
    path.write_text(document(rule(Condition={f"{quantifier}StringEqualsIfExists": {"dynamodb:LeadingKeys": OWN}})))
    assert policy_command("explain", "Scan", "charts", "--policy", str(path), "--expect", expected).returncode == 0


@pytest.mark.parametrize(
    "condition",
    [
        {"StringEqualsIfExists": {"dynamodb:Select": "SPECIFIC_ATTRIBUTES"}},
        {"StringEquals": {"dynamodb:Select": "ALL_ATTRIBUTES"}},
        {"StringEquals": {"dynamodb:Select": "ALL_PROJECTED_ATTRIBUTES"}},
        {"StringEquals": {"dynamodb:ReturnValues": "NONE"}},
        {"StringEquals": {"dynamodb:ReturnConsumedCapacity": "NONE"}},
        {"StringEquals": {"dynamodb:LeadingKeys": OWN}},
    ],
)
def test_a_plain_request_is_explained_as_it_is_decided(clinic: Clinic, tmp_path: pathlib.Path, condition: Json) -> None:
    path, client = tmp_path / "own.json", clinic.limited(rule(Condition=condition))
    path.write_text(document(rule(Condition=condition)))
    keyed, batch = CHARTS | {"Key": item(OWN)}, {"charts": [{"DeleteRequest": {"Key": item(OWN)}}]}
    calls: dict[str, Call] = {
        "GetItem charts": ("get_item", keyed),
        "DeleteItem charts": ("delete_item", keyed),
        "BatchWriteItem charts": ("batch_write_item", {"RequestItems": batch}),
        "Scan charts": ("scan", CHARTS),
        "Query charts/index/byGroup": ("query", CHARTS | {"IndexName": "byGroup", "KeyConditions": equals(OWN, "g")}),
        "PartiQLSelect charts": sql(f"SELECT * FROM charts WHERE k = '{OWN}'"),
        "DescribeTable charts": ("describe_table", CHARTS),
    }
    for words, call in calls.items():
        explained = json.loads(gantry("policy", "explain", *words.split(), f"--policy={path}", "--key", OWN, "--json"))
        assert (explained["decision"] == "allowed") == (error(client, call) is None), words


def test_an_explanation_names_the_keys_that_it_lacks(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "own.json"
    limits = {"dynamodb:LeadingKeys": OWN, "dynamodb:Attributes": "k"}
    path.write_text(document(rule("dynamodb:GetItem", Condition={"ForAllValues:StringEquals": limits})))
    ask = ["policy", "explain", "GetItem", "charts", f"--policy={path}"]
    assert all(advice in gantry(*ask) for advice in ("Give --key", "Give --context dynamodb:Attributes="))
    assert "warning" not in gantry(*ask, "--key", OWN, "--context", "dynamodb:Attributes=k")


def test_stored_users_are_explained(clinic: Clinic) -> None:
    ask = ["policy", "explain", "--user", "ann", *clinic.data]
    assert gantry(*ask, "Scan", "charts/index/byGroup").startswith("Allowed by statement 1 of staff.")
    assert "of the trust policy." in gantry(*ask, "sts:AssumeRole", "patient")

"""Signatures, users, keys and roles on a cluster with `authentication: required`."""

import concurrent.futures
import gzip
import hashlib
import json
import pathlib
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import pytest
from botocore.auth import SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

from clusters import gantry
from on_disk import files_with
from signed_cluster import EU, LIST, TOPOLOGY, US, SignedCluster, allowing, outcome, read_key
from waiting import eventually

IAM: str = "arn:aws:iam::000000000000:"
UNKNOWN: str = "UnrecognizedClientException"
WRONG: str = "InvalidSignatureException"
MISSING: str = "MissingAuthenticationTokenException"
INCOMPLETE: str = "IncompleteSignatureException"
DENIED: str = "AccessDeniedException"
OWN_CHART: dict[str, Any] = allowing(
    ["dynamodb:GetItem", "dynamodb:PutItem", "dynamodb:ListTables"],
    Condition={"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:PrincipalTag/patient}"}},
)


@pytest.fixture(scope="module")
def signed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SignedCluster]:
    with SignedCluster(tmp_path_factory.mktemp("users")) as cluster:
        cluster.up()
        yield cluster
    assert not cluster.data.exists()


@pytest.fixture(scope="module")
def portal(signed: SignedCluster) -> Credentials:
    """May assume the role `patient`."""
    name, key = signed.user()
    policy: str = signed.file("own.json", OWN_CHART)
    signed.run("users", "create-role", "patient", "--trust", name, "--policy", policy, "--tag", "Patient=nobody")
    return key


def assume(signed: SignedCluster, key: Credentials, role: str = "patient", **more: Any) -> Credentials:
    arguments: dict[str, Any] = {"RoleArn": f"{IAM}role/{role}", "RoleSessionName": "visit"} | more
    given: dict[str, str] = signed.client(key, "sts").assume_role(**arguments)["Credentials"]
    return Credentials(given["AccessKeyId"], given["SecretAccessKey"], given["SessionToken"])


@pytest.mark.parametrize(
    ("service", "operation", "arguments", "codes"),
    [
        ("dynamodb", "list_tables", {}, [WRONG, UNKNOWN]),
        ("dynamodbstreams", "list_streams", {}, [WRONG, UNKNOWN]),
        ("kms", "describe_key", {"KeyId": "alias/aws/dynamodb"}, [WRONG, UNKNOWN]),
        ("sts", "get_caller_identity", {}, ["SignatureDoesNotMatch", "InvalidClientTokenId"]),
    ],
)
def test_each_service_checks_keys(
    signed: SignedCluster, service: str, operation: str, arguments: dict[str, str], codes: list[str]
) -> None:
    good: Credentials = signed.administrator
    keys: list[Credentials] = [good, Credentials(good.access_key, "wrong"), Credentials("local", good.secret_key)]
    assert [outcome(getattr(signed.client(key, service), operation), **arguments) for key in keys] == ["ok", *codes]


def test_clocks_may_differ_by_15_minutes(signed: SignedCluster) -> None:
    assert [signed.lists(signed.administrator, minutes=minutes) for minutes in (-14, 14)] == ["ok", "ok"]
    for minutes, text in ((-16, "Signature expired: "), (16, "Signature not yet current: ")):
        code, answer = signed.send(signed.sign(signed.administrator, minutes=minutes))
        assert (code, answer["message"][: len(text)]) == (WRONG, text)
    assert signed.lists(Credentials("unknown", "key"), minutes=-16) == WRONG


def test_a_signature_covers_the_whole_request(signed: SignedCluster) -> None:
    key: Credentials = signed.administrator
    good: dict[str, str] = signed.sign(key, headers={"X-Amz-Target": LIST, "X-Note": "two  blanks"})
    assert signed.send(good)[0] == "ok"
    assert signed.send(good | {"Authorization": good["Authorization"].replace(",", "")})[0] == "ok"
    assert signed.send(good, body=b"{ }")[0] == WRONG
    assert signed.send(good, at=EU)[0] == WRONG
    assert signed.send(good | {"X-Amz-Target": "DynamoDB_20120810.DescribeLimits"})[0] == WRONG
    assert signed.send(good | {"X-Amz-Security-Token": "AAAA"})[0] == UNKNOWN
    assert signed.send(signed.sign(key, service="s3"))[0] == WRONG
    assert signed.send(signed.sign(key, headers={"X-Note": "a"}) | {"X-Amz-Target": LIST})[0] == INCOMPLETE
    assert signed.send({"X-Amz-Target": LIST})[0] == MISSING
    packed: bytes = gzip.compress(b"{}")
    headers: dict[str, str] = signed.sign(key, headers={"X-Amz-Target": LIST, "Content-Encoding": "gzip"}, body=packed)
    assert signed.send(headers, body=packed)[0] == "ok"


@pytest.mark.parametrize("region", [US, EU])
def test_a_signature_may_stand_in_the_url(signed: SignedCluster, region: str) -> None:
    headers = {"X-Amz-Target": LIST}
    request = AWSRequest("POST", signed.endpoint() + "/", headers)
    signer = SigV4QueryAuth(signed.administrator, "dynamodb", region)
    # botocore would move a body into the URL.
    signer.payload = lambda _: hashlib.sha256(b"{}").hexdigest()
    signer.add_auth(request)
    path = request.url.removeprefix(signed.endpoint())
    assert ("charts" in signed.send(headers, path=path)[1]["TableNames"]) == (region == US)
    assert signed.send(headers, path=path, body=b"{ }")[0] == WRONG
    for old, new, error in [
        ("Expires=", "Expires=1", WRONG), (path[-64:], "0" * 64, WRONG), ("Algorithm", "Other", MISSING),
        ("SignedHeaders", "Other", INCOMPLETE), ("=host", "=%0Ahost", INCOMPLETE),
    ]:
        assert signed.send(headers, path=path.replace(old, new))[0] == error


def test_damaged_headers_are_refused(signed: SignedCluster) -> None:
    good: dict[str, str] = signed.sign(signed.administrator)
    for name in ("Authorization", "X-Amz-Date"):
        for length in range(1, len(good[name])):
            cut: str = good[name][:length]
            assert signed.send(good | {name: cut})[0] in ((MISSING,) if "AWS4".startswith(cut) else (WRONG, INCOMPLETE))
    text: str = good["Authorization"]
    for place in range(len(text) - 64, len(text)):
        assert signed.send(good | {"Authorization": f"{text[:place]}g{text[place + 1 :]}"})[0] == WRONG


@pytest.mark.skipif(shutil.which("curl") is None, reason="curl is not installed")
def test_http2_is_checked_too(signed: SignedCluster) -> None:
    command: list[str] = ["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", signed.endpoint()]
    command += [f"-H{name}: {value}" for name, value in signed.sign(signed.administrator).items()]
    assert "charts" in subprocess.check_output([*command, "-d", "{}"], text=True)
    assert WRONG in subprocess.check_output([*command, "-d", "{ }"], text=True)


def test_a_forwarded_request_keeps_its_caller(signed: SignedCluster) -> None:
    _, key = signed.user(policy=allowing("dynamodb:*", Condition={"StringEquals": {"aws:RequestedRegion": EU}}))
    assert signed.send(signed.sign(key, EU, at=US)) == ("ok", {"TableNames": []})
    assert signed.send(signed.sign(key, US, at=EU), at=EU)[0] == DENIED
    assert signed.send(signed.sign(Credentials(key.access_key, "wrong"), EU))[0] == WRONG
    assert signed.send(signed.sign(key, EU) | {"x-gantry-from-region": EU, "x-gantry-voucher": "AAAA"})[0] == WRONG


def test_keys_overlap_expire_and_are_revoked(signed: SignedCluster) -> None:
    name, first = signed.user()
    path: pathlib.Path = signed.folder / "rotated"
    assert "secretAccessKey" not in signed.run("users", "rotate", name, "--output", str(path))
    second: Credentials = read_key(path)
    assert [signed.lists(key, region) for key in (first, second) for region in (US, EU)] == ["ok"] * 4
    signed.run("users", "revoke", name, "--key", first.access_key)
    eventually(lambda: signed.lists(first, EU), UNKNOWN, seconds=30)
    assert signed.lists(second) == "ok"
    signed.run("users", "rotate", name, "--overlap", "1s", "--output", str(path), "--region", EU)
    eventually(lambda: signed.lists(second), UNKNOWN, seconds=30)
    assert signed.lists(read_key(path)) == "ok"
    signed.run("users", "delete", name)
    signed.run("users", "create", name)
    eventually(lambda: signed.lists(read_key(path)), UNKNOWN, seconds=30)


@pytest.mark.long
def test_the_cli_gets_the_errors_of_dynamodb(signed: SignedCluster) -> None:
    def cli(key: Credentials) -> str:
        command: list[str] = [sys.executable, "-m", "awscli", "dynamodb", "list-tables"]
        done: Any = subprocess.run(command, env=signed.variables(key), capture_output=True, text=True, timeout=120)
        return str(done.stdout + done.stderr)

    name, key = signed.user()
    assert "charts" in cli(key)
    assert f"({WRONG})" in cli(Credentials(key.access_key, "wrong"))
    signed.run("users", "revoke", name)
    assert f"({UNKNOWN})" in cli(signed.user("--expires-in", "0s")[1])
    assert f"({UNKNOWN})" in cli(key)


def test_simultaneous_changes_all_count(signed: SignedCluster) -> None:
    name, key = signed.user()
    assert signed.lists(key) == "ok"
    changes: list[list[str]] = [["--tag", f"t{number}=x"] for number in range(4)] + [["--detach", "rights"]]
    with concurrent.futures.ThreadPoolExecutor(len(changes)) as pool:
        list(pool.map(lambda flags: signed.run("users", "update", name, *flags), changes))
    (user,) = [user for user in signed.run("users", "list")["users"] if user["name"] == name]
    assert (len(user["tags"]), user["policies"]) == (4, {})
    eventually(lambda: signed.lists(key), DENIED, seconds=30)


def test_users_are_managed_only_with_the_right(signed: SignedCluster, portal: Credentials) -> None:
    for command in (["list"], ["create", "other"], ["rotate", "administrator"], ["delete", "patient", "--role"]):
        assert "not authorized to perform: gantry:" in signed.attempt("users", *command, key=portal).stderr
    assert signed.send(signed.sign(signed.administrator, headers={"X-Amz-Target": "Gantry_1.Enrol"}))[0] == DENIED


def test_mistakes_are_explained(signed: SignedCluster) -> None:
    notes: str = signed.file("notes.json", "{}")
    for command, text in (
        (["create", "administrator"], "exists already"),
        (["create", "a/b"], "letters, digits"),
        (["create", "new", "--policy", notes], "Statement"),
        (["create", "new", "--output", notes], "not a key file"),
        (["revoke", "new"], "There is no user/new"),
    ):
        done: subprocess.CompletedProcess[str] = signed.attempt("users", *command)
        assert done.returncode == 1 and text in done.stderr, done.stderr


def test_a_session_has_its_tags_and_its_policy(signed: SignedCluster, portal: Credentials) -> None:
    tags: list[dict[str, str]] = [{"Key": "patient", "Value": "p 1"}]
    key: Credentials = assume(signed, portal, Tags=tags)
    assert signed.client(key, "sts").get_caller_identity()["Arn"].endswith(":assumed-role/patient/visit")
    assert signed.client(signed.administrator, "sts").get_caller_identity()["Arn"] == f"{IAM}user/administrator"
    put: Any = signed.client(key).put_item
    assert [outcome(put, TableName="charts", Item={"PK": {"S": who}}) for who in ("p 1", "nobody")] == ["ok", DENIED]
    assert signed.send(signed.sign(key, EU))[0] == "ok"
    limited: Credentials = assume(signed, portal, Tags=tags, Policy=json.dumps(allowing("dynamodb:GetItem")))
    assert "Item" in signed.client(limited).get_item(TableName="charts", Key={"PK": {"S": "p 1"}})
    assert signed.lists(limited) == DENIED
    for token in (key.token, None):
        assert signed.lists(Credentials(limited.access_key, limited.secret_key, token)) == UNKNOWN


@pytest.mark.parametrize(
    ("arguments", "code"),
    [
        ({"role": "<missing>"}, "AccessDenied"),
        ({"DurationSeconds": 899}, "ValidationError"),
        ({"DurationSeconds": 3601}, "ValidationError"),
        ({"RoleSessionName": "a/b"}, "ValidationError"),
        ({"Tags": [{"Key": "patient", "Value": "*"}]}, "ValidationError"),
        ({"Tags": [{"Key": "a", "Value": "1"}, {"Key": "A", "Value": "2"}]}, "ValidationError"),
        ({"Tags": [{"Key": f"k{n}", "Value": "v" * 250} for n in range(30)]}, "PackedPolicyTooLarge"),
        ({"Policy": "{"}, "MalformedPolicyDocument"),
        ({"PolicyArns": [{"arn": f"{IAM}policy/read"}]}, "ValidationError"),
    ],
)
def test_assume_role_checks_its_input(
    signed: SignedCluster, portal: Credentials, arguments: dict[str, Any], code: str
) -> None:
    assert outcome(assume, signed=signed, key=portal, **arguments) == code


def test_trust_decides_and_sessions_end_with_role_or_key(signed: SignedCluster) -> None:
    name, key = signed.user()
    condition: dict[str, Any] = {"StringEquals": {"sts:ExternalId": "agreed"}}
    trust: dict[str, Any] = allowing("sts:AssumeRole", Principal={"AWS": f"{IAM}user/{name}"}, Condition=condition)
    create: list[str] = ["users", "create-role", "guest", "--trust-policy", signed.file("trust.json", trust)]
    signed.run(*create)
    right: dict[str, Any] = {"signed": signed, "key": key, "role": "guest", "ExternalId": "agreed"}
    for wrong in ({"ExternalId": "other"}, {"key": signed.administrator}, {"Tags": [{"Key": "a", "Value": "b"}]}):
        assert outcome(assume, **right | wrong) == "AccessDenied"
    first: Credentials = assume(**right)
    assert signed.lists(first) == DENIED
    signed.run("users", "delete", "guest", "--role")
    signed.run(*create)
    eventually(lambda: signed.lists(first), UNKNOWN, seconds=30)
    second: Credentials = assume(**right)
    assert signed.lists(second) == DENIED
    signed.run("users", "revoke", name)
    eventually(lambda: signed.lists(second), UNKNOWN, seconds=30)


def test_a_revocation_reaches_a_region_after_a_cut(signed: SignedCluster) -> None:
    name, key = signed.user()
    signed.run("cluster", "partition", "us-n1", "eu-n1")
    try:
        done: subprocess.CompletedProcess[str] = signed.attempt("users", "revoke", name, "--json")
        assert (done.returncode, json.loads(done.stdout)["unconfirmedRegions"]) == (1, [EU])
        assert (signed.lists(key), signed.lists(key, EU)) == (UNKNOWN, "ok")
    finally:
        signed.run("cluster", "heal")
    eventually(lambda: signed.lists(key, EU), UNKNOWN, seconds=30)


def test_a_change_that_another_region_replaced_is_not_confirmed(signed):
    name, _ = signed.user()

    def call(operation, region, **members):
        body = json.dumps(members).encode()
        target = {"X-Amz-Target": f"Gantry_1.{operation}"}
        return signed.send(signed.sign(signed.administrator, region, region, headers=target, body=body), region, body)[1]

    def fate(receipt):
        return call("HasChange", EU, Change=receipt["change"], Effect=receipt["effect"])

    signed.run("cluster", "partition", "us-n1", "eu-n1")
    try:
        lost = call("UpdatePrincipal", US, Name=name, Tags={"ward": "A"})
        assert fate(lost) == {"present": False, "replaced": False}
        kept = call("UpdatePrincipal", EU, Name=name, Tags={"room": "1"})
        call("UpdatePrincipal", EU, Name=name, Tags={"bed": "2"})
    finally:
        signed.run("cluster", "heal")
    assert [fate(lost), fate(kept)] == [{"present": True, "replaced": replaced} for replaced in (True, False)]
    eventually(lambda: call("GetPrincipal", US, Name=name)["tags"], {"room": "1", "bed": "2"}, seconds=30)


def test_a_coordinator_that_cannot_confirm_its_list_refuses(signed: SignedCluster) -> None:
    identity: Any = signed.client(signed.administrator, "sts").get_caller_identity
    signed.run("cluster", "partition", "us-c1", "us-n1")
    try:
        eventually(lambda: outcome(identity), "ServiceUnavailable", seconds=30)
    finally:
        signed.run("cluster", "heal")
    eventually(lambda: outcome(identity), "ok", seconds=30)


def test_users_outlive_a_restart_and_a_lockout(signed: SignedCluster, portal: Credentials) -> None:
    old: Credentials = signed.administrator
    revoke: bytes = b'{"Name": "administrator"}'
    signed.send(signed.sign(old, headers={"X-Amz-Target": "Gantry_1.RevokeKeys"}, body=revoke), body=revoke)
    assert "gantry users enrol" in signed.attempt("users", "list").stderr
    signed.run("users", "enrol")
    assert "gantry users enrol" in signed.run("users", "delete", "administrator")["warnings"][-1]
    signed.run("users", "enrol")
    signed.run("cluster", "down")
    unprotected: str = signed.file("open.yaml", TOPOLOGY.replace("required", "off"))
    refused: str = signed.attempt("cluster", "up", "--topology", unprotected, "--port", "0", "--detach").stderr
    assert "--without authentication" in refused
    signed.up()
    assert [signed.lists(key) for key in (old, signed.administrator, portal)] == [UNKNOWN, "ok", "ok"]


def test_secrets_are_only_in_their_key_files(signed: SignedCluster, portal: Credentials) -> None:
    secrets: list[str] = [signed.administrator.secret_key, portal.secret_key]
    assert files_with(signed.data, *secrets) == [signed.key_file]
    assert {path.stat().st_mode & 0o777 for path in signed.key_file.parent.iterdir()} == {0o600}
    assert not any(text in json.dumps(signed.run("users", "list")) for text in secrets)


def test_the_ring_follows_a_later_master_key(signed: SignedCluster, portal: Credentials) -> None:
    signed.run("cluster", "down")
    signed.up(f"encryption: {{masterKeyFile: {signed.file('master.key', 'ab' * 32)}}}")
    rings: list[dict[str, str]] = signed.run("encryption", "status")["keyRings"]
    assert (len(rings), len({ring["masterKey"] for ring in rings})) == (3, 1)
    assert signed.lists(portal) == "ok"


APPLICATION: str = """
import boto3, time
client = boto3.client("dynamodb")
for _ in range(20):
    client.put_item(TableName="charts", Item={"PK": {"S": "drilled"}})
    time.sleep(0.1)
try:
    boto3.client("dynamodb", aws_access_key_id="local", aws_secret_access_key="local").scan(TableName="charts")
    raise SystemExit("the proxy signed for a stranger")
except client.exceptions.ClientError as error:
    assert "UnrecognizedClientException" in str(error)
"""


def test_the_proxy_of_a_drill_signs_only_for_its_command(signed: SignedCluster) -> None:
    steps: str = "[{at: 0s, fault: rotate, secret: access-keys, overlap: 1h}]"
    drill: str = signed.file("drill.yaml", f"title: Signed\ntimeline: {steps}\n")
    gantry("drill", drill, "--data", str(signed.data), "--", sys.executable, "-c", APPLICATION)
    assert "Item" in signed.client(signed.administrator).get_item(TableName="charts", Key={"PK": {"S": "drilled"}})


def test_a_drill_that_would_end_the_key_of_its_command_is_refused(signed: SignedCluster) -> None:
    steps: str = "[{at: 0s, fault: rotate, secret: access-keys}]"
    drill: str = signed.file("drill.yaml", f"title: Signed\ntimeline: {steps}\n")
    with pytest.raises(AssertionError, match="overlap: 1h"):
        gantry("drill", drill, "--data", str(signed.data), "--", "true")


def test_a_session_expires(signed: SignedCluster, portal: Credentials) -> None:
    short, long = (assume(signed, portal, DurationSeconds=seconds) for seconds in (900, 3600))
    assert signed.lists(short, EU, minutes=8) == "ok"
    # The last test: this region's time stays ahead.
    signed.run("cluster", "clock", "eu-n1,eu-c1", "--offset-ms", "960000")
    # A running node would believe the jump only after a minute.
    signed.run("cluster", "kill", "eu-n1")
    signed.run("cluster", "start", "eu-n1")
    eventually(lambda: signed.lists(short, EU, minutes=8), "ExpiredTokenException", seconds=30)
    assert signed.lists(long, EU, minutes=8) == "ok"

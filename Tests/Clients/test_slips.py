"""A slip in a file or a command is refused. It gives no wrong data and no false verdict."""

import json
import pathlib
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from clusters import BINARY, gantry
from hl7_department import Department, order
from signed_cluster import SignedCluster, allowing, outcome, read_key

SMALL: str = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, port: 0}]}]
"""


def refusal(*arguments: str) -> str:
    done: Any = subprocess.run([BINARY, *arguments], capture_output=True, text=True, timeout=120)
    assert done.returncode in (1, 2, 99), done.stdout
    return str(done.stdout + done.stderr)


@pytest.fixture
def small(tmp_path: pathlib.Path) -> Iterator[SignedCluster]:
    with SignedCluster(tmp_path) as made:
        yield made


def test_joined_and_cut_message_files(session: Any, environment: dict[str, str], tmp_path: pathlib.Path) -> None:
    table: Any = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table("hl7-slips")
    ris: Department = Department(table, environment, tmp_path)
    first, second = order("ONE", "NW"), order("TWO", "NW")
    with ris.gateway("--create-table", "--table", table.name) as gateway:
        send: list[str] = ["hl7", "send", "--to", gateway.address]
        for text, cause in [
            (first[:-1] + second, "OBR-24: another MSH"),
            (first[:-1] + "\n10:15 " + second, "another MSH"),
            (first[:-1] + "\n# next\n" + second, "no segment"),
            (first[:-1] + "\n---\n", "no segment"),
            ("BHS|^~\\&\r" + first[:-2], "is the file complete"),
            (first.replace("\r", "\\r"), "only one line"),
            (first.replace("\r", "<CR>\n"), "<CR>"),
        ]:
            assert cause in refusal(*send, ris.file(text.encode()))
        assert not ris.profile("ONE")
        gantry(*send, ris.file(f"{first}NTE|1||two\nlines\r# next\n{second[:-1]}".encode()))
        assert [ris.one(mrn, "ORDER")["modality"] for mrn in ["ONE", "TWO"]] == ["CT", "CT"]
    table.delete()


@pytest.mark.parametrize("rest", ["password:hidden-words", "password: two,hidden-words", "hidden-words: 1"])
def test_errors_quote_no_password(environment: dict[str, str], tmp_path: pathlib.Path, rest: str) -> None:
    path: pathlib.Path = tmp_path / "logins.yaml"
    path.touch(0o600)
    path.write_text(f"logins:\n  - {{name: anna, {rest}}}\n")
    places: list[str] = ["--endpoint", environment["AWS_ENDPOINT_URL"], "--listen", "127.0.0.1:0"]
    said: str = refusal("board", *places, "--logins", str(path))
    assert "logins.yaml:2" in said and "hidden" not in said


def test_names_that_are_no_actions(tmp_path: pathlib.Path) -> None:
    path: pathlib.Path = tmp_path / "policy.json"
    path.write_text(json.dumps(allowing(["dynamodb:GetItme", "dynamodb:Get*", "dynamodb:scan", "s3:GetObject"])))
    (warning,) = refusal("policy", "check", str(path)).splitlines()
    assert "dynamodb:getitme" in warning
    for action, resource, advice in [
        ("TransactGetItems", "charts", "each item"),
        ("get-item", "charts", "spelling"),
        ("GetItem", "table/charts", "TABLE/index/NAME"),
    ]:
        assert advice in refusal("policy", "explain", action, resource, "--policy", str(path), "--expect", "deny")


def test_audit_questions_that_nothing_can_match(tmp_path: pathlib.Path) -> None:
    ask: list[str] = ["audit", "who", "ann", "--data", str(tmp_path)]
    assert "period is empty" in refusal(*ask, "--since", "2026-03-01", "--before", "2026-03-01")
    assert "COORDINATOR@REGION" in refusal(*ask, "--chain", "c1")


def test_a_running_cluster_does_not_pass_as_protected(small: SignedCluster) -> None:
    protections: str = "authentication: required\ntls: required\nencryption: generated\naudit: required"
    small.start(SMALL)
    assert "`audit: required`" in small.attempt("audit", "verify").stderr
    protected = small.file("topology.yaml", SMALL + protections)
    said: str = refusal("cluster", "up", "--topology", protected, "--port", "0", "--detach", "--data", str(small.data))
    assert "without authentication, tls, encryption, audit" in said
    small.run("cluster", "down")
    for _ in range(2):
        assert small.start(protected)["regions"][0]["endpoint"].startswith("https:")


def test_slips_with_users_lock_nobody_out(small: SignedCluster) -> None:
    small.start(SMALL + "authentication: required")
    key: pathlib.Path = small.folder / "ann.key"
    policy: str = small.file("all.json", allowing("dynamodb:*"))
    small.run("users", "create", "ann", "--policy", policy, "--output", str(key))
    for command in [["create", "bob"], ["rotate", "administrator"]]:
        assert "a key of ann" in small.attempt("users", *command, "--output", str(key)).stderr
    assert "leave out" in small.attempt("users", "create", "bob", "--output", "-").stderr
    assert "twice" in small.attempt("users", "update", "ann", "--policy", policy, "--detach", "all").stderr
    small.run("users", "rotate", "administrator", "--overlap", "0s", "--output", str(small.folder / "copy.key"))
    role: str = small.run("users", "create-role", "nurse", "--trust", "arn:aws:iam::000000000000:user/ann")["arn"]
    assert outcome(small.client(read_key(key), "sts").assume_role, RoleArn=role, RoleSessionName="visit") == "ok"

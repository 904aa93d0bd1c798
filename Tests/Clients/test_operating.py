"""What commands say while nodes are down or have left, and where they send requests."""

import json
import socket
import subprocess
import urllib.request

import pytest

from clusters import BINARY, ROOT, gantry, running_cluster
from waiting import until

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}, {name: n2}], coordinators: [{name: c1}]}
"""


@pytest.fixture
def command(tmp_path):
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        yield lambda *arguments: cluster.attempt("cluster", *arguments, "--json")


def test_a_shard_without_a_running_replica_is_shown(command) -> None:
    command("kill", "n2")
    status = json.loads(command("status", "--checksums").stdout)
    holders = {shard["leader"]: [replica["node"] for replica in shard["replicas"]] for shard in status["shards"]}
    assert holders == {"n1": ["n1"], None: []}
    assert status["checksums"] == "incomplete"
    assert "no leader" in status["problems"][-1]
    assert "has the only copy" in command("replace", "n2").stderr


def test_each_running_process_reports_the_version_of_the_changelog(command, tmp_path) -> None:
    version = gantry("--version").strip()
    assert f"\n## {version}\n" in (ROOT / "CHANGELOG.md").read_text()
    command("kill", "n2")
    processes = json.loads(command("status").stdout)["processes"]
    assert {each["name"]: each["version"] for each in processes} == {"n1": version, "n2": None, "c1": version}
    assert f"\nVersion: {version}\n" in gantry("cluster", "status", "--data", str(tmp_path / "data"))


def test_the_start_of_a_drained_node_says_that_it_has_left(command) -> None:
    status = json.loads(command("status").stdout)
    leader = next(each for each in status["processes"] if each["name"] == status["metadata"]["leader"])
    number = 2 if leader["name"] == "n1" else 1
    # What a drain leaves that is killed after it has asked.
    change = json.dumps({"change": "drain", "node": number}).encode()
    urllib.request.urlopen(f"http://{leader['admin'].removeprefix('http://')}/members", change).close()
    until(lambda: "is not a member" in command("status").stdout)
    command("kill", f"n{number}")
    assert f"cluster drain n{number}" in command("start", f"n{number}").stderr


@pytest.mark.parametrize("variable", ["AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_DYNAMODB"])
def test_load_and_explain_take_the_endpoint_of_the_environment(variable, environment, table, monkeypatch) -> None:
    monkeypatch.setenv("AWS_ENDPOINT_URL", "no endpoint")
    monkeypatch.setenv("AWS_ENDPOINT_URL_DYNAMODB", "")
    monkeypatch.setenv(variable, environment["AWS_ENDPOINT_URL"])
    assert table in gantry("explain", f'SELECT * FROM "{table}"')
    load = ["--workload", "ycsb-c", "--set", "records=5", "--rate", "5", "--duration", "1s", "--clean-up"]
    assert environment["AWS_ENDPOINT_URL"] in gantry("load", *load, "--json", "-")


@pytest.mark.parametrize(
    "line",
    [
        "board --listen {}",
        "board --listen 127.0.0.1:0 --admin {}",
        "hl7 --listen {}",
        "hl7 --config {config}",
        "sink --endpoint http://{0} --table orders --postgres postgresql:///none?host={folder} --admin {0}",
    ],
)
def test_a_port_that_is_taken_is_named(line: str, environment, tmp_path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        address = f"127.0.0.1:{taken.getsockname()[1]}"
        config = tmp_path / "gateway.yaml"
        config.write_text(f"listen: 127.0.0.1:0\nadmin: {address}\nendpoint: {environment['AWS_ENDPOINT_URL']}\n")
        arguments = [word.format(address, config=config, folder=tmp_path) for word in line.split()]
        done = subprocess.run([BINARY, *arguments], env=environment, capture_output=True, text=True, timeout=60)
    assert done.returncode == 1 and address in done.stderr and "another process has that port" in done.stderr


@pytest.mark.parametrize("service", ["board", "sink"])
def test_an_option_that_the_settings_file_overrides_gets_a_warning(service, tmp_path):
    def errors(*options):
        line = [BINARY, service, "--config", str(tmp_path / "missing.yaml"), *options]
        return subprocess.run(line, capture_output=True, text=True, timeout=120).stderr

    assert "warning: --config takes every setting from its file; leave out '--table'" in errors("--table=other")
    assert "warning" not in errors()

"""Triggers that a topology names, and that its cluster runs."""

import json
import pathlib
import re
import shutil
import sys

import pytest
from clusters import LocalCluster, gantry
from emulation import Cluster
from waiting import eventually, until


TABLE = """
  - TableName: %s
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}]
    KeySchema: [{AttributeName: PK, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_IMAGE}
"""
TOPOLOGY = f"""
regions: [{{name: us-east-1, shards: 1, replication: 1, nodes: [{{name: n1}}], coordinators: [{{name: c1}}]}}]
tables: {TABLE % "orders"}{TABLE % "copies"}{TABLE % "other"}
sampleData: {{table: orders, file: rows.json}}
triggers:
  - {{name: copier, table: orders, command: [{json.dumps(sys.executable)}, copier.py], writes: [copies]}}
  - {{name: noter, table: copies, command: [sh, -c, 'test -e open && cat > noted'], retries: 0}}
"""
COPIER = """
import json, os, sys, time, boto3
while not os.path.exists("rotated"):
    time.sleep(0.05)
assert "GANTRY_MEMBER_CERTIFICATE" not in os.environ
client = boto3.client("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL_DYNAMODB"])
item = json.load(sys.stdin)["Records"][0]["dynamodb"]["NewImage"]
try:
    client.put_item(TableName="other", Item=item)
except client.exceptions.ClientError as error:
    item["refusal"] = {"S": error.response["Error"]["Code"]}
client.put_item(TableName="copies", Item=item)
"""


@pytest.fixture
def cluster(tmp_path):
    (tmp_path / "rows.json").write_text('{"PK": "first"}')
    with LocalCluster(tmp_path) as made:
        yield made


@pytest.mark.parametrize("protection", ["", "authentication: required\ntls: required"], ids=["open", "protected"])
def test_a_cluster_runs_its_triggers(protection, cluster, tmp_path, monkeypatch):
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    monkeypatch.setenv("AWS_PROFILE", "not-for-functions")
    (tmp_path / "copier.py").write_text(COPIER)
    up = cluster.start(TOPOLOGY + protection)
    copier, noter = up["regions"][0]["triggers"]
    state = pathlib.Path(noter["state"])
    if protection:
        for user in ("gantry-copier", "gantry-noter"):
            gantry("users", "rotate", user, "--overlap", "0s", "--data", str(tmp_path / "data"))
    (tmp_path / "rotated").touch()
    eventually(lambda: any(state.glob("failed/*.json")))
    assert any(line.startswith("noter gave up") for line in cluster.run("cluster", "status")["warnings"])
    cluster.run("cluster", "stop", "noter")
    (tmp_path / "open").touch()
    gantry("trigger", "--config", f"{noter['dataDir']}/settings.yaml", "--retry-failed")
    refusal = {"refusal": {"S": "AccessDeniedException"}} if protection else {}
    (record,) = json.loads((tmp_path / "noted").read_text())["Records"]
    assert record["dynamodb"]["NewImage"] == {"PK": {"S": "first"}} | refusal
    assert cluster.run("cluster", "start", "noter")["state"] == "up"
    cluster.run("cluster", "down", "--wipe")
    assert not state.exists()
    assert not pathlib.Path("/proc", str(copier["pid"]), "cwd").exists()


NOTER = """
import os
def handler(*_):
    with open("endpoints", "a") as file:
        print(os.environ["AWS_ENDPOINT_URL_DYNAMODB"], file=file)
    raise RuntimeError("call again")
"""


@pytest.mark.parametrize("is_runtime", [False, True], ids=["command", "runtime"])
def test_a_function_leaves_a_dead_coordinator(is_runtime, cluster, tmp_path):
    words = ["-m", "awslambdaric", "noter.handler"] if is_runtime else ["-c", "import noter; noter.handler()"]
    trigger = {"table": "orders", "command": [sys.executable, *words], "runtimeApi": is_runtime}
    topology = TOPOLOGY.partition("triggers:")[0].replace("{name: c1}", "{name: c1}, {name: c2}")
    (tmp_path / "noter.py").write_text(NOTER)
    noted = tmp_path / "endpoints"
    noted.touch()
    up = cluster.start(f"{topology}triggers: [{json.dumps(trigger)}]")
    living = {f"http://{each['address']}": each["name"] for each in up["regions"][0]["coordinators"]}
    until(noted.read_text)
    cluster.run("cluster", "kill", living.pop(noted.read_text().split()[-1]))
    eventually(lambda: noted.read_text().split()[-1] in living)


def test_status_warns_while_a_batch_is_repeated(cluster, tmp_path):
    trigger = "triggers: [{name: noter, table: orders, command: [test, -e, open]}]"
    cluster.start(TOPOLOGY.split("triggers:")[0] + trigger)
    eventually(lambda: "Warning: noter repeats a batch" in cluster.text("cluster", "status"))
    (tmp_path / "open").touch()
    eventually(lambda: "Warning: noter" not in cluster.text("cluster", "status"))


class Noted:
    """A cluster whose trigger has got the item `first`, and is then stopped before the item `pending`."""

    def __init__(self, cluster, topology):
        self.cluster, self.events = cluster, cluster.folder / "events"
        self.events.touch()
        cluster.start(topology + "triggers: [{name: noter, table: orders, command: [sh, -c, 'cat >> events']}]")
        self.expect("first")
        cluster.run("cluster", "stop", "noter")
        self.put("pending")

    def put(self, key):
        Cluster(self.cluster.data).client().put_item(TableName="orders", Item={"PK": {"S": key}})

    def expect(self, key):
        eventually(lambda: f'"{key}"' in self.events.read_text())


KNOWN_GAP = r"trigger noter: NOT covered: it may lack changes of orders from 20\S+ to 20"


def test_a_restore_reports_what_a_trigger_lacks(cluster, tmp_path):
    settings = f"backup: true\narchive: {{folder: {tmp_path}/archive}}\n"
    noted = Noted(cluster, settings + TOPOLOGY.split("triggers:")[0])
    assert re.search(KNOWN_GAP, cluster.text("cluster", "restore", "--discard-nodes"))
    noted.put("next")
    noted.expect("next")
    assert "trigger noter" not in cluster.text("cluster", "restore")

    cluster.run("cluster", "down")
    shutil.rmtree(cluster.data)
    assert "since when is unknown" in cluster.text("cluster", "restore", "--topology", tmp_path / "topology.yaml")
    noted.put("last")
    noted.expect("last")


@pytest.mark.long
def test_a_salvage_reports_what_a_trigger_lacks(cluster):
    three = "replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}]"
    noted = Noted(cluster, TOPOLOGY.split("triggers:")[0].replace("replication: 1, nodes: [{name: n1}]", three))
    for node in "n2", "n3":
        cluster.run("cluster", "kill", node)
        shutil.rmtree(cluster.data / node / "data")
    assert re.search(KNOWN_GAP, cluster.text("cluster", "salvage"))
    noted.put("next")
    noted.expect("next")

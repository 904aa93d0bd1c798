"""With `backup: true`, the archive and the master key bring back tables, users, the audit trail and the cluster's shape."""

import contextlib
import json
import re
import shutil
import socket
from pathlib import Path

import pytest
import requests
from backed_up import active, backup, keys, protect, put, recovery
from cached_board import DEPARTMENT, SAMPLE_DATA, TABLE
from clusters import gantry
from emulation import create, item
from fhir_service import Server
from guarded_documents import GuardedDocuments
from on_disk import files_with, matches
from ports import free_port
from power_cut import cut_power
from signed_cluster import Credentials
from waiting import eventually, until

REGION = "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]\n"
AUDITED = REGION + "backup: true\naudit: required\n"
ANYBODY = Credentials("local", "unchecked")


class Machine(GuardedDocuments):
    """A cluster whose archive lies outside its folder."""

    authority = None

    def up(self, topology):
        self.archive = self.folder / "archive/us-east-1"
        self.start(f"archive: {{folder: {self.archive.parent}}}\n" + topology)

    def tables(self, key=ANYBODY):
        self.description = json.loads((self.data / "cluster.json").read_text())
        return self.client(key, "dynamodb")

    def lose(self):
        with contextlib.suppress(FileNotFoundError):
            cut_power(self.data)
        self.attempt("cluster", "down")
        shutil.rmtree(self.data)

    def restore(self, *flags, status=0):
        """The report's line for each store."""
        done = self.attempt("cluster", "restore", "--topology", self.folder / "topology.yaml", "--port", 0, "--json", *flags)
        assert done.returncode == status, done.stdout + done.stderr
        return {line["store"]: line for line in json.loads(done.stdout)["stores"]}

    def pieces(self, file="*"):
        return sorted(self.archive.glob(f"audit/trails/1/*/*/files/{file}-*"))

    def operations(self, key):
        return [entry["operation"] for entry in self.run("audit", "who", key)["entries"]]

    def shape(self):
        status = until(lambda: self.run("cluster", "status"), accepts=lambda status: status["healthy"])
        return [sorted(replica["node"] for replica in shard["replicas"]) for shard in status["shards"]]


@pytest.fixture
def machine(tmp_path):
    with Machine(tmp_path) as cluster:
        yield cluster


def test_keys_and_the_trail_outlive_the_machine(machine):
    master = machine.folder / "master.key"
    gantry("encryption", "new-key", master)
    machine.up(AUDITED + f"authentication: required\ntls: required\nencryption: {{masterKeyFile: {master}}}")
    machine.authority = shutil.copy(machine.data / "tls.d/authority.pem", machine.folder)
    administrator = machine.administrator
    _, nurse = machine.user()
    client = machine.tables(nurse)
    put(client, create(client, "charts"), "Lovelace")
    client.get_item(TableName="charts", Key=item("Lovelace"))
    machine.run("backup", "verify")
    machine.run("encryption", "rotate")
    machine.run("encryption", "rotate", "--forget")
    machine.lose()
    assert not files_with(machine.archive, "Lovelace", administrator.secret_key, "PRIVATE KEY")
    (machine.archive / "audit/trails/Thumbs.db").touch()

    stores = machine.restore()
    assert {stores[name]["status"] for name in ("tables", "shape", "users", "audit", "certificates")} == {"restored"}
    assert machine.operations("Lovelace") == ["PutItem", "GetItem"]
    assert keys(machine.tables(nurse), "charts") == keys(machine.tables(administrator), "charts") == ["Lovelace"]
    (gap,) = machine.run("audit", "verify")["gaps"]
    assert gap["after"][:19] == stores["audit"]["time"][:19] and "GAPS" in machine.text("audit", "verify")
    assert machine.restore()["users"]["status"] == "kept"


@pytest.mark.long
def test_a_topology_that_forgets_the_users_leaves_their_keys_in_the_archive(machine):
    master = machine.folder / "master.key"
    gantry("encryption", "new-key", master)
    machine.up(REGION + f"backup: true\nauthentication: required\nencryption: {{masterKeyFile: {master}}}")
    create(machine.tables(machine.administrator), "charts")
    machine.run("backup", "verify")
    machine.lose()
    records = set((machine.archive / "cluster/state").iterdir())
    topology = machine.folder / "topology.yaml"
    topology.write_text(topology.read_text().replace("authentication: required", ""))
    assert machine.restore("--without", "authentication")["users"]["status"] == "notCovered"
    machine.text("cluster", "down")
    assert set((machine.archive / "cluster/state").iterdir()) > records


def test_every_table_gets_recovery_unless_it_is_switched_off(machine):
    machine.up(REGION)
    create(machine.tables(), "earlier")
    machine.run("cluster", "down")
    key = "AttributeDefinitions: [{AttributeName: k, AttributeType: S}], KeySchema: [{AttributeName: k, KeyType: HASH}]"
    off = {"PointInTimeRecoveryEnabled": False}
    exempt = f"{{TableName: exempt, {key}, PointInTimeRecoverySpecification: {json.dumps(off)}}}"
    topology = REGION + f"backup: true\ntables: [{{TableName: listed, {key}}}, {exempt}]"
    machine.up(topology)
    client = machine.tables()
    client.update_continuous_backups(TableName=create(client, "scratch"), PointInTimeRecoverySpecification=off)
    client.restore_table_from_backup(TargetTableName="restored", BackupArn=backup(client, create(client, "created")))
    active(client, "restored")
    machine.run("cluster", "down")
    machine.up(topology)
    client = machine.tables()
    covered = [name for name in client.list_tables()["TableNames"] if "RecoveryPeriodInDays" in recovery(client, name)]
    assert covered == ["created", "earlier", "listed", "restored"]
    until(lambda: re.search("no backup of exempt.*scratch", machine.text("cluster", "status")))


@pytest.mark.parametrize("other", ["archive: off", "documents: {backup: false}"])
def test_a_contradiction_is_refused(machine, other):
    done = machine.attempt("cluster", "up", "--detach", "--port", 0, "--topology", machine.file("t.yaml", AUDITED + other))
    assert done.returncode != 0 and ("needs an archive" in done.stderr or "is false, but" in done.stderr)


def test_without_the_setting_the_shape_returns_and_the_lost_trail_is_named(machine):
    machine.up(REGION + "audit: required")
    client = machine.tables()
    put(client, create(client, "charts"), "a")
    protect(client, "charts")
    for words in "add n2", "add n3", "replication 3", "split --to 2":
        machine.run("cluster", *words.split())
    grown = machine.shape()
    until(lambda: "does not cover the audit trail" in machine.text("cluster", "status"))
    machine.lose()

    stores = machine.restore()
    assert machine.shape() == grown and len(grown[0]) == 3
    assert stores["audit"]["status"] == "notCovered"
    assert "WITHOUT its earlier entries" in machine.attempt("audit", "who", "a").stderr
    machine.run("cluster", "down")
    machine.up(REGION + "audit: required")
    assert machine.shape() == grown and keys(machine.tables(), "charts") == ["a"]


@pytest.mark.long
def test_one_region_keeps_its_splits_while_the_other_serves(machine):
    other = "{name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2}]}"
    machine.up(AUDITED.replace("]}]\n", f"]}}, {other}]\n"))
    put(machine.tables(), create(machine.tables(), "charts"), "a")
    machine.run("cluster", "split", "--to", 3)
    grown = machine.shape()
    assert machine.restore("--discard-nodes", "--region", "us-east-1")["audit"]["status"] == "kept"
    assert machine.shape() == grown
    machine.run("cluster", "down")
    machine.lose()
    machine.restore()
    assert machine.shape() == grown and keys(machine.tables(), "charts") == ["a"]


@pytest.mark.long
def test_the_archived_trail_follows_failures_pruning_and_encryption(machine):
    machine.up(AUDITED)
    client = machine.tables()
    protect(client, create(client, "charts"))
    for key in "pruned-1", "pruned-2":
        client.get_item(TableName="charts", Key=item(key))
        until(lambda: files_with(machine.archive, key))
    machine.run("cluster", "stop", "c1")
    machine.run("cluster", "start", "c1")
    eventually(lambda: len(machine.pieces("00000001")), 1)
    start = [entry for entry in machine.run("audit", "list")["entries"] if entry["operation"] == "AuditStarted"][-1]
    until(lambda: machine.run("audit", "prune", "--before", start["time"])["deletedFiles"])
    eventually(lambda: machine.pieces("00000001"), [])

    (machine.archive / "audit").rename(machine.folder / "gone")
    (machine.archive / "audit").touch()
    machine.tables().get_item(TableName="charts", Key=item("Lovelace"))
    until(lambda: "audit entries" in str(machine.run("cluster", "status")["problems"]))
    (machine.archive / "audit").unlink()
    until(lambda: files_with(machine.archive, "Lovelace") and machine.run("cluster", "status")["healthy"])

    master = machine.folder / "master.key"
    gantry("encryption", "new-key", master)
    machine.run("encryption", "convert", "--master-key-file", master)
    assert machine.run("cluster", "down")["archiveComplete"]
    assert not files_with(machine.archive, "Lovelace") and not matches(machine.archive, "**/key.plain")
    with (machine.folder / "topology.yaml").open("a") as topology:
        topology.write(f"encryption: {{masterKeyFile: {master}}}")
    machine.lose()
    machine.restore()
    assert machine.operations("Lovelace") == ["GetItem"] and machine.operations("pruned-1") == []

    machine.run("cluster", "down")
    machine.lose()
    machine.pieces()[0].write_bytes(b"rot")
    stores = machine.restore(status=1)
    assert stores["audit"]["status"] == "failed" and stores["tables"]["status"] == "restored"
    assert machine.attempt("audit", "verify").returncode == 99


@pytest.mark.long
def test_a_plain_archive_gives_users_only_to_the_holder_of_the_master_key(machine):
    machine.up(AUDITED + "authentication: required")
    _, nurse = machine.user()
    put(machine.tables(nurse), create(machine.tables(nurse), "charts"), "a")
    assert "a restore needs" in machine.text("cluster", "status")
    machine.run("cluster", "down")
    assert not files_with(machine.archive, machine.administrator.secret_key, "usersRing")
    master = Path(shutil.copy(machine.data / "keys.d/master.key", machine.folder))
    machine.lose()

    users = machine.restore(status=1)["users"]
    assert users["status"] == "failed"
    machine.run("cluster", "down")
    shutil.copy(master, machine.data / "keys.d")
    machine.restore(*users["detail"].split()[-3:])
    assert keys(machine.tables(nurse), "charts") == ["a"]


def test_a_restore_without_the_patients_fails_and_fhir_keeps_its_copies(machine):
    def patients():
        machine.tables()
        # A restore that fails does not wait for the service to listen.
        with contextlib.suppress(requests.ConnectionError):
            answer = Server(machine.description["regions"][0]["fhir"]["endpoint"]).send("GET", "Patient")
            return len(answer.json().get("entry", []))

    machine.up(DEPARTMENT + SAMPLE_DATA + f"documents: {{backup: true}}\npostgres: {{}}\nfhir: {{orders: {TABLE}}}")
    eventually(patients, 8)
    machine.run("cluster", "down")
    shutil.rmtree(machine.data / "n1/data")
    assert f"{TABLE} did not come back" in machine.restore(status=1)["tables"]["detail"]
    assert "did not come back" in machine.attempt("cluster", "up", "--detach", "--port", 0).stderr
    assert TABLE not in machine.tables().list_tables()["TableNames"]
    eventually(patients, 8)

    (machine.data / "c1/missing-tables").unlink()
    machine.run("cluster", "up", "--detach", "--port", 0)
    assert TABLE in machine.tables().list_tables()["TableNames"]


@pytest.mark.long
def test_a_growing_file_is_merged_and_loses_no_entry(machine):
    machine.up(AUDITED)
    client = machine.tables()
    protect(client, create(client, "charts"))
    for number in range(40):
        client.get_item(TableName="charts", Key=item(f"read-{number}"))
        # Like every change of shape, this archives the trail at once, beside the supervisor.
        machine.run("cluster", "split", "--to", 1)
    assert len(machine.pieces()) < 32
    machine.lose()
    machine.restore()
    assert len(machine.run("audit", "who", "read-", "--contains")["entries"]) == 40


@pytest.mark.long
def test_a_restore_claims_the_ports_of_the_lost_services(machine):
    port = free_port()
    services = f"backup: true\narchive: {{folder: {machine.folder}/archive}}\ndocuments: {{}}\nimaging: {{dicomPort: {port}}}"
    topology = machine.file("topology.yaml", REGION + services)
    before = machine.run("cluster", "up", "--topology", topology, "--detach")["regions"][0]
    machine.run("backup", "verify")
    with Machine(machine.folder / "trial") as trial:
        assert not trial.run("cluster", "restore", "--trial", "--topology", topology)["warning"]
    machine.lose()

    with socket.create_server(("127.0.0.1", port)):
        report = machine.text("cluster", "restore", "--topology", topology)
    problem = f"imaging lost its dicomPort {port}"
    assert problem in report and problem in machine.attempt("cluster", "status").stdout
    assert before["documents"]["endpoint"] in report
    machine.run("cluster", "down")
    assert machine.run("cluster", "up", "--detach")["regions"][0]["imaging"]["dicom"] == f"127.0.0.1:{port}"

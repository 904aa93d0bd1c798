"""The backup of a lost cluster of each release is restored whole. store_backup.py makes one for a new release."""

import json
import shutil

import pytest
import stored_contents as stored
from clusters import ROOT, attempt
from releases import by_key
from signed_cluster import Credentials
from test_stored_clusters import RELEASES
from test_whole_backup import Machine

VERSIONS = [version for version in RELEASES if "whole backup" in stored.features(version)]


@pytest.fixture(params=VERSIONS)
def machine(request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.unpack_archive(ROOT / f"Tests/Clients/stored_clusters/{request.param}-backup.tar.xz", tmp_path)
    with Machine(tmp_path) as cluster:
        cluster.authority = str(tmp_path / "authority.pem")
        yield cluster


def test_a_stored_backup_is_read_and_keeps_its_owner(machine):
    topology = machine.folder / "topology.yaml"
    stores = {line["store"]: line for line in json.loads(attempt("backup", "verify", "--topology", topology, "--json").stdout)["stores"]}
    assert {stores[name]["status"] for name in ("tables", "shape", "users", "audit", "documents")} == {"verified"}
    # Only pgBackRest's lists are stored. To miss the rest, it must have opened them with the record's passphrase.
    assert "are damaged or missing" in stores["postgres"]["detail"]
    refused = machine.attempt("cluster", "restore", "--topology", topology, "--port", 0, "--no-sink")
    assert refused.returncode == 1 and "/srv/lost on lost" in refused.stderr


@pytest.mark.long
@pytest.mark.parametrize("is_trial", [False, True])
def test_a_stored_backup_is_restored(machine, is_trial):
    if is_trial:
        (machine.folder / "trial").rename(machine.data)
    stores = machine.restore("--no-sink", *[] if is_trial else ["--take-over"])
    assert {stores[name]["status"] for name in ("tables", "shape", "users", "audit", "certificates")} == {"restored"}
    assert machine.run("cluster", "status").get("trial", False) == is_trial
    assert "nodes n1, n2, shards 2" in stores["shape"]["detail"]
    assert machine.operations(stored.DELETED["PK"]["S"]) == ["PutItem", "DeleteItem"]
    nurse = json.loads((machine.folder / "nurse.json").read_text())
    client = machine.tables(Credentials(nurse["accessKeyId"], nurse["secretAccessKey"]))
    assert by_key(client.scan(TableName="items", ConsistentRead=True)["Items"]) == stored.ITEMS
    s3 = machine.client(machine.administrator, url=machine.description["regions"][0]["documents"]["endpoint"])
    assert {tier: s3.get_object(Bucket="reports", Key=tier)["Body"].read() for tier in stored.DOCUMENTS} == stored.DOCUMENTS

"""A trial restores everything, and changes nothing outside its folder."""

import os
import shutil

import pytest
from backed_up import backup, keys, put, store
from clusters import gantry
from ports import free_port
from postgres import psql
from s3_mock import mock_s3
from shared_archive import ORDERS, client, contents, documents, mirror, refused, sites  # noqa: F401
from waiting import eventually
from werkzeug.wrappers import Response

TRIAL = ["cluster", "restore", "--trial"]


def bodies(cluster):
    s3 = documents(cluster)
    names = [entry["Key"] for entry in s3.list_objects_v2(Bucket="scans")["Contents"]]
    return [s3.get_object(Bucket="scans", Key=name)["Body"].read().decode() for name in names]


def write(cluster, word):
    put(client(cluster), "orders", word)
    documents(cluster).put_object(Bucket="scans", Key=word, Body=word)


def test_a_trial_changes_no_byte_outside_its_folder(site, tmp_path):
    real, trial, outside = site("real"), site("trial"), tmp_path / "outside"
    gantry("encryption", "new-key", outside / "master.key")
    unused = f"http://127.0.0.1:{free_port()}"
    topology = real.file("shared.yaml", ORDERS.replace("name: c1", f"name: c1, port: {free_port()}") + f"""
encryption: {{masterKeyFile: {outside}/master.key}}
archive: {{folder: {outside}/archive}}
buckets: {{folder: {outside}/buckets}}
documents: {{port: {free_port()}, keepDeletedSeconds: 0, tiers: [{{folder: {outside}/tiers}}]}}
triggers: [{{table: orders, command: [tee, -a, {outside}/calls]}}]
kinesis: {{endpoint: '{unused}'}}
tracesEndpoint: {unused}
""")
    real.run("cluster", "up", "--detach", "--topology", topology)
    documents(real).create_bucket(Bucket="scans")
    write(real, "first")
    nightly = backup(client(real), "orders")
    real.run("backup", "verify")
    assert "a folder of its own" in refused(real, *TRIAL)
    assert trial.run(*TRIAL, "--topology", topology)["trial"] is True
    assert keys(client(trial), "orders") == bodies(trial) == ["first"]
    write(real, "later")
    real.run("cluster", "down")
    leftover = outside / "archive/us-east-1/backups/.gantry-unfinished-1"
    leftover.touch()
    os.utime(leftover, (0, 0))
    before = contents(outside)

    write(trial, "practice")
    documents(trial).delete_object(Bucket="scans", Key="first")
    client(trial).delete_backup(BackupArn=nightly)
    assert "is a trial" in refused(trial, "encryption", "rotate", "--forget")
    trial.run("cluster", "down")
    trial.run("cluster", "up", "--detach")
    trial.run("documents", "repair")
    status = trial.run("cluster", "status")
    assert status["trial"] and "is a trial" in str(status["warnings"]) and bodies(trial) == ["practice"]
    settings = (trial.data / "c1/settings.yaml").read_text()
    assert unused not in settings and f"{outside}/buckets" not in settings
    assert "is a trial" in trial.text("cluster", "restore", "--discard-nodes")
    assert keys(client(trial), "orders") == bodies(trial) == ["first", "later"]
    write(trial, "practice")
    store(client(trial), "orders")
    trial.run("cluster", "down", "--wipe")
    assert contents(outside) == before and not trial.data.exists()

    shutil.rmtree(real.data)
    done = real.run("cluster", "restore", "--topology", topology)
    assert (done["trial"], done["backups"]) == (False, 1)
    assert keys(client(real), "orders") == bodies(real) == ["first", "later"]


@pytest.mark.long
def test_a_trial_only_reads_s3_and_has_a_mirror_of_its_own(site):
    server, real, trial = site("server"), site("real"), site("trial")
    server.start(ORDERS.replace("orders", "others") + "sink: {table: others}")
    key = real.file("key", "[default]\naws_access_key_id = dummy\naws_secret_access_key = dummy\n")
    count, changes = "SELECT count(*) FROM gantry_mirror", []

    def read_only(request):
        if request.method not in ("GET", "HEAD"):
            changes.append(request.path)
            return Response(status=403)
        return None

    with mock_s3() as mock, real, trial:
        mock.s3.create_bucket(Bucket="vault")
        archive = f"archive: {{endpoint: '{mock.url}', keyFile: {key}, bucket: vault}}\n"
        real.start(ORDERS + archive + f"backup: true\nsink: {{table: orders, postgres: '{mirror(server)}'}}")
        put(client(real), "orders", "first")
        eventually(lambda: psql(mirror(server), count), "1\n")
        real.run("cluster", "down")
        mock.hooks.append(read_only)
        trial.run(*TRIAL, "--topology", real.folder / "topology.yaml")
        put(client(trial), "orders", "practice")
        eventually(lambda: psql(mirror(trial), count), "2\n")
        trial.run("cluster", "down")
        assert trial.attempt("cluster", "up", "--detach", "--postgres", mirror(server)).returncode == 2
        assert changes == [] and psql(mirror(server), count) == "1\n"


@pytest.mark.long
def test_a_trial_takes_the_default_archive_and_generated_keys_from_the_real_folder(site):
    real, trial = site("real"), site("trial")
    real.start(ORDERS + "backup: true\nencryption: generated\nauthentication: required\naudit: required\nsink: {table: orders}")
    real.run("users", "create", "nurse")
    psql(mirror(real), "CREATE TABLE paid AS SELECT 7 AS bill")
    real.run("backup", "verify")
    real.run("cluster", "down")
    before = contents(real.data)
    assert "--from" in refused(trial, *TRIAL, "--topology", real.folder / "topology.yaml") and not trial.data.exists()
    assert "user/nurse" in trial.run(*TRIAL, "--from", real.data)["users"]
    assert psql(mirror(trial), "DELETE FROM paid RETURNING bill") == "7\n"
    trial.run("encryption", "rotate")
    trial.run("encryption", "rotate", "--forget")
    trial.run("cluster", "down")
    trial.run("cluster", "up", "--detach")
    eventually(lambda: trial.run("cluster", "status")["problems"], [])
    trial.run("cluster", "down", "--wipe")
    assert contents(real.data) == before

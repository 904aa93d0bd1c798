"""An archive has one writer."""

import contextlib
import json
import re
import shutil
import subprocess

import pytest
from backed_up import keys, put, store
from botocore.exceptions import ClientError
from clusters import BINARY, attempt, gantry
from postgres import psql
from shared_archive import ORDERS, client, contents, documents, mirror, refused, sites  # noqa: F401
from waiting import until

UP = ["cluster", "up", "--detach"]
RESTORE = ["cluster", "restore"]
EVERY_WRITER = "backup: true\naudit: required\ndocuments: {}\nsink: {table: orders}"


@pytest.fixture
def topology(tmp_path, request):
    more = getattr(request, "param", "")
    (tmp_path / "shared.yaml").write_text(ORDERS + f"archive: {{folder: {tmp_path}/archive}}\n{more}")
    return ["--topology", tmp_path / "shared.yaml"]


@pytest.fixture
def real(site, topology):
    cluster = site("real")
    cluster.run(*UP, *topology)
    put(client(cluster), "orders", "first")
    store(client(cluster), "orders")
    return cluster


def test_only_a_lost_owner_is_replaced_without_a_word(real, site, topology, tmp_path):
    other, copy = site("other"), site("copy")
    assert "--trial" in refused(other, *RESTORE, *topology) and not other.data.exists()
    put(client(real), "orders", "later")
    real.run("cluster", "down")
    before = contents(tmp_path / "archive")
    for words in RESTORE, [*RESTORE, "--dry-run"], UP:
        assert f"belongs to the cluster in {real.data}" in refused(other, *words, *topology)
    shutil.copytree(real.data, copy.data)
    assert "--trial" in refused(copy, *RESTORE, "--discard-nodes")
    copy.run("cluster", "down", "--wipe")
    assert contents(tmp_path / "archive") == before

    away = real.data.rename(tmp_path / "away")
    done = other.attempt(*RESTORE, *topology)
    assert done.returncode == 0 and "watching" not in done.stderr, done.stderr
    assert keys(client(other), "orders") == ["first", "later"]
    away.rename(real.data)
    assert f"{other.data} on" in (why := refused(real, *UP)) and "has taken over" in why


@pytest.mark.parametrize("topology", ["backup: true"], indirect=True)
def test_an_empty_start_does_not_hide_a_backup(real, topology, tmp_path):
    real.run("backup", "verify")
    real.run("cluster", "down", "--wipe")
    before = contents(tmp_path / "archive")
    assert "holds the backup of a cluster" in refused(real, *UP, *topology)
    assert contents(tmp_path / "archive") == before
    real.run(*RESTORE, *topology)
    assert keys(client(real), "orders") == ["first"]
    real.run("cluster", "down", "--wipe")
    real.run(*UP, *topology, "--take-over")
    assert keys(client(real), "orders") == []


def test_an_unused_archive_stays_unwritten(site, tmp_path):
    cluster = site("idle")
    cluster.start(ORDERS.split("tables:")[0] + f"archive: {{folder: {tmp_path}/archive}}")
    cluster.run("cluster", "down", "--wipe")
    assert not (tmp_path / "archive").exists()


@pytest.mark.long
@pytest.mark.parametrize("topology", [EVERY_WRITER], ids=["every_writer"], indirect=True)
def test_a_running_owner_stops_writing_after_a_takeover_and_can_take_the_archive_back(real, site, topology, tmp_path):
    other = site("other")
    documents(real).create_bucket(Bucket="scans")
    documents(real).put_object(Bucket="scans", Key="first", Body="first")
    real.run("backup", "verify")
    other.run(*RESTORE, *topology, "--take-over")
    put(client(other), "orders", "mistake")
    other.run("cluster", "down")
    before = contents(tmp_path / "archive")
    put(client(real), "orders", "later")
    psql(mirror(real), "CREATE TABLE paid AS SELECT 7 AS bill")
    with pytest.raises(ClientError):
        documents(real).put_object(Bucket="scans", Key="a", Body="a")
    until(lambda: "has taken over" in str(real.run("cluster", "status")["problems"]))
    assert real.run("cluster", "down")["archiveComplete"] is False
    assert contents(tmp_path / "archive") == before

    real.run(*UP, "--take-over")
    until(lambda: real.run("cluster", "status")["healthy"])
    real.run("backup", "verify")
    real.run("cluster", "down", "--wipe")
    real.run(*RESTORE, *topology)
    assert psql(mirror(real), "SELECT bill FROM paid") == "7\n"
    assert keys(client(real), "orders") == ["first", "later"]


@pytest.mark.long
def test_a_moved_folder_keeps_its_archive_also_without_a_record(real, site, topology, tmp_path):
    other, records = site("other"), tmp_path / "archive/us-east-1/owner"
    for name in "moved", "upgraded":
        real.run("cluster", "down")
        real.data = real.data.rename(tmp_path / name)
        if name == "upgraded":
            shutil.rmtree(records)
            (real.data / "archive-identity.us-east-1").unlink()
        real.run(*UP)
        until(lambda: str(real.data) in other.attempt(*RESTORE, *topology, "--dry-run").stderr)


@pytest.mark.long
def test_an_owner_on_another_machine_is_watched(real, site, topology, tmp_path):
    other = site("other")
    real.run("cluster", "down")
    shutil.rmtree(real.data)
    newest = min((path for path in (tmp_path / "archive/us-east-1/owner").rglob("*") if path.is_file()), key=str)
    record = json.loads(newest.read_text())
    record["machine"]["name"] = "far"
    newest.write_text(json.dumps(record))
    assert "on far, which was stopped" in refused(other, *RESTORE, *topology)
    newest.write_text(json.dumps(record | {"state": "running"}))
    done = other.attempt(*RESTORE, *topology)
    assert done.returncode == 0 and "on far may still run" in done.stderr, done.stderr
    assert keys(client(other), "orders") == ["first"]


@pytest.mark.long
def test_a_cluster_without_a_supervisor_obeys_and_owns(real, site, topology, tmp_path):
    hosts = site("hosts")
    hosts.start(ORDERS.split("tables:")[0])
    api = client(hosts)
    hosts.run("cluster", "down")
    with contextlib.ExitStack() as stack:
        for role, name in ("node", "n1"), ("coordinator", "c1"):
            text = (hosts.data / name / "settings.yaml").read_text()
            config = hosts.file(name, re.sub("archive: .*", f"archive: {{folder: {tmp_path}/archive/us-east-1}}", text))
            stack.callback(stack.enter_context(subprocess.Popen([BINARY, role, "--config", config])).kill)
        restore = [*RESTORE, "--endpoint", api.meta.endpoint_url, "--region", "us-east-1"]
        until(lambda: attempt(*restore).stderr, accepts=lambda said: "--trial" in said)
        assert api.list_tables()["TableNames"] == []
        real.run("cluster", "down")
        gantry("backup", "take-over", "--config", hosts.folder / "n1")
        gantry(*restore)
        assert keys(api, "orders") == ["first"]
        assert "which is running" in refused(site("third"), *RESTORE, *topology)

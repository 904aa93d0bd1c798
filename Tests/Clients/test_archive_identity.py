"""Doubt about the archive stops `up`, `restore` and `verify`, and no protection vanishes unnamed."""

import os
import re
import shlex
import shutil
import subprocess
import time

import pytest
from backed_up import keys, put, recovery, store
from clusters import BINARY, attempt, gantry
from ports import free_port
from postgres import psql
from shared_archive import ORDERS, client, contents, mirror, refused, region, sites  # noqa: F401
from waiting import until

UP = ["cluster", "up", "--detach"]
RESTORE = ["cluster", "restore"]
NO_TABLES = ORDERS.split("tables:")[0]


@pytest.fixture
def archive(tmp_path):
    return tmp_path / "disk/archive"


def start(site, archive, more="", name="real", base=ORDERS):
    cluster = site(name)
    cluster.start(base + f"archive: {{folder: {archive}}}\n{more}")
    cluster.topology = cluster.folder / "topology.yaml"
    return cluster


@pytest.fixture
def real(site, archive):
    cluster = start(site, archive)
    put(client(cluster), "orders", "first")
    store(client(cluster), "orders")
    return cluster


def problems(cluster):
    return str(cluster.run("cluster", "status")["problems"])


def run_printed(message):
    [command] = re.findall(r"^ +gantry (.*)", message, re.MULTILINE)
    return gantry(*shlex.split(command))


def interrupt(cluster, archive, step, *flags):
    with subprocess.Popen([BINARY, *RESTORE, *map(str, flags), "--data", cluster.data]) as restore:
        while restore.poll() is None and not (archive / "us-east-1/cluster/restore" / step).exists():
            time.sleep(0.002)
        restore.kill()


def test_a_missing_archive_gets_nothing_and_keeps_its_period(real, archive, tmp_path):
    earliest = recovery(client(real), "orders")["EarliestRestorableDateTime"]
    real.run("cluster", "down")
    away = archive.parent.rename(tmp_path / "away")
    for words in UP, [*RESTORE, "--discard-nodes"], [*UP, "--take-over"]:
        assert "has an archive, but it is not at" in refused(real, *words)

    real.run(*UP, "--without-archive")
    put(client(real), "orders", "later")
    until(lambda: "backup adopt" in problems(real))
    verified = real.attempt("backup", "verify")
    assert verified.returncode == 1 and "it is not at" in verified.stdout
    assert not archive.parent.exists()

    away.rename(archive.parent)
    until(lambda: real.run("cluster", "status")["healthy"])
    real.run("backup", "verify")
    assert recovery(client(real), "orders")["EarliestRestorableDateTime"] == earliest


@pytest.mark.long
def test_a_lost_archive_is_replaced_by_the_printed_command_and_never_passes_again(real, archive, tmp_path):
    real.run("cluster", "down")
    old = archive.rename(tmp_path / "old")
    message = refused(real, *UP)
    real.run(*UP, "--without-archive")
    put(client(real), "orders", "later")
    run_printed(message)
    until(lambda: real.run("cluster", "status")["healthy"])

    real.run("cluster", "down")
    new = archive.rename(tmp_path / "new")
    old.rename(archive)
    assert "holds another archive" in refused(real, *UP)
    shutil.rmtree(archive)
    new.rename(archive)
    shutil.rmtree(real.data / "n1/data")
    real.run(*RESTORE)
    assert keys(client(real), "orders") == ["first", "later"]


def test_the_archive_of_another_cluster_is_left_alone(real, site, archive, tmp_path):
    foreign = tmp_path / "foreign"
    other = start(site, foreign, name="other")
    store(client(other), "orders")
    other.run("cluster", "down", "--wipe")
    real.run("cluster", "down")
    real.topology.write_text(real.topology.read_text().replace(str(archive), str(foreign)))
    before = contents(foreign)
    for words in UP, [*RESTORE, "--discard-nodes"]:
        assert "holds another archive" in refused(real, *words)
    real.run(*UP, "--without-archive")
    assert "the backup of another cluster" in refused(real, "backup", "adopt")
    real.run("cluster", "down", "--wipe")
    assert contents(foreign) == before


@pytest.mark.long
def test_an_empty_start_on_a_new_machine_is_undone_by_the_printed_command(site, archive, tmp_path):
    real = start(site, archive, "backup: true")
    put(client(real), "orders", "first")
    real.run("backup", "verify")
    real.run("cluster", "down", "--wipe")
    away = archive.rename(tmp_path / "away")
    assert "Mount its disk" in refused(real, *RESTORE, "--topology", real.topology)
    real.run(*UP, "--topology", real.topology, "--port", 0)
    real.run("backup", "verify")
    archive.rename(tmp_path / "under-the-mount-point")
    away.rename(archive)
    run_printed(refused(real, "backup", "adopt"))
    assert keys(client(real), "orders") == ["first"]


def test_empty_nodes_start_only_if_the_archive_is_known_to_be_empty(real, site, tmp_path):
    real.run("cluster", "down")
    shutil.rmtree(real.data / "n1/data")
    run_printed(refused(real, *UP))
    assert keys(client(real), "orders") == ["first"]

    fresh = site("fresh")
    key = fresh.file("s3.credentials", "[default]\naws_access_key_id = a\naws_secret_access_key = b\n")
    os.chmod(key, 0o600)
    silent = f"archive: {{endpoint: 'http://127.0.0.1:{free_port()}', bucket: backups, keyFile: {key}}}"
    words = [*UP, "--without-archive", "--topology", fresh.file("silent.yaml", ORDERS + silent)]
    assert "known to be empty" in refused(fresh, *words)


def test_a_cluster_of_an_earlier_release_begins_no_archive_on_a_mount_point(site, archive, tmp_path):
    real = start(site, archive, "backup: true")
    real.run("cluster", "down")
    (real.data / "archive-identity.us-east-1").unlink()
    archive.rename(tmp_path / "away")
    assert "is empty" in refused(real, *UP)
    assert "is empty" in refused(real, *UP, "--without-archive")
    assert not archive.exists()


def test_protections_and_stores_go_only_by_name(site, archive):
    real = start(site, archive, "backup: true\nauthentication: required\naudit: required\n")
    real.run("backup", "verify")
    real.run("cluster", "down")
    bare = ["--topology", real.file("bare.yaml", ORDERS + f"archive: {{folder: {archive}}}\nbackup: true")]
    assert "--without audit --without authentication" in refused(real, *UP, *bare)
    assert "add: --without audit\n" in refused(real, *UP, *bare, "--without", "authentication")

    shutil.rmtree(archive / "us-east-1/audit")
    assert "lacks audit/" in refused(real, *UP)
    assert "has lost its part audit/" in real.attempt("backup", "verify").stdout
    shutil.rmtree(real.data)
    assert "lacks audit/" in refused(real, *RESTORE, *bare)
    assert "add: --without authentication" in refused(real, *RESTORE, *bare, "--without", "audit")
    real.attempt(*RESTORE, *bare, "--without", "audit", "--without", "authentication")
    assert keys(client(real), "orders") == []


def test_a_time_that_changes_nothing_or_has_two_meanings_is_refused(real):
    assert "add --discard-nodes" in refused(real, *RESTORE, "--time", "1s")
    back = [*RESTORE, "--discard-nodes", "--data", real.data, "--time"]
    future = attempt(*back, time.time() + 3600)
    assert future.returncode == 2 and "in the future" in future.stderr
    for words in back, ["backup", "restore", "--table", "orders", "--to", "old", "--data", real.data, "--time"]:
        local = attempt(*words, "2026-07-01T14:30:05", env=os.environ | {"TZ": "CET-1CEST,M3.5.0,M10.5.0/3"})
        assert local.returncode == 2 and "+02:00" in local.stderr
    assert keys(client(real), "orders") == ["first"]


@pytest.mark.long
@pytest.mark.parametrize("step", ["emptying", "filling"])
def test_an_interrupted_restore_is_finished_at_its_own_time(real, archive, step):
    moment = recovery(client(real), "orders")["LatestRestorableDateTime"].timestamp()
    put(client(real), "orders", "mistake")
    interrupt(real, archive, step, "--discard-nodes", "--time", moment)
    real.run("cluster", "down")
    assert "is not finished" in real.attempt("backup", "verify").stdout
    assert "not finished" in refused(real, *RESTORE, "--discard-nodes")
    run_printed(refused(real, *UP))
    assert keys(client(real), "orders") == ["first"]
    real.run("cluster", "down")
    real.run(*UP)


@pytest.mark.long
@pytest.mark.parametrize("is_interrupted", [False, True])
def test_one_command_takes_postgres_back_with_the_tables(site, archive, is_interrupted):
    real = start(site, archive, "backup: true\nsink: {table: orders}")
    put(client(real), "orders", "first")
    psql(mirror(real), "CREATE TABLE paid AS SELECT 7 AS bill")
    real.run("backup", "verify")
    store(client(real), "orders")
    moment = recovery(client(real), "orders")["LatestRestorableDateTime"].timestamp()
    psql(mirror(real), "DROP TABLE paid")
    put(client(real), "orders", "mistake")

    back = ["--discard-nodes", "--time", moment]
    if is_interrupted:
        interrupt(real, archive, "filling", *back)
        real.run("cluster", "down")
    report = real.run(*RESTORE, *[] if is_interrupted else back)
    assert {each["store"]: each["status"] for each in report["stores"]}["mirror"] == "restored"
    assert psql(mirror(real), "SELECT bill FROM paid") == "7\n"
    assert keys(client(real), "orders") == ["first"]
    assert (real.data / "postgres/data.former/PG_VERSION").exists()
    until(lambda: real.run("cluster", "status")["healthy"])


@pytest.mark.long
def test_postgres_comes_back_from_an_archive_without_tables(site, archive):
    real = start(site, archive, "backup: true\npostgres: {port: 0}", base=NO_TABLES)

    def url():
        port = region(real)["postgres"]["address"]
        return f"postgresql://gantry@{port}/gantry?passfile={real.data}/postgres/pgpass"

    psql(url(), "CREATE TABLE paid AS SELECT 7 AS bill")
    real.run("backup", "verify")
    real.run("cluster", "down")
    shutil.rmtree(real.data / "postgres/data")
    real.run(*RESTORE)
    assert psql(url(), "SELECT bill FROM paid") == "7\n"

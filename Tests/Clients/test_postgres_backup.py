"""pgBackRest backs up the cluster's own PostgreSQL, and `cluster restore` brings it back."""

import contextlib
import datetime
import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from clusters import LocalCluster, gantry
from document_service import KEY, minio
from on_disk import files, matches
from ports import free_port
from postgres import psql
from test_credentials import NAME, served
from test_tls import MIRROR, SMALL
from power_cut import cut_power
from waiting import eventually, until


class Billing(LocalCluster):
    """A cluster with a table that only PostgreSQL has."""

    def begin(self, servers="", more="", archive=None):
        self.archive = self.folder / "archive/us-east-1"
        place = json.dumps(archive or {"folder": str(self.archive.parent)})
        self.start(f"backup: true\narchive: {place}\n" + more + SMALL + MIRROR.replace(", standby: standby", servers))
        self.topology = self.folder / "topology.yaml"
        self.sql("create table bills (id int)")

    def master_key(self):
        gantry("encryption", "new-key", self.folder / "master.key")
        return self.folder / "master.key"

    def protections(self):
        return f"tls: required\nencryption: {{masterKeyFile: {self.master_key()}}}\n"

    def sql(self, query):
        url = json.loads((self.data / "cluster.json").read_text())["regions"][0]["sink"]["postgres"]
        return psql(url + "&target_session_attrs=read-write", query).strip()

    def takes_writes(self):
        with contextlib.suppress(subprocess.CalledProcessError):
            return self.sql("select 1") == "1"
        return False

    def pay(self, bill):
        self.sql(f"insert into bills values ({bill})")
        self.text("backup", "verify")

    def bills(self):
        return [int(bill) for bill in self.sql("select id from bills order by id").split()]

    def status(self):
        return json.loads(self.attempt("cluster", "status", "--json").stdout)

    def problem(self):
        return "".join(problem for problem in self.status()["problems"] if "PostgreSQL's backup" in problem)

    def state(self):
        return json.loads((self.data / "pgbackrest.d/state.json").read_text())

    def lose_machine(self):
        """The next one has another path, which is too long for a socket and needs quotes."""
        cut_power(self.data)
        self.text("cluster", "down")
        shutil.rmtree(self.data)
        self.data = self.data.with_name(self.data.name + " it's 100%p" + "x" * 40)

    def restore(self, *flags):
        report = self.run("cluster", "restore", "--topology", self.topology, *flags)
        return next(store["status"] for store in report["stores"] if store["store"] == "postgres")

    def refused_restore(self, *flags):
        done = self.attempt("cluster", "restore", "--topology", self.topology, *flags)
        assert done.returncode == 1, done.stdout
        return done.stdout + done.stderr


def now():
    return datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")


@contextlib.contextmanager
def without_pgbackrest(folder):
    (folder / "bin").mkdir()
    for program in Path("/usr/bin").iterdir():
        if program.name != "pgbackrest":
            (folder / "bin" / program.name).symlink_to(program)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", str(folder / "bin"))
        yield


@pytest.fixture
def cluster(tmp_path):
    with Billing(tmp_path) as cluster:
        yield cluster


def test_rows_come_back_with_only_the_archive_and_the_newest_master_key(cluster):
    cluster.begin(more=cluster.protections())
    cluster.pay(1)
    assert "PostgreSQL was backed up" in cluster.text("cluster", "status")
    passphrase = cluster.state()["repository"]["passphrase"].encode()
    cluster.text("encryption", "rotate")
    cluster.text("encryption", "rotate", "--forget")
    cluster.lose_machine()
    assert not any(passphrase in content for content in files(cluster.archive).values())
    assert {content[:8] for content in files(cluster.archive / "postgres").values() if content} == {b"Salted__"}

    with without_pgbackrest(cluster.folder):
        assert "apt-get install pgbackrest" in cluster.refused_restore()
    assert not (cluster.data / "state.json").exists()
    assert cluster.restore() == "restored"
    assert cluster.bills() == [1]


def test_without_a_usable_pgbackrest_nothing_starts_or_passes(cluster):
    program = cluster.folder / "bin/pgbackrest"
    real = shutil.which("pgbackrest")
    topology = cluster.file("early.yaml", "backup: true\npostgres: {}\n" + SMALL)

    def refused_start():
        done = cluster.attempt("cluster", "up", "--topology", topology, "--port", 0, "--detach")
        assert done.returncode == 1 and not (cluster.data / "state.json").exists()
        return done.stderr

    with without_pgbackrest(cluster.folder):
        assert "apt-get install pgbackrest" in refused_start()
        program.write_text("#!/bin/sh\necho pgBackRest 2.33\n")
        program.chmod(0o755)
        assert "too old for PostgreSQL" in refused_start()
        program.unlink()
        program.symlink_to(real)
        cluster.begin()
        cluster.pay(1)
        program.unlink()
        verified = cluster.attempt("backup", "verify")
        assert verified.returncode == 1 and "postgres: FAILED: pgBackRest is not installed" in verified.stdout
        assert "pgBackRest is not installed" in cluster.problem()
        program.symlink_to(real)
        cluster.pay(2)
        assert not cluster.problem()


@pytest.mark.long
def test_a_restore_fails_if_the_expected_backup_is_absent(cluster):
    cluster.begin()
    cluster.pay(1)
    cluster.lose_machine()
    shutil.rmtree(cluster.archive / "cluster/postgres")
    assert "the archive has no backup of it" in cluster.refused_restore()
    assert cluster.sql("select count(*) from gantry_mirror") == "0"


@pytest.mark.long
def test_restores_to_a_time_and_again_follow_the_newest_history(cluster):
    cluster.begin()
    cluster.pay(1)
    before = now()
    cluster.pay(2)
    cluster.lose_machine()

    untouched = files(cluster.archive / "postgres")
    with Billing(cluster.folder / "trial") as trial:
        trial.topology = cluster.topology
        assert trial.restore("--trial", "--time", now()) == "restored"
        assert trial.bills() == [1, 2]
        trial.sql("insert into bills values (9)")
    assert files(cluster.archive / "postgres") == untouched

    cluster.restore("--time", before)
    assert cluster.bills() == [1]
    cluster.pay(3)
    cluster.lose_machine()
    cluster.restore()
    assert cluster.bills() == [1, 3]


@pytest.mark.long
def test_only_the_disk_of_postgres_is_lost(cluster):
    cluster.begin()
    cluster.pay(1)
    segment = cluster.state()["segment"]
    cluster.sql("insert into bills values (2)")
    written = int(cluster.sql("select pg_current_wal_lsn() - '0/1'")) >> 21
    until(lambda: cluster.state()["segment"] >= max(written, segment + 1))
    cluster.text("cluster", "kill", "postgres")
    shutil.rmtree(cluster.data / "postgres")
    assert cluster.restore() == "restored"
    assert cluster.bills() == [1, 2]
    assert cluster.restore() == "kept"

    cluster.sql("insert into bills values (3)")
    cluster.text("cluster", "down")
    shutil.rmtree(cluster.data / "postgres/data")
    assert "cluster restore" in cluster.attempt("cluster", "up", "--detach").stderr
    cluster.data = cluster.data.rename(cluster.folder / "moved")
    assert cluster.restore() == "restored"
    assert cluster.bills() == [1, 2, 3]
    eventually(lambda: cluster.status()["problems"], [])


@pytest.mark.long
def test_an_empty_database_does_not_take_the_place_of_the_backup(cluster):
    cluster.begin()
    cluster.pay(1)
    cluster.text("cluster", "down")
    untouched = files(cluster.archive / "postgres")
    for name in ["postgres", "pgbackrest.d"]:
        shutil.rmtree(cluster.data / name)
    cluster.start(cluster.topology)
    assert "another database" in until(cluster.problem)
    assert files(cluster.archive / "postgres") == untouched
    assert "move that folder away" in cluster.attempt("cluster", "restore").stderr
    assert cluster.restore("--discard-nodes") == "restored"
    assert cluster.bills() == [1]
    assert (cluster.data / "postgres/data.former/PG_VERSION").exists()


@pytest.mark.long
def test_a_failing_archive_is_reported_and_an_empty_one_is_filled_again(cluster):
    cluster.begin()
    cluster.pay(1)
    for info in cluster.archive.glob("postgres/*/archive/gantry/archive.info*"):
        info.write_text("damaged")
    cluster.sql("insert into bills values (2)")
    assert cluster.attempt("backup", "verify").returncode == 1
    assert "waits to be archived" in cluster.problem()
    (cluster.archive / "postgres").rename(cluster.folder / "old-disk")
    eventually(cluster.problem, "")

    cluster.text("encryption", "convert", "--master-key-file", cluster.master_key())
    cluster.pay(3)
    assert cluster.status()["postgresBackup"]["place"].endswith("encrypted")
    cluster.text("cluster", "kill", "postgres")
    shutil.rmtree(cluster.data / "postgres")
    cluster.restore()
    assert cluster.bills() == [1, 2, 3]


@pytest.mark.long
def test_a_damaged_or_missing_segment_is_not_taken_for_the_end(cluster):
    cluster.begin()
    cluster.pay(1)
    name = cluster.sql("insert into bills values (2) returning pg_walfile_name(pg_current_wal_insert_lsn())")
    cluster.pay(3)
    cluster.pay(4)
    [segment] = cluster.archive.glob(f"postgres/*/archive/gantry/*/*/{name}-*")
    content = bytearray(segment.read_bytes())
    content[12] ^= 1
    segment.write_bytes(content)
    assert "damaged or missing" in cluster.attempt("backup", "verify").stdout
    cluster.lose_machine()
    assert name in cluster.refused_restore()
    segment.unlink()
    assert "has a gap" in cluster.refused_restore()
    assert cluster.bills() == [1]


@pytest.mark.long
def test_later_backups_are_made_and_old_repositories_expire(cluster):
    cluster.begin()
    cluster.pay(1)
    cluster.text("cluster", "down")
    place = Path(cluster.state()["place"])
    old = [place.with_name(f"{made}-1-plain") for made in (10**12, 10**12 + 1, 10**12 + 2)]
    for repository in old:
        shutil.copytree(place, repository, symlinks=True)
    for repository in old[1:]:
        (cluster.archive / "cluster/postgres" / repository.name).touch()
    (cluster.data / "pgbackrest.d/state.json").write_text(json.dumps(cluster.state() | {"backupMs": 0}))
    cluster.start(cluster.topology)
    eventually(lambda: sorted(place.parent.iterdir()), [old[2], place])
    assert list(place.glob("backup/gantry/*I"))
    cluster.pay(2)
    cluster.lose_machine()
    cluster.restore()
    assert cluster.bills() == [1, 2]


@pytest.mark.long
def test_the_backup_follows_a_promoted_standby(cluster):
    cluster.begin(", standby: standby", cluster.protections())
    cluster.pay(1)
    cluster.text("cluster", "stop", "postgres")
    psql(cluster.description["regions"][0]["sink"]["postgres"], "select pg_promote()")
    cluster.pay(2)
    cluster.lose_machine()
    cluster.restore()
    assert cluster.bills() == [1, 2]
    eventually(lambda: cluster.sql("select application_name from pg_stat_replication"), "standby")


@pytest.mark.long
def test_a_former_primary_does_not_take_the_place_of_the_backup(cluster):
    cluster.begin(", standby: standby")
    cluster.pay(1)
    before = now()
    cluster.text("cluster", "stop", "postgres")
    psql(cluster.description["regions"][0]["sink"]["postgres"], "select pg_promote()")
    cluster.pay(2)
    cluster.text("cluster", "down")
    shutil.rmtree(cluster.data / "standby/data")
    cluster.start(cluster.topology)
    assert "a newer state of the database" in until(cluster.problem)
    assert "older than the backup" in cluster.refused_restore()
    assert cluster.restore("--discard-nodes") == "restored"
    assert cluster.bills() == [1, 2]

    # A restore to an earlier time goes back to an earlier timeline on purpose.
    cluster.pay(3)
    cluster.lose_machine()
    cluster.restore("--time", before)
    cluster.pay(4)
    assert cluster.bills() == [1, 4] and not cluster.problem()


@pytest.mark.long
def test_the_backup_follows_a_failover_of_patroni(cluster):
    def primaries():
        return [process["name"] for process in cluster.status()["processes"] if process["postgresRole"] == "primary"]

    cluster.begin(", failover: automatic", cluster.protections())
    cluster.pay(1)
    cluster.text("cluster", "kill", *primaries())
    # The successor holds the lease a moment before its promotion ends.
    until(cluster.takes_writes)
    cluster.pay(2)
    cluster.lose_machine()
    cluster.restore()
    cluster.pay(3)
    for server in ["postgres1", "postgres2", "postgres3"]:
        cluster.text("cluster", "kill", server)
        shutil.rmtree(cluster.data / server)
    cluster.restore()
    assert cluster.bills() == [1, 2, 3]
    eventually(lambda: cluster.status()["problems"], [])


def certify_minio(folder):
    """Returns the certificate, which is its own authority."""
    (folder / "certs").mkdir()
    words = "req -x509 -newkey rsa:2048 -nodes -keyout private.key -out public.crt -subj /CN=t -addext"
    names = f"subjectAltName=IP:127.0.0.1,DNS:{NAME}"
    subprocess.run(["openssl", *words.split(), names], cwd=folder / "certs", check=True, capture_output=True)
    return str(folder / "certs/public.crt")


@pytest.mark.long
@pytest.mark.skipif("GANTRY_STORES" not in os.environ, reason="needs minio; set GANTRY_STORES")
@pytest.mark.parametrize("way", ["http", "https", "proxy"])
def test_an_archive_in_s3(way, tmp_path, monkeypatch):
    if way != "http":
        monkeypatch.setenv("AWS_CA_BUNDLE", certify_minio(tmp_path))
    with contextlib.ExitStack() as stack:
        url, bucket = stack.enter_context(minio(tmp_path))
        if way == "proxy":
            proxy = stack.enter_context(contextlib.contextmanager(served)(far_port=url.split(":")[-1]))
            monkeypatch.setenv("https_proxy", f"http://ann:p%40ss+@127.0.0.1:{proxy.server_port}")
            # Nothing listens there, so only the tunnel leads to the archive.
            url = f"https://{NAME}:{free_port()}"
        cluster = stack.enter_context(Billing(tmp_path))
        key = cluster.file("s3.key", f"[default]\naws_access_key_id = {KEY}\naws_secret_access_key = {KEY}\n")
        protections = cluster.protections() if way == "http" else ""
        cluster.begin(more=protections, archive={"endpoint": url, "bucket": bucket, "keyFile": key})
        cluster.pay(1)
        assert "repo1-storage-verify-tls=y" in (cluster.data / "pgbackrest.d/postgres.conf").read_text()
        cluster.lose_machine()
        cluster.restore()
        assert cluster.bills() == [1]


@pytest.mark.long
def test_commits_after_a_restart_are_archived_before_the_first_checkpoint(cluster):
    def pay_and_wait(bill):
        segment = cluster.sql(f"insert into bills values ({bill}) returning pg_walfile_name(pg_current_wal_insert_lsn())").split()[0]
        until(lambda: matches(cluster.archive, f"postgres/**/{segment}-*.lz4"))

    cluster.begin()
    cluster.pay(1)
    cluster.text("cluster", "down")
    cluster.start(cluster.topology)
    pay_and_wait(2)
    cluster.text("cluster", "stop", "postgres")
    cluster.text("cluster", "start", "postgres")
    pay_and_wait(3)
    cluster.lose_machine()
    assert "has a new password" in cluster.text("cluster", "restore", "--topology", cluster.topology)
    assert cluster.bills() == [1, 2, 3]

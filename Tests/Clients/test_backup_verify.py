"""The archive and the newest master key are enough for a restore, and `backup verify` passes only then."""

import contextlib
import json
import shutil

import boto3
import pytest
from backed_up import keys, put
from clusters import LocalCluster, attempt, gantry
from document_service import s3_client
from on_disk import matches

TOPOLOGY = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
"""


class Site(LocalCluster):
    """One node, with its archive and its master key outside its folder."""

    def __init__(self, folder):
        super().__init__(folder)
        self.key = folder / "master.key"
        self.topology = folder / "topology.yaml"
        self.archive = folder / "vault/us-east-1"
        self.with_file = f"encryption: {{masterKeyFile: {self.key}}}\n"
        self.with_command = f"encryption: {{masterKeyCommand: cat {self.key}}}\n"
        gantry("encryption", "new-key", self.key)

    def up(self, more):
        self.start(f"{TOPOLOGY}archive: {{folder: {self.archive.parent}}}\n{more}")

    def region(self):
        return json.loads((self.data / "cluster.json").read_text())["regions"][0]

    def tables(self):
        return boto3.Session("local", "local").client("dynamodb", "us-east-1", endpoint_url=self.region()["endpoint"])

    def s3(self):
        return s3_client(self.region()["documents"]["endpoint"])

    def upload(self, name):
        self.s3().put_object(Bucket="scans", Key=name, Body=name.encode())

    def has(self, name):
        return self.s3().get_object(Bucket="scans", Key=name)["Body"].read() == name.encode()

    def verify(self, status, *flags):
        """The details of the stores with this status. With flags, it reads without the cluster."""
        done = attempt("backup", "verify", "--json", *(flags or ["--data", self.data]), cwd=self.folder)
        report = json.loads(done.stdout)
        assert done.returncode == (0 if report["ok"] else 1), done.stderr
        assert report["ok"] == all(store["status"] != "failed" for store in report["stores"])
        assert report["ok"] or status == "failed", report
        return {store["store"]: store["detail"] for store in report["stores"] if store["status"] == status}

    def lose(self):
        self.run("cluster", "kill", "n1")
        self.run("cluster", "down")
        shutil.rmtree(self.data)

    @contextlib.contextmanager
    def without(self, path):
        away = path.rename(self.folder / "away")
        yield
        away.rename(path)


@pytest.fixture
def site(tmp_path):
    with Site(tmp_path) as made:
        yield made


def test_a_verification_does_not_use_keys_in_memory(site):
    site.up(site.with_command)
    assert "nothing is backed up" in site.attempt("backup", "verify").stderr
    put(site.tables(), "orders", "one")
    site.run("backup", "create", "--table", "orders", "--name", "first")
    assert site.run("backup", "verify", "--backup", "first")["matchesArchive"]
    assert "orders (comes back as of" in site.verify("notCovered")["tables"]
    with site.without(site.archive / "backups"):
        assert "the archive lacks first" in site.verify("failed")["backups"]
    site.key.write_text("ab" * 32)
    done = site.attempt("backup", "verify", "--backup", "first")
    assert done.returncode == 1 and "wrong master key" in done.stderr
    assert "wrong master key" in site.verify("failed")["tables"]


@pytest.mark.parametrize("source", [pytest.param("with_file", marks=pytest.mark.long), "with_command"])
def test_only_the_newest_key_opens_what_was_verified(site, source):
    site.up(getattr(site, source) + "backup: true\ndocuments: {}")
    site.s3().create_bucket(Bucket="scans")
    site.upload("earlier")
    site.verify("verified")
    old = site.file("old.key", site.key.read_text())
    site.key.write_text("cd" * 32 + "\n" + site.key.read_text())
    newest = site.run("encryption", "rotate", "--forget")["keyRings"][0]["masterKey"]
    site.key.write_text("cd" * 32)
    site.upload("later")
    put(site.tables(), "orders", "last")
    assert site.verify("verified")["documents"] == "objects 2, bytes 12"
    assert {ring.stem.split("-")[1] for ring in matches(site.folder, "**/keys/*.keyring")} == {newest}
    site.lose()

    def files():
        return {path: path.stat().st_mtime_ns for path in site.folder.rglob("*")}

    cold = ["--topology", site.topology]
    before = files()
    assert set(site.verify("verified", *cold)) >= {"tables", "documents", "shape"} and files() == before
    assert "wrong master key" in site.verify("failed", *cold, "--master-key-file", old)["tables"]
    for pattern, store in [
        ("keys", "tables"), ("archives/*", "tables"), ("archives/*/shards", "tables"), ("cluster", "shape"),
        ("documents/keys", "documents"), ("documents/??/*", "documents"),
    ]:
        assert (paths := matches(site.archive, pattern)), pattern
        for path in paths:
            with site.without(path):
                assert store in site.verify("failed", *cold), path
    site.run("cluster", "restore", *cold, "--port", 0)
    assert keys(site.tables(), "orders") == ["last"] and site.has("earlier") and site.has("later")


def test_an_upload_to_a_replaced_tier_outlives_the_service(site):
    site.up(site.with_file + "documents: {backup: false}")
    site.s3().create_bucket(Bucket="scans")
    site.upload("lost")
    site.s3().delete_object(Bucket="scans", Key="lost")
    tier = site.data / "documents/data/STANDARD"
    shutil.rmtree(tier)
    tier.mkdir()
    site.run("documents", "repair")
    site.upload("new")
    site.run("cluster", "kill", "documents")
    site.run("cluster", "start", "documents")
    assert site.has("new")


@pytest.mark.long
def test_a_replaced_archive_fails_until_it_is_adopted(site):
    site.up(site.with_command + "backup: true\ndocuments: {}")
    site.s3().create_bucket(Bucket="scans")
    site.upload("earlier")
    put(site.tables(), "orders", "earlier")
    site.verify("verified")
    site.archive.rename(site.folder / "broken")
    assert "archive" in site.verify("failed")
    site.run("backup", "adopt")
    site.upload("later")
    site.verify("verified")
    site.lose()
    site.run("cluster", "restore", "--topology", site.topology, "--port", 0)
    assert keys(site.tables(), "orders") == ["earlier"] and site.has("earlier") and site.has("later")


@pytest.mark.long
def test_a_rotation_covers_every_store(site):
    services = "documents: {}\nimaging: {}\nfhir: {}\npostgres: {}\n"
    site.up(site.with_file + services + "backup: true\nauthentication: required\naudit: required")
    stores = {"tables", "users", "documents", "images", "fhir", "shape", "audit", "postgres"}
    assert set(site.verify("verified")) >= stores
    assert {place["store"] for place in site.run("encryption", "status")["notEncrypted"]} == {"postgres", "exports", "secrets"}
    site.run("cluster", "down")
    site.run("encryption", "rotate")
    site.run("encryption", "rotate", "--forget")
    shutil.rmtree(site.data)
    cold = ["--topology", site.topology]
    assert set(site.verify("verified", *cold)) >= stores
    for store in "users", "audit", "postgres":
        with site.without(site.archive / store):
            assert store in site.verify("failed", *cold)
    restored = site.run("cluster", "restore", *cold, "--port", 0)["stores"]
    assert {store["store"] for store in restored if store["status"] == "restored"} >= stores


@pytest.mark.long
def test_users_without_encryption_keep_their_key_until_the_archive_has_the_new_one(site):
    site.up("backup: true\nauthentication: required")
    rotate = ["encryption", "rotate", "--master-key-file", site.data / "keys.d/master.key"]
    site.run(*rotate)
    site.verify("verified")
    site.run(*rotate, "--forget")
    shutil.copy(rotate[-1], site.key)
    site.lose()
    assert "users" in site.verify("failed", "--topology", site.topology)
    assert "users" in site.verify("verified", "--topology", site.topology, "--master-key-file", site.key)


def test_the_status_names_what_is_not_encrypted(site):
    site.up("postgres: {}")
    put(site.tables(), "orders", "readable")
    site.run("backup", "create", "--table", "orders")
    site.run("encryption", "convert", "--master-key-file", site.key)
    assert {place["store"]: place["path"] for place in site.run("encryption", "status")["notEncrypted"]} == {
        "postgres": f"{site.data}/postgres/data", "exports": f"{site.data}/buckets.d/us-east-1", "archive": str(site.archive),
    }
    assert f"{site.archive}: NOT encrypted: what was archived before" in site.text("encryption", "status")
    assert "postgres" in site.verify("notCovered")

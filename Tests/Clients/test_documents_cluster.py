"""Documents as a member of a cluster: its start, its master key, its backups and its wipe."""

import json
import os
import shutil
import signal
import subprocess
import time

import boto3
import pytest
from backed_up import attempt, report, store
from clusters import BINARY, gantry
from document_service import KEY, minio, s3_client
from emulation import Cluster
from on_disk import matches
from test_document_forms import RULE, allow, post
from waiting import eventually, until

REGION = "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]\n"
TABLE = """
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
    PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}
"""
SECRET = b"Ada Lovelace has a nodule."
BODIES = {"STANDARD": SECRET + os.urandom(1 << 20), "GLACIER_IR": SECRET}
long = pytest.mark.skipif("GANTRY_STORES" not in os.environ, reason="needs time and minio; set GANTRY_STORES")


def up(folder, data="data", binary=BINARY):
    command = [binary, "cluster", "up", "--topology", "topology.yaml", "--port", "0", "--detach", "--data", data]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=180)


@pytest.fixture
def start(tmp_path, monkeypatch):
    def started(topology):
        (tmp_path / "topology.yaml").write_text(REGION + topology)
        done = up(tmp_path)
        assert done.returncode == 0, done.stderr
        cluster = Cluster(tmp_path / "data")
        assert f"AWS_ENDPOINT_URL_S3={endpoint(cluster)}\n" in done.stdout
        return cluster

    monkeypatch.chdir(tmp_path)
    yield started
    for state in tmp_path.glob("*/state.json"):
        gantry("cluster", "down", "--wipe", "--data", str(state.parent))


def endpoint(cluster):
    return json.loads((cluster.data / "cluster.json").read_text())["regions"][0]["documents"]["endpoint"]


def fill(s3):
    s3.create_bucket(Bucket="scans")
    for tier, body in BODIES.items():
        s3.put_object(Bucket="scans", Key=tier, Body=body, StorageClass=tier)
    return s3


def contents(s3, bucket="scans"):
    keys = [entry["Key"] for entry in s3.list_objects_v2(Bucket=bucket)["Contents"]]
    return {key: s3.get_object(Bucket=bucket, Key=key)["Body"].read() for key in keys}


def chunks(folder):
    return sorted(matches(folder, "??/*"))


def lose(cluster, *folders):
    cluster.command("down")
    for folder in "n1/data", "documents/data", *folders:
        shutil.rmtree(cluster.data / folder)


@pytest.mark.parametrize(
    ("topology", "words"),
    [
        ("documents: {table: orders}" + TABLE, "needs the key PK (S) and SK (S)"),
        ("documents: {table: orders, backup: false}" + TABLE, "documents without bytes"),
        ("documents: {table: a}", "cannot have its table"),
        ("documents: {backup: true}\narchive: off", "archive that is off"),
        ("documents: {tiers: [{endpoint: 'http://127.0.0.1:1', bucket: cold}]}", "needs a 'keyFile'"),
        ("documents: {}", "gantry-radiology is missing"),
    ],
)
def test_refusals_come_before_any_start(tmp_path, topology, words):
    (tmp_path / "topology.yaml").write_text(REGION + topology)
    done = up(tmp_path, binary=shutil.copy(BINARY, tmp_path) if "missing" in words else BINARY)
    (tmp_path / "gantry").unlink(missing_ok=True)
    assert done.returncode == 1 and words in done.stderr
    assert not (tmp_path / "data/state.json").exists()


def test_conversion_and_rotation_reach_every_copy(start, tmp_path):
    cluster = start("archive: {folder: vault}\ndocuments: {backup: true, tiers: [{classes: [GLACIER_IR], folder: cold}]}")
    fill(s3_client(endpoint(cluster)))
    folders = [cluster.data / "documents/data/STANDARD", tmp_path / "cold/GLACIER_IR", tmp_path / "vault/us-east-1/documents"]

    def readable():
        return [any(SECRET in chunk.read_bytes() for chunk in chunks(folder)) for folder in folders]

    def states(*command):
        return {entry["path"]: entry["state"] for entry in report(cluster, "encryption", *command)["documents"]}

    assert all(readable()) and states("status") == dict.fromkeys(map(str, folders), "unencrypted")
    gantry("encryption", "new-key", "master.key")
    assert states("convert", "--master-key-file", "master.key") == dict.fromkeys(map(str, folders), "encrypted")
    assert "other settings" not in up(tmp_path).stderr
    cluster.command("down")
    assert not any(readable())

    os.rename("cold", "unmounted")
    report(cluster, "encryption", "rotate")
    refused = attempt(cluster, "encryption", "rotate", "--forget")
    assert refused.returncode == 1 and "documents were written to a folder" in refused.stderr
    os.rename("unmounted", "cold")
    report(cluster, "encryption", "rotate", "--forget")
    assert len((tmp_path / "master.key").read_text().split()) == 1
    assert up(tmp_path).returncode == 0
    assert contents(s3_client(endpoint(cluster))) == BODIES
    assert report(cluster, "documents", "repair") == {"objects": 2, "refilledChunks": 0, "failureCount": 0, "failures": []}

    chunks(folders[2])[0].write_bytes(b"rot")
    assert [report(cluster, "documents", "repair")["refilledChunks"] for _ in range(2)] == [1, 0]
    loss = next(loss for loss in cluster.command("down", "--wipe", "--dry-run")["losses"] if "all documents" in loss["what"])
    assert str(folders[1]) in loss["what"] and str(folders[2]) in loss["copy"]


def test_a_restore_brings_deleted_documents_back_or_fails(start):
    cluster = start("documents: {keepDeletedSeconds: 0}" + TABLE)
    s3, cold = fill(s3_client(endpoint(cluster))), cluster.data / "documents/data/GLACIER_IR"
    s3.create_bucket(Bucket="forms")
    allow(s3, "forms", RULE)
    post(s3.generate_presigned_post("forms", "a"))
    moment = int(time.time()) + 2
    until(lambda: time.time() > moment)
    s3.delete_object(Bucket="scans", Key="GLACIER_IR")
    until(lambda: not chunks(cold))

    lose(cluster)
    report(cluster, "cluster", "restore", "--time", str(moment))
    assert contents(s3_client(endpoint(cluster))) == BODIES and len(chunks(cold)) == 1
    s3 = s3_client(endpoint(cluster))
    assert s3.get_bucket_cors(Bucket="forms")["CORSRules"] == [RULE]
    assert s3.get_object(Bucket="forms", Key="a")["Body"].read() == b"scan"
    s3.delete_object(Bucket="forms", Key="a")

    lose(cluster, "archive.d/us-east-1/documents")
    assert "lacks documents/" in attempt(cluster, "cluster", "restore").stderr
    for _ in range(2):
        failed = attempt(cluster, "cluster", "restore", "--without", "documents", "--json")
        assert failed.returncode == 1 and 'FAILED: scans "STANDARD"' in failed.stderr
        assert "documents are missing" in json.loads(failed.stdout)["documentFailure"]


def test_a_protected_cluster_comes_back_from_its_archive(start, monkeypatch):
    protections = "tls: required\nauthentication: required\nencryption: generated\naudit: required\n"
    cluster = start(protections + "documents: {table: papers, backup: true}")
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        monkeypatch.delenv(name)
    coordinator = cluster.coordinators[0]
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", coordinator["keyFile"])

    def client():
        bundle = coordinator["certificates"] + "/authority.pem"
        return boto3.Session().client("s3", "us-east-1", endpoint_url=endpoint(cluster), verify=bundle)

    fill(client())
    lose(cluster)
    report(cluster, "cluster", "restore")
    assert contents(client()) == BODIES
    usage = report(cluster, "documents", "usage")
    assert sum(tier["objects"] for tier in usage["tiers"]) == 2 and usage["objectsWithoutBackup"] == 0


def test_documents_without_a_backup_are_not_lost_in_silence(start, tmp_path):
    topology = "documents: {backup: false, daySeconds: 0.5, tiers: [{classes: [GLACIER_IR], folder: cold}]}" + TABLE
    cluster = start(topology)
    s3 = fill(s3_client(endpoint(cluster)))
    chunks(cluster.data / "documents/data/STANDARD")[0].write_bytes(b"rot")
    rule = {"Status": "Enabled", "Filter": {}, "Transitions": [{"Days": 1, "StorageClass": "GLACIER_IR"}]}
    s3.put_bucket_lifecycle_configuration(Bucket="scans", LifecycleConfiguration={"Rules": [rule]})
    until(lambda: "expiring objects failed" in attempt(cluster, "cluster", "status").stdout)
    store(cluster.client(), "orders")
    assert "all documents" in attempt(cluster, "cluster", "restore", "--discard-nodes", "--dry-run").stdout

    (tmp_path / "topology.yaml").write_text(REGION + topology.replace("cold", "colder"))
    assert f"no longer reads documents from {tmp_path}/cold/GLACIER_IR" in up(tmp_path).stderr
    (tmp_path / "topology.yaml").write_text(REGION + topology)
    lose(cluster)
    shutil.copytree("data", "copy", ignore=shutil.ignore_patterns("archive*"))
    assert "both would write to the documents" in up(tmp_path, "copy").stderr
    failed = attempt(cluster, "cluster", "restore")
    assert failed.returncode == 1 and "the documents are NOT restored" in failed.stderr


@long
def test_tiers_and_archive_in_an_engine(start, tmp_path):
    (tmp_path / "key").write_text(f"[default]\naws_access_key_id={KEY}\naws_secret_access_key={KEY}\n")
    with minio(tmp_path) as (url, bucket):
        engine, place = s3_client(url), f"endpoint: '{url}', bucket: '{bucket}', keyFile: key"
        topology = f"archive: {{{place}, prefix: a}}\ndocuments: {{backup: true, tiers: [{{{place}, prefix: tiers}}]}}\n"
        cluster = start(topology)
        fill(s3_client(endpoint(cluster)))
        gantry("encryption", "new-key", "master.key")
        report(cluster, "encryption", "convert", "--master-key-file", "master.key")
        report(cluster, "encryption", "rotate")
        report(cluster, "encryption", "rotate", "--forget")
        assert {"archive", "documents"} <= {place["store"] for place in cluster.command("down", "--wipe")["remains"]}
        for key, body in contents(engine, bucket).items():
            assert SECRET not in body
            if key.startswith("tiers/"):
                engine.delete_object(Bucket=bucket, Key=key)
        (tmp_path / "topology.yaml").write_text(REGION + topology + "encryption: {masterKeyFile: master.key}")
        report(cluster, "cluster", "restore", "--topology", "topology.yaml", "--port", "0")
        assert contents(s3_client(endpoint(cluster))) == BODIES
        eventually(lambda: cluster.command("status")["problems"], [])
        for entry in engine.list_objects_v2(Bucket=bucket, Prefix="tiers/")["Contents"]:
            engine.delete_object(Bucket=bucket, Key=entry["Key"])
        until(lambda: "has lost documents" in attempt(cluster, "cluster", "status").stdout)
        cluster.command("down")


@long
def test_a_killed_conversion_loses_no_backup(start):
    cluster = start("documents: {backup: true}")
    s3, more = fill(s3_client(endpoint(cluster))), {str(number): os.urandom(100) for number in range(100)}
    for key, body in more.items():
        s3.put_object(Bucket="scans", Key=key, Body=body)
    gantry("encryption", "new-key", "master.key")
    convert = ["encryption", "convert", "--master-key-file", "master.key"]
    with subprocess.Popen([BINARY, *convert, "--data", "data"], start_new_session=True) as process:
        while not (cluster.data / "archive.d/us-east-1/documents/sealing").exists():
            assert process.poll() is None
            time.sleep(0.002)
        os.killpg(process.pid, signal.SIGKILL)
    assert report(cluster, "encryption", "status")["documents"][-1]["state"] == "converting"
    assert {entry["state"] for entry in report(cluster, *convert)["documents"]} == {"encrypted"}
    lose(cluster)
    report(cluster, "cluster", "restore")
    assert contents(s3_client(endpoint(cluster))) == BODIES | more

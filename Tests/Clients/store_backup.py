"""Lets a release write the backup of a lost cluster, which test_stored_backups.py restores, and packs it into stored_clusters/.

.build/clients-venv/bin/python Tests/Clients/store_backup.py VERSION PROGRAM
"""

import argparse
import pathlib
import shutil
import subprocess
import tempfile

import stored_contents as stored
from guarded_documents import GuardedDocuments
from releases import Release
from signed_cluster import allowing
from store_cluster import create, pack, put

TOPOLOGY = """
backup: true
archive: {folder: archive}
encryption: {masterKeyFile: master.key}
authentication: required
tls: required
audit: required
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, port: 0}]}]
nodeSettings: {journalSegmentBytes: 4194304}
documents: {}
postgres: {}
fhir: {}
"""
PACKED = ["topology.yaml", "master.key", "authority.pem", "nurse.json", "archive", "trial/gantry-trial.json"]


def write(release, gantry):
    folder = release.folder
    cluster = GuardedDocuments(folder)
    cluster.description = {"regions": release.regions}
    cluster.authority = shutil.copy(release.data / "tls.d/authority.pem", folder)
    policy = cluster.file("rights.json", allowing("dynamodb:*"))
    (folder / "nurse.json").write_bytes(gantry("users", "create", "nurse", "--policy", policy, "--json", "--data", "data"))
    client = cluster.client(cluster.administrator, "dynamodb")
    create(client, "items")
    put(client, "items", stored.FLUSHED)
    release.run("add", "n2")
    release.run("split", "--to", "2")
    put(client, "items", stored.LOGGED)
    client.delete_item(TableName="items", Key=stored.DELETED)
    s3 = cluster.client(cluster.administrator, url=release.regions[0]["documents"]["endpoint"])
    s3.create_bucket(Bucket="reports")
    for tier, body in stored.DOCUMENTS.items():
        s3.put_object(Bucket="reports", Key=tier, Body=body, StorageClass=tier)
    gantry("backup", "verify", "--data", "data")


def trim(archive):
    """PostgreSQL's files are large and fit only one version, so only their lists stay."""
    for path in archive.glob("postgres/*/*/*/*"):
        if path.is_symlink():
            path.unlink()
        elif path.is_dir():
            shutil.rmtree(path)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="such as 0.4.0")
    parser.add_argument("program", type=pathlib.Path, help="its gantry, with gantry-radiology beside it")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name).resolve()
        release = Release(options.program.resolve(), folder)

        def gantry(*words):
            return subprocess.check_output([release.binary, *words], cwd=folder, timeout=180)

        (folder / "topology.yaml").write_text(TOPOLOGY)
        gantry("encryption", "new-key", "master.key")
        release.up("topology.yaml")
        try:
            write(release, gantry)
        finally:
            release.run("down")
        try:
            gantry("cluster", "restore", "--trial", "--topology", "topology.yaml", "--data", "trial", "--no-sink")
        finally:
            gantry("cluster", "down", "--data", "trial")
        trim(folder / "archive/us-east-1")
        (pathlib.Path(__file__).parent / f"stored_clusters/{options.version}-backup.tar.xz").write_bytes(pack(folder, PACKED))


if __name__ == "__main__":
    main()

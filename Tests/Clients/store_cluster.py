"""Lets a release write the small cluster that test_stored_clusters.py opens, and packs it into stored_clusters/.

.build/clients-venv/bin/python Tests/Clients/store_cluster.py VERSION PROGRAM
"""

import argparse
import io
import json
import lzma
import pathlib
import tarfile
import tempfile
import time

import stored_contents as stored
from document_service import s3_client
from fhir_service import Server
from imaging_service import stow
from on_disk import files_with
from releases import Release, by_key
from waiting import QUICKLY, eventually

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 2, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1, port: 0}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n4}], coordinators: [{name: c2, port: 0}]}
nodeSettings: {journalSegmentBytes: 4194304}
"""
RADIOLOGY = "documents: {}\nimaging: {}\npostgres: {}\nfhir: {}\n"
NODES = ["n1", "n2", "n3", "n4"]
# Logs and settings name this machine's paths. PostgreSQL's files fit only one version, and FHIR makes its index again.
PACKED = [
    "topology.yaml",
    "data/state.json",
    "data/tables.json",
    "data/n?/data",
    "data/documents/data",
    "data/archive.d",
]


def schema(partition, sort):
    return [{"AttributeName": partition, "KeyType": "HASH"}, {"AttributeName": sort, "KeyType": "RANGE"}]


def create(client, table, types=(), **more):
    attributes = [{"AttributeName": name, "AttributeType": kind} for name, kind in [("PK", "S"), ("SK", "S"), *types]]
    client.create_table(
        TableName=table,
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=attributes,
        KeySchema=schema("PK", "SK"),
        **more,
    )
    client.get_waiter("table_exists").wait(TableName=table, WaiterConfig=QUICKLY)


def put(client, table, items):
    for item in items:
        client.put_item(TableName=table, Item=item)


def write_tables(release, features):
    client = release.client
    stream = {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"}
    whole = {"Projection": {"ProjectionType": "ALL"}}
    create(
        client,
        "items",
        [("group", "S"), ("rank", "N")],
        GlobalSecondaryIndexes=[{"IndexName": "global", "KeySchema": schema("group", "rank")} | whole],
        LocalSecondaryIndexes=[{"IndexName": "local", "KeySchema": schema("PK", "rank")} | whole],
        StreamSpecification=stream,
        Tags=stored.TAGS,
        **{"ResourcePolicy": json.dumps(stored.POLICY)} if "policies" in features else {},
    )
    client.update_time_to_live(TableName="items", TimeToLiveSpecification={"Enabled": True, "AttributeName": "expires"})
    put(client, "items", stored.FLUSHED)

    create(client, "replicated", StreamSpecification=stream)
    client.update_table(TableName="replicated", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    far = release.connect("dynamodb", region=1)
    far.get_waiter("table_exists").wait(TableName="replicated", WaiterConfig=QUICKLY)
    put(client, "replicated", stored.FLUSHED)
    eventually(lambda: release.scan("replicated", far), by_key(stored.FLUSHED))

    if "vectors" in features:
        index = {"IndexName": "near", "DistanceFunction": "EUCLIDEAN", "Dimensions": 2}
        create(client, "vectors", VectorIndexes=[index | whole | {"VectorAttribute": {"AttributeName": "vector"}}])
        put(client, "vectors", stored.VECTORS)
    if "backups" in features:
        client.create_backup(TableName="items", BackupName="flushed")
        eventually(lambda: client.list_backups()["BackupSummaries"][0]["BackupStatus"], "AVAILABLE")
    if "splits" in features:
        release.run("split", "--to", "3", "--region", "us-east-1")


def write_radiology(region):
    s3 = s3_client(region["documents"]["endpoint"])
    s3.create_bucket(Bucket="reports")
    for tier, body in stored.DOCUMENTS.items():
        s3.put_object(Bucket="reports", Key=tier, Body=body, StorageClass=tier)
    stow(region["imaging"]["endpoint"], [stored.IMAGE]).raise_for_status()
    # The rules would archive the image after a year.
    s3.delete_bucket_lifecycle(Bucket="ris-images")
    for version in stored.PATIENT_VERSIONS:
        Server(region["fhir"]["endpoint"]).put(version)


def write_log_and_crash(release, features):
    def shard_files(text):
        return [file for file in files_with(release.data, text) if file.name.startswith("shard.")]

    eventually(lambda: {file.parent for file in shard_files("flushed-item")}, set(release.data.glob("n?/data/shard-*")))
    release.client.delete_item(TableName="items", Key=stored.DELETED)
    if "transactions" in features:
        put(release.client, "items", stored.LOGGED[:8])
        puts = [{"Put": {"TableName": "items", "Item": item}} for item in stored.LOGGED[8:]]
        release.client.transact_write_items(TransactItems=puts)
    else:
        put(release.client, "items", stored.LOGGED)
    for node in NODES:
        release.run("kill", node)
    assert not shard_files("logged-item"), "a node flushed before it was killed; try again"


def pack(folder, patterns=PACKED):
    """Every file gets the present time, which the test sets its clock by."""
    state = folder / "data/state.json"
    state.write_text(state.read_text().replace(f"{folder}/", ""))
    # The owner of an archive names this machine.
    for path in filter(pathlib.Path.is_file, folder.glob("**/owner/**/*")):
        elsewhere = {"folder": "/srv/lost", "machine": {"name": "lost", "id": "0", "mounts": "0"}}
        path.write_text(json.dumps(json.loads(path.read_text()) | elsewhere))
    now = int(time.time())

    def without_owner(entry):
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = ""
        entry.mtime = now
        return entry

    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for path in sorted(path for pattern in patterns for path in folder.glob(pattern)):
            archive.add(path, path.relative_to(folder), filter=without_owner)
        naming = [each.name for each in archive.getmembers() if each.isfile() and bytes(folder) in (folder / each.name).read_bytes()]
    assert not naming, f"these files name their folder: {naming}"
    return lzma.compress(packed.getvalue(), preset=9)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", help="such as 0.3.0")
    parser.add_argument(
        "program", type=pathlib.Path, help="its gantry, with gantry-radiology and gantry-dicom beside it"
    )
    options = parser.parse_args()
    features = stored.features(options.version)
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name).resolve()
        (folder / "topology.yaml").write_text(TOPOLOGY + (RADIOLOGY if "radiology" in features else ""))
        release = Release(options.program.resolve(), folder)
        release.up("topology.yaml")
        try:
            if "radiology" in features:
                write_radiology(release.regions[0])
            write_tables(release, features)
            write_log_and_crash(release, features)
        finally:
            release.run("down")
        (pathlib.Path(__file__).parent / f"stored_clusters/{options.version}.tar.xz").write_bytes(pack(folder))


if __name__ == "__main__":
    main()

"""Encryption at rest with real processes: what lies in the files, conversion, and the master key."""

import contextlib
import fcntl
import shutil
import subprocess
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import boto3
import botocore.config
import pytest
from clusters import BINARY, LocalCluster, gantry, refusal
from on_disk import files_with
from waiting import until

KEY, VALUE = "Zebedee-as-a-key", "Quillon-as-a-value"
TOPOLOGY = """
logLevel: debug
nodeSettings: {journalSegmentBytes: 4194304, journalBytesMax: 16777216}
regions:
  - {name: us-east-1, shards: 1, replication: %d, nodes: [%s], coordinators: [{name: c1}]}
tables:
  - TableName: people
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}, {AttributeName: ward, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
    GlobalSecondaryIndexes:
      - {IndexName: wards, KeySchema: [{AttributeName: ward, KeyType: HASH}], Projection: {ProjectionType: ALL}}
"""


class Site(LocalCluster):
    """A cluster with a table that has an index and a stream, and a master key beside it."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.key = folder / "master.key"
        self.topology = folder / "topology.yaml"
        self.items = 0
        gantry("encryption", "new-key", str(self.key))

    def up(self, nodes: int, more: str = "") -> None:
        names = ", ".join(f"{{name: n{n + 1}}}" for n in range(nodes))
        region = self.start(TOPOLOGY % (nodes, names) + more)["regions"][0]
        config = botocore.config.Config(retries={"total_max_attempts": 1})
        session = boto3.Session("local", "local", region_name="us-east-1")
        self.client = session.client("dynamodb", endpoint_url=region["endpoint"], config=config)

    def put(self) -> None:
        item = {"id": {"S": f"{KEY}{self.items}"}, "ward": {"S": KEY}, "note": {"S": VALUE * 200}}
        self.client.put_item(TableName="people", Item=item)
        self.items += 1

    def fill(self) -> None:
        """Writes items, and waits until every node has them in its database file."""
        for _ in range(30):
            self.put()
        until(lambda: all(file.stat().st_size > 100_000 for file in self.data.glob("n*/data/shard-1/*.db")))

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """Meanwhile a client without retries writes, and must see no error."""
        done = threading.Event()

        def write() -> None:
            while not done.wait(0.05):
                self.put()

        with ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield
            finally:
                done.set()
            writer.result()

    def check(self) -> None:
        pages = self.client.get_paginator("scan").paginate(TableName="people", ConsistentRead=True)
        assert [item["note"]["S"] for page in pages for item in page["Items"]] == [VALUE * 200] * self.items

    def files_with(self, text: str) -> set[str]:
        return {file.name for file in files_with(self.data, text)}

    def states(self) -> list[str]:
        return [node["state"] for node in self.run("encryption", "status")["nodes"]]

    def master_keys(self) -> set[str]:
        return {ring["masterKey"] for ring in self.run("encryption", "status")["keyRings"]}


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with Site(tmp_path) as made:
        yield made


@pytest.mark.parametrize("nodes", [1, 3])
@pytest.mark.long
def test_a_conversion_leaves_no_plain_text(site: Site, nodes: int) -> None:
    site.up(nodes)
    site.fill()
    for marker in KEY, VALUE:
        assert site.files_with(marker) >= {"00000001.log", "shard.1.db", "shard.1.db-wal", "shard.1.db-rows-1"}
    assert site.states() == ["unencrypted"] * nodes
    assert "is missing" in refusal("encryption", "convert", "--data", site.data, "--master-key-file", f"{site.key}x")
    with site.writing() if nodes > 1 else contextlib.nullcontext():
        site.run("encryption", "convert", "--master-key-file", site.key)
    assert site.files_with(KEY) == site.files_with(VALUE) == set()
    # The topology does not name the key.
    site.run("cluster", "down")
    site.up(nodes)
    assert site.states() == ["encrypted"] * nodes
    site.check()


def test_a_restore_keeps_the_key_of_a_converted_folder(site: Site) -> None:
    site.up(1)
    site.run("encryption", "convert", "--master-key-file", site.key)
    site.put()
    site.run("backup", "create", "--table", "people")
    site.run("cluster", "down")
    shutil.rmtree(site.data / "n1/data")
    site.run("cluster", "restore")
    assert site.states() == ["encrypted"]


def test_no_file_has_the_marker_and_the_master_key_is_replaced_under_load(site: Site) -> None:
    site.up(3, f"encryption: {{masterKeyFile: {site.key}}}")
    site.fill()
    first = site.key.read_text().strip()
    assert site.files_with(KEY) == site.files_with(VALUE) == site.files_with(first) == set()
    with site.writing():
        # The lock holds a rotation up between two rings, where it is killed.
        with (site.data / "n2/data/node.keyring").open() as ring:
            fcntl.flock(ring, fcntl.LOCK_EX)
            with subprocess.Popen([BINARY, "encryption", "rotate", "--data", site.data]) as rotation:
                until(lambda: len(site.master_keys()) == 2)
                rotation.kill()
        site.run("cluster", "stop", "n2")
        site.run("cluster", "start", "n2")
        site.run("cluster", "kill", "n3")
        site.run("encryption", "rotate", "--forget")
        assert len(site.master_keys()) == 1 and first not in site.key.read_text()
        site.run("cluster", "start", "n3")
    site.run("cluster", "stop", "n1")
    shutil.rmtree(site.data / "n1/data")
    site.run("cluster", "start", "n1")
    until((site.data / "n1/data/shard-1/shard.2.db-rows-1").exists)  # from a snapshot
    site.check()
    assert site.files_with(KEY) == site.files_with(VALUE) == set()


def test_a_wrong_or_missing_key_is_refused_and_harms_nothing(site: Site) -> None:
    site.up(1, f"encryption: {{masterKeyCommand: cat {site.key}}}")
    site.put()
    site.run("cluster", "kill", "n1")
    settings, ring = site.data / "n1/settings.yaml", site.data / "n1/data/node.keyring"
    for file, content, words in [
        (site.key, b"ab" * 32, "wrong master key"),
        (site.key, b"secret", "64 hexadecimal digits"),
        (site.key, None, "ended with status 1"),
        (ring, None, "is missing"),
        (ring, ring.read_bytes()[:-1], "is damaged"),
        (settings, settings.read_bytes().replace(b"\nencryption:", b"\n#"), "is encrypted"),
    ]:
        kept = file.read_bytes()
        file.unlink()
        if content:
            file.write_bytes(content)
        assert words in refusal("node", "--config", settings)
        file.write_bytes(kept)
    assert "exists" in refusal("encryption", "new-key", site.key)
    # A node that missed a rotation takes the new key when it starts.
    before = site.master_keys()
    site.key.write_text("cd" * 32 + "\n" + site.key.read_text())
    process = Path(f"/proc/{site.run('cluster', 'start', 'n1')['pid']}")
    assert site.master_keys() != before
    site.check()
    assert int((process / "limits").read_text().split("Max core file size")[1].split()[0]) <= 1
    assert int((process / "coredump_filter").read_text(), 16) == 0

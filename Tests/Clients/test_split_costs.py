"""The disk space and memory of splits, moves and repairs, with real processes. `-s` shows the figures."""

import contextlib
import itertools
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from clusters import BINARY, running_cluster
from emulation import code, outcome
from shared_archive import client as client_of
from waiting import until

MIB = 1 << 20
# As docs/operating/space.md states it.
MIB_BEYOND_BUDGET = 112
TOPOLOGY = """
nodeSettings: {journalSegmentBytes: 4194304, memoryBytesMax: %d}
regions:
  - {name: us-east-1, shards: 6, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 1}]}
tables:
  - TableName: streamed
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamViewType: KEYS_ONLY}
  - TableName: indexed
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}, {AttributeName: ward, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    GlobalSecondaryIndexes:
      - {IndexName: wards, KeySchema: [{AttributeName: ward, KeyType: HASH}], Projection: {ProjectionType: ALL}}
  - TableName: plain
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
"""
# The tables share the megabytes, and their items take these sizes in turn.
SHAPES = {
    "uniform": {"plain": [4000]},
    "mixed": {"streamed": [300, 10_000, 100_000], "indexed": [2200], "plain": [1100, 2200, 4200, 7000]},
}


def put_batch(client, table, sizes, batch):
    items = [
        {"id": {"S": str(number)}, "ward": {"S": f"w{number}"}, "note": {"S": "x" * sizes[number % len(sizes)]}}
        for number in range(25 * batch, 25 * batch + 25)
    ]
    left = {table: [{"PutRequest": {"Item": item}} for item in items]}

    def attempt():
        return outcome(client.batch_write_item, RequestItems=left)

    # A node with so small a budget refuses writes until it has flushed.
    while left:
        left = until(attempt, accepts=lambda answer: code(answer) != "ThrottlingException")["UnprocessedItems"]


def fill(client, table, sizes, total):
    batches = total * len(sizes) // (25 * sum(sizes))
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda batch: put_batch(client, table, sizes, batch), range(batches)))
    return 25 * batches


def count(client, table):
    pages = client.get_paginator("scan").paginate(TableName=table, Select="COUNT", ConsistentRead=True)
    return sum(page["Count"] for page in pages)


def change(cluster, *arguments):
    """Runs a command that may take long."""
    subprocess.run([BINARY, "cluster", *arguments, "--data", cluster.data], check=True, stdout=subprocess.DEVNULL, timeout=900)


def files_mib(cluster, node, shards="*"):
    while True:
        with contextlib.suppress(FileNotFoundError):
            return sum(file.stat().st_size for file in (cluster.data / node).glob(f"data/shard-{shards}/*")) / MIB


def peak_mib(cluster, node):
    """The most resident memory since the start of the process."""
    pid = next(each["pid"] for each in cluster.run("cluster", "status")["processes"] if each["name"] == node)
    return int(re.search(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / 1024


@pytest.mark.long
@pytest.mark.parametrize("megabytes", [40, 400])
@pytest.mark.parametrize(("shape", "budget_mib"), [("uniform", 64), ("mixed", 16)])
def test_splits_and_moves_keep_the_size_of_files_and_the_memory_budget(tmp_path, shape, budget_mib, megabytes):
    tables = SHAPES[shape]
    topology = TOPOLOGY % (budget_mib * MIB) + ("encryption: generated" if shape == "mixed" else "")
    with running_cluster(tmp_path, topology) as cluster:
        client = client_of(cluster)
        counts = {table: fill(client, table, sizes, megabytes * 10**6 // len(tables)) for table, sizes in tables.items()}

        def measure(moment, node):
            # The scans also fill the caches.
            assert {table: count(client, table) for table in tables} == counts
            files = files_mib(cluster, node)
            peak = peak_mib(cluster, node)
            print(f"\n{shape}, {megabytes} MB, {moment}: files {files:.1f} MiB, peak memory {peak:.0f} MiB", end="")
            assert peak <= budget_mib + MIB_BEYOND_BUDGET
            return files

        change(cluster, "compact")
        before = measure("compacted", "n1")

        change(cluster, "split", "--to", "24")
        # The stream keeps the parents, but their items must go.
        parents = [shard["id"] for shard in cluster.run("cluster", "status")["closedShards"]]
        until(lambda: sum(files_mib(cluster, "n1", shard) for shard in parents), accepts=lambda mib: mib < before / 10)
        assert measure("split", "n1") <= 1.3 * before

        change(cluster, "replace", "n1", "--with", "n2")
        assert measure("moved", "n2") <= 1.3 * before

        with ThreadPoolExecutor(1) as pool:
            splitting = pool.submit(change, cluster, "split", "--to", "28")
            batches = itertools.cycle(range(counts["plain"] // 25))
            while not splitting.done():
                put_batch(client, "plain", tables["plain"], next(batches))
            splitting.result()
        measure("split under writes", "n2")


@pytest.mark.long
@pytest.mark.parametrize("megabytes", [40, 400])
def test_a_repair_keeps_the_memory_budget_of_senders_and_receiver(tmp_path, megabytes):
    nodes = ["n1", "n2", "n3"]
    budget_mib = 16
    topology = TOPOLOGY.replace("1, nodes: [{name: n1}]", "3, nodes: [{name: n1}, {name: n2}, {name: n3}]")
    with running_cluster(tmp_path, topology % (budget_mib * MIB)) as cluster:
        fill(client_of(cluster), "plain", SHAPES["mixed"]["plain"], megabytes * 10**6)
        change(cluster, "compact")
        before = files_mib(cluster, "n3")

        change(cluster, "kill", "n3")
        shutil.rmtree(cluster.data / "n3/data")
        change(cluster, "start", "n3")
        until(lambda: cluster.attempt("cluster", "status", "--expect-healthy").returncode == 0, seconds=900)

        files = files_mib(cluster, "n3")
        peaks = [round(peak_mib(cluster, node)) for node in nodes]
        print(f"\nrepair, {megabytes} MB: files {before:.1f} and {files:.1f} MiB, peak memory {peaks} MiB", end="")
        assert cluster.run("cluster", "status", "--checksums")["checksums"] == "equal"
        assert 0.7 * before <= files <= 1.3 * before
        assert max(peaks) <= budget_mib + MIB_BEYOND_BUDGET

"""An upgrade loses no data and fails no request. `Cluster/test --only upgrades` builds the releases."""

import dataclasses
import importlib
import json
import os
import shutil
import signal
import subprocess

import pytest
from billing_office import Account, line
from clusters import BINARY, ROOT, attempt, gantry, refusal
from patient_model.model import Details
from patient_model.sequence import Sequence
from patient_model.site import Site
from releases import Release, key
from waiting import eventually

EARLIER = os.environ.get("GANTRY_EARLIER_RELEASE")
TABLE = "ris-patient-tracking"
VALUES = {
    "text": {"S": "Zoë" * 500},
    "number": {"N": "-1.25"},
    "bytes": {"B": b"\0\xff"},
    "nested": {"M": {"list": {"L": [{"NULL": True}, {"BOOL": False}, {"SS": ["a"]}]}}},
}
# The benchmark's cluster, with a second coordinator that serves while the first restarts.
TOPOLOGY = """regions:
  - {name: us-east-1, shards: 6, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}],
     coordinators: [{name: c1}, {name: c2}]}
"""

pytestmark = pytest.mark.skipif(EARLIER is None, reason="GANTRY_EARLIER_RELEASE names no binary")


def contents(release):
    return release.scan(TABLE, ConsistentRead=True), release.scan("own", ConsistentRead=True), release.records("own")


@pytest.mark.parametrize("ending", ["stop", "kill"])
def test_items_indexes_and_streams_of_an_earlier_release_open(tmp_path, ending):
    earlier, today = Release(os.path.abspath(EARLIER), tmp_path), Release(BINARY, tmp_path)
    try:
        earlier.up("local")
        earlier.client.create_table(
            TableName="own",
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ("PK", "SK")],
            KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"},
        )
        earlier.client.get_waiter("table_exists").wait(TableName="own", WaiterConfig={"Delay": 1})
        for number in range(100):
            earlier.client.put_item(TableName="own", Item=key(number) | VALUES)
        earlier.client.delete_item(TableName="own", Key=key(0))
        eventually(lambda: len(earlier.records("own")), 101)
        sample, own, records = contents(earlier)
        indexed = {name: item for name, item in sample.items() if "GSI1PK" in item and "GSI1SK" in item}
        assert indexed and len(own) == 99
        for node in ("n1", "n2", "n3"):
            earlier.run(ending, node)
        earlier.run("down")

        today.up("local")
        assert contents(today) == (sample, own, records)
        eventually(lambda: today.scan(TABLE, IndexName="GSI1-StatusBoard") == indexed)
        today.client.put_item(TableName="own", Item=key(0))
        eventually(lambda: len(today.records("own")), 102)
        eventually(lambda: today.run("status")["healthy"])
    finally:
        today.run("down", "--wipe")


def benchmark_mix(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "Benchmarks")
    workload = importlib.import_module("seed_table.workload")
    # In so small a table, transactions that wait for a new leader meet more writes than the benchmark allows.
    mix = [dataclasses.replace(each, conflict_percent_max=20 * each.conflict_percent_max) for each in workload.MIX]
    return workload.text(mix, patients=workload.BATCH_SIZE)


def replay(release, table):
    """The items that the stream leads to. Each record must begin with the item that the one before it left."""
    arn = release.client.describe_table(TableName=table)["Table"]["LatestStreamArn"]
    items = {}
    for shard in release.streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
        iterator = release.streams.get_shard_iterator(
            StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON"
        )["ShardIterator"]
        while (page := release.streams.get_records(ShardIterator=iterator))["Records"]:
            for record in page["Records"]:
                change = record["dynamodb"]
                name = change["Keys"]["PK"]["S"], change["Keys"]["SK"]["S"]
                assert change.get("OldImage") == items.get(name)
                items[name] = change["NewImage"]
            iterator = page["NextShardIterator"]
    return items


def is_upgraded(release):
    processes = release.run("status")["processes"]
    return {each["name"]: os.path.samefile(f"/proc/{each['pid']}/exe", BINARY) for each in processes}


def await_progress(load, progress):
    """Waits until the load has run for a whole second more. Each second, it prints a line for each kind."""

    def seconds():
        return progress.read_text().count(" get\n")

    before = seconds()
    eventually(lambda: load.poll() is not None or seconds() >= before + 2)
    assert load.poll() is None, progress.read_text()


def test_a_mix_with_transactions_goes_on_while_each_process_is_upgraded(tmp_path, monkeypatch):
    installed, topology, mix, progress, saved = (
        tmp_path / name for name in ("gantry", "topology.yaml", "mix.yaml", "progress.log", "report.json")
    )
    shutil.copy(EARLIER, installed)
    topology.write_text(TOPOLOGY)
    mix.write_text(benchmark_mix(monkeypatch))
    order = ["c1", "c2", "n1", "n2", "n3"]
    cluster = Release(installed, tmp_path)
    try:
        cluster.up(topology)
        endpoints = ",".join(f"http://{each['address']}" for each in cluster.regions[0]["coordinators"])
        words = ["load", "--endpoint", endpoints, "--workload", mix]
        gantry(*words, "--prepare-only")
        # The supervisor starts whatever lies at its own path.
        installed.unlink()
        installed.symlink_to(BINARY)
        assert is_upgraded(cluster) == dict.fromkeys(order, False)

        pace = ["--no-prepare", "--seed", "2", "--rate", "200", "--duration", "15m", "--json", saved]
        with progress.open("w") as log, subprocess.Popen([BINARY, *words, *pace], stderr=log) as load:
            try:
                await_progress(load, progress)
                for name in order:
                    cluster.run("stop", name)
                    cluster.run("start", name)
                    eventually(lambda: cluster.run("status")["healthy"])
                    await_progress(load, progress)
            finally:
                load.send_signal(signal.SIGINT)
        assert is_upgraded(cluster) == dict.fromkeys(order, True)

        report = json.loads(saved.read_text())
        assert report["interrupted"]
        assert report["errors"] == []
        assert report["total"]["errors"] == report["total"]["empty"] == 0
        # The signal may come just when an operation is due.
        assert report["total"]["unsent"] < report["total"]["count"] / 100
        assert len(report["operations"]) == 6
        assert all(kind["count"] > kind["refused"] for kind in report["operations"])

        items = cluster.scan("tracking", ConsistentRead=True)
        assert len(items) == 2500
        for index in ("by-status", "by-modality"):
            eventually(lambda: cluster.scan("tracking", IndexName=index) == items)
            # An entry that a move left behind has the same key in the table, so only a count shows it.
            pages = cluster.client.get_paginator("scan").paginate(TableName="tracking", IndexName=index, Select="COUNT")
            eventually(lambda: sum(pages.search("Count")), len(items))
        eventually(lambda: replay(cluster, "tracking") == items)
        assert cluster.run("status", "--checksums")["checksums"] == "equal"
    finally:
        cluster.run("down", "--wipe")


def test_radiology_opens_whole_and_its_merges_become_right(tmp_path):
    with Site(os.path.abspath(EARLIER), tmp_path) as earlier:
        sequence = Sequence(earlier, seed=1)
        sequence.admit(5)
        for patient in sequence.model.patients:
            sequence.play("note", patient)
            sequence.play("order", patient, Details())
            sequence.play("scan", sequence.model.exams[-1])
            sequence.await_images(patient)
            sequence.play("report")
        # The survivor of the first merge is merged in turn.
        first, second, third, *_ = sequence.model.patients
        for step in ["pay"], ["correct", "HIS"], ["order", first, Details()], ["merge", first, second], ["merge", second, third], ["rename", "HIS"]:
            sequence.play(*step)
        sequence.stores.compare(["sql", "pdfs", "board"])

    with Site(BINARY, tmp_path) as today:
        sequence.site = sequence.stores.site = today
        sequence.stores.compare()
        today.check()
        sequence.go_on(40)
        today.check()


def test_radiology_keeps_every_entry_and_payment_and_goes_on_billing(tmp_path):
    whole = "SELECT * FROM billing_ledger ORDER BY 1"
    with Site(os.path.abspath(EARLIER), tmp_path) as earlier:
        accounts = paid, posted, wrong, right, third = [Account(earlier) for _ in range(5)]
        paid.examine(400).pay_by_sql(400)
        lines = line("CG", 200, posted.code), line("CG", 60, "DYE", f26="JW"), line("CD", 20, "DYE")
        posted.examine(200).post(*lines)
        posted.pay_by_sql(200)
        of_posted = (posted.code, 200, "PAID"), ("DYE", 60, "PENDING"), ("DYE", -20, "PENDING")
        posted.expect_ledger(*of_posted)
        # Release 0.3.0 cannot move an order.
        can_move = not subprocess.check_output([earlier.binary, "--version"], text=True).startswith("0.3.")
        (wrong if can_move else right).examine(300).pay_by_sql(300)
        if can_move:
            right.take_order(wrong)
            wrong.expect_ledger((wrong.code, 300, "PAID"), (wrong.code, -300, "PENDING"))
            right.pay_by_sql(300)
        rows = earlier.sql(whole)

    with Site(BINARY, tmp_path) as today:
        for account in accounts:
            account.site = today
        # The ledger must not change by a message that says nothing new, either.
        posted.post(*lines)
        paid.report("C")
        today.check()
        assert today.sql(whole) == rows

        former = paid.correct(650)
        paid.expect_ledger((former, 400, "PAID"), (former, -400, "PENDING"), (paid.code, 650, "PENDING"))
        paid.expect_sums(650, (400, 400, 0))
        posted.post(line("PY", 240))
        posted.expect_ledger(*((code, amount, "PAID") for code, amount, _ in of_posted), (posted.code, 0, "PAID"))
        third.take_order(right)
        right.expect_ledger((right.code, 300, "PAID"), (right.code, -300, "PENDING"))
        third.expect_ledger((third.code, 300, "PENDING"))
        third.expect_sums(300, (600, 600, 0) if can_move else (300, 300, 0))
        today.check()
        # Only an entry's order, its status and the time of its change may differ.
        now = {row[0]: row for row in today.sql(whole)}
        assert [(now[row[0]][2:8], now[row[0]][9:11]) for row in rows] == [(row[2:8], row[9:11]) for row in rows]


def test_a_fault_that_the_earlier_release_ignores_is_not_reported_as_done(tmp_path):
    earlier, today = Release(os.path.abspath(EARLIER), tmp_path), Release(BINARY, tmp_path)
    if "--reject" in subprocess.check_output([earlier.binary, "cluster", "partition", "--help"], text=True):
        pytest.fail("the earlier release knows these faults, so remove this test and `membersToConfirm`")
    faults = [("partition", "--reject"), ("rate", "--mbit", "1"), ("loss", "--above-bytes", "1400")]
    try:
        earlier.up("bare")
        for command, *flags in faults:
            assert "another version" in refusal("cluster", command, "n1", "n2", *flags, "--data", today.data)
        # Without a supervisor, the command itself records the fault and tells the nodes.
        os.kill(json.loads((today.data / "cluster.json").read_text())["supervisor"]["pid"], signal.SIGKILL)
        eventually(lambda: attempt("cluster", "heal", "--data", today.data).returncode, 0)
        for command, *flags in faults:
            assert "runs an earlier release" in refusal("cluster", command, "n1", "n2", *flags, "--data", today.data)
            today.run("heal")
    finally:
        today.run("down", "--wipe")

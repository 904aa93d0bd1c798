"""`gantry cluster restore` brings back one moment with its users and policies, and touches only lost regions."""

import contextlib
import itertools
import json
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import botocore.exceptions
import pytest
from backed_up import active, attempt, backup, keys, protect, put, recovery, report, store
from clusters import BINARY, gantry
from emulation import code, create, item, outcome, started
from on_disk import files_with
from test_policies import DENIED, Clinic, document, rule
from waiting import until

ONE = """
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
"""
TWO = ONE + """\
  - {name: eu-west-1, shards: 1, nodes: [{name: e1}, {name: e2}, {name: e3}], coordinators: [{name: c2, port: 0}]}
"""
SMALL = TWO.replace("nodes: [{name: e1}, {name: e2}, {name: e3}]", "replication: 1, nodes: [{name: e1}]")
running = contextlib.contextmanager(started)


def wipe(cluster, *nodes):
    for node in nodes:
        attempt(cluster, "cluster", "kill", node)
        shutil.rmtree(cluster.data / node / "data")


def transact(client, prefix, acknowledged):
    with contextlib.suppress(botocore.exceptions.BotoCoreError, botocore.exceptions.ClientError):
        for key in (f"{prefix}{number}" for number in range(5000)):
            puts = [{"Put": {"TableName": table, "Item": item(key)}} for table in ("left", "right")]
            client.transact_write_items(TransactItems=puts)
            acknowledged.append(key)
            time.sleep(0.02)


def replicate(client, table, region):
    client.update_table(TableName=table, ReplicaUpdates=[{"Create": {"RegionName": region}}])
    until(lambda: active(client, table)["Replicas"][0]["ReplicaStatus"] == "ACTIVE")


def deny_stream(client, table):
    arn = active(client, table)["LatestStreamArn"]
    denial = rule("dynamodb:DescribeStream", arn, "Deny", Principal={"AWS": "arn:aws:iam::000000000000:user/ann"})
    client.put_resource_policy(ResourceArn=arn, Policy=document(denial))
    return arn


def test_down_completes_the_archive_and_earlier_times_stay(tmp_path_factory):
    with running(tmp_path_factory, ONE) as cluster, ThreadPoolExecutor() as pool:
        client, acknowledged = cluster.client(), []
        create(client, "bare")
        for table in "left", "right":
            protect(client, create(client, table))
            put(client, table, "early")
        store(client, "left")
        early = recovery(client, "left")["LatestRestorableDateTime"].timestamp()
        writer = pool.submit(transact, client, "t", acknowledged)
        until(lambda: len(acknowledged) > 10)
        stopped = cluster.command("down")
        writer.result()
        wipe(cluster, "n1")
        done = report(cluster, "cluster", "restore")
        assert set(keys(client, "left")) == set(keys(client, "right")) >= set(acknowledged)
        assert stopped["archiveComplete"] and [line.split()[0] for line in done["missing"]] == ["bare"]

        again = ["backup", "restore", "--table", "left", "--to", "earlier", "--time"]
        assert "has the table only from" in attempt(cluster, *again, "2h").stderr
        report(cluster, *again, str(early))
        assert keys(client, "earlier") == ["early"]

        cluster.command("kill", "n1")
        down = attempt(cluster, "cluster", "down", "--json")
        assert "NOT complete" in down.stderr and json.loads(down.stdout)["archiveComplete"] is False


def test_a_kill_splits_no_transaction(tmp_path_factory):
    with running(tmp_path_factory, ONE) as cluster, ThreadPoolExecutor() as pool:
        client, acknowledged = cluster.client(), []
        for table in "idle", "left", "right":
            protect(client, create(client, table))
        writer = pool.submit(transact, client, "t", acknowledged)
        # The archive gets more of one table than of the other.
        for table, count in zip(("left", "right", "left"), itertools.count(10, 10)):
            until(lambda: len(acknowledged) > count)
            store(client, table)
        wipe(cluster, "n1")
        cluster.command("kill", "c1")
        writer.result()
        shutil.copytree(cluster.data / "archive.d", cluster.data.parent / "saved")
        done = report(cluster, "cluster", "restore")
        assert set(keys(client, "left")) == set(keys(client, "right")) >= set(acknowledged[:10])
        assert done["missing"] == []

        # An earlier release wrote no checkpoints.
        wipe(cluster, "n1")
        shutil.rmtree(cluster.data / "archive.d")
        shutil.rmtree(cluster.data.parent / "saved/us-east-1/checkpoints")
        (cluster.data.parent / "saved").rename(cluster.data / "archive.d")
        assert "no common moment" in report(cluster, "cluster", "restore")["missing"][0]
        assert set(keys(client, "left")) >= set(acknowledged[:30])


def test_users_and_stream_policies_come_back_or_are_named(tmp_path_factory):
    with running(tmp_path_factory, "authentication: required" + ONE) as cluster:
        clinic = Clinic(cluster)
        protect(clinic.ann, "charts")
        policy = cluster.data.parent / "labelled.json"
        policy.write_text(document(rule("dynamodb:GetRecords", deny_stream(clinic.ann, "charts"), "Deny")))
        report(cluster, "users", "update", "staff", "--role", "--policy", str(policy))
        report(cluster, "users", "delete", "patient", "--role")
        cluster.command("down")
        secret = (cluster.data.parent / "key").read_text().split()[-1]
        assert not files_with(cluster.data / "archive.d", secret)
        wipe(cluster, "n1")
        done = report(cluster, "cluster", "restore")
        stream = active(clinic.ann, "charts")["LatestStreamArn"]
        assert code(outcome(clinic.streams.describe_stream, StreamArn=stream)) == DENIED
        assert done["users"] == ["role/staff", "user/ann"] and "role/staff: a policy names a stream" in done["missing"][0]

        cluster.command("down")
        wipe(cluster, "n1")
        shutil.rmtree(cluster.data / "keys.d")
        done = report(cluster, "cluster", "restore")
        assert done["users"] == [] and "user/ann: not restored, because another key ring" in done["missing"][0]


@pytest.mark.long
def test_only_the_lost_region_is_restored_and_refilled(tmp_path_factory):
    with running(tmp_path_factory, TWO) as cluster:
        home, lost = cluster.client(), cluster.client(region="eu-west-1")
        put(home, create(home, "unsaved"), "a")
        put(lost, create(lost, "local"), "a")
        backup(lost, "local")
        replicate(lost, create(lost, "global"), "us-east-1")
        deny_stream(lost, "global")
        protect(lost, "global")
        wipe(cluster, "e1", "e2")
        put(home, "global", "during")

        done = attempt(cluster, "cluster", "restore", "--discard-nodes", "--dry-run")
        assert "e3 in eu-west-1" in done.stdout and " n1" not in done.stdout and not list(cluster.data.glob("*/data.*"))
        done = report(cluster, "cluster", "restore", "--discard-nodes")
        assert [(table["table"], table["source"]) for table in done["tables"]] == [("global", "replica"), ("local", "backup")]
        assert keys(home, "unsaved") == keys(lost, "local") == ["a"] and keys(lost, "global") == ["during"]
        stream = active(lost, "global")["LatestStreamArn"]
        assert stream in lost.get_resource_policy(ResourceArn=stream)["Policy"]
        assert recovery(lost, "global")["PointInTimeRecoveryStatus"] == "ENABLED"
        repeated = attempt(cluster, "cluster", "restore", "--discard-nodes")
        assert repeated.returncode == 1 and "--region us-east-1" in repeated.stderr

        cluster.command("down")
        wipe(cluster, "e1", "e2")
        refused = attempt(cluster, "cluster", "restore")
        assert refused.returncode == 1 and "gantry cluster salvage" in refused.stderr
        report(cluster, "cluster", "restore", "--discard-nodes")
        put(lost, "global", "later")
        until(lambda: keys(home, "global") == keys(lost, "global") == ["during", "later"])
        assert {path.parent.name for path in cluster.data.glob("*/data.*")} == {"e3"}


def test_a_replica_has_its_policies_although_its_refill_is_interrupted(tmp_path_factory):
    with running(tmp_path_factory, SMALL) as cluster:
        lost, living = cluster.client(), cluster.client(region="eu-west-1")
        replicate(living, create(living, "global"), "us-east-1")
        arn = active(lost, "global")["TableArn"]
        policy = document(rule("dynamodb:Scan", arn, "Deny", Principal="*"))
        lost.put_resource_policy(ResourceArn=arn, Policy=policy)
        deny_stream(lost, "global")
        lost.tag_resource(ResourceArn=arn, Tags=[{"Key": "site", "Value": "north"}])
        backup(lost, "global")
        wipe(cluster, "n1")
        cluster.command("start", "n1")
        until(lambda: outcome(lost.list_tables).get("TableNames") == [])
        words = ["cluster", "restore", "--endpoint", lost.meta.endpoint_url, "--region", "us-east-1"]
        with subprocess.Popen([BINARY, *words]) as command:
            try:
                until(lambda: "global" in lost.list_tables()["TableNames"])
            finally:
                command.kill()
        stream = active(lost, "global")["LatestStreamArn"]
        assert json.loads(lost.get_resource_policy(ResourceArn=arn)["Policy"]) == json.loads(policy)
        assert stream in lost.get_resource_policy(ResourceArn=stream)["Policy"]
        gantry(*words)
        assert lost.list_tags_of_resource(ResourceArn=arn)["Tags"] and lost.list_tables()["TableNames"] == ["global"]

        # The other region never had a backup, and needs no flag.
        wipe(cluster, "e1")
        assert report(cluster, "cluster", "restore")["tables"][0]["source"] == "replica"


def test_a_restore_by_hand_leaves_no_split_or_masked_table(tmp_path_factory):
    with running(tmp_path_factory, SMALL + "residency: [{table: masked, region: eu-west-1, drop: [name], unlistedTable: true}]") as cluster:
        lost, living = cluster.client(), cluster.client(region="eu-west-1")
        for table in "global", "masked", "split":
            put(lost, create(lost, table), "a", name={"S": "whole"})
            replicate(lost, table, "eu-west-1")
            backup(lost, table)
        wipe(cluster, "n1")
        cluster.command("start", "n1")
        until(lambda: outcome(lost.list_tables).get("TableNames") == [])
        put(living, "global", "during")
        create(lost, "split")
        words = ["cluster", "restore", "--endpoint", lost.meta.endpoint_url, "--region", "us-east-1"]
        done = attempt(cluster, *words)
        assert done.returncode == 1 and "not restored: masked, split" in done.stderr, done.stdout
        assert keys(lost, "global") == ["a", "during"]

        for client, table in (lost, "split"), (living, "masked"):
            client.delete_table(TableName=table)
            until(lambda: table not in client.list_tables()["TableNames"])
        gantry(*words)
        assert keys(lost, "split") == keys(living, "masked") == ["a"]
        assert lost.scan(TableName="masked")["Items"][0]["name"] == {"S": "whole"}


@pytest.mark.long
def test_a_named_region_keeps_its_last_writes_and_names_what_it_lacks(tmp_path_factory):
    with running(tmp_path_factory, TWO) as cluster:
        client, other = cluster.client(), cluster.client(region="eu-west-1")
        create(client, "unsaved")
        replicate(other, create(other, "global"), "us-east-1")
        protect(client, create(client, "own"))
        words = ["cluster", "restore", "--discard-nodes", "--region", "us-east-1"]
        planned = attempt(cluster, *words, "--dry-run").stdout
        put(client, "own", "last")
        report(cluster, *words)
        assert keys(client, "own") == ["last"] and other.list_tables()["TableNames"] == ["global"]
        assert "table unsaved" in planned and "table own" not in planned

        cluster.command("down")
        wipe(cluster, "n1")
        archive = cluster.data / "archive.d"
        unmounted = archive.rename(cluster.data.parent / "unmounted")
        archive.mkdir()
        refused = attempt(cluster, "cluster", "restore")
        assert refused.returncode == 1 and "Mount its disk" in refused.stderr and not (cluster.data / "n1/data").exists()
        done = report(cluster, "cluster", "restore", "--without-archive")
        assert "us-east-1 is empty" in str(done["missing"]) and client.list_tables()["TableNames"] == ["global"]
        by_hand = attempt(cluster, "cluster", "restore", "--endpoint", client.meta.endpoint_url, "--region", "us-east-1")
        assert by_hand.returncode == 1 and "--without-archive" in by_hand.stderr
        cluster.command("down")
        shutil.rmtree(archive)
        unmounted.rename(archive)
        report(cluster, *words, "--take-over")
        assert keys(client, "own") == ["last"]


@pytest.mark.parametrize("shards", [1, 4])
def test_two_lost_disks_of_five_point_to_salvage(tmp_path_factory, shards):
    nodes = ", ".join(f"{{name: n{number}}}" for number in range(1, 6))
    topology = ONE.replace("2, replication: 1, nodes: [{name: n1}]", f"{shards}, nodes: [{nodes}]")
    with running(tmp_path_factory, topology) as cluster:
        backup(cluster.client(), create(cluster.client(), "own"))
        cluster.command("down")
        for node, advice in ("n1", "replace the others"), ("n2", "gantry cluster salvage"):
            wipe(cluster, node)
            assert advice in attempt(cluster, "cluster", "restore").stderr

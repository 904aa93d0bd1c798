"""`gantry cluster restore` after every disk is gone."""

import contextlib
import datetime
import json
import pathlib
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterator
from typing import Any

import pytest
from backed_up import active, attempt, backup, items, keys, protect, put, recovery, report, store
from clusters import BINARY, gantry
from emulation import Cluster, Json, create, outcome, started
from on_disk import files
from test_policies import document, rule
from waiting import until

TOPOLOGY = """
encryption: generated
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n2}], coordinators: [{name: c2, port: 0}]}
tables:
  - TableName: seeded
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
"""
BOTH = ["--region", "us-east-1", "--region", "eu-west-1"]
MIRRORED = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: orders
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
sink: {table: orders}
"""
PLAIN = MIRRORED.replace("sink: {table: orders}\n", "")
running = contextlib.contextmanager(started)


@pytest.fixture
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, TOPOLOGY)


@pytest.fixture
def mirrored(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, MIRRORED)


@pytest.fixture
def restricted(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, TOPOLOGY + "residency: [{table: seeded, region: eu-west-1, drop: [name]}]")


def cluster_id(cluster: Cluster) -> str:
    return str(json.loads((cluster.data / "state.json").read_text())["cluster"])


def test_tables_settings_replicas_and_backups_come_back(cluster: Cluster) -> None:
    client, abroad = cluster.client(), cluster.client(region="eu-west-1")
    assert "there is no archive" in attempt(cluster, "cluster", "restore", "--discard-nodes", *BOTH).stderr
    create(client, "protected", Tags=[{"Key": "site", "Value": "north"}], DeletionProtectionEnabled=True)
    expiry: Json = {"Enabled": True, "AttributeName": "until"}
    client.update_time_to_live(TableName="protected", TimeToLiveSpecification=expiry)
    client.update_table(TableName="protected", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(lambda: active(client, "protected")["Replicas"][0]["ReplicaStatus"] == "ACTIVE")
    for table in "protected", create(client, "dropped"):
        protect(client, table)
    protect(abroad, "protected")
    for table in "protected", "dropped", "seeded", create(client, "bare"), create(client, "saved"):
        put(client, table, "a", "b")
    arn: str = backup(client, "seeded")
    put(client, "seeded", "after the backup")
    backup(client, "saved", "last")
    for table in "dropped", "saved":
        client.delete_table(TableName=table)
    until(lambda: keys(abroad, "protected") == ["a", "b"])
    store(abroad, "protected")
    store(client, "protected")
    before, old_id = active(client, "protected"), cluster_id(cluster)

    cluster.command("down")
    shutil.rmtree(cluster.data / "n1/data")
    refused: Any = attempt(cluster, "cluster", "restore", *BOTH)
    assert refused.returncode == 1 and "n2" in refused.stderr and "--discard-nodes" in refused.stderr
    done: Json = report(cluster, "cluster", "restore", "--discard-nodes", *BOTH)

    assert [(table["table"], table["source"], table["items"]) for table in done["tables"]] == [
        ("protected", "recovery", 2), ("seeded", "backup", 2),
    ]
    assert [table["table"] for table in done["notRestored"] if "was deleted" in table["reason"]] == ["dropped", "saved"]
    assert "NOT restored" in done["note"]
    kept: list[pathlib.Path] = list((cluster.data / "n2").glob("data.discarded-*"))
    assert cluster_id(cluster) != old_id and len(kept) == 1
    until(lambda: client.list_tables()["TableNames"] == ["protected", "seeded"])
    until(lambda: all(active(each, "protected")["Replicas"][0]["ReplicaStatus"] == "ACTIVE" for each in (client, abroad)))
    after: Json = active(client, "protected")
    assert after["TableId"] != before["TableId"] and after["StreamSpecification"] == before["StreamSpecification"]
    assert after["DeletionProtectionEnabled"] and after["GlobalSecondaryIndexes"][0]["IndexStatus"] == "ACTIVE"
    assert client.list_tags_of_resource(ResourceArn=after["TableArn"])["Tags"] == [{"Key": "site", "Value": "north"}]
    assert client.describe_time_to_live(TableName="protected")["TimeToLiveDescription"]["AttributeName"] == "until"
    assert recovery(client, "protected")["PointInTimeRecoveryStatus"] == "ENABLED"
    assert keys(client, "protected") == ["a", "b"] and items(abroad, "protected") == items(client, "protected")

    listed: list[Json] = client.list_backups(BackupType="ALL")["BackupSummaries"]
    assert [entry["BackupName"] for entry in listed] == ["nightly", "last", "dropped$DeletedTableBackup"]
    assert report(cluster, "backup", "verify", "--backup", arn, "--expect-unchanged")["items"] == 2
    assert {table["status"] for table in report(cluster, "cluster", "restore")["tables"]} == {"exists"}
    advised: list[str] = shlex.split(done["notRestored"][1]["reason"].split(": gantry ")[1])
    assert report(cluster, *advised)["items"] == 2


def test_an_earlier_time_has_its_own_settings_and_the_newest_policies(tmp_path_factory: pytest.TempPathFactory) -> None:
    def expiry(table: str) -> str | None:
        return client.describe_time_to_live(TableName=table)["TimeToLiveDescription"].get("AttributeName")

    with running(tmp_path_factory, PLAIN) as cluster:
        client = cluster.client()
        create(client, "visits")
        arn: str = active(client, "visits")["TableArn"]
        put(client, "orders", "a", born={"N": str(int(time.time()) - 60)})
        protect(client, "orders")
        protect(client, "visits")
        client.update_time_to_live(TableName="visits", TimeToLiveSpecification={"Enabled": True, "AttributeName": "end"})
        store(client, "visits")
        before: str = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
        store(client, "orders")
        client.update_table(TableName="visits", GlobalSecondaryIndexUpdates=[{"Delete": {"IndexName": "byGroup"}}])
        active(client, "visits")
        client.put_resource_policy(ResourceArn=arn, Policy=document(rule("dynamodb:Scan", arn, "Deny", Principal="*")))
        topology: pathlib.Path = cluster.data.parent / "topology.yaml"
        topology.write_text(PLAIN + "    TimeToLiveSpecification: {Enabled: true, AttributeName: born}\n")
        cluster.command("up", "--detach")
        until(lambda: keys(client, "orders") == [])

        done: Json = report(cluster, "cluster", "restore", "--discard-nodes", "--time", before)
        client = Cluster(cluster.data).client()
        assert [line for line in done["missing"] if line.startswith("orders") and "Expiry is off" in line], done
        cluster.command("up", "--detach")
        assert (expiry("orders"), expiry("visits"), keys(client, "orders")) == (None, "end", ["a"])
        assert active(client, "visits")["GlobalSecondaryIndexes"][0]["IndexName"] == "byGroup"
        assert "Deny" in client.get_resource_policy(ResourceArn=arn)["Policy"]


def test_only_a_test_cluster_pretends_to_protect(tmp_path_factory: pytest.TempPathFactory) -> None:
    encrypted: Json = {"SSESpecification": {"Enabled": True}}
    guarded: Json = {"ResourcePolicy": document(rule("dynamodb:Scan", effect="Deny", Principal="*"))}
    with running(tmp_path_factory, PLAIN) as cluster:
        backup(cluster.client(), create(cluster.client(), "shown", **encrypted, **guarded))
        assert sum("only pretends" in line for line in cluster.command("status")["warnings"]) == 2
        (cluster.data.parent / "topology.yaml").write_text("backup: true" + PLAIN)
        report(cluster, "cluster", "restore", "--discard-nodes")
        client = Cluster(cluster.data).client()
        assert active(client, "shown")["SSEDescription"]["Status"] == "ENABLED"
        for settings, cause in (encrypted, "would encrypt nothing"), (guarded, "would not be enforced"):
            assert cause in outcome(lambda settings=settings: create(client, **settings))["Error"]["Message"]


def test_a_replica_is_not_filled_without_its_residency_rule(restricted: Cluster) -> None:
    client, abroad = restricted.client(), restricted.client(region="eu-west-1")
    client.update_table(TableName="seeded", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
    until(lambda: active(client, "seeded")["Replicas"][0]["ReplicaStatus"] == "ACTIVE")
    put(client, "seeded", "a", name={"S": "withheld"})
    backup(client, "seeded")
    own: pathlib.Path = restricted.data.parent / "topology.yaml"
    forgetful: pathlib.Path = own.with_name("forgetful.yaml")
    forgetful.write_text(TOPOLOGY)

    words: list[str] = ["cluster", "restore", "--discard-nodes", *BOTH, "--topology", str(forgetful)]
    assert "--without residency" in attempt(restricted, *words).stderr
    refused: Any = attempt(restricted, *words, "--without", "residency")
    assert refused.returncode == 1 and "had a residency rule for eu-west-1" in refused.stdout
    assert abroad.list_tables()["TableNames"] == []

    done: Json = report(restricted, "cluster", "restore", "--discard-nodes", *BOTH, "--topology", str(own))
    assert done["tables"][0]["items"] == 1
    until(lambda: abroad.list_tables()["TableNames"] == ["seeded"])
    active(abroad, "seeded")
    until(lambda: keys(abroad, "seeded") == ["a"])
    assert "name" not in abroad.scan(TableName="seeded")["Items"][0]


def test_a_missing_folder_asks_for_the_topology(tmp_path: pathlib.Path) -> None:
    words: list[str] = [BINARY, "cluster", "restore", "--data", str(tmp_path / "gone")]
    done = subprocess.run(words, capture_output=True, text=True, timeout=120)
    assert done.returncode == 1 and "--topology" in done.stderr and "cluster up" not in done.stderr, done.stderr
    (tmp_path / "gone").symlink_to("gone")
    assert "cannot open" in subprocess.run(words, capture_output=True, text=True, timeout=120).stderr


def test_a_time_before_every_copy_or_an_unreadable_archive_changes_nothing(cluster: Cluster) -> None:
    client = cluster.client()
    put(client, "seeded", "kept")
    backup(client, "seeded")
    early = attempt(cluster, "cluster", "restore", "--discard-nodes", *BOTH, "--time", "2020-01-01T00:00:00")
    assert early.returncode == 1 and "a later --time" in early.stderr, early.stderr
    assert not list(cluster.data.glob("*/data.*")) and keys(client, "seeded") == ["kept"]
    # A running node would store its key ring again with its next object.
    cluster.command("down")
    for ring in (cluster.data / "archive.d").rglob("*.keyring"):
        ring.write_bytes(b"damaged")
    folders = [cluster.data / node / "data" for node in ("n1", "n2")]
    before = [files(folder) for folder in folders]
    locked = attempt(cluster, "cluster", "restore", "--discard-nodes", *BOTH)
    assert locked.returncode == 1 and "of the archive is damaged" in locked.stderr, locked.stderr
    assert not list(cluster.data.glob("*/data.*"))
    assert all(before) and [files(folder) for folder in folders] == before
    for folder in folders:
        shutil.rmtree(folder)
    assert "the nodes have no data" in attempt(cluster, "cluster", "up", "--detach", "--port", "0").stderr


def test_nothing_is_restored_into_a_cluster_without_the_encryption_asked_for(mirrored: Cluster) -> None:
    put(mirrored.client(), "orders", "kept")
    backup(mirrored.client(), "orders")
    encrypted: pathlib.Path = mirrored.data.parent / "encrypted.yaml"
    encrypted.write_text("encryption: generated" + MIRRORED)
    refused: Any = attempt(mirrored, "cluster", "restore", "--topology", str(encrypted))
    assert refused.returncode == 1 and "already up without encryption" in refused.stderr


def test_up_names_a_dropped_protection_and_forgets_a_refused_topology(tmp_path: pathlib.Path) -> None:
    nodes: str = "regions: [{name: us-east-1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]\n"
    texts: dict[str, str] = {
        "guarded": "encryption: generated\ntls: required\n",
        "keyless": f"encryption: {{masterKeyFile: {tmp_path / 'other.key'}}}\ntls: required\n",
        "plain": "encryption: generated\n",
    }
    (tmp_path / "other.key").write_text("0123456789abcdef" * 4)
    (tmp_path / "other.key").chmod(0o600)

    def up(name: str | None) -> subprocess.CompletedProcess[str]:
        arguments: list[str] = ["--data", str(tmp_path / "data")]
        chosen: list[str] = []
        if name:
            (tmp_path / f"{name}.yaml").write_text(texts[name] + nodes)
            chosen = ["--topology", str(tmp_path / f"{name}.yaml")]
        try:
            command: list[str] = [BINARY, "cluster", "up", "--detach", "--port", "0", *chosen, *arguments]
            return subprocess.run(command, capture_output=True, text=True, check=False)
        finally:
            subprocess.run([BINARY, "cluster", "down", *arguments], capture_output=True, check=False)

    assert up("guarded").returncode == 0
    assert "wrong master key" in up("keyless").stderr
    again: subprocess.CompletedProcess[str] = up(None)
    assert again.returncode == 0 and "https://" in again.stdout, again.stderr
    assert "--without tls" in up("plain").stderr


def test_a_restored_cluster_starts_again_before_its_mirror_is_rebound(mirrored: Cluster) -> None:
    put(mirrored.client(), "orders", "kept")
    backup(mirrored.client(), "orders")
    mirrored.command("down")
    shutil.rmtree(mirrored.data / "n1" / "data")
    assert "gantry sink rebind" in mirrored.command("restore")["warning"]
    assert "gantry sink rebind --table orders" in attempt(mirrored, "cluster", "restore").stderr
    assert "to apply --port 1:" in attempt(mirrored, "cluster", "up", "--detach", "--port", "1").stderr
    mirrored.command("down")

    up = attempt(mirrored, "cluster", "up", "--detach", "--port", "0")
    assert up.returncode == 0 and "sink is down" in up.stdout, up.stderr
    assert keys(Cluster(mirrored.data).client(), "orders") == ["kept"]
    advised: list[str] = [line for line in up.stderr.splitlines() if line.startswith("  gantry ")]
    assert len(advised) == 2, up.stderr
    for line in advised:
        gantry(*shlex.split(line)[1:])
    until(lambda: mirrored.command("status")["healthy"])

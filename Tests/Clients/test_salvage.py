"""A region loses most of its disks and is rebuilt from what is left."""

import contextlib
import json
import re
import shutil
import subprocess

import pytest

from backed_up import active, attempt, keys, protect, put, recovery, report, store
from clusters import BINARY, ROOT
from emulation import SESSION, Cluster, code, create, item, iterators, outcome, started
from on_disk import files_with
from signed_cluster import allowing
from waiting import until

ONE_REGION = """
regions:
  - {name: us-east-1, shards: 2, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]}
"""
EUROPE = "  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2, port: 0}]}\n"
ORDERS = """
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
"""
running = contextlib.contextmanager(started)


def lose(cluster, *nodes):
    """The survivors have every write so far. Each lost disk lies beside the cluster's folder."""
    until(lambda: attempt(cluster, "cluster", "status", "--checksums").returncode == 0)
    for node in nodes:
        cluster.command("kill", node)
        (cluster.data / node / "data").rename(cluster.data.parent / node)


def refusal(cluster, *words):
    done = attempt(cluster, "cluster", *words)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stderr


def interrupt(cluster, at):
    with subprocess.Popen([BINARY, "cluster", "salvage", "--data", cluster.data], stderr=subprocess.PIPE) as command:
        assert any(at in line for line in command.stderr)
        command.kill()


def deny(client, arn, action):
    policy = allowing(f"dynamodb:{action}", Effect="Deny", Principal="*", Resource=arn)
    client.put_resource_policy(ResourceArn=arn, Policy=json.dumps(policy))


def test_both_commands_lead_to_the_newer_source(tmp_path_factory):
    with running(tmp_path_factory, ONE_REGION + ORDERS) as cluster:
        client = cluster.client()
        protect(client, "orders")
        put(client, "orders", "deleted", "old")
        until(lambda: attempt(cluster, "cluster", "status", "--checksums").returncode == 0)
        cluster.command("kill", "n3")
        put(client, "orders", "new")
        client.delete_item(TableName="orders", Key={"k": {"S": "deleted"}})
        # `down` waits only five seconds for an election.
        protect(client, "orders")
        assert cluster.command("down")["archiveComplete"]
        shutil.rmtree(cluster.data / "n2/data")

        (cluster.data / "n3/data").rename(cluster.data.parent / "n3")
        assert "has all that the archive has, so run `gantry cluster salvage --data" in refusal(cluster, "restore")
        assert not any(loss["refused"] for loss in cluster.command("salvage", "--dry-run")["losses"])

        (cluster.data.parent / "n3").rename(cluster.data / "n3/data")
        shutil.rmtree(cluster.data / "n1/data")
        identity = (cluster.data / "n3/data/identity").read_bytes()
        assert "a salvage would lose changes of orders" in refusal(cluster, "restore")
        assert "run `gantry cluster restore --discard-nodes --data" in refusal(cluster, "salvage")
        assert "only the archive has" in json.dumps(cluster.command("salvage", "--ignore-archive", "--dry-run"))
        assert (cluster.data / "n3/data/identity").read_bytes() == identity
        assert not (cluster.data / "n3/data.compared").exists()
        cluster.command("restore", "--discard-nodes")
        assert keys(Cluster(cluster.data).client(), "orders") == ["new", "old"]


@pytest.mark.long
def test_a_table_that_the_surviving_catalog_lacks_comes_from_the_archive(tmp_path_factory):
    topology = ONE_REGION.replace("shards: 2", "shards: 4").replace("{name: n3}", "{name: n3}, {name: n4}")
    with running(tmp_path_factory, topology + ORDERS) as cluster:
        client = cluster.client()
        archived = list("abcdefghijklmnopqrst")
        until(lambda: attempt(cluster, "cluster", "status", "--checksums").returncode == 0)
        cluster.command("kill", "n1")
        protect(client, create(client, "later"))
        put(client, "later", *archived)
        store(client, "later")
        put(client, "later", *"uvwxyz")
        for node in "n2", "n3":
            cluster.command("kill", node)
        for node in "n2", "n3":
            shutil.rmtree(cluster.data / node / "data")

        advice = refusal(cluster, "restore")
        assert "a salvage would lose changes of later" in advice and "create such a table" in advice
        cluster.command("salvage", "--ignore-archive")
        protect(client, create(client, "later"))
        report(cluster, "backup", "restore", "--table", "later", "--to", "again", "--time", re.search(r"--time (\S+) ", advice)[1])
        assert set(archived) <= set(keys(client, "again"))


@pytest.mark.long
def test_secure_comes_back_from_one_disk(tmp_path_factory, tmp_path):
    secure = (ROOT / "Cluster/topologies/secure.yaml").read_text().replace("patients: 200", "patients: 3")
    with running(tmp_path_factory, secure) as cluster:
        (tmp_path / "all.json").write_text(json.dumps(allowing("dynamodb:*")))
        user = report(cluster, "users", "create", "clerk", "--policy", str(tmp_path / "all.json"))
        client, streams = (
            SESSION.client(
                service,
                region_name="us-east-1",
                endpoint_url=f"https://{cluster.coordinators[0]['address']}",
                verify=str(cluster.data / "tls.d/authority.pem"),
                aws_access_key_id=user["accessKeyId"],
                aws_secret_access_key=user["secretAccessKey"],
            )
            for service in ("dynamodb", "dynamodbstreams")
        )
        assert recovery(client, "ris-patient-tracking")["PointInTimeRecoveryStatus"] == "ENABLED"
        before = active(client, create(client, "notes"))
        protect(client, "notes")
        deny(client, before["LatestStreamArn"], "DescribeStream")
        put(client, "notes", "a", "penicillin")
        once = {"TableName": "notes", "Item": item("b", g="all"), "ConditionExpression": "attribute_not_exists(k)"}
        client.transact_write_items(TransactItems=[{"Put": once}], ClientRequestToken="once")
        lose(cluster, "n3")
        assert "still has a majority" in refusal(cluster, "salvage")
        cluster.command("kill", "n2")
        shutil.rmtree(cluster.data / "n2/data")
        assert "cluster salvage" in refusal(cluster, "up", "--detach")

        processes = (cluster.data / "cluster.json").read_text()
        assert "acknowledged writes" in cluster.command("salvage", "--dry-run")["losses"][0]["what"]
        assert (cluster.data / "cluster.json").read_text() == processes
        done = attempt(cluster, "cluster", "salvage")
        assert done.returncode == 0 and "gantry sink rebind" in done.stderr, done.stderr
        assert "notes: 3 items" in done.stdout and "transactions may be applied in part" in done.stdout

        assert keys(client, "notes") == ["a", "b", "penicillin"]
        assert client.scan(TableName="notes", IndexName="byGroup")["Count"] == 3
        client.transact_write_items(TransactItems=[{"Put": once}], ClientRequestToken="once")
        stream = active(client, "notes")["LatestStreamArn"]
        assert stream != before["LatestStreamArn"]
        assert code(outcome(streams.describe_stream, StreamArn=stream)) == "AccessDeniedException"
        assert not any(file.match("n?/data/shard-*/*.db") for file in files_with(cluster.data, "penicillin"))
        put(client, "notes", "c")
        store(client, "notes")
        client.restore_table_to_point_in_time(
            SourceTableName="notes", TargetTableName="again", UseLatestRestorableTime=True
        )
        active(client, "again")
        assert keys(client, "again") == ["a", "b", "c", "penicillin"]

        cluster.command("stop", "n3")
        shutil.rmtree(cluster.data / "n3/data")
        (cluster.data.parent / "n3").rename(cluster.data / "n3/data")
        assert "from before the salvage" in refusal(cluster, "start", "n3")
        shutil.rmtree(cluster.data / "n3/data")
        for verb in "start", "stop", "start":
            cluster.command(verb, "n3")


@pytest.mark.long
def test_the_other_region_keeps_running_and_refills_global_tables(tmp_path_factory):
    with running(tmp_path_factory, ONE_REGION + EUROPE) as cluster:
        here, there = cluster.client(), cluster.client(region="eu-west-1")
        before = active(here, create(here, "orders", DeletionProtectionEnabled=True))
        deny(here, before["TableArn"], "Query")
        protect(here, "orders")
        put(here, "orders", "deleted", "kept")
        here.update_table(TableName="orders", ReplicaUpdates=[{"Create": {"RegionName": "eu-west-1"}}])
        until(lambda: active(here, "orders")["Replicas"][0]["ReplicaStatus"] == "ACTIVE")
        cluster.command("status", "--checksums")
        cluster.command("stop", "n1")
        put(here, "orders", "missed")
        here.delete_item(TableName="orders", Key=item("deleted"))
        until(lambda: keys(there, "orders") == ["kept", "missed"])
        put(there, create(there, "own"), "x")
        for node in "n2", "n3":
            cluster.command("kill", node)
            shutil.rmtree(cluster.data / node / "data")
        europe = json.loads((cluster.data / "cluster.json").read_text())["regions"][1]

        assert "which may have unsent writes of orders (global tables are not compared" in refusal(cluster, "restore")
        assert "still has a majority" in refusal(cluster, "salvage", "--region", "eu-west-1")
        for step in b"copying shard", b"starting", b"replacing the replica":
            interrupt(cluster, at=step)
        assert cluster.command("salvage")["tables"] == [{"name": "orders.salvaged", "items": 2, "replicaOf": "orders"}]

        assert json.loads((cluster.data / "cluster.json").read_text())["regions"][1] == europe
        assert keys(there, "own") == ["x"]
        assert keys(here, "orders.salvaged") == ["deleted", "kept"]
        assert keys(here, "orders") == keys(there, "orders") == ["kept", "missed"]
        for table in active(here, "orders"), active(here, "orders.salvaged"):
            assert f'"{table["TableArn"]}"' in here.get_resource_policy(ResourceArn=table["TableArn"])["Policy"]
            assert table["DeletionProtectionEnabled"] and table["LatestStreamLabel"] != before["LatestStreamLabel"]
        put(here, "orders", "us")
        put(there, "orders", "eu")
        until(lambda: keys(here, "orders") == keys(there, "orders") == ["eu", "kept", "missed", "us"])

        lose(cluster, "n1", "n2")
        assert "no longer a global table" in cluster.command("salvage", "--separate-global-tables")["warnings"][0]
        assert "Replicas" not in active(here, "orders") | active(there, "orders")
        assert keys(here, "orders") == keys(there, "orders") == ["eu", "kept", "missed", "us"]


def test_a_stopped_cluster_whose_members_have_changed(tmp_path_factory):
    with running(tmp_path_factory, ONE_REGION) as cluster:
        put(cluster.client(), create(cluster.client(), "notes"), *"abc")
        cluster.command("add", "n4")
        cluster.command("drain", "n1")
        lose(cluster, "n2", "n3")
        cluster.command("down")
        shutil.rmtree(cluster.data / "n2")
        shard = (cluster.data / "n4/data/shard-2").rename(cluster.data.parent / "shard")
        assert "intact copy of shard 2" in refusal(cluster, "salvage")
        shard.rename(cluster.data / "n4/data/shard-2")
        first = cluster.command("salvage")
        assert len(list(cluster.data.glob("n4/data.discarded-*/identity"))) == 1

        # What a kill between two renames leaves.
        record = cluster.data / "salvage.d/us-east-1.json"
        record.write_text(record.read_text().replace('"starting"', '"installing"'))
        (cluster.data / "n4/data").rename(cluster.data / "n4/data.salvaged")
        assert "is not finished" in refusal(cluster, "up", "--detach", "--port", "0")
        assert cluster.command("salvage") == first
        cluster.command("up", "--detach", "--port", "0")
        client, streams = (Cluster(cluster.data).client(service=name) for name in ("dynamodb", "dynamodbstreams"))
        put(client, "notes", "d")
        cluster.command("add", "n5")
        assert keys(client, "notes") == list("abcd")
        records = [one for at in iterators(streams, "notes") for one in streams.get_records(ShardIterator=at)["Records"]]
        assert [one["dynamodb"]["Keys"] for one in records] == [item("d")]
        until(lambda: attempt(cluster, "cluster", "status", "--checksums", "--expect-healthy").returncode == 0)


def test_settings_files_give_directories_for_other_hosts(tmp_path_factory, tmp_path):
    with running(tmp_path_factory, ONE_REGION + ORDERS) as cluster:
        put(cluster.client(), "orders", "a")
        cluster.command("split", "--to", "4")
        lose(cluster, "n2", "n3")
        words = ["salvage", "--config", str(cluster.data / "n1/settings.yaml"), "--out", str(tmp_path)]
        assert "in use by another process" in refusal(cluster, *words)
        cluster.command("down")
        new = cluster.command(*words)["cluster"]
        assert "is not empty" in refusal(cluster, *words)
        shutil.rmtree(cluster.data / "n1/data")
        for node in "n1", "n2", "n3":
            (tmp_path / node).rename(cluster.data / node / "data")
        state = json.loads((cluster.data / "state.json").read_text())
        assert state["cluster"] != new
        (cluster.data / "state.json").write_text(json.dumps(state | {"cluster": new}))
        cluster.command("up", "--detach", "--port", "0")
        assert keys(Cluster(cluster.data).client(), "orders") == ["a"]

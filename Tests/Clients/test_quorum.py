"""Operating the quorum of strong tables."""

import contextlib
import json
import shutil

import pytest
from backed_up import attempt, keys, protect, put, recovery, report, store
from clusters import ROOT, gantry
from emulation import code, create, item, outcome, started
from waiting import eventually

TOPOLOGY = (ROOT / "Cluster/topologies/global-strong.yaml").read_text()
WITHOUT = TOPOLOGY.split("strongTables:")[0]
PREFIXES = {"us-east-1": "e1", "us-east-2": "e2", "us-west-2": "w2"}
HOME, NEAR, FAR = PREFIXES
QUORUM = [f"{prefix}-q" for prefix in PREFIXES.values()]
running = contextlib.contextmanager(started)


@pytest.fixture
def own(tmp_path_factory):
    yield from started(tmp_path_factory, TOPOLOGY)


def state(client):
    table = outcome(client.describe_table, TableName="orders").get("Table", {})
    return table.get("TableStatus"), table.get("MultiRegionConsistency")


def change(client, action, **more):
    updates = [{action: {"RegionName": region}} for region in PREFIXES if region != client.meta.region_name]
    client.update_table(TableName="orders", ReplicaUpdates=updates, **more)


def make_strong(cluster, source=HOME):
    change(cluster.client(region=source), "Create", MultiRegionConsistency="STRONG")
    clients = [cluster.client(region=region) for region in PREFIXES]
    eventually(lambda: {state(client) for client in clients}, {("ACTIVE", "STRONG")})


def fill(cluster, source=HOME):
    create(cluster.client(region=source), "orders")
    put(cluster.client(region=source), "orders", "a")
    make_strong(cluster, source)
    put(cluster.client(region=FAR), "orders", "b")


def renew(cluster):
    client = cluster.client()
    change(client, "Delete")
    eventually(lambda: state(client), ("ACTIVE", None))
    make_strong(cluster)
    assert keys(cluster.client(region=FAR), "orders") == ["a", "b"]


def guard_stream(client):
    stream = {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"}
    arn = client.update_table(TableName="orders", StreamSpecification=stream)["TableDescription"]["LatestStreamArn"]
    denial = {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:GetRecords", "Resource": arn}
    client.put_resource_policy(ResourceArn=arn, Policy=json.dumps({"Version": "2012-10-17", "Statement": [denial]}))


def check_is_back(cluster):
    far = cluster.client(region=FAR)
    eventually(lambda: {state(cluster.client(region=region)) for region in PREFIXES}, {("ACTIVE", "STRONG")})
    put(cluster.client(region=NEAR), "orders", "c")
    assert keys(far, "orders") == ["a", "b", "c"]
    table = far.describe_table(TableName="orders")["Table"]
    assert table["StreamSpecification"]["StreamViewType"] == "KEYS_ONLY"
    assert table["LatestStreamArn"] in far.get_resource_policy(ResourceArn=table["LatestStreamArn"])["Policy"]


def wipe(cluster, *nodes):
    for node in nodes:
        cluster.command("kill", node)
        shutil.rmtree(cluster.data / node / "data")


def heals(cluster):
    eventually(lambda: attempt(cluster, "cluster", "status").returncode, 0)


def refusal(cluster, *words):
    done = attempt(cluster, "cluster", *words)
    assert done.returncode in (1, 2), done.stdout
    return done.stdout + done.stderr


def test_a_quorum_is_added_to_a_cluster_and_then_stays_as_it_is(tmp_path_factory):
    with running(tmp_path_factory, WITHOUT) as cluster:
        file = cluster.data.parent / "topology.yaml"
        cluster.command("down")
        file.write_text(TOPOLOGY)
        up = cluster.command("up", "--port", "0", "--detach")
        assert [node["name"] for node in up["strongTables"]["nodes"]] == QUORUM
        fill(cluster)
        heals(cluster)
        for shown in (up, cluster.command("status", "--checksums")):
            assert [region["name"] for region in shown["regions"]] == list(PREFIXES)
        for words in (["drain", "e1-q"], ["add", "q4", "--region", "strong-quorum"]):
            assert "one node in each" in refusal(cluster, *words)
        cluster.command("down")
        for text in (WITHOUT, TOPOLOGY.replace("shards: 3", "shards: 4"), TOPOLOGY.replace("w2-q", "w2-x")):
            file.write_text(text)
            assert "cannot be changed or dropped" in refusal(cluster, "up", "--port", "0", "--detach")
        file.write_text(TOPOLOGY.replace("region: us-west-2", "region: us-east-1"))
        assert "each in another region" in refusal(cluster, "up", "--port", "0", "--detach")


@pytest.mark.long
def test_both_other_regions_write_while_one_is_cut_off(own):
    fill(own)
    clients = {region: own.client(region=region) for region in PREFIXES}
    for lost in PREFIXES:
        others = [region for region in PREFIXES if region != lost]
        own.command("partition", lost, ",".join(others))
        for region in others:
            eventually(lambda at=region: code(outcome(clients[at].put_item, TableName="orders", Item=item(at))), None)
        assert code(outcome(clients[lost].put_item, TableName="orders", Item=item("c")))
        own.command("heal")
        heals(own)


@pytest.mark.long
def test_each_node_is_replaced_but_only_beside_two_healthy_ones(own):
    fill(own)
    wipe(own, QUORUM[0])
    assert "must be healthy" in refusal(own, "replace", QUORUM[1])
    for node in QUORUM:
        assert own.command("replace", node)["moved"] == 4
    heals(own)
    assert own.client().get_item(TableName="orders", Key=item("b"), ConsistentRead=True)["Item"]


@pytest.mark.long
def test_a_lost_quorum_is_filled_from_a_region(own):
    fill(own)
    assert keys(own.client(), "orders") == ["a", "b"]
    wipe(own, *QUORUM[:2])
    assert "cannot be salvaged" in refusal(own, "salvage")
    wipe(own, QUORUM[2])
    for node in QUORUM:
        own.command("start", node)
    renew(own)


@pytest.mark.long
def test_a_restore_of_one_region_renews_its_replica(own):
    fill(own, NEAR)
    far = own.client(region=FAR)
    guard_stream(far)
    store(far, "orders")
    wipe(own, "w2-n1", "w2-q")
    assert "No acknowledged write is lost" in str(own.command("restore"))
    check_is_back(own)
    heals(own)
    assert recovery(far, "orders")["PointInTimeRecoveryStatus"] == "ENABLED"
    assert far.list_tables()["TableNames"] == ["orders"]
    # Both other regions have now acted as a source.
    change(own.client(), "Delete")


@pytest.mark.long
def test_a_salvage_renews_the_replica(tmp_path_factory):
    nodes = "3\n    nodes: [{name: w2-n1}, {name: w2-n2}, {name: w2-n3}]"
    with running(tmp_path_factory, TOPOLOGY.replace("1\n    nodes: [{name: w2-n1}]", nodes)) as cluster:
        fill(cluster)
        guard_stream(cluster.client(region=FAR))
        cluster.command("status", "--checksums")
        wipe(cluster, "w2-n1", "w2-n2")
        cluster.command("salvage")
        check_is_back(cluster)


@pytest.mark.long
def test_a_whole_restore_empties_the_quorum_only_if_told_to(own):
    fill(own)
    guard_stream(own.client(region=FAR))
    store(own.client(region=FAR), "orders")
    protect(own.client(), "orders")
    assert keys(own.client(), "orders") == ["a", "b"]
    store(own.client(), "orders")
    wipe(own, "e1-n1", "e2-n1", "w2-n1")
    assert "the strong tables on e1-q" in refusal(own, "restore")
    own.command("restore", "--discard-nodes")
    check_is_back(own)


@pytest.mark.long
def test_a_load_makes_and_removes_a_strong_table(own, tmp_path):
    regions = report(own, "cluster", "status")["regions"]
    endpoints = ",".join(f"{region['name']}={region['endpoint']}" for region in regions)
    history = str(tmp_path / "history")
    options = ["--workload=registers", "--set=keys=48", "--rate=100", "--duration=2s", "--retries=9", "--clean-up"]
    gantry("load", "--strong", "--endpoint", endpoints, "--history", history, *options)
    gantry("load", "check", history)
    assert own.client().list_tables()["TableNames"] == []

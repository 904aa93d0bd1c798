"""Clusters whose nodes came and went, and what happens to them later."""

import json
import re
import shutil
import signal
import socket
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from clusters import BINARY, LocalCluster, gantry, refusal
from waiting import until

THREE: str = """
regions:
  - {name: us-east-1, shards: 1, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1, loops: 1}]}
"""
TWO_REGIONS: str = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 1}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2, loops: 1}]}
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamViewType: NEW_AND_OLD_IMAGES}
"""


class Cluster(LocalCluster):
    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.topology: Path = folder / "topology.yaml"

    def run(self, *arguments: object) -> Any:
        return super().run("cluster", *arguments)

    def wipe(self, node: str) -> None:
        self.run("kill", node)
        shutil.rmtree(self.data / node / "data")

    def leader(self) -> Any:
        """The process that leads the metadata group."""
        status = until(lambda: self.run("status"), accepts=lambda status: status["metadata"]["leader"])
        return next(each for each in status["processes"] if each["name"] == status["metadata"]["leader"])

    def members(self, change: object = None) -> Any:
        body: bytes | None = None if change is None else json.dumps(change).encode()
        with urllib.request.urlopen(f"http://{self.leader()['admin'].removeprefix('http://')}/members", body) as answer:
            return json.load(answer)


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Cluster]:
    with Cluster(tmp_path) as made:
        yield made


def test_a_wiped_later_node_is_not_healthy_before_it_knows_its_replicas(site: Cluster) -> None:
    site.start(THREE + "nodeSettings: {balanceLeaders: false}")
    site.run("replace", "n3", "--with", "n4")
    site.wipe("n4")
    until(lambda: site.run("status")["metadata"]["leader"] in ("n1", "n2"))
    site.run("partition", "n4", "n1,n2")
    site.run("start", "n4")
    until(lambda: any("n4 has no data" in problem for problem in site.run("status")["problems"]))
    assert not next(each for each in site.run("status")["processes"] if each["name"] == "n4")["ready"]
    site.run("heal")
    until(lambda: site.run("status")["healthy"])
    assert [len(shard["replicas"]) for shard in site.run("status")["shards"]] == [3]


def test_empty_nodes_are_started_one_by_one(site: Cluster) -> None:
    site.start(THREE)
    for node in ["n1", "n2", "n3"]:
        site.wipe(node)
    site.run("start", "n1")
    assert "before n3 runs" in gantry("cluster", "start", "n2", "--data", str(site.data))
    site.run("start", "n3")
    assert site.leader()


def test_a_directory_of_an_earlier_founding_is_refused_until_all_are_back(site: Cluster, tmp_path: Path) -> None:
    def create(name: str) -> None:
        client.create_table(
            TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
        until(lambda: client.describe_table(TableName=name)["Table"]["TableStatus"] == "ACTIVE")
        client.put_item(TableName=name, Item={"id": {"S": name}})

    def contents() -> dict[str, Any]:
        names: list[str] = client.list_tables()["TableNames"]
        return {name: client.scan(TableName=name, ConsistentRead=True)["Items"] for name in names}

    def put_back(node: str) -> None:
        site.wipe(node)
        (tmp_path / node).rename(site.data / node / "data")

    nodes: list[str] = ["n1", "n2", "n3"]
    client = boto3.client(
        "dynamodb", endpoint_url=site.start(THREE)["regions"][0]["endpoint"], region_name="us-east-1",
        aws_access_key_id="local", aws_secret_access_key="local")
    create("earlier")
    for node in nodes:
        site.run("kill", node)
        (site.data / node / "data").rename(tmp_path / node)
    for node in nodes:
        site.run("start", node)
    create("later")

    put_back("n1")
    for change in "replace", "drain":
        assert "would be deleted" in refusal("cluster", change, "n1", "--data", site.data)
    identity: bytes = (site.data / "n1" / "data" / "identity").read_bytes()
    subprocess.run([BINARY, "cluster", "start", "n1", "--data", site.data], capture_output=True, timeout=120)
    until(lambda: "is from another founding" in (site.data / "n1" / "log").read_text())
    assert contents() == {"later": [{"id": {"S": "later"}}]}
    assert "would be deleted" in refusal("cluster", "replace", "n1", "--data", site.data)
    # A node of its own founding may have seen that start, so its incarnation stays on record.
    assert len((site.data / "n1" / "data" / "identity").read_bytes()) > len(identity)

    put_back("n2")
    put_back("n3")
    for node in nodes:
        subprocess.run([BINARY, "cluster", "start", node, "--data", site.data], capture_output=True, timeout=120)
    assert site.leader()
    assert contents() == {"earlier": [{"id": {"S": "earlier"}}]}


def test_the_smaller_of_two_running_foundings_stops(site: Cluster, tmp_path: Path) -> None:
    site.start(THREE)
    site.run("down")
    for node in "n1", "n2", "n3":
        (site.data / node / "data").rename(tmp_path / node)
    site.start(THREE)
    # The restart makes sure that n3 has seen the others with their data.
    site.run("down")
    site.start(THREE)
    site.run("partition", "n3", "n1,n2")
    for node in "n1", "n2":
        site.wipe(node)
        (tmp_path / node).rename(site.data / node / "data")
    for node in "n1", "n2":
        site.run("start", node)
    until(lambda: site.run("status")["metadata"]["leader"] in ("n1", "n2"))
    # n3 may end before it confirms this.
    subprocess.run([BINARY, "cluster", "heal", "--data", site.data], capture_output=True, timeout=120)
    until(lambda: "The other nodes refuse node 3" in (site.data / "n3" / "log").read_text())
    assert not any("The other nodes refuse" in (site.data / node / "log").read_text() for node in ("n1", "n2"))


@pytest.mark.parametrize("is_old_copy", [False, True])
def test_a_member_that_the_others_have_forgotten_keeps_its_data(site: Cluster, tmp_path: Path, is_old_copy: bool) -> None:
    def swap(away: str, back: str) -> None:
        (site.data / "n1" / "data").rename(tmp_path / away)
        if (tmp_path / back).exists():
            (tmp_path / back).rename(site.data / "n1" / "data")

    one: str = "regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]"
    for away, back in ("real", "bare"), ("bare", "real"):
        site.start(one)
        site.run("down")
        swap(away, back)
    if is_old_copy:
        shutil.rmtree(tmp_path / "bare")
        shutil.copytree(site.data / "n1" / "data", tmp_path / "bare")
    site.start(one)
    site.run("add", "n2")
    for node in "n1", "n2":
        site.run("kill", node)
    swap("real", "bare")
    site.run("start", "n1")
    reason: str = "replicas, but the other nodes do not know it" if is_old_copy else "data from another founding"
    assert f"n2 holds {reason}" in refusal("cluster", "drain", "n2", "--data", site.data)
    site.run("down")
    swap("bare", "real")
    site.start(one)
    until(lambda: site.run("status")["healthy"])


@pytest.mark.parametrize("unreadable", ["data", "data/identity"])
def test_a_node_whose_data_cannot_be_read_is_not_removed(site: Cluster, tmp_path: Path, unreadable: str) -> None:
    site.start(THREE)
    site.run("kill", "n1")
    path: Path = site.data / "n1" / unreadable
    path.rename(tmp_path / "aside")
    # Unlike a lack of rights, a link to itself stops root too.
    path.symlink_to(path)
    assert "A file cannot be read" in refusal("cluster", "replace", "n1", "--data", site.data)
    assert path.is_symlink()


def test_a_member_that_was_removed_on_other_disks_is_missed_and_can_be_drained(site: Cluster, tmp_path: Path) -> None:
    site.start(THREE)
    site.run("down")
    for node in "n1", "n2", "n3":
        (site.data / node / "data").rename(tmp_path / node)
    site.start(THREE)
    site.run("replace", "n1", "--with", "n4")
    site.run("down")
    for node in "n2", "n3", "n4":
        shutil.rmtree(site.data / node / "data")
    for node in "n2", "n3":
        (tmp_path / node).rename(site.data / node / "data")
    site.start(THREE)
    until(lambda: any("fewer than 3 replicas" in problem for problem in site.run("status")["problems"]))
    assert "is still a member" in refusal("cluster", "replace", "n1", "--data", site.data)
    site.run("add", "n5")
    site.run("drain", "n1")
    until(lambda: site.run("status")["healthy"])
    assert "drained already" in gantry("cluster", "drain", "n1", "--data", str(site.data))


@pytest.mark.parametrize("other", [["replace", "n2"], ["add", "n3"]])
@pytest.mark.parametrize("is_suspended", [False, True])
@pytest.mark.long
def test_two_commands_that_want_the_same_new_node_lose_nothing(site: Cluster, other: list[str], is_suspended: bool) -> None:
    site.start("regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}, {name: n2}], coordinators: [{name: c1}]}]")
    commands: list[subprocess.Popen[bytes]] = [
        subprocess.Popen([BINARY, "cluster", *words, "--data", site.data]) for words in (["replace", "n1"], other)
    ]
    if is_suspended:
        until(lambda: (site.data / "n3").exists())
        commands[1].send_signal(signal.SIGSTOP)
        time.sleep(2)
        commands[1].send_signal(signal.SIGCONT)
    assert 0 in [command.wait(60) for command in commands]
    until(lambda: site.run("status")["healthy"])
    status = site.run("status")
    assert status["members"]["change"] is None
    assert {node["name"] for node in status["members"]["nodes"]} == {each["name"] for each in status["processes"]} - {"c1"}


def test_two_commands_wipe_one_cluster_at_once(tmp_path: Path) -> None:
    site: Cluster = Cluster(tmp_path)
    site.start(THREE)
    wipes: list[subprocess.Popen[bytes]] = [
        subprocess.Popen([BINARY, "cluster", "down", "--wipe", "--data", site.data], stderr=subprocess.PIPE)
        for _ in range(2)]
    for wipe in wipes:
        errors: bytes = wipe.communicate(timeout=120)[1]
        # A command that starts late finds nothing to wipe.
        assert wipe.returncode == 0 or b"no cluster" in errors, errors
    assert not (site.data / "n1").exists()


def test_commands_for_a_copy_of_a_running_folder_leave_the_original_alone(site: Cluster, tmp_path: Path) -> None:
    site.start(THREE)
    copy: Cluster = Cluster(tmp_path / "copy")
    shutil.copytree(site.data, copy.data, ignore=shutil.ignore_patterns("*.sock", "data"))
    site.run("kill", "n1")
    for words in (["start", "n1"], ["partition", "n2", "n3"], ["status"]):
        assert "no cluster is up" in refusal("cluster", *words, "--data", copy.data)
    copy.run("down", "--wipe")
    assert [each["name"] for each in site.run("status")["processes"] if each["state"] != "up"] == ["n1"]


def test_a_copy_does_not_share_the_archive_of_its_original(site: Cluster, tmp_path: Path) -> None:
    shared: str = f"{THREE}archive: {{folder: {tmp_path / 'archive'}}}\n"
    site.start(shared)
    site.run("down")
    copy: Cluster = Cluster(tmp_path / "copy")
    shutil.copytree(site.data, copy.data)
    with copy:
        for _ in range(2):
            assert "both would write to the archive" in refusal("cluster", "up", "--detach", "--data", copy.data)
        copy.start(THREE)


@pytest.mark.long
def test_a_copy_shares_neither_buckets_nor_mirror_but_a_moved_folder_keeps_both(site: Cluster, tmp_path: Path) -> None:
    plain = TWO_REGIONS + "sink: {table: orders}\npostgres: {name: postgres}\n"
    server, copy = Cluster(tmp_path / "server"), Cluster(tmp_path / "copy")
    server.data.parent.mkdir()
    with server, copy:
        server.start(plain.replace("orders", "others"))
        url = re.search(r'postgresql://[^?]+', (server.data / "sink" / "settings.yaml").read_text())[0]
        password = (server.data / "postgres" / "pgpass").read_text().splitlines()[0].split(":")[-1]
        mirror = f"sink: {{table: orders, postgres: '{url.replace('@', f':{password}@')}'}}\n"
        buckets = f"buckets: {{folder: {tmp_path / 'buckets'}}}\n"
        site.start(TWO_REGIONS + mirror + buckets)
        site.run("down")
        shutil.copytree(site.data, copy.data)
        up = ["cluster", "up", "--detach", "--port", "0", "--topology", site.topology, "--data", copy.data]
        assert "the same PostgreSQL database" in refusal(*up)
        assert "both would write to the buckets" in refusal(*up, "--no-sink")
        copy.start(TWO_REGIONS)
        copy.run("down")
        assert "the same PostgreSQL database" in refusal(*up)
        site.data = site.data.rename(tmp_path / "moved")
        site.start(TWO_REGIONS + mirror + buckets)


def test_up_warns_if_all_data_is_gone(site: Cluster) -> None:
    site.start("regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]")
    site.run("down")
    shutil.rmtree(site.data / "n1" / "data")
    command: list[str] = [BINARY, "cluster", "up", "--detach", "--port", "0", "--data", str(site.data)]
    assert "no node has data" in subprocess.run(command, capture_output=True, text=True, timeout=120).stderr


def test_up_with_other_nodes_does_not_warn_of_lost_data(site: Cluster) -> None:
    site.start(THREE)
    site.run("down")
    other: Path = site.data.parent / "other.yaml"
    other.write_text(THREE.replace("name: n", "name: m").replace("us-east-1", "eu-west-1"))
    assert "no node has data" not in refusal("cluster", "up", "--detach", "--topology", other, "--data", site.data)


def test_data_that_a_restore_set_aside_outlives_its_node(site: Cluster) -> None:
    site.start(THREE)
    (site.data / "n3/data.discarded-17").mkdir()
    (site.data / "n3/data.discarded-17/log").write_text("the last writes")
    site.run("replace", "n3")
    assert not (site.data / "n3").exists()
    assert (site.data / "n3.data.discarded-17/log").read_text() == "the last writes"
    site.run("down", "--wipe")
    assert not site.data.exists()
    site.start(THREE)


def test_up_says_why_it_cannot_serve(site: Cluster) -> None:
    site.start(THREE)
    assert "is a file" in refusal("cluster", "up", "--data", site.topology)
    site.run("kill", "n1")
    site.run("kill", "n2")
    assert "does not serve" in refusal("cluster", "up", "--detach", "--data", site.data)


def test_the_replacement_of_a_node_that_has_left_is_added(site: Cluster) -> None:
    site.start(THREE)
    with pytest.raises(AssertionError, match="--zone takes"):
        site.run("add", "n4", "--zone", "")
    site.run("add", "n4")
    site.run("drain", "n3")
    assert "n3 is drained already" in gantry("cluster", "drain", "n3", "--data", str(site.data))
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        new = {"node": 5, "name": "n5", "address": f"127.0.0.1:{silent.getsockname()[1]}"}
        for _ in range(2):
            until(lambda: site.members({"change": "replace", "node": 3, "by": new})["result"] == "done")
            until(lambda: [member["name"] for member in site.members()["members"]] == ["n1", "n2", "n4", "n5"])


def test_a_newcomer_that_cannot_be_one_is_refused_without_effect(site: Cluster) -> None:
    site.start(THREE)
    for number, name, reason in (4, "", "a name takes"), (4, "N 4", "a name takes"), (70_000, "n4", "1 to 65535"):
        answer = site.members({"change": "add", "node": number, "name": name, "address": "127.0.0.1:1"})
        assert answer["result"] == "refused" and reason in answer["reason"]
    assert site.members()["plan"] is None

    site.run("kill", "n2")
    for name in "n2", "n3":
        assert f"{name} is a member already" in refusal("cluster", "replace", "n3", "--with", name, "--data", site.data)
    assert "n2 is down" in site.run("status")["problems"]


@pytest.mark.long
def test_a_region_whose_founders_have_left_begins_anew_after_it_lost_all_data(site: Cluster) -> None:
    def change_replica(action: str, statuses: list[str]) -> None:
        until(lambda: home.describe_table(TableName="orders")["Table"]["TableStatus"] == "ACTIVE")
        home.update_table(TableName="orders", ReplicaUpdates=[{action: {"RegionName": "eu-west-1"}}])
        until(lambda: statuses == [
            each["ReplicaStatus"] for each in home.describe_table(TableName="orders")["Table"].get("Replicas", [])])

    session = boto3.Session("local", "local")
    home, lost = (
        session.client("dynamodb", region["name"], endpoint_url=region["endpoint"])
        for region in site.start(TWO_REGIONS)["regions"])
    change_replica("Create", ["ACTIVE"])
    home.put_item(TableName="orders", Item={"id": {"S": "a"}})
    site.run("replace", "e1", "--with", "e2")
    site.wipe("e2")

    # On several hosts nobody rewrites the settings, so the node says what to do.
    log: Path = site.data.parent / "alone.log"
    line = [BINARY, "node", "--config", site.data / "e2/settings.yaml"]
    with log.open("w") as output, subprocess.Popen(line, stdout=output, stderr=output) as node:
        try:
            until(lambda: "remove 'founders'" in log.read_text())
        finally:
            node.kill()

    site.run("start", "e2")
    until(lambda: lost.list_tables()["TableNames"] == [])
    change_replica("Delete", [])
    change_replica("Create", ["ACTIVE"])
    site.run("replace", "e2", "--with", "e3")
    home.put_item(TableName="orders", Item={"id": {"S": "b"}})
    until(lambda: lost.scan(TableName="orders", ConsistentRead=True)["Count"] == 2)


def test_data_that_is_put_back_keeps_its_founders(site: Cluster, tmp_path: Path) -> None:
    site.start(TWO_REGIONS)
    site.run("replace", "e1", "--with", "e2")
    site.run("down")
    for node in "n1", "e2":
        (site.data / node / "data").rename(tmp_path / node)
    site.start(TWO_REGIONS)
    assert "founders" not in (site.data / "e2/settings.yaml").read_text()
    site.run("down")
    for node in "n1", "e2":
        shutil.rmtree(site.data / node / "data")
        (tmp_path / node).rename(site.data / node / "data")
    site.start(TWO_REGIONS)
    assert "founders: [1]" in (site.data / "e2/settings.yaml").read_text()


def test_disks_that_return_one_by_one_are_not_given_up(site: Cluster, tmp_path: Path) -> None:
    nodes: list[str] = ["n2", "n3", "n4"]
    site.start(THREE)
    site.run("replace", "n1", "--with", "n4")
    for node in nodes:
        site.run("kill", node)
        (site.data / node / "data").rename(tmp_path / node)
    site.run("start", "n2")
    (tmp_path / "n3").rename(site.data / "n3" / "data")
    assert "Keep that data" in refusal("cluster", "start", "n3", "--data", site.data)

    # All three found the region anew. Then two real disks return, and n2 is the odd one.
    (site.data / "n3" / "data").rename(tmp_path / "n3")
    site.run("down")
    site.start(THREE)
    site.run("down")
    for node in "n3", "n4":
        shutil.rmtree(site.data / node / "data")
        (tmp_path / node).rename(site.data / node / "data")
    assert "n2 exited" in refusal("cluster", "up", "--detach", "--port", 0, "--data", site.data)
    shutil.rmtree(site.data / "n2" / "data")
    site.run("start", "n2")
    until(lambda: site.run("status")["healthy"])


@pytest.mark.parametrize("wrong", ["generated", "{masterKeyFile: OTHER}"])
def test_a_start_with_the_wrong_master_key_leaves_no_traces(site: Cluster, tmp_path: Path, wrong: str) -> None:
    for name in "right.key", "other.key":
        gantry("encryption", "new-key", str(tmp_path / name))
    site.start(THREE + f"encryption: {{masterKeyFile: {tmp_path}/right.key}}")
    site.run("down")
    more: str = THREE + "audit: required\nauthentication: required\n"
    site.topology.write_text(more + "encryption: " + wrong.replace("OTHER", f"{tmp_path}/other.key"))
    said: str = refusal("cluster", "up", "--topology", site.topology, "--port", 0, "--detach", "--data", site.data)
    assert "right.key" in said
    # Without the setting, the nodes keep the key that they had.
    site.start(more)
    assert len({ring["masterKey"] for ring in json.loads(
        gantry("encryption", "status", "--json", "--data", str(site.data)))["keyRings"]}) == 1


def test_a_conversion_says_what_it_waits_for(site: Cluster, tmp_path: Path) -> None:
    site.start(THREE)
    site.run("disk", "n2", "--full")
    gantry("encryption", "new-key", str(tmp_path / "master.key"))
    line = [BINARY, "encryption", "convert", "--master-key-file", tmp_path / "master.key", "--data", site.data]
    with subprocess.Popen(line, stderr=subprocess.PIPE, text=True) as conversion:
        said: str = conversion.stderr.readline()
        conversion.kill()
    assert said.startswith("waiting: ")

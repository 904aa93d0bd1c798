"""The guarantees hold behind a firewall that rejects, and on narrow links. The kernel makes these faults."""

import json
import os
import time
from collections.abc import Callable, Iterator
from typing import Any

import boto3
import pytest

from cluster_measures import healthy_status, term_sum
from clusters import ROOT, LocalCluster, attempt, running_cluster
from counter_history import counting
from floods import ITEM_BYTES, OK, TABLES, THROTTLED, fill, flooding, key, large_batch, large_put, request
from kernel_faults import Network, own_network
from waiting import eventually, until

CUTS = int(os.environ.get("GANTRY_CUTS", "5"))
# The old leader's lease may outlast the first writes of the new one.
WRITES_IN_A_CUT = 20
TWO_COORDINATORS = """
regions:
  - {name: us-east-1, shards: 1, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}],
     coordinators: [{name: c1, loops: 1}, {name: c2, port: 0, loops: 1}]}
"""

LINK_BYTES_PER_SECOND = 100_000_000 // 8
FLOOD_SECONDS = 10
# What three nodes can send in two seconds.
LATE_BYTES_MAX = 3 * 2 * LINK_BYTES_PER_SECOND
# Heartbeats need far less than this, and a single large item needs more.
CALM_BYTES_PER_SECOND_MAX = 300_000
BATCH_ITEMS = 20


@pytest.fixture
def network() -> Iterator[Network]:
    with own_network() as made:
        yield made


def cut_repeatedly(cluster: LocalCluster, network: Network, choose: Callable[[Any], tuple[set[str], str, str]]) -> None:
    """From the status, `choose` gives the leader's side, a coordinator on that side, and one on the other."""
    addresses = {each["name"]: each["address"] for region in cluster.description["regions"] for each in region["coordinators"]}
    network.attach(cluster.description)
    healthy_status(cluster)
    pairs = network.pairs()
    verdicts = []
    for number in range(CUTS):
        side, *coordinators = choose(healthy_status(cluster))
        inside, outside = (addresses[name] for name in coordinators)
        clients = [(address, operation) for address in (inside, outside) for operation in ("add", "get")]
        with counting(f"cut-{number}", clients) as history:
            until(lambda: all(history.successes(*client) for client in clients))
            with network.rejecting(side):
                began = time.monotonic_ns()
                until(lambda: history.successes(outside, "add", since=began) >= WRITES_IN_A_CUT)
                assert history.successes(inside, "add", since=began) == 0, "a minority took a write"
            healed = time.monotonic_ns()
            until(lambda: all(history.successes(*client, since=healed) for client in clients))
        network.await_links(pairs)
        checked = attempt("load", "check", "--json", cluster.file(f"cut-{number}.jsonl", history.lines()))
        assert checked.stdout, checked.stderr
        verdicts.append(json.loads(checked.stdout))
    wrong = [each for each in verdicts if each["verdict"] != "linearizable"]
    print(f"\n{len(wrong)} of {CUTS} cuts are not linearizable; {sum(each['operations'] for each in verdicts)} operations")
    assert verdicts and not wrong, json.dumps(wrong[:1], indent=1)


def test_a_rejected_leader_gives_no_stale_read(network: Network, tmp_path) -> None:
    with running_cluster(tmp_path, TWO_COORDINATORS + TABLES) as cluster:
        cut_repeatedly(cluster, network, lambda status: ({status["shards"][0]["leader"], "c1"}, "c1", "c2"))


def test_a_rejected_region_gives_no_stale_read_of_a_strong_table(network: Network, tmp_path) -> None:
    def leading_region(status: dict[str, Any]) -> tuple[set[str], str, str]:
        [leader] = [shard["leader"] for shard in status["shards"] if shard["region"] == "strong-quorum"]
        region = leader.removesuffix("-q")
        return {leader, f"{region}-n1", f"{region}-c1"}, f"{region}-c1", "e2-c1" if region == "e1" else "e1-c1"

    topology = (ROOT / "Cluster/topologies/global-strong.yaml").read_text().replace("shards: 3", "shards: 1")
    with running_cluster(tmp_path, topology) as cluster:
        session = boto3.Session("local", "local")
        regions = cluster.description["regions"]
        clients = [session.client("dynamodb", region["name"], endpoint_url=region["endpoint"]) for region in regions]
        clients[0].create_table(
            TableName="small", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
        replicas = [{"Create": {"RegionName": region["name"]}} for region in regions[1:]]
        clients[0].update_table(TableName="small", MultiRegionConsistency="STRONG", ReplicaUpdates=replicas)
        for client in clients:
            eventually(lambda: client.list_tables()["TableNames"], ["small"])
            eventually(lambda: client.describe_table(TableName="small")["Table"]["TableStatus"], "ACTIVE")
        cut_repeatedly(cluster, network, leading_region)


def bytes_until_calm(network: Network, limit: int) -> int:
    """Stops counting beyond the limit."""
    first = last = network.narrowed_bytes()
    while last - first <= limit:
        time.sleep(1)
        before, last = last, network.narrowed_bytes()
        if last - before < CALM_BYTES_PER_SECOND_MAX:
            break
    return last - first


FLOODS = {
    "puts": lambda: [large_put(number) for number in range(64)],
    "batch_reads": lambda: [large_batch(BATCH_ITEMS)] * 128,
}


@pytest.mark.parametrize("kind", FLOODS)
def test_a_flood_on_narrow_links_is_only_throttled(network: Network, tmp_path, kind: str) -> None:
    small_puts = [request("PutItem", TableName="small", Item=key(number)) for number in range(8)]
    with running_cluster(tmp_path, (ROOT / "Cluster/topologies/bare.yaml").read_text() + TABLES) as cluster:
        address = cluster.description["regions"][0]["coordinators"][0]["address"]
        fill(address, BATCH_ITEMS)
        terms_before = term_sum(cluster)
        network.attach(cluster.description)
        with network.narrowed(LINK_BYTES_PER_SECOND):
            with flooding(address, small_puts, pause=0.05) as small, flooding(address, FLOODS[kind]()) as large:
                time.sleep(FLOOD_SECONDS)
            flood_bytes = network.narrowed_bytes()
            # A majority commits, so the third replica may still lack every acknowledged put.
            owed_bytes = large.outcomes()[OK] * ITEM_BYTES if kind == "puts" else 0
            late_bytes = bytes_until_calm(network, LATE_BYTES_MAX + owed_bytes)
        new_terms = term_sum(cluster) - terms_before
    print(f"\nlarge {kind}: {large}\nsmall puts: {small}\n{new_terms} new terms")
    print(f"the nodes sent {flood_bytes >> 20} MiB, and {late_bytes >> 20} MiB after the last answer")
    assert flood_bytes > LINK_BYTES_PER_SECOND, "the flood did not use the narrow links"
    assert new_terms == 0
    assert set(large.outcomes()) - {THROTTLED} == {OK}
    assert set(small.outcomes()) - {THROTTLED} == {OK}
    assert late_bytes <= LATE_BYTES_MAX + owed_bytes

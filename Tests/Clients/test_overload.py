"""At five times its peak, the cluster only throttles, keeps its leaders, and stays within its memory."""

import json
import os
import time
from datetime import datetime
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from cluster_measures import peak_bytes, processor_seconds, term_sum
from clusters import ROOT, LocalCluster, gantry, running_cluster
from floods import ITEM_BYTES, OK, TABLES, THROTTLED, flooding, key, request

MIB = 1 << 20
# Its budgets for bodies that arrive and for answers that wait, and the program itself.
COORDINATOR_BYTES_MAX = (512 + 256 + 256) * MIB
# The default of memoryBytesMax, and what the manual tells users to add.
NODE_BYTES_MAX = (1024 + 112) * MIB

FACTOR = 5
FLOOD_SECONDS = int(os.environ.get("GANTRY_FLOOD_SECONDS", "10"))
PEAK_TRIAL_MS = FLOOD_SECONDS * 150
# The generator has one thread, and shares the machine with the cluster. It cannot keep a rate that costs it more.
GENERATOR_CORES_MAX = 0.5
# The cluster is calm when it uses less than this share of one core for a whole look.
CALM_CORES_MAX = 0.2
CALM_LOOK_SECONDS = 0.25
CALM_PATIENCE_SECONDS = 10


class Workload(NamedTuple):
    name: str
    settings: dict[str, int]
    peak_clients: tuple[int, ...]
    narrow_mbit: int


LARGE_ITEMS = {"records": 100, "fieldBytes": ITEM_BYTES}
WORKLOADS = {
    "small_puts": Workload("put", {"records": 100_000}, (16, 128, 1_000), 10),
    "small_gets": Workload("get", {"records": 1_000}, (16, 128, 1_000), 10),
    "large_puts": Workload("put", LARGE_ITEMS, (4, 16, 128), 100),
    "large_gets": Workload("get", LARGE_ITEMS, (4, 32, 400), 100),
    "large_transactions": Workload("transact-put", {"puts": 2, "fieldBytes": ITEM_BYTES}, (4, 16, 128), 100),
}


def load(cluster: LocalCluster, workload: Workload, *options: object) -> dict[str, Any]:
    settings = [f"--set={name}={value}" for name, value in (workload.settings | {"table": "flooded"}).items()]
    endpoint = cluster.description["regions"][0]["endpoint"]
    return json.loads(gantry("load", "--endpoint", endpoint, "--workload", workload.name, *settings, *options, "--json", "-"))


def measure(cluster: LocalCluster, workload: Workload, seed: int, *pace: object) -> dict[str, Any]:
    """A seed of its own keeps a run from repeating the tokens of earlier transactions."""
    return load(cluster, workload, "--no-prepare", "--no-explain", "--retries", 0, "--timeout", "30s", "--seed", seed, *pace)


def seconds_to_last_answer(report: dict[str, Any]) -> float:
    return report["seconds"][-1]["atSeconds"]


def successes_per_second(report: dict[str, Any]) -> float:
    return (report["total"]["count"] - report["total"]["errors"]) / seconds_to_last_answer(report)


def find_peak(cluster: LocalCluster, workload: Workload) -> dict[str, Any]:
    """The report of the best closed loop."""
    duration = f"{PEAK_TRIAL_MS}ms"
    trials = [measure(cluster, workload, clients, "--clients", clients, "--duration", duration) for clients in workload.peak_clients]
    return max(trials, key=successes_per_second)


def flood_pace(workload: Workload, peak: dict[str, Any]) -> list[object]:
    """A multiple of the peak's rate if the generator can keep it. Otherwise a multiple of the most clients that were tried."""
    clients: list[object] = ["--clients", FACTOR * max(workload.peak_clients)]
    rate = round(FACTOR * successes_per_second(peak))
    cores = rate * peak["cpuMicrosecondsPerOperation"] / 1e6
    return [*clients, "--rate", rate] if cores <= GENERATOR_CORES_MAX else clients


def time_until_calm(cluster: LocalCluster, since: float) -> str:
    while (waited := time.time() - since) < CALM_PATIENCE_SECONDS:
        before = processor_seconds(cluster)
        time.sleep(CALM_LOOK_SECONDS)
        if processor_seconds(cluster) - before < CALM_CORES_MAX * CALM_LOOK_SECONDS:
            return f"{waited:.1f} s"
    return f"more than {CALM_PATIENCE_SECONDS} s"


@pytest.mark.long
@pytest.mark.parametrize("kind", WORKLOADS)
@pytest.mark.parametrize("links", ["fast", "narrow"])
def test_five_times_the_peak_is_only_throttled(tmp_path: Path, kind: str, links: str) -> None:
    """Narrow links lower the peak, so that a small machine can offer five times its rate."""
    workload = WORKLOADS[kind]
    puts = [request("PutItem", TableName="small", Item=key(number)) for number in range(2)]
    gets = [request("GetItem", TableName="small", Key=key(number), ConsistentRead=True) for number in range(2)]
    with running_cluster(tmp_path, (ROOT / "Cluster/topologies/bare.yaml").read_text() + TABLES) as cluster:
        region = cluster.description["regions"][0]
        [coordinator] = region["coordinators"]
        load(cluster, workload, "--prepare-only")
        if links == "narrow":
            processes = [each["name"] for each in [coordinator, *region["nodes"]]]
            cluster.text("cluster", "rate", *processes, "--mbit", str(workload.narrow_mbit))
        terms_before = term_sum(cluster)
        peak = find_peak(cluster, workload)
        pace = flood_pace(workload, peak)
        with flooding(coordinator["address"], puts + gets, pause=0.02) as other:
            flood = measure(cluster, workload, 1, *pace, "--duration", f"{FLOOD_SECONDS}s")
        calm = time_until_calm(cluster, datetime.fromisoformat(flood["startedAt"]).timestamp() + FLOOD_SECONDS)
        coordinator_bytes = peak_bytes(coordinator["pid"])
        node_bytes = [peak_bytes(node["pid"]) for node in region["nodes"]]
        new_terms = term_sum(cluster) - terms_before

    peak_rate = successes_per_second(peak)
    sent = flood["total"]["count"] / FLOOD_SECONDS
    errors = {error["type"]: error["count"] for error in flood["errors"]}
    print(f"\npeak: {peak_rate:.0f} a second with {peak['settings']['clients']} clients")
    print(f"offered: {sent:.0f} a second, {sent / peak_rate:.1f} times the peak, with", *pace)
    print(f"served: {successes_per_second(flood):.0f} a second; errors: {errors}")
    print(f"the other table: {other}")
    print(f"after the load: {seconds_to_last_answer(flood) - FLOOD_SECONDS:.1f} s until the last answer, {calm} until calm")
    print(f"memory: coordinator {coordinator_bytes // MIB} MiB, nodes {[each // MIB for each in node_bytes]} MiB")
    print(f"{new_terms} new terms")
    assert successes_per_second(flood) > 0
    assert errors or links == "fast", "the flood overloaded nothing: the generator needs more processor time or more clients"
    assert set(errors) <= {THROTTLED}
    assert set(other.outcomes()) == {OK}
    assert new_terms == 0
    assert coordinator_bytes < COORDINATOR_BYTES_MAX
    assert max(node_bytes) < NODE_BYTES_MAX

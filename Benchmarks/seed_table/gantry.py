"""Gantry with three nodes, six shards and one coordinator, driven by `gantry load`."""

import json
import math
import random
import time
import urllib.request
from collections import defaultdict
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from . import index_lag, rate_search, workload
from .processes import Failure, context_switches, cpu_seconds, progress, run, wait_until
from .results import Figures

TOPOLOGY = """regions:
  - {name: us-east-1, shards: 6, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}],
     coordinators: [{name: c1}]}
"""
STEADY_RATE = 800
MISSED_ASSERTION = 99
TRIAL_SECONDS = 5
# More connections would only lengthen a trial that misses anyway.
TRIAL_CLIENTS_MAX = 256
# A load that ends later than planned by this much has written after the markers.
LATE_SECONDS = 0.1
# A node flushes 5 s after its last write.
FLUSH_SECONDS = 6.5
# The share of one core below which the servers count as idle.
IDLE_SHARE = 0.1


@dataclass(frozen=True)
class Load:
    report: Any
    cpu_seconds: float


class Gantry:
    def __init__(
        self, stack: ExitStack, folder: Path, patients: int, binary: str, generator: str, variables: Sequence[str] = ()
    ) -> None:
        self.folder = folder
        self.patients = patients
        self.generator = generator
        data = folder / "data"
        topology = folder / "topology.yaml"
        topology.write_text(TOPOLOGY)
        # An interrupted start may leave a cluster behind, or none.
        stack.callback(lambda: data.exists() and run([binary, "cluster", "down", "--data", data], statuses=(0, 1)))
        up = [binary, "cluster", "up", "--topology", topology, "--port", 0, "--detach", "--data", data]
        run(["env", *variables, *up])
        region = json.loads((data / "cluster.json").read_text())["regions"][0]
        self.endpoint: str = region["endpoint"]
        self.admins: list[str] = [node["admin"].removeprefix("http://") for node in region["nodes"]]
        self.pids: list[int] = [process["pid"] for process in region["nodes"] + region["coordinators"]]
        self.load(workload.PUTS, "--prepare-only")
        index_lag.drain(self.endpoint)
        self.settle()

    def puts(self, seconds: int) -> Figures:
        return self.count(workload.PUTS, seconds)

    def steady(self, seconds: int) -> Figures:
        return self.count(workload.PUTS, seconds, "--rate", STEADY_RATE)

    def mix(self, seconds: int, rate_max: int) -> Figures:
        """Searches the rate. Counts and lag come from a run each at that rate, so that the probes are not counted."""
        found = rate_search.search(lambda rate: self.misses(rate, min(seconds, TRIAL_SECONDS)), rate_max)
        self.settle()
        rate = found.rate
        if not rate:
            return Figures(per_second=0, limit=found.limit)
        figures = self.count(workload.MIX, seconds, "--rate", rate)
        figures.per_second = rate
        figures.limit = found.limit
        with index_lag.probing(self.endpoint) as lags:
            self.measure(workload.MIX, seconds, "--rate", rate)
        figures.index_lag_p50_ms = lags[len(lags) // 2]
        figures.index_lag_p99_ms = lags[math.ceil(len(lags) * 0.99) - 1]
        index_lag.drain(self.endpoint)
        self.settle()
        return figures

    def misses(self, rate: int, seconds: int) -> list[str]:
        """The limits that the mix misses at this rate."""
        limits = [f"--assert={pattern.name}.p99<{pattern.p99_limit_ms}ms" for pattern in workload.MIX]
        pace = ["--rate", rate, "--clients-max", TRIAL_CLIENTS_MAX, "--warm-up=1s", f"--duration={seconds}s"]
        report = self.load(workload.MIX, "--no-prepare", *pace, *limits, "--assert=errors==0").report
        index_lag.drain(self.endpoint)
        missed = [assertion["text"] for assertion in report["assertions"] if not assertion["isHeld"]]
        progress(f"  {rate:,} a second: {'missed ' + ' '.join(missed) if missed else 'held'}")
        return missed

    def count(self, patterns: list[workload.Pattern], seconds: int, *pace: object) -> Figures:
        before = self.metrics()
        switches = context_switches(self.pids)
        cpu = cpu_seconds(self.pids)
        # The start is fixed, so that the markers follow the last operation and do not wait for the driver's exit.
        start = math.ceil(time.time() + 0.5)
        with index_lag.draining(self.endpoint, start + seconds) as draining:
            load = self.measure(patterns, seconds, "--start-at", start, *pace)
        elapsed = load.report["elapsedMs"] / 1000
        ended = datetime.fromisoformat(load.report["startedAt"].replace("Z", "+00:00")).timestamp() + elapsed
        drained = draining.result()
        if ended > start + seconds + LATE_SECONDS:
            drained = index_lag.drain(self.endpoint)
        drain = max(0.0, drained - ended)
        self.settle()
        operations = load.report["total"]["count"]
        figures = Figures.of(operations, elapsed + drain, cpu_seconds(self.pids) - cpu, load.cpu_seconds)
        figures.context_switches = (context_switches(self.pids) - switches) / operations
        after = self.metrics()

        def each(metric: str) -> float | None:
            return (after[metric] - before[metric]) / operations if metric in after else None

        figures.drain_ms = drain * 1000
        figures.log_entries = each("gantry_replica_applied_index")
        figures.syncs = each("gantry_journal_syncs_total")
        figures.frames = each("gantry_transport_frames_total")
        figures.turns = each("gantry_node_turns_total")
        if patterns is workload.MIX:
            figures.conflict_percent = 100 * load.report["total"]["refused"] / operations
        return figures

    def measure(self, patterns: list[workload.Pattern], seconds: int, *pace: object) -> Load:
        load = self.load(patterns, "--no-prepare", f"--duration={seconds}s", "--assert=errors==0", *pace)
        total = load.report["total"]
        # The last operations of an open loop may be due just before its end.
        if total["errors"] or total["unsent"] > total["count"] / 100 or total["empty"] or not total["count"]:
            raise Failure(
                f"of {total['count']} operations at Gantry, {total['errors']} failed, {total['unsent']} were never "
                f"sent and {total['empty']} found nothing: {load.report['errors']}"
            )
        return load

    def load(self, patterns: list[workload.Pattern], *options: object) -> Load:
        path = self.folder / "workload.yaml"
        path.write_text(workload.text(patterns, self.patients))
        # With the seed of an earlier turn, puts would write what is there already, and no index would change.
        target = ["--endpoint", self.endpoint, "--workload", path, "--seed", random.randrange(2**31)]
        command = [self.generator, "load", *target, "--clients", workload.CLIENTS, "--no-explain", "--json", "-"]
        finished = run([*command, *options], statuses=(0, MISSED_ASSERTION))
        return Load(json.loads(finished.output), finished.cpu_seconds)

    def settle(self) -> None:
        """Waits for the flush, and for the merges that follow it."""

        def is_idle() -> bool:
            before = cpu_seconds(self.pids)
            time.sleep(0.5)
            return cpu_seconds(self.pids) - before < 0.5 * IDLE_SHARE

        time.sleep(FLUSH_SECONDS - 0.5)
        wait_until("an empty index backlog", lambda: self.metrics()["gantry_index_backlog"] == 0, pause=0.5)
        wait_until("Gantry to come to rest", is_idle, pause=0)

    def metrics(self) -> dict[str, float]:
        """Sums over all nodes and labels. Three replicas apply each entry, and both ends count a frame."""
        shares = {"gantry_replica_applied_index": 3, "gantry_transport_frames_total": 2}
        sums: dict[str, float] = defaultdict(float)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for admin in self.admins:
            with opener.open(f"http://{admin}/metrics", timeout=30) as response:
                for line in response.read().decode().splitlines():
                    if line and not line.startswith("#"):
                        series, value = line.rsplit(" ", 1)
                        name = series.partition("{")[0]
                        sums[name] += float(value) / shares.get(name, 1)
        return dict(sums)

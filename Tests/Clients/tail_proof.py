"""The measurements of Benchmarks/tail. The reports stay in .build/tail."""

import contextlib
import itertools
import json
import shutil
import signal
import statistics
import subprocess
import sys
import time
from pathlib import Path

import tail_workloads
from clusters import BINARY, attempt, gantry, running_cluster

FOLDER = Path(".build/tail")
NODES = "nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]"
THREE = f"regions: [{{name: us-east-1, shards: 6, replication: 3, {NODES}}}]"
PUTS = ["--workload", "put", "--rate", 200]


class Site:
    def __init__(self, cluster):
        self.cluster = cluster
        self.endpoint = cluster.description["regions"][0]["endpoint"]

    def load(self, name, *options, during=lambda process: None):
        files = ["--json", FOLDER / f"{name}.json", "--html", FOLDER / f"{name}.html"]
        words = [BINARY, "load", "--endpoint", self.endpoint, *options, *files]
        with (FOLDER / f"{name}.txt").open("w") as log, subprocess.Popen(list(map(str, words)), stdout=log, stderr=log) as process:
            during(process)
        return json.loads(files[1].read_text())

    def do(self, line):
        self.cluster.text("cluster", *line.split())

    def spell(self, begin, seconds, end):
        """A fault in the middle of a load."""

        def during(_):
            time.sleep(3)
            self.do(begin)
            time.sleep(seconds)
            self.do(end)

        return during

    @contextlib.contextmanager
    def under(self, begin, end):
        self.do(begin)
        yield
        self.do(end)

    def leader(self):
        return self.cluster.run("cluster", "status")["shards"][1]["leader"]

    def workload(self, text):
        return ["--workload", self.cluster.file("workload.yaml", text)]


@contextlib.contextmanager
def site(name, topology=THREE):
    shutil.rmtree(FOLDER / name, ignore_errors=True)
    (FOLDER / name).mkdir(parents=True)
    with running_cluster((FOLDER / name).resolve(), f"nodeSettings: {{}}\n{topology}") as cluster:
        made = Site(cluster)
        gantry("load", "--endpoint", made.endpoint, "--workload", "put", "--prepare-only")
        yield made


def stop_generator(process):
    time.sleep(3)
    process.send_signal(signal.SIGSTOP)
    time.sleep(1)
    process.send_signal(signal.SIGCONT)


def causes():
    verdicts = []
    with site("causes", f"throttling: real\n{THREE}") as at:

        def tried(name, expected, *options, **more):
            tail = at.load(name, *(options or PUTS), "--duration", "8s", **more)["tail"]
            verdicts.append(tail["cause"] == expected)
            print(f"{'right' if verdicts[-1] else 'WRONG'} {name}: {tail['sentence']}", flush=True)

        tried("healthy", None)
        tried("stopped-generator", "generator", during=stop_generator)
        tried("hot-key", "throttling", *at.workload(tail_workloads.HOT_KEY[0]), "--rate", 300)
        tried("contended-item", "locks", *at.workload(tail_workloads.BOOKINGS), "--rate", 200)
        tried("paused-coordinator", "network", during=at.spell("pause c1", 0.5, "resume c1"))
        with at.under("errors add InternalServerError --operation PutItem --share 0.1", "errors heal"):
            tried("server-errors", "retries")
        with at.under("errors add delay --operation PutItem --share 0.03 --delay-ms 100", "errors heal"):
            tried("delayed-calls", "delay")
        with at.under("delay c1 n1,n2,n3 --ms 30", "heal"):
            tried("slow-links", "network")
        with at.under("delay n1 n2 n3 --ms 30", "heal"):
            tried("slow-followers", "followers")
        with at.under("disk n1,n2,n3 --sync-delay-ms 60", "disk n1,n2,n3 --whole"):
            tried("slow-disks", "disk")
        node = at.leader()
        tried("paused-leader", "leader", during=at.spell(f"pause {node}", 3, f"resume {node}"))
    print(f"causes: {sum(verdicts[1:])} of {len(verdicts) - 1} named first; the healthy run has {'none' if verdicts[0] else 'one'}")


def pairs():
    """Each run is in several pairs."""
    run = [*PUTS, "--duration", "12s"]
    with site("pairs") as at:
        equal = [f"equal-{number}" for number in range(7)]
        for name in equal:
            median = at.load(name, *run)["total"]["latency"]["p50Ms"]
        at.load("long-stall", *run, during=at.spell("pause c1", 3, "resume c1"))
        at.load("short-stall", *run, during=at.spell("pause c1", 1, "resume c1"))
        at.load("outage", *run, during=at.spell("errors add InternalServerError", 1, "errors heal"))
        with at.under(f"errors add delay --delay-ms {max(1, round(median))}", "errors heal"):
            at.load("doubled", *run)
    planted = itertools.product(equal[:5], ["long-stall", "short-stall", "outage", "doubled"])
    for title, chosen in ("equal", itertools.permutations(equal, 2)), ("planted", planted):
        answers = [gantry("load", "compare", *(FOLDER / f"{name}.json" for name in pair), "--json") for pair in chosen]
        outcomes = [json.loads(answer)["outcome"] for answer in answers]
        print(f"{len(outcomes)} {title} pairs:", {each: outcomes.count(each) for each in sorted(set(outcomes))}, flush=True)
    attempt("load", "compare", FOLDER / "equal-0.json", FOLDER / "long-stall.json", "--html", FOLDER / "compared.html")


def forecasts():
    for name in "HOT_KEY", "HOT_STATUS", "LARGE_ITEMS":
        workload, rate = getattr(tail_workloads, name)
        with site("forecasts", f"throttling: real\n{THREE}") as at:
            search = ["--find-rate", "--rate", rate * 0.7, "--assert", "errors==0", "--duration", "4s"]
            found = at.load(name.lower(), *at.workload(workload), *search)
        print(f"{name}: foretold {found['amazon']['ratePerSecond']:.0f}, found {found['rateSearch']['ratePerSecond']}", flush=True)


def cost():
    """Many short pairs in changing order, because the machine's speed drifts by more than the cost."""
    with site("cost") as at:
        for workload in "put", "get":
            options = ["--workload", workload, "--clients", 64, "--duration", "2s"]
            ratios = []
            for number in range(24):
                order = [(), ("--no-explain",)][:: 1 if number % 2 else -1]
                rates = {more: at.load("cost", *options, *more)["total"]["perSecond"] for more in order}
                ratios.append(rates[()] / rates[("--no-explain",)])
            low, median, high = statistics.quantiles(ratios)
            print(f"{workload}: explained loads have {median:.3f} of the throughput; quartiles {low:.3f} and {high:.3f}")


def work():
    """The processor time of one timed operation, in the generator and the cluster. It varies far less than a throughput."""
    with site("work") as at:
        pids = [process["pid"] for process in at.cluster.run("cluster", "status")["processes"]]

        def cluster_us():
            return sum(int(stat.read_text().split()[0]) for pid in pids for stat in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1000

        def spent_us(*more):
            before = cluster_us()
            report = at.load("work", "--workload", "get", "--no-prepare", "--rate", 500, "--duration", "3s", *more)
            return (cluster_us() - before) / report["total"]["count"] + report["cpuMicrosecondsPerOperation"]

        at.load("work", "--workload", "get", "--operations", 10)
        low, median, high = statistics.quantiles(spent_us() - spent_us("--no-explain") for _ in range(9))
        print(f"a timed get takes {median:.0f} µs more; quartiles {low:.0f} and {high:.0f}")


if __name__ == "__main__":
    parts = {part.__name__: part for part in (causes, pairs, forecasts, cost, work)}
    if not set(sys.argv[1:]) <= set(parts):
        sys.exit(f"the parts are: {', '.join(parts)}")
    for part in sys.argv[1:] or parts:
        parts[part]()

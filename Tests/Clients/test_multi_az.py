"""PostgreSQL under Patroni and etcd. GANTRY_FAILOVERS=N adds the long tests, with N kills and cuts of the primary."""

import json
import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import pairwise
from pathlib import Path

import pytest
from clusters import BINARY, ROOT
from test_tls import MIRROR, SMALL, TLS, Cluster, run, started
from waiting import eventually, until

TOPOLOGY = SMALL + MIRROR.replace("postgres, standby: standby", "pg, failover: automatic")
MEMBERS = ["pg1", "pg2", "pg3", "etcd1", "etcd2", "etcd3"]
FAILOVERS = int(os.environ.get("GANTRY_FAILOVERS", "0"))
long = pytest.mark.skipif(not FAILOVERS, reason="takes minutes; set GANTRY_FAILOVERS")


def sql(cluster: Cluster, query: str, url: str = "writeUrl") -> str:
    return run("psql", "-XAtc", query, cluster.first["failover"][url]).stdout.strip()


def roles(cluster: Cluster) -> dict[str, str]:
    processes = json.loads(cluster.do("cluster status --json"))["processes"]
    return {process["postgresRole"]: process["name"] for process in processes if process["postgresRole"]}


def settled(cluster: Cluster) -> dict[str, str]:
    return until(lambda: roles(cluster), 180, lambda found: len(found) == 3)


def await_successor(cluster: Cluster, former: str) -> None:
    until(lambda: time.sleep(1) or roles(cluster).get("primary", former) != former)


def cut(cluster: Cluster, *names: str) -> None:
    cluster.do(f"cluster partition {','.join(names)} {','.join(name for name in MEMBERS if name not in names)}")


def working_in(folder: Path) -> list[str]:
    found = []
    for link in Path("/proc").glob("[0-9]*/cwd"):
        with suppress(OSError):
            found += [link.parent.name] if str(link.readlink()).startswith(str(folder)) else []
    return found


def check_mirror(cluster: Cluster, key: str) -> None:
    cluster.client().put_item(TableName="notes", Item={"id": {"S": key}})
    until(lambda: sql(cluster, f"select 1 from gantry_mirror i where i::text like '%{key}%'", "readUrl"))
    place = ["--endpoint", cluster.endpoint, "--postgres", cluster.first["failover"]["writeUrl"]]
    trust = {"AWS_CA_BUNDLE": cluster.bundle} if cluster.endpoint.startswith("https") else {}
    verdict = run(BINARY, "sink", "verify", "--table=notes", *place, **trust)
    assert verdict.returncode == 0, verdict.stdout + verdict.stderr


@contextmanager
def writing(cluster: Cluster) -> Iterator[dict[str, float]]:
    """Commits rows one by one. Yields the time of each acknowledgement, by the row's id."""
    acknowledged: dict[str, float] = {}
    done = threading.Event()
    command = ["psql", "-XAtq", "-vON_ERROR_STOP=1", cluster.first["failover"]["writeUrl"]]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL, "bufsize": 0}

    def write() -> None:
        while not done.wait(0.2):
            with suppress(BrokenPipeError), subprocess.Popen(command, **pipes) as psql:
                while not done.wait(0.02):
                    key = str(time.monotonic_ns())
                    psql.stdin.write(f"insert into commits values ({key});\n\\echo done\n".encode())
                    if not psql.stdout.readline():
                        break
                    acknowledged[key] = time.monotonic()

    assert sql(cluster, "create table commits (id bigint primary key)") == "CREATE TABLE"
    threading.Thread(target=write, daemon=True).start()
    try:
        await_commits(acknowledged)
        yield acknowledged
    finally:
        done.set()


def await_commits(acknowledged: dict[str, float]) -> None:
    goal = len(acknowledged) + 20
    until(lambda: len(acknowledged) >= goal)


def lost(cluster: Cluster, acknowledged: dict[str, float]) -> set[str]:
    return set(acknowledged) - set(until(lambda: sql(cluster, "select id from commits")).split())


def check_protection(cluster: Cluster) -> None:
    group = cluster.first["failover"]
    curl = ["curl", "-sf", "--cacert", cluster.data / "pg1/authority.pem"]
    for address in [group["servers"][0]["patroni"], group["etcd"][0]["address"]]:
        page = f"https://{address}/health"
        assert run(*curl, page).returncode != 0
        until(lambda page=page: run(*curl, "--cert", cluster.data / "pg1/member.pem", page).returncode == 0)
    assert "no encryption" in run("psql", "-wc", "select 1", group["writeUrl"] + "&sslmode=disable").stderr
    assert "no password" in run("psql", "-wc", "select 1", group["writeUrl"] + "&user=postgres").stderr


@pytest.mark.long
def test_commits_wait_for_a_replica_and_the_sink_follows_the_primary(tmp_path: Path) -> None:
    with ThreadPoolExecutor() as pool, started(tmp_path, TOPOLOGY + TLS) as cluster:
        assert all(cluster.first["failover"][url] in cluster.report for url in ["writeUrl", "readUrl"])
        assert sql(cluster, "select pg_is_in_recovery()", "readUrl") == "t"
        check_protection(cluster)

        before = settled(cluster)
        cluster.do(f"cluster isolate --from {before['primary']} --to {before['synchronous']},{before['replica']}")
        commit = pool.submit(sql, cluster, "create table held as select 7")
        until(lambda: sql(cluster, "select 1 from pg_stat_activity where wait_event = 'SyncRep' and query ~ 'held'"))
        assert sql(cluster, "select to_regclass('held') is null", "readUrl") == "t"
        assert not commit.done()
        cluster.do("cluster heal")
        assert commit.result(120) == "SELECT 1"

        primary = settled(cluster)["primary"]
        cluster.do(f"cluster stop {primary}")
        assert not working_in(cluster.data / primary)
        eventually(lambda: sql(cluster, "table held"), "7")
        check_mirror(cluster, "moved")
    assert not working_in(cluster.data)


@pytest.mark.parametrize(
    "keys, message",
    [
        ("failover: automatic", "apt-get install patroni"),
        ("failover: automatic, standby: other", "has its own replicas"),
        ("synchronous: true", "needs 'failover: automatic'"),
    ],
)
def test_refusals_say_what_to_do(tmp_path: Path, keys: str, message: str) -> None:
    topology = tmp_path / "topology.yaml"
    topology.write_text(TOPOLOGY.replace("failover: automatic", keys))
    up = run(BINARY, "cluster", "up", "--topology", topology, "--data", tmp_path / "data", "--detach", PATH="/none")
    assert up.returncode == 1 and message in up.stderr


@long
def test_kills_and_cuts_lose_no_commit(tmp_path: Path) -> None:
    with started(tmp_path, TOPOLOGY) as cluster, writing(cluster) as acknowledged:
        for turn in range(FAILOVERS):
            primary, first = settled(cluster)["primary"], len(acknowledged) - 1
            fault = ["kill", "cut", "kill", "cut with etcd"][turn % 4]
            if fault == "kill":
                cluster.do(f"cluster kill {primary}")
            else:
                cut(cluster, primary, *([] if fault == "cut" else [primary.replace("pg", "etcd")]))
            await_successor(cluster, primary)
            await_commits(acknowledged)
            cluster.do(f"cluster start {primary}" if fault == "kill" else "cluster heal")
            gap = max(later - earlier for earlier, later in pairwise(list(acknowledged.values())[first:]))
            print(f"{fault}: no commit for {gap:.1f} s; {len(acknowledged)} acknowledged so far")
            assert not lost(cluster, acknowledged)
        settled(cluster)
        check_mirror(cluster, "last")


@long
def test_a_cut_loses_asynchronous_commits(tmp_path: Path) -> None:
    topology = TOPOLOGY.replace("automatic", "automatic, synchronous: false")
    with started(tmp_path, topology) as cluster, writing(cluster) as acknowledged:
        primary = settled(cluster)["primary"]
        cut(cluster, primary)
        await_successor(cluster, primary)
        assert lost(cluster, acknowledged)


@long
def test_the_built_in_topology_survives_its_keepers_and_its_supervisor(tmp_path: Path) -> None:
    with started(tmp_path, (ROOT / "Cluster/topologies/multi-az.yaml").read_text()) as cluster:
        assert re.search(r"is_replica.*\| t\n.*The revenue cycle.*Revenue by month", cluster.report, re.DOTALL)
        sql(cluster, "create table kept as select 7")
        primary = settled(cluster)["primary"]
        cluster.do(f"cluster pause {primary}")
        await_successor(cluster, primary)
        cluster.do(f"cluster resume {primary}")
        assert settled(cluster)["primary"] != primary

        servers = cluster.first["failover"]["servers"]
        os.kill(servers[0]["pid"], signal.SIGKILL)
        eventually(lambda: working_in(cluster.data / "pg1"), [])
        os.kill(json.loads((cluster.data / "cluster.json").read_text())["supervisor"]["pid"], signal.SIGKILL)
        until(lambda: "supervisor is gone" in cluster.do("cluster status"))
        cluster.do("cluster kill etcd1")
        cluster.do("cluster start pg1")
        cluster.do("cluster pause pg3")
        os.kill(servers[1]["pid"], signal.SIGKILL)
        cluster.do("cluster down")
        eventually(lambda: working_in(cluster.data), [])

        cluster = Cluster(cluster.data, cluster.do("cluster up --port=0 --detach"))
        assert sql(cluster, "table kept") == "7"

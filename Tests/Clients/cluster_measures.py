"""What a load costs a running cluster: elections, memory and processor time."""

import os
from pathlib import Path
from typing import Any

from clusters import LocalCluster
from waiting import until


def healthy_status(cluster: LocalCluster) -> dict[str, Any]:
    until(lambda: cluster.attempt("cluster", "status", "--expect-healthy").returncode == 0)
    return cluster.run("cluster", "status")


def term_sum(cluster: LocalCluster) -> int:
    """It grows with each election in any group."""
    status = healthy_status(cluster)
    return sum(group["term"] for group in [status["metadata"], *status["shards"]])


def peak_bytes(pid: int) -> int:
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) << 10


def processor_seconds(cluster: LocalCluster) -> float:
    """Of the first region's nodes and coordinators together."""
    region = cluster.description["regions"][0]
    lines = [Path(f"/proc/{process['pid']}/stat").read_text() for process in region["nodes"] + region["coordinators"]]
    return sum(int(ticks) for line in lines for ticks in line.rpartition(")")[2].split()[11:13]) / os.sysconf("SC_CLK_TCK")

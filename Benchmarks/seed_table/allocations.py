"""Counts the allocations of nodes and coordinator. The counter slows them, so this case has a cluster of its own."""

import sys
from contextlib import ExitStack
from pathlib import Path

from . import index_lag, workload
from .gantry import Gantry
from .processes import run
from .results import Figures
from .workload import Pattern

LOAD_SECONDS = 3
# The transactions of 64 clients often meet in a small table.
CONFLICT_PERCENT_MAX = 30


def count(stack: ExitStack, folder: Path, patients: int, binary: str, generator: str) -> Figures:
    library = folder / "count_allocations.so"
    source = Path(__file__).with_name("count_allocations.c")
    run(["clang", "-O2", "-Wall", "-Werror", "-shared", "-fPIC", source, "-o", library])
    counts = folder / "counts"
    counts.mkdir()
    variables = [f"LD_PRELOAD={library}", f"ALLOCATION_COUNTS={counts}"]
    gantry = Gantry(stack, folder, patients, binary, generator, variables)

    def so_far() -> int:
        return sum(int.from_bytes((counts / str(pid)).read_bytes(), sys.byteorder) for pid in gantry.pids)

    def each(pattern: Pattern) -> float:
        before = so_far()
        total = gantry.measure([pattern], LOAD_SECONDS).report["total"]
        if pattern.request != workload.GET:
            index_lag.drain(gantry.endpoint)
        gantry.settle()
        # A refusal is cheap, so it must not count as an operation.
        return float((so_far() - before) / (total["count"] - total["refused"]))

    return Figures(
        get_allocations=each(Pattern("get", 100, 10, workload.GET)),
        put_allocations=each(Pattern("put", 100, 10, workload.PUT)),
        update_allocations=each(Pattern("update", 100, 10, workload.UPDATE)),
        transaction_allocations=each(Pattern("transaction", 100, 100, workload.TRANSACTION, CONFLICT_PERCENT_MAX)),
    )

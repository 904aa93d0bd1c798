"""Starts the systems, lets them take turns, and prints the result."""

import argparse
import json
import signal
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Protocol

from . import allocations, results
from .gantry import Gantry
from .options import parse
from .postgresql import PostgreSQL
from .processes import Failure, progress
from .results import Figures, Turn
from .workload import ORDERS

STOP_SIGNALS = [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]


class System(Protocol):
    def puts(self, seconds: int) -> Figures: ...


def start(name: str, stack: ExitStack, folder: Path, options: argparse.Namespace) -> System:
    progress(f"starting {name} with {options.items:,} items")
    folder.mkdir(mode=0o700)
    patients = options.items // ORDERS
    if name == "postgresql":
        return PostgreSQL(stack, folder, patients)
    if name == "mongodb":
        # Only this system needs pymongo.
        from .mongodb import MongoDB

        return MongoDB(stack, folder, patients, options.mongodb)
    return Gantry(stack, folder, patients, options.earlier if name == "earlier" else options.gantry, options.gantry)


def take_turn(case: str, system: System, options: argparse.Namespace) -> Figures:
    if case == "puts":
        return system.puts(options.seconds)
    assert isinstance(system, Gantry)
    return system.steady(options.seconds) if case == "steady" else system.mix(options.seconds, options.rate_max)


def compare(stack: ExitStack, folder: Path, names: list[str], options: argparse.Namespace) -> list[Turn]:
    cases = [case for case in options.cases if case != "allocations"]
    systems = {name: start(name, stack, folder / name, options) for name in names if cases}
    turns = []
    for case in cases:
        for place in range(options.rounds):
            # The order alternates, so that a drift of the machine favours no system.
            for name in reversed(names) if place % 2 else names:
                if case == "puts" or isinstance(systems[name], Gantry):
                    progress(f"{case}, round {place + 1} of {options.rounds}: {name}")
                    figures = take_turn(case, systems[name], options)
                    progress(f"  {figures.per_second:,.0f} a second, {figures.cpu_us or 0:,.0f} µs each")
                    turns.append(Turn(case, name, figures))
    return turns


def count_allocations(name: str, stack: ExitStack, folder: Path, options: argparse.Namespace) -> Turn:
    progress(f"allocations: {name}")
    folder.mkdir(mode=0o700)
    binary = options.earlier if name == "earlier" else options.gantry
    return Turn("allocations", name, allocations.count(stack, folder, options.items // ORDERS, binary, options.gantry))


def measure(stack: ExitStack, options: argparse.Namespace) -> list[Turn]:
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="seed-table-", dir="/var/tmp")))
    # PostgreSQL may run as another user.
    folder.chmod(0o711)
    names = options.systems + (["earlier"] if options.earlier else [])
    servers = stack.enter_context(ExitStack())
    turns = compare(servers, folder, names, options)
    for name in names:
        if "allocations" in options.cases and name in ("gantry", "earlier"):
            servers.close()
            turns.append(count_allocations(name, servers, folder / f"{name}-counted", options))
    return turns


def main() -> None:
    options = parse()
    for number in STOP_SIGNALS:
        signal.signal(number, signal.default_int_handler)
    with ExitStack() as stack:
        try:
            turns = measure(stack, options)
        finally:
            # A second Ctrl-C must not leave servers behind.
            for number in STOP_SIGNALS:
                signal.signal(number, lambda *_: None)
    if options.json:
        settings = {"items": options.items, "seconds": options.seconds, "rounds": options.rounds}
        print(json.dumps({**settings, "turns": [results.members(turn) for turn in turns]}, indent=2))
        return
    print(f"{options.items:,} items; medians and ranges of {options.rounds} × {options.seconds} s.")
    print("Processor times and counts are for one operation. Index lag is probed through the API.")
    for case in dict.fromkeys(turn.case for turn in turns):
        print("\n" + results.table(case, turns))


try:
    main()
except (Failure, OSError) as error:
    sys.exit(f"Benchmarks/seed-table: {error}")
except KeyboardInterrupt:
    sys.exit(130)

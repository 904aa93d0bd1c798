"""The command line."""

import argparse
import shutil
from collections.abc import Callable

from .workload import BATCH_SIZE, ORDERS

CASES = ["puts", "steady", "mix", "allocations"]
SYSTEMS = ["gantry", "postgresql", "mongodb"]


def some_of(known: list[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        names = text.split(",")
        if not set(names) <= set(known):
            raise argparse.ArgumentTypeError(f"choose some of {','.join(known)}")
        return [name for name in known if name in names]

    return parse


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError("give a whole number above 0")
    return int(text)


def program(text: str) -> str:
    if shutil.which(text) is None:
        raise argparse.ArgumentTypeError(f"{text} is no program; a relative path begins at the project's folder")
    return text


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="Benchmarks/seed-table",
        description="Measures a table with two full indexes and a stream. GANTRY_BINARY names another build.",
        allow_abbrev=False,
    )
    add = parser.add_argument
    add("--gantry", type=program, required=True, help=argparse.SUPPRESS)
    add("--mongodb", default="mongod", help=argparse.SUPPRESS)
    add("--earlier", type=program, metavar="BINARY", help="also measure this release of Gantry, in turns")
    add("--cases", type=some_of(CASES), default=CASES, metavar="LIST", help=f"default: {','.join(CASES)}")
    add(
        "--systems",
        type=some_of(SYSTEMS),
        default=["gantry"],
        metavar="LIST",
        help="some of gantry,postgresql,mongodb (default: gantry); the peers run only puts",
    )
    add("--items", type=positive, default=30_000, metavar="N", help="items of about 450 bytes (default: 30000)")
    add("--seconds", type=positive, default=15, metavar="N", help="length of a turn (default: 15)")
    add("--rounds", type=positive, default=3, metavar="N", help="turns of each system in each case (default: 3)")
    add("--rate-max", type=positive, default=100_000, metavar="N", help="the highest rate that the mix may try")
    add("--json", action="store_true", help="print every turn as JSON instead of the tables")
    options = parser.parse_args()
    if options.items % ORDERS or options.items < BATCH_SIZE * ORDERS:
        parser.error(f"--items must be a multiple of {ORDERS}, and at least {BATCH_SIZE * ORDERS}")
    if "puts" not in options.cases and options.systems != ["gantry"]:
        parser.error("PostgreSQL and MongoDB run only the case puts; add it to --cases, or leave them out of --systems")
    return options

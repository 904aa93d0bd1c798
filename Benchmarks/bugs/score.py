"""Explores bugs of real packages and their fixes, and prints the score of each set."""

import argparse
import sys
from collections import Counter, defaultdict
from enum import Enum

from catalog import Bug, all_bugs
from exploration import REPORTS, Exploration, explore


class Outcome(Enum):
    FOUND = "found"
    MISSED = "MISSED"
    CLEAR = "fix not blamed"
    BLAMED = "FIX BLAMED"
    INVALID = "NOT EXPLORED"


def judge(bug: Bug, version: str, exploration: Exploration) -> Outcome:
    if any(map(bug.is_described_by, exploration.findings)):
        return Outcome.FOUND if version == bug.broken else Outcome.BLAMED
    if exploration.obstacle:
        return Outcome.INVALID
    return Outcome.MISSED if version == bug.broken else Outcome.CLEAR


def try_version(bug: Bug, version: str, is_quick: bool) -> Outcome:
    print(f"{bug.name} {version}: ", end="", flush=True)
    # Throttling fits every call, so a fix that is immune to the bug's failures still has a case.
    options = ["--failures", ",".join(sorted({*bug.failures, "throttled"} - {"none"}))] if is_quick else []
    exploration = explore(bug, version, options)
    outcome = judge(bug, version, exploration)
    print(outcome.value)
    for finding in exploration.findings:
        print(f"  {'this bug' if bug.is_described_by(finding) else 'another finding'}: {finding}")
    for suspicion in exploration.suspicions:
        print(f"  suspicion: {suspicion}")
    if exploration.obstacle:
        print(f"  {exploration.obstacle}")
    return outcome


def score(bugs: list[Bug], is_quick: bool) -> bool:
    """Returns whether every version could be explored."""
    sets: defaultdict[str, Counter[Outcome]] = defaultdict(Counter)
    for bug in bugs:
        for version in filter(None, [bug.broken, bug.fixed]):
            sets[bug.set_name][try_version(bug, version, is_quick)] += 1
    print(f"\nThe reports are in {REPORTS}.")
    for name, counts in sets.items():
        total = sum(bug.set_name == name for bug in bugs)
        print(
            f"{name}{' (--quick)' if is_quick else ''}: {counts[Outcome.FOUND]} of {total} bugs found, "
            f"{counts[Outcome.BLAMED]} of {counts[Outcome.BLAMED] + counts[Outcome.CLEAR]} fixes blamed, "
            f"{counts[Outcome.INVALID]} versions not explored"
        )
    return not any(counts[Outcome.INVALID] for counts in sets.values())


def main() -> None:
    parser = argparse.ArgumentParser(
        prog="Benchmarks/bugs/run", description=__doc__, epilog="Example: Benchmarks/bugs/run --quick boto-2214"
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help="bugs or sets; default: all")
    parser.add_argument("--list", action="store_true", help="only describe the bugs")
    parser.add_argument("--quick", action="store_true", help="leave out failures that a bug does not need")
    options = parser.parse_args()
    names = set(options.names)
    bugs = [bug for bug in all_bugs() if not names or names & {bug.name, bug.set_name}]
    if unknown := names - {name for bug in bugs for name in (bug.name, bug.set_name)}:
        parser.error(f"there is no bug or set '{min(unknown)}'; --list shows them")
    if options.list:
        for bug in bugs:
            print(f"{bug.name} ({bug.set_name}): {bug.package} {bug.broken}, fix: {bug.fixed or 'none'}")
            print(f"  {bug.summary}\n  {bug.report or 'no public report'}")
    elif not score(bugs, options.quick):
        sys.exit(1)


if __name__ == "__main__":
    main()

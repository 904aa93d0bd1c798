"""Runs drills, or a quiet cluster, under a real Prometheus, and compares the alerts with those expected."""

import argparse
import json
import os
import pathlib
import signal
import sys

from .expected import DRILLS, QUIET, Expected
from .prometheus import ROOT, SHIPPED_INTERVAL_S
from .recording import DRILL_INTERVAL_S, record_drill, record_quiet
from .replay import fired

EPILOG: str = """\
Exit status: 0 if every alert was as expected, 99 if one was missing or wrong, 1 if a drill could not be recorded.

Examples:
  deploy/check-alerts leader-kill slow-disk
  deploy/check-alerts --earlier-release old/gantry --recordings recordings
  deploy/check-alerts --quiet 60
"""
AROUND_A_COMMAND: set[str] = {"throttling", "lost-answers"}


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "deploy/check-alerts", description=__doc__, epilog=EPILOG, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("drills", nargs="*", metavar="DRILL", help="built-in drills, or copies with the same name; default: all")
    add("--quiet", type=int, metavar="MINUTES", help="watch a cluster without faults instead")
    add(
        "--binary",
        default=os.environ.get("GANTRY_BINARY", str(ROOT / ".build/release/gantry")),
        metavar="FILE",
        help="default: GANTRY_BINARY, or the release build",
    )
    add(
        "--earlier-release",
        metavar="FILE",
        help="the binary that release-upgrade needs; without it that drill is skipped",
    )
    add(
        "--recordings",
        type=pathlib.Path,
        metavar="DIR",
        help="keep recordings here, and use those that are here already",
    )
    chosen = parser.parse_args()
    if unknown := [drill for drill in chosen.drills if pathlib.Path(drill).stem not in DRILLS]:
        parser.error(f"no alerts are listed for {', '.join(unknown)}; the drills are: {', '.join(DRILLS)}")
    if chosen.quiet is not None and (chosen.drills or chosen.quiet < 1):
        parser.error("--quiet takes at least 1 minute, and no drills")
    return chosen


def recording(name: str, drill: str, chosen: argparse.Namespace) -> dict:
    kept = chosen.recordings / f"{name}.json" if chosen.recordings else None
    if kept and kept.exists():
        return json.loads(kept.read_text())
    print(f"recording {name}", file=sys.stderr)
    if chosen.quiet:
        made = record_quiet(chosen.binary, chosen.quiet)
    elif name in AROUND_A_COMMAND:
        made = record_drill(
            chosen.binary, drill, ["--", chosen.binary, "load", "--workload", "put", "--rate", "50", "--duration", "5s"]
        )
    else:
        made = record_drill(
            chosen.binary, drill, ["--earlier-release", chosen.earlier_release] if name == "release-upgrade" else []
        )
    if kept:
        kept.parent.mkdir(parents=True, exist_ok=True)
        kept.write_text(json.dumps(made))
    return made


def judge(name: str, drill: str, expected: Expected, chosen: argparse.Namespace) -> int:
    """Prints one line, and returns an exit status."""
    try:
        made = recording(name, drill, chosen)
        alerts = fired(made["series"], SHIPPED_INTERVAL_S if chosen.quiet else DRILL_INTERVAL_S)
    except (RuntimeError, OSError) as error:
        print(f"failed  {name}: {error}", flush=True)
        return 1
    notes = expected.faults(alerts)
    status = 99 if notes else 0
    if (verdict := made.get("report", {}).get("verdict", "held")) != "held":
        notes.append(f"the drill's own verdict: {verdict}")
    line = f"{'WRONG' if status else 'right':7} {name:29} {', '.join(sorted(alerts)) or 'no alert'}"
    print(line + (f"  ({'; '.join(notes)})" if notes else ""), flush=True)
    return status


def main() -> int:
    chosen = options()
    # So that clusters and Prometheus are stopped on the way out.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    if chosen.quiet:
        return judge(f"quiet-{chosen.quiet}", "", QUIET, chosen)
    statuses = set()
    for drill in chosen.drills or DRILLS:
        name = pathlib.Path(drill).stem
        if name == "release-upgrade" and not chosen.earlier_release:
            print(f"skipped {name:29} it needs --earlier-release")
        else:
            statuses.add(judge(name, drill, DRILLS[name], chosen))
    return 1 if 1 in statuses else max(statuses, default=0)


try:
    sys.exit(main())
except KeyboardInterrupt:
    sys.exit(130)

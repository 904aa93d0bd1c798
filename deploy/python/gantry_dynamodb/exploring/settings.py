"""The options of an exploration, from the command line and from the marker."""

import argparse
import os
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, fields, replace
from pathlib import Path
from typing import Any

import pytest

from ..failure import GantryError

MARKER = "gantry_explore"
KEYWORDS = (
    "budget",
    "depth",
    "failures",
    "without",
    "replay",
    "accept",
    "ignore",
    "late",
    "lease",
    "jobs",
    "allow_gaps",
)
# These need a stream's consumer or handler that runs as a program.
PROGRAM_FAILURES = ("new-shard", "split", "redelivered", "interrupted")
LATE_FAILURES = ("late-answer", "late-request")
DEFAULT_JOBS_MAX = 8
UNIT_SECONDS = {"us": 1e-6, "ms": 0.001, "": 1, "s": 1, "m": 60, "h": 3_600}


def add_options(parser: pytest.Parser) -> None:
    add = parser.getgroup("gantry").addoption
    add("--gantry-explore", action="store_true", help="Run the tests on Gantry, then try every failure at their calls")
    add("--gantry-before", metavar="LINE", help="A line for the shell that creates tables, if no fixture does")
    add("--gantry-jobs", metavar="N", type=positive, help="Cases side by side (default: processors; marker: 1)")
    add("--gantry-budget", metavar="TIME", type=seconds, help="Begin no case of a test after this time")
    add("--gantry-require-all", action="store_true", help="Try each failure at all similar calls, and allow no gaps")
    add("--gantry-allow-gaps", action="store_true", default=None, help="Let a test pass without restarts or budget")
    add("--gantry-depth", type=int, choices=(1, 2), help="1: single failures. 2: pairs too (default: 1; marker: 2)")
    add("--gantry-failures", metavar="KIND,...", type=names, help="Try only these failures")
    add("--gantry-without", metavar="KIND,...", type=names, help="Try all failures but these")
    add("--gantry-replay", metavar="CASE", help="Run only this case of a report")
    add("--gantry-restarts", action="store_true", help="Explore only the restarts and second copies of each test")
    add("--gantry-line", metavar="N", type=positive, help="Restart only the work that begins at this line of the test")
    add("--gantry-accept", metavar="FILE", help="Findings that do not count")
    add("--gantry-ignore", metavar="NAME,...", type=names, help="Attributes that are not compared")
    add("--gantry-late", metavar="TIME", type=seconds, help="The delay of a late answer")
    add("--gantry-lease", metavar="TIME", type=seconds, help="The time that passes before a blocked restart")
    add("--gantry-mock", metavar="NAME=URL", action="append", help="Your mock of sqs, s3, aws, or of a URL's variable")
    add("--gantry-at-least-once", metavar="NAME", action="append", help="A mocked service that may get a call twice")
    add("--gantry-show-values", action="store_true", help="Let findings show keys and values")
    add("--gantry-reports", metavar="FOLDER", help="Write each test's report there, as JSON and HTML")


@dataclass(frozen=True)
class Settings:
    """Times are in seconds."""

    depth: int
    jobs: int
    before: str | None = None
    budget: float | None = None
    failures: list[str] | None = None
    without: list[str] = field(default_factory=list)
    replay: str | None = None
    accept: str | Path | None = None
    ignore: list[str] = field(default_factory=list)
    late: float | None = None
    lease: float | None = None
    mock: list[str] = field(default_factory=list)
    at_least_once: list[str] = field(default_factory=list)
    require_all: bool = False
    allow_gaps: bool = False
    restarts: bool = False
    line: int | None = None
    show_values: bool = False
    reports: str | None = None

    def __post_init__(self) -> None:
        failure_list(self.failures or [])

    @staticmethod
    def of_suite(config: pytest.Config) -> "Settings":
        return Settings(depth=1, jobs=min(len(os.sched_getaffinity(0)), DEFAULT_JOBS_MAX))._overridden(config)

    @staticmethod
    def of_marker(marker: pytest.Mark, test: pytest.Item) -> "Settings":
        if marker.args or set(marker.kwargs) - set(KEYWORDS):
            raise GantryError(f"{MARKER} takes only these keyword arguments: {', '.join(KEYWORDS)}")
        readers: dict[str, Any] = {
            **dict.fromkeys(["budget", "late", "lease"], seconds),
            **dict.fromkeys(["failures", "without", "ignore"], names),
            **dict.fromkeys(["depth", "jobs"], positive),
            "accept": test.path.parent.joinpath,
            "replay": str,
            "allow_gaps": bool,
        }
        try:
            given = {name: readers[name](value) for name, value in marker.kwargs.items() if value is not None}
        except argparse.ArgumentTypeError as error:
            raise GantryError(f"{MARKER}: {error}") from None
        return replace(Settings(depth=2, jobs=1), **given)._overridden(test.config)

    def _overridden(self, config: pytest.Config) -> "Settings":
        given = {each.name: config.getoption(f"gantry_{each.name}") for each in fields(self)}
        return replace(self, **{name: value for name, value in given.items() if value is not None})

    @property
    def passes_with_gaps(self) -> bool:
        return self.allow_gaps and not self.require_all

    @property
    def demanded(self) -> list[str]:
        return (self.failures or []) + (list(LATE_FAILURES) if self.late else [])

    @property
    def arguments(self) -> list[str]:
        """For `gantry explore`."""
        times = {"budget": self.budget, "late": self.late, "lease": self.lease}
        options = {
            "depth": self.depth,
            "jobs": 1 if self.replay else self.jobs,
            "failures": self.failures and failure_list(self.failures),
            "without": ",".join(self.without) or None,
            "before": self.before,
            "replay": self.replay,
            "accept": self.accept,
            **{name: f"{round(value * 1_000)}ms" for name, value in times.items() if value is not None},
        }
        words = [f"--{name}={value}" for name, value in options.items() if value is not None]
        words += [f"--ignore={name}" for name in self.ignore]
        words += [f"--mock={mock}" for mock in self.mock] + [f"--at-least-once={name}" for name in self.at_least_once]
        if self.require_all:
            words.append("--require-all")
        return words + (["--show-keys", "--show-values"] if self.show_values else [])


def failure_list(failures: str | Sequence[str]) -> str:
    """The value for `--failures`. Refuses those that no test can get."""
    chosen = failures.split(",") if isinstance(failures, str) else failures
    if refused := [name for name in chosen if name in PROGRAM_FAILURES]:
        raise GantryError(f"a test cannot get the failure {refused[0]}; run your program with 'gantry explore'")
    return ",".join(chosen)


def seconds(value: object) -> float:
    match = re.fullmatch(r"(\d+(?:\.\d+)?) *([a-z]*)", str(value))
    if match is None or match[2] not in UNIT_SECONDS:
        raise argparse.ArgumentTypeError(f"{value!r} is no time such as 90s or 5m")
    return float(match[1]) * UNIT_SECONDS[match[2]]


def names(value: Any) -> list[str]:
    if not value:
        raise argparse.ArgumentTypeError("a list must have at least one name")
    return [name.strip() for name in (value.split(",") if isinstance(value, str) else value)]


def positive(value: object) -> int:
    if not str(value).isdecimal() or int(str(value)) < 1:
        raise argparse.ArgumentTypeError(f"{value!r} is no number from 1 up")
    return int(str(value))

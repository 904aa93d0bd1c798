"""The section `gantry explore` at the end of pytest's output."""

from collections import Counter, defaultdict
from collections.abc import Generator
from dataclasses import asdict
from typing import Any

import pytest

from .exploration import Result
from .marker import MarkedTest


class Summary:
    def __init__(self) -> None:
        self.results: list[Result] = []
        # The tests that each note applies to.
        self.notes: defaultdict[str, list[str]] = defaultdict(list)
        self.complaint = ""

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, item: pytest.Item) -> Generator[None, Any, object]:
        report = yield
        if isinstance(item, MarkedTest) and item.result and report.when == "call":
            report.gantry_result = asdict(item.result)
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        # pytest-rerunfailures gives another outcome to a run that it repeats.
        if (members := getattr(report, "gantry_result", None)) and (report.passed or report.failed or report.skipped):
            self.results.append(Result(**members))
            for note in dict.fromkeys(self.results[-1].notes):
                self.notes[note].append(report.nodeid)

    def pytest_terminal_summary(self, terminalreporter: Any, config: pytest.Config) -> None:
        if not (self.results or self.notes or self.complaint):
            return
        write = terminalreporter.write_line
        terminalreporter.section("gantry explore")
        for result in self.results:
            if config.getoption("gantry_replay") and not result.has_failed:
                write(result.text)
        findings = [finding for result in self.results for finding in result.findings]
        counts = Counter(mistake for mistake, _, _ in findings)
        for mistake, case, replay in findings:
            if count := counts.pop(mistake, 0):
                write(f"{mistake} at {case}" + (f", and {count - 1} more" if count > 1 else ""), red=True)
                write(f"  {replay}")
        for note, tests in self.notes.items():
            write(f"{note} ({tests[0] if len(tests) == 1 else counted(len(tests), 'test')})")
            if len(tests) > 1 and config.get_verbosity() > 0:
                write("\n".join(f"  {test}" for test in tests))
        explored = counted(sum(result.cases > 0 for result in self.results), "test")
        cases = counted(sum(result.cases for result in self.results), "case")
        suspicions = sum(result.suspicions for result in self.results)
        more = f" and {counted(suspicions, 'suspicion')}, which -rP shows" if suspicions else ""
        write(f"Explored {explored} in {cases}: {counted(len(findings), 'finding')}{more}.", bold=True)
        if self.complaint:
            write(self.complaint, red=True)


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}{'' if count == 1 else 's'}"

"""The option `--gantry-explore`. The tests first run as usual, and those that pass are explored afterwards.

By then their fixtures are torn down, and the reports of all pytest-xdist workers have come together.
"""

import json
import socket
import time
from collections.abc import Callable, Generator
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import closing
from dataclasses import asdict, replace
from typing import Any

import pytest

from ..routing import CREATING_OPERATIONS, Route, Router, new_table_name, wrap
from .before import run_before
from .calls import CallLog
from .exploration import Exploration
from .fresh_tables import FreshTables
from .job import Job, address_of
from .launcher import Launcher
from .marker import MarkedTest, trial_cluster
from .moto_tables import MotoTables
from .outline import Outline, outline_of
from .settings import Settings
from .summary import Summary, counted


class UsualRun:
    """Sends all DynamoDB calls to Gantry, and adds each test's outline to its report."""

    def __init__(self, config: pytest.Config, router: Router) -> None:
        route = Route.fresh(trial_cluster(config))
        router.fall_back(route)
        self._tables = FreshTables(config, router, route)
        config.pluginmanager.register(self._tables)
        run_before(config.known_args_namespace, router)
        router.watcher = self._watch
        self._moto = MotoTables(router, route)
        config.add_cleanup(self._moto.close)
        self._log: CallLog | None = None
        self._members: dict[str, Any] = {}
        self._has_fixed_port = False
        patch = pytest.MonkeyPatch()
        config.add_cleanup(patch.undo)
        wrap(patch, socket.socket, "bind", self._bind)

    def _bind(self, bind: Callable[..., None], link: socket.socket, address: Any) -> None:
        self._has_fixed_port |= link.family in (socket.AF_INET, socket.AF_INET6) and address[1] != 0
        bind(link, address)

    def _watch(self, operation: str, request: dict[str, Any], send: Callable[[], Any]) -> Any:
        self._tables.note(operation)
        if operation in CREATING_OPERATIONS:
            self._moto.note_new(new_table_name(json.loads(request["body"])))
        log = self._log
        if log is None or (origin := log.origins.current()).is_unittest_fixture:
            return send()
        return log.send(operation, request, send, origin)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self, item: pytest.Item) -> Generator[None, None, None]:
        self._log = log = CallLog(item)
        try:
            return (yield)
        finally:
            self._log = None
            self._members = {} if isinstance(item, MarkedTest) else describe(item, log)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, Any, object]:
        report = yield
        if report.when == "teardown":
            vars(report).update(self._members, gantry_has_fixed_port=self._has_fixed_port)
            self._members = {}
        return report


def describe(test: pytest.Item, log: CallLog) -> dict[str, Any]:
    if getattr(getattr(test, "funcargs", {}).get("gantry"), "_has_caused_failures", False):
        return {"gantry_obstacle": "causes failures itself"}
    outline = outline_of(log.calls, log.origins.code)
    work = [call for call in log.calls if call.uses_items and call.origin.line not in outline.own]
    if not any(call.has_reached_server and not call.has_failed for call in work):
        return {"gantry_obstacle": "reads and writes no item through botocore"}
    return {"gantry_test": address_of(test), "gantry_outline": asdict(outline)}


class Suite:
    """Adds a result `TEST[explored]` for each test that it explores."""

    def __init__(self, settings: Settings, summary: Summary) -> None:
        self._settings = settings
        self._summary = summary
        # By node id. If a plugin runs a failed test again, the last run counts.
        self._endings: dict[str, pytest.TestReport] = {}
        self._unfit: set[str] = set()

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if (report.failed or report.skipped) and not hasattr(report, "gantry_result") or hasattr(report, "wasxfail"):
            self._unfit.add(report.nodeid)
        if report.failed and "ResourceNotFoundException" in report.longreprtext:
            self._summary.notes["A table is missing; create it in a fixture or with --gantry-before"].append(
                report.nodeid
            )
        if report.when == "teardown":
            self._endings[report.nodeid] = report

    def _explorable(self) -> list[pytest.TestReport]:
        """Notes why the other tests are left out."""
        reports = []
        for report in self._endings.values():
            if report.nodeid in self._unfit:
                self._leave_out(report, "failed or skipped")
            elif hasattr(report, "gantry_obstacle"):
                self._leave_out(report, report.gantry_obstacle)
            elif hasattr(report, "gantry_outline"):
                reports.append(report)
        return reports

    def _leave_out(self, report: pytest.TestReport, reason: str) -> None:
        self._summary.notes[f"Not explored: {reason}"].append(report.nodeid)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> Generator[None, object, object]:
        outcome = yield
        chosen: dict[str, pytest.TestReport] = {}
        for report in sorted(
            self._explorable(), key=lambda each: (each.location[0], each.location[1] or 0, each.nodeid)
        ):
            if chosen.setdefault(report.gantry_outline["sequence"], report) is not report:
                self._leave_out(report, "the same calls as an explored test")
        if chosen:
            self._explore_all(list(chosen.values()), session)
        has_tried = any(result.cases or self._settings.replay == "none" for result in self._summary.results)
        if not has_tried and session.testscollected and not session.config.getoption("collectonly"):
            self._summary.complaint = "Nothing is proven, because no failure could be tried."
            session.testsfailed += 1
        return outcome

    def _jobs(self, tests: list[pytest.TestReport], config: pytest.Config) -> int:
        listening = [test.nodeid for test in tests if test.gantry_has_fixed_port]
        if listening and config.getoption("gantry_jobs") is None:
            self._summary.notes["One case at a time: the tests listen on a fixed port"] = listening
            return 1
        # Cases side by side would share what the mocks hold.
        return 1 if self._settings.mock else self._settings.jobs

    def _explore_all(self, tests: list[pytest.TestReport], session: pytest.Session) -> None:
        config = session.config
        session.testscollected += len(tests)
        if terminal := config.pluginmanager.get_plugin("terminalreporter"):
            terminal.write_line(f"\ngantry: exploring {counted(len(tests), 'test')}")
        jobs = self._jobs(tests, config)
        threads = min(jobs, len(tests))
        settings = replace(self._settings, jobs=jobs // threads)
        files = [test.gantry_test.partition("::")[0] for test in tests]
        with closing(Launcher(config, trial_cluster(config), files)) as launcher, ThreadPoolExecutor(threads) as pool:
            try:
                for done in as_completed([pool.submit(explore, test, launcher, settings) for test in tests]):
                    publish(done.result(), config)
                    if session.shouldfail:
                        break
            finally:
                launcher.interrupt()


def explore(test: pytest.TestReport, launcher: Launcher, settings: Settings) -> pytest.TestReport:
    began = time.monotonic()
    job = Job(test.gantry_test, is_marked=False, outline=Outline(**test.gantry_outline))
    result = Exploration(launcher, job, settings).run()
    path, line, name = test.location
    report = pytest.TestReport(
        nodeid=f"{test.nodeid}[explored]",
        location=(path, line, f"{name}[explored]"),
        keywords=test.keywords,
        outcome="passed",
        longrepr=None,
        when="call",
        duration=time.monotonic() - began,
        gantry_result=asdict(result),
    )
    if result.has_failed:
        report.outcome = "failed"
        report.longrepr = result.text + "\n".join(result.notes)
    elif result.cases or settings.replay == "none":
        report.sections.append(("Captured stdout call", result.text))
    else:
        report.outcome = "skipped"
        report.longrepr = (path, (line or 0) + 1, "no chosen failure fits the test's calls")
    return report


def publish(report: pytest.TestReport, config: pytest.Config) -> None:
    """Other plugins expect all three phases of a test."""
    hook = config.hook
    hook.pytest_runtest_logstart(nodeid=report.nodeid, location=report.location)
    hook.pytest_runtest_logreport(report=pytest.TestReport(report.nodeid, report.location, {}, "passed", None, "setup"))
    hook.pytest_runtest_logreport(report=report)
    ending = pytest.TestReport(report.nodeid, report.location, {}, "passed", None, "teardown")
    hook.pytest_runtest_logreport(report=ending)
    hook.pytest_runtest_logfinish(nodeid=report.nodeid, location=report.location)

"""Runs one test in a fork of the worker, and tells `gantry explore` how it ended."""

import functools
import os
import shutil
import sys
import tempfile
import traceback
from collections.abc import Callable, Generator
from dataclasses import asdict
from pathlib import Path
from types import FrameType
from typing import Any, NoReturn
from urllib.parse import quote

import pytest
from _pytest.runner import runtestprotocol

from ..routing import Route, Router
from ..templates import make_tables
from .before import run_before
from .calls import CallLog, has_lasting_failure
from .forks import OUTPUT_BYTES_MAX, ForkServer, Order, end_fork, end_when_abandoned, listen
from .job import FOLDER_VARIABLE, OBSTACLE_FILE, SETUP_ERROR_FILE, Job
from .origins import Origin
from .outline import outline_of
from .settings import LATE_FAILURES
from .threads import Threads

OLD_READS = {"stale-read", "lagging-read"}
PARTIAL_READS = {"short-page", "empty-page", "partial-batch", "slow-batch", "expired"}
# The default of `--late`.
LATE_SECONDS = 2


def follow(order: Order, router: Router) -> None:
    """Sends this process's calls to the order's endpoint. A trial has none, and stays on pytest's own cluster."""
    assert router.route is not None
    cluster = router.route.cluster
    variables = dict(order.variables)
    cluster.drill_endpoint = variables.pop("AWS_ENDPOINT_URL", None)
    cluster.open(Path(variables.get("GANTRY_DATA", cluster.data)))
    os.environ.update(variables)
    router.fall_back(Route.fresh(cluster), always=True)
    # moto would no longer know its calls by their addresses.
    if Job.read(Path(variables[FOLDER_VARIABLE])).is_marked and "moto" not in sys.modules:
        os.environ["AWS_ENDPOINT_URL"] = cluster.endpoint


class Run:
    """A plugin for one test. Only the calls of the application can fail."""

    def __init__(self, order: Order, job: Job, test: pytest.Item, router: Router, threads: Threads) -> None:
        self._order = order
        self._job = job
        self._test = test
        self._router = router
        self._threads = threads
        self._log = CallLog(test)
        self._folder = Path(tempfile.mkdtemp(dir=order.variables[FOLDER_VARIABLE]))
        self._is_working = False
        self._status = 0
        self._assertion: str | None = None

    def run(self) -> None:
        config = self._test.config
        if factory := getattr(config, "_tmp_path_factory", None):
            factory._basetemp = self._folder
        if self._order.kind == "trial" and self._router.route is not None:
            make_tables(config, self._router.route)
            run_before(config.option, self._router)
        self._router.watcher = self._watch
        config.pluginmanager.register(self)
        self._test.ihook.pytest_runtest_protocol(item=self._test, nextitem=None)
        shutil.rmtree(self._folder, ignore_errors=True)
        outline = asdict(outline_of(self._log.calls, self._log.origins.code)) if self._order.kind == "trial" else None
        self._order.answer(status=self._status, assertion=self._assertion, outline=outline)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> bool:
        runtestprotocol(item, log=False)
        return True

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> Generator[None, object, object]:
        report = yield
        # Gantry does without the shifted clock if the test does not bear it.
        if call.excinfo and call.when == "setup" and "FAKETIME" not in self._order.variables:
            (self._folder.parent / SETUP_ERROR_FILE).write_text(call.excinfo.exconly())
        if call.excinfo and not self._status and not self._assertion:
            self._note(call.excinfo.value, is_in_body=call.when == "call")
        return report

    def _watch(self, operation: str, request: dict[str, Any], send: Callable[[], Any]) -> Any:
        origin = self._log.origins.current()
        is_fixture = not self._is_working or origin.is_unittest_fixture and not self._job.is_marked
        headers = request["headers"]
        if is_fixture or self._is_exempt(origin):
            headers["x-gantry-errors"] = "off"
        if is_fixture:
            return send()
        if origin.sources:
            headers["x-gantry-source"] = quote(origin.sources[0], safe="/: ")
        if spared := self._spared(origin, request):
            headers["x-gantry-spare"] = ",".join(sorted(spared))
        return self._log.send(operation, request, send, origin)

    def _is_exempt(self, origin: Origin) -> bool:
        raise NotImplementedError

    def _spared(self, origin: Origin, request: dict[str, Any]) -> set[str]:
        raise NotImplementedError

    def _note(self, error: BaseException, is_in_body: bool) -> None:
        """Tells an error that the application has reported from a wrong result that the test has noticed."""
        text = self._describe(error)
        calls = self._log.calls
        step = [call for call in calls if call.origin.line == calls[-1].origin.line]
        was_struck = has_lasting_failure(step)
        is_assertion = isinstance(error, AssertionError | pytest.fail.Exception)
        is_checking = bool(step) and step[0].origin.line in self._job.outline.checks
        is_own_check = is_checking and step[0].origin.line in self._job.outline.own
        # Right after an error, `assert response.ok` only shows that the application has passed it on.
        is_noticed = (is_assertion or is_own_check) and not was_struck
        # Queues deliver at least once. Gantry counts the effects itself, and knows where a second one does harm.
        may_see_duplicate = is_checking and any(call.is_mocked and call.writes and call.was_retried for call in calls)
        if is_assertion if self._job.is_marked else is_noticed and not (may_see_duplicate and step[-1].is_mocked):
            self._assertion = text
        else:
            print(text)
        lines = [line for frame, line in traceback.walk_tb(error.__traceback__) if self._is_test(frame)]
        is_done = is_in_body and bool(step) and max(lines, default=0) >= self._job.outline.last_write
        self._status = 0 if is_done and is_noticed and not step[-1].has_failed else 1

    def _is_test(self, frame: FrameType) -> bool:
        return frame.f_code is self._log.origins.code

    def _describe(self, error: BaseException) -> str:
        start = error.__traceback__
        while start and not self._is_test(start.tb_frame):
            start = start.tb_next
        return "".join(traceback.format_exception(type(error), error, start or error.__traceback__))[-OUTPUT_BYTES_MAX:]


class WholeRun(Run):
    """The test from its fixtures to their teardown, once."""

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self) -> Generator[None, None, None]:
        self._is_working = True
        try:
            return (yield)
        finally:
            self._is_working = False

    def _is_exempt(self, origin: Origin) -> bool:
        # The cases of a marked test are numbered by all its calls.
        return origin.line in self._job.outline.own and not self._job.is_marked

    def _spared(self, origin: Origin, request: dict[str, Any]) -> set[str]:
        spared = set()
        if origin.line in self._job.outline.checks:
            spared |= OLD_READS
            if origin.line in self._job.outline.own:
                spared |= PARTIAL_READS
        if self._waits_patiently(request):
            spared.update(LATE_FAILURES)
        return spared.difference(self._job.demanded) | {"killed", "interleaved", "stalled", "new-shard", "split"}

    def _waits_patiently(self, request: dict[str, Any]) -> bool:
        """A late answer changes nothing for a caller that nothing can interrupt."""
        if "context" not in request:
            return False
        timeout = request["context"]["client_config"].read_timeout
        has_loop = "asyncio" in sys.modules and sys.modules["asyncio"]._get_running_loop()
        return (timeout is None or timeout > LATE_SECONDS) and not self._threads.of_tests() and not has_loop


class CaseEnded(BaseException):
    """Leaves the test function, so that pytest tears the fixtures down."""


class RestartingRun(Run):
    """Stops the test before one piece of its work. Each start of the case is a fork that goes on from there."""

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self, item: pytest.Function) -> Generator[None, None, None]:
        function = item.obj
        item.obj = functools.wraps(function)(lambda **fixtures: self._call(functools.partial(function, **fixtures)))
        return (yield)

    def _call(self, function: Callable[[], object]) -> None:
        sys.settrace(self._trace)
        try:
            function()
        except CaseEnded:
            return
        except BaseException as error:
            self._note(error, is_in_body=True)
        finally:
            sys.settrace(None)
        if self._is_working:
            self._end_start()
        if self._order.kind == "prepare" and not self._status:
            self._refuse(f"the test did not reach line {self._job.outline.restart} on pytest's thread")

    def _watch(self, operation: str, request: dict[str, Any], send: Callable[[], Any]) -> Any:
        if self._is_working and self._job.outline.is_past_piece(self._log.origins.current().line):
            # The call may clean up after an error of the piece.
            if error := sys.exc_info()[1]:
                self._note(error, is_in_body=True)
            self._end_start()
        return super()._watch(operation, request, send)

    def _end_start(self) -> NoReturn:
        # The assertions describe one start, so they do not count here.
        self._order.answer(status=self._status)
        end_fork()

    def _trace(self, frame: FrameType, event: str, argument: object) -> Any:
        if not self._is_test(frame):
            return None
        if event != "line" or frame.f_lineno != self._job.outline.restart:
            return self._trace
        sys.settrace(None)
        self._fork_starts()
        return None

    def _fork_starts(self) -> None:
        """Returns only in the forks."""
        if threads := self._threads.of_tests():
            self._refuse(f"the test's set-up leaves threads running, which a fork would lack: {', '.join(threads)}")
            raise CaseEnded
        self._router.disconnect()
        listener, path = listen(os.open(self._folder, os.O_RDONLY))
        self._order.answer(socket=path)
        # The worker kills this process when the channel closes.
        self._lifeline = self._order.channel
        self._order = ForkServer(listener, self._lifeline.fileno()).serve() or self._order
        if self._order.kind != "run":
            end_when_abandoned(self._order.channel)
            raise CaseEnded
        follow(self._order, self._router)
        self._is_working = True

    def _refuse(self, reason: str) -> None:
        (self._folder.parent / OBSTACLE_FILE).write_text(reason)

    def _is_exempt(self, origin: Origin) -> bool:
        return origin.line in self._job.outline.own + self._job.outline.checks

    def _spared(self, origin: Origin, request: dict[str, Any]) -> set[str]:
        # The whole test has had those already.
        return OLD_READS if self._order.process == 0 else set()

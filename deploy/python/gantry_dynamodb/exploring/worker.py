"""The worker: a second pytest that collects the tests once, and forks for each order of `gantry explore`."""

import json
import os
import shutil
import socket
import sys
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any, NoReturn

import pytest

from ..cluster import Cluster
from ..routing import Route, Router
from . import warming
from .forks import ForkServer, Order, end_fork
from .job import FOLDER_VARIABLE, Job, address_of
from .runs import RestartingRun, WholeRun, follow
from .threads import Threads

# JSON, for the arguments of `Worker`.
VARIABLE = "GANTRY_PYTEST_WORKER"
# The worker creates this file in its folder if each run must import anew.
UNFORKED_FILE = "unforked"


class Worker:
    def __init__(
        self, router: Router, folder: str, data: str, descriptor: int, order: dict[str, Any] | None = None
    ) -> None:
        """`descriptor` is the listening socket. With an `order` it is that order's channel."""
        self._router = router
        self._folder = Path(folder)
        self._data = data
        self._socket = socket.socket(fileno=descriptor)
        self._socket.set_inheritable(False)
        self._order = Order(**order, channel=self._socket) if order else None
        self._environment = dict(os.environ)
        self._has_called = False
        self._threads = Threads()
        router.fall_back(Route.fresh(Cluster(Path(data))), always=True)
        router.watcher = self._watch_import
        warming.before_imports()
        if self._order:
            follow(self._order, router)

    def _watch_import(self, operation: str, request: dict[str, Any], send: Callable[[], Any]) -> Any:
        self._has_called = True
        request["headers"]["x-gantry-errors"] = "off"
        return send()

    def pytest_configure(self, config: pytest.Config) -> None:
        files = json.loads((self._folder / "files.json").read_text())
        config.args = [job_of(self._order).test] if self._order else files

    @pytest.hookimpl(tryfirst=True, optionalhook=True)
    def pytest_timeout_set_timer(self) -> bool:
        """A marker of pytest-timeout would end a test that waits for its restarts. `gantry explore` limits each run."""
        return True

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        tests = {address_of(test): test for test in session.items}
        if self._order:
            self._run(self._order, tests)
        # A fork would lack the threads and the tables that the imports have made.
        can_fork = not self._threads.of_tests() and not self._has_called
        if not can_fork:
            (self._folder / UNFORKED_FILE).touch()
        warming.after_imports()
        order = ForkServer(self._socket, lifeline=0).serve()
        if order is None:
            shutil.rmtree(self._folder, ignore_errors=True)
            return True
        if not can_fork:
            self._import_anew(order, session.config)
        self._run(order, tests)

    def _run(self, order: Order, tests: dict[str, pytest.Item]) -> NoReturn:
        try:
            job = job_of(order)
            if job.test not in tests:
                print("A second pytest did not collect this test. Give it a name that is the same in each run.")
                order.answer(status=1)
            else:
                if order is not self._order:
                    follow(order, self._router)
                kind = RestartingRun if order.kind == "prepare" else WholeRun
                kind(order, job, tests[job.test], self._router, self._threads).run()
        except BaseException:
            traceback.print_exc()
        finally:
            end_fork()

    def _import_anew(self, order: Order, config: pytest.Config) -> NoReturn:
        order.channel.set_inheritable(True)
        arguments = {
            "folder": str(self._folder),
            "data": self._data,
            "descriptor": order.channel.fileno(),
            "order": {"kind": order.kind, "variables": order.variables, "process": order.process},
        }
        os.chdir(config.invocation_params.dir)
        os.execve(sys.executable, sys.orig_argv, self._environment | {VARIABLE: json.dumps(arguments)})


def job_of(order: Order) -> Job:
    return Job.read(Path(order.variables[FOLDER_VARIABLE]))

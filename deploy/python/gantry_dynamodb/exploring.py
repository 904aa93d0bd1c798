"""The marker `gantry_explore`: `gantry explore` runs a child pytest with that one test, again and again."""

import json
import os
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Generator, Sequence
from contextlib import closing
from pathlib import Path

import pytest

from .binary import runnable_binary
from .cluster import running
from .failure import GantryError
from .routing import Router
from .tables import Tables

MARKER = "gantry_explore"
KEYWORDS = ("budget", "depth", "failures", "replay", "accept")
# Not `killed`, `interleaved`, `new-shard` and `split`: a test makes its own data, so two runs cannot share tables.
FAILURES = ("throttled", "lost-answer", "unknown-outcome", "late-answer", "stale-read", "partial-batch", "conflict")


class Exploration(pytest.Item):
    """Takes the place of a marked test, so that only the children set up its fixtures."""

    test: pytest.Item
    marker: pytest.Mark

    @classmethod
    def replacing(cls, test: pytest.Item) -> pytest.Item:
        marker = test.get_closest_marker(MARKER)
        if marker is None or test.parent is None:
            return test
        item = cls.from_parent(test.parent, name=test.name, nodeid=test.nodeid)
        item.test, item.marker, item.own_markers = test, marker, test.own_markers
        item.keywords.update(test.keywords)
        return item

    def reportinfo(self) -> tuple[os.PathLike[str] | str, int | None, str]:
        return self.test.reportinfo()

    def runtest(self) -> None:
        try:
            with tempfile.TemporaryDirectory(prefix="gantry-explore-") as folder:
                self._explore(Path(folder))
        except GantryError as error:
            raise pytest.fail.Exception(str(error), pytrace=False) from None

    def _explore(self, folder: Path) -> None:
        report, assertion = folder / "report.json", shlex.quote(str(folder / "assertion"))
        checks = [f"--before=rm -f {assertion}", f"--afterwards=! cat {assertion} 2>/dev/null"]
        command = [runnable_binary(), "explore", *self._options(), *checks, f"--json={report}"]
        with subprocess.Popen(
            [*command, "--", *self._child(folder)],
            cwd=self.config.invocation_params.dir,
            stdout=subprocess.PIPE,
            text=True,
            errors="replace",
        ) as process:
            try:
                output = process.communicate()[0]
            finally:
                # SIGKILL would leave the cluster's folder behind.
                process.terminate()
        if process.returncode == 0:
            print(output)
            return
        findings = json.loads(report.read_bytes())["findings"] if process.returncode == 99 else []
        # The report's commands name this temporary folder.
        for finding in findings:
            output = output.replace(finding["replay"], f'@pytest.mark.{MARKER}(replay="{finding["case"]}")')
        raise GantryError(f"gantry explore exited with {process.returncode}\n{output}")

    def _options(self) -> list[str]:
        if self.marker.args or set(self.marker.kwargs) - set(KEYWORDS):
            raise GantryError(f"{MARKER} takes only these keyword arguments: {', '.join(KEYWORDS)}")
        options = {name: value for name, value in self.marker.kwargs.items() if value is not None}
        options["failures"] = failure_list(options.get("failures", FAILURES))
        if isinstance(options.get("budget"), int | float):
            options["budget"] = f"{options['budget']}s"
        if "accept" in options:
            options["accept"] = self.path.parent / options["accept"]
        return [f"--{name}={value}" for name, value in options.items()]

    def _child(self, folder: Path) -> list[str]:
        """This run's command line, because fixtures may read its options. The child gets files of its own."""
        names = [node.name for node in self.test.listchain() if isinstance(node, pytest.Class | pytest.Item)]
        own = [
            f"--gantry-explored={'::'.join([str(self.path), *names])}",
            f"--gantry-assertion={folder / 'assertion'}",
            f"--basetemp={folder / 'tmp'}",
            "--runxfail",
            "--tb=short",
        ]
        by_plugin = {
            "cacheprovider": f"--override-ini=cache_dir={folder / 'cache'}",
            "junitxml": "--junitxml=",
            "xdist": "-n0",
            "pytest_cov": "--no-cov",
        }
        own += [option for name, option in by_plugin.items() if self.config.pluginmanager.has_plugin(name)]
        given = [str(argument) for argument in self.config.invocation_params.args]
        end = given.index("--") if "--" in given else len(given)
        return [sys.executable, "-m", "pytest", *given[:end], *own, *given[end:]]


class ExploredRun:
    """The hooks of the child."""

    def __init__(self, router: Router, assertion: Path) -> None:
        self._router = router
        self._assertion = assertion
        router.is_exempt = True

    def pytest_sessionstart(self) -> None:
        # A run that ended with an error is started again, and its test expects no tables.
        with running(None) as cluster, closing(Tables(cluster)) as tables:
            tables.delete_all()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_call(self) -> Generator[None, None, None]:
        self._router.is_exempt = False
        try:
            return (yield)
        finally:
            self._router.is_exempt = True

    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> None:
        # The exit status does not tell a failed assertion from an error that the application rightly passed on.
        if call.excinfo and call.excinfo.errisinstance((AssertionError, pytest.fail.Exception)):
            self._assertion.write_text(call.excinfo.exconly() + "\n")


def failure_list(failures: str | Sequence[str]) -> str:
    names = failures.split(",") if isinstance(failures, str) else failures
    if not names or set(names) - set(FAILURES):
        raise GantryError(
            f"{MARKER} takes these failures: {', '.join(FAILURES)}. "
            "For killed, interleaved, new-shard and split, run your program with 'gantry explore'"
        )
    return ",".join(names)

"""Starts the worker and `gantry explore`, and ends them with pytest."""

import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from ..cluster import Cluster
from ..failure import GantryError
from ..templates import table_options
from . import forks, worker
from .job import FOLDER_VARIABLE, Job
from .outline import Outline

TRIAL_SECONDS_MAX = 120
END_SECONDS_MAX = 10
# What would disturb the forks, or this run's own reports.
SWITCHED_OFF = {
    "junitxml": "--junitxml=",
    "xdist": "-n0",
    "pytest_cov": "--no-cov",
    "html": "--html=",
    "ctrf": "--ctrf=",
}


class Launcher:
    """Several threads can explore at once."""

    def __init__(self, config: pytest.Config, cluster: Cluster, files: Iterable[str]) -> None:
        self.config = config
        self._binary = cluster.binary
        self._folder = Path(tempfile.mkdtemp(prefix="gantry-explore-"))
        self._descriptor = os.open(self._folder, os.O_RDONLY)
        self._log = tempfile.TemporaryFile()
        self._lock = threading.Lock()
        self._running: list[subprocess.Popen[str]] = []
        self._is_interrupted = False
        (self._folder / "files.json").write_text(json.dumps(sorted(set(files))))
        listener, self._socket = forks.listen(self._descriptor)
        arguments = {"folder": str(self._folder), "data": str(cluster.data), "descriptor": listener.fileno()}
        variables = {"AWS_MAX_ATTEMPTS": "2", **os.environ, "GANTRY_EXPLORE": "1", **self._clock_variables()}
        # It ends with its input, and then removes the folder.
        with listener:
            self._worker = subprocess.Popen(
                self._worker_command(),
                cwd=config.invocation_params.dir,
                env=variables | {worker.VARIABLE: json.dumps(arguments)},
                stdin=subprocess.PIPE,
                stdout=self._log,
                stderr=self._log,
                pass_fds=[listener.fileno()],
                start_new_session=True,
            )

    def _clock_variables(self) -> dict[str, str]:
        """They load libfaketime into the worker, since a fork cannot load it later."""
        if self.config.getoption("gantry_lease") == 0:
            return {}
        # Unlike the folder's own path, this one has no space or colon.
        library = f"/proc/{os.getpid()}/fd/{self._descriptor}/clock"
        done = subprocess.run([self._binary, "explore", f"--clock={library}"], capture_output=True, text=True)
        return dict(line.split("=", 1) for line in done.stdout.splitlines() if line)

    def _worker_command(self) -> list[str]:
        """This run's command line, because fixtures may read its options."""
        own = [f"--basetemp={self._folder / 'tmp'}", "--runxfail", "--tb=native", "--capture=no", "-qq"]
        by_plugin = SWITCHED_OFF | {"cacheprovider": f"--override-ini=cache_dir={self._folder / 'cache'}"}
        own += [option for name, option in by_plugin.items() if self.config.pluginmanager.has_plugin(name)]
        given = [str(word) for word in self.config.invocation_params.args if word not in ("--pdb", "--trace")]
        end = given.index("--") if "--" in given else len(given)
        return [sys.executable, "-m", "pytest", *given[:end], *own, *given[end:]]

    @property
    def imports_anew(self) -> bool:
        return (self._folder / worker.UNFORKED_FILE).exists()

    @contextmanager
    def folder_for(self, job: Job) -> Iterator[Path]:
        with tempfile.TemporaryDirectory(dir=self._folder, ignore_cleanup_errors=True) as name:
            job.write(Path(name))
            yield Path(name)

    def trial(self, job: Job) -> Outline:
        """Runs the test once without failures. If that fails, the exploration will say why."""
        with (
            self.folder_for(job) as folder,
            socket.socket(socket.AF_UNIX) as link,
            suppress(OSError, ValueError, KeyError),
        ):
            link.settimeout(TRIAL_SECONDS_MAX)
            link.connect(self._socket)
            forks.send(link, {"kind": "trial", "variables": {FOLDER_VARIABLE: str(folder)}, "process": 0})
            with link.makefile("rb") as stream:
                return Outline(**json.load(stream)["outline"])
        return Outline(obstacle="a first run of the test did not end")

    def explore(self, folder: Path, arguments: list[str]) -> str:
        """Returns the report's text."""
        with self._lock:
            if self._is_interrupted:
                raise GantryError("it was interrupted")
            process = subprocess.Popen(
                [self._binary, "explore", f"--worker={self._socket}", *table_options(self.config), *arguments],
                cwd=self.config.invocation_params.dir,
                env=os.environ | {FOLDER_VARIABLE: str(folder)},
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                text=True,
                errors="replace",
            )
            self._running.append(process)
        with process:
            try:
                report, messages = process.communicate()
            finally:
                # SIGKILL would leave the cluster's folder behind.
                process.terminate()
        if process.returncode in (0, 99):
            return report
        if self._worker.poll() is not None:
            messages += os.pread(self._log.fileno(), forks.OUTPUT_BYTES_MAX, 0).decode(errors="replace")
        raise GantryError(f"gantry explore exited with {process.returncode}\n{messages}")

    def interrupt(self) -> None:
        with self._lock:
            self._is_interrupted = True
            for process in self._running:
                process.terminate()

    def close(self) -> None:
        try:
            self._worker.communicate(timeout=END_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            self._worker.kill()
            self._worker.wait()
        self._log.close()
        os.close(self._descriptor)
        shutil.rmtree(self._folder, ignore_errors=True)

"""Starts and stops the clusters of tests."""

import contextlib
import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
BINARY = os.path.abspath(os.environ.get("GANTRY_BINARY", ROOT / ".build/release/gantry"))
# A new node fills three segments with zeros. Built-in topologies and files keep the usual size.
SMALL_LOGS = "nodeSettings: {journalSegmentBytes: 4194304}\n"


def attempt(*arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
    """Runs the binary under test, which may fail. The options are those of `subprocess.run`."""
    return subprocess.run([BINARY, *map(str, arguments)], capture_output=True, text=True, timeout=180, **options)


def gantry(*arguments: object) -> str:
    """Runs the binary under test and returns its standard output."""
    done = attempt(*arguments)
    assert done.returncode == 0, f"gantry {' '.join(map(str, arguments))}: {done.stderr}{done.stdout}"
    return done.stdout


def refusal(*arguments: object) -> str:
    """Runs a command that must fail, and returns its standard error."""
    done = attempt(*arguments)
    assert done.returncode == 1, done.stderr
    return done.stderr


class LocalCluster:
    """A cluster with its data in `folder/data`. The end of a `with` block stops and wipes it."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.data = folder / "data"
        self.description: dict[str, Any] = {}
        self.printed = ""

    def __enter__(self):
        return self

    def __exit__(self, *_: object) -> None:
        if (self.data / "state.json").exists():
            self.text("cluster", "down", "--wipe")

    def start(self, topology: str | Path, *flags: object, as_text: bool = False) -> dict[str, Any]:
        """Starts on free ports, and sets `description`. A topology is a name, a file or YAML text.

        With `as_text`, `printed` is the report for people, which waits for the mirror.
        """
        if isinstance(topology, str) and ":" in topology:
            topology = self.file("topology.yaml", topology if "nodeSettings" in topology else SMALL_LOGS + topology)
        form = [] if as_text else ["--json"]
        self.printed = self.text("cluster", "up", "--topology", topology, "--port", 0, "--detach", *form, *flags)
        self.description = json.loads((self.data / "cluster.json").read_text())
        return self.description

    def text(self, *arguments: object) -> str:
        return gantry(*arguments, "--data", self.data)

    def run(self, *arguments: object) -> Any:
        return json.loads(self.text(*arguments, "--json"))

    def attempt(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        return attempt(*arguments, "--data", self.data)

    def file(self, name: str, content: str | dict[str, Any]) -> str:
        (self.folder / name).write_text(content if isinstance(content, str) else json.dumps(content))
        return str(self.folder / name)


@contextlib.contextmanager
def running_cluster(folder: Path, topology: str | Path, *flags: object, as_text: bool = False) -> Iterator[LocalCluster]:
    with LocalCluster(folder) as cluster:
        cluster.start(topology, *flags, as_text=as_text)
        yield cluster

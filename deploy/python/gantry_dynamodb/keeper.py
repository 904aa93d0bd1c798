"""A program that owns one cluster, and removes it however pytest ends.

Usage: keeper.py BINARY [OPTION OF `cluster up`]...
It prints one JSON line when the cluster is up. It uses only the standard library.
"""

import contextlib
import json
import os
import select
import signal
import subprocess
import sys
import tempfile

PARENT_CHECK_SECONDS: float = 1
PR_SET_CHILD_SUBREAPER: int = 36


def keep(binary: str, options: list[str]) -> int:
    parent: int = os.getppid()
    signals: int = signal_pipe()
    adopt_orphans()
    with tempfile.TemporaryDirectory(prefix="gantry-pytest-") as folder:
        data: str = os.path.join(folder, "data")
        try:
            status: int = cluster(binary, "up", "--data", data, "--port", "0", "--detach", *options)
            if status == 0:
                print(json.dumps({"data": data}), flush=True)
                wait_for_end(parent, signals)
        finally:
            stopped: int = cluster(binary, "down", "--data", data) if os.path.isdir(data) else 0
    return status or stopped


def cluster(binary: str, *arguments: str) -> int:
    return subprocess.call([binary, "cluster", *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)


def adopt_orphans() -> None:
    """Keeps the detached supervisor in pytest's process tree. A runner that kills the tree ends the cluster too."""
    # Some builds of Python lack ctypes.
    with contextlib.suppress(ImportError):
        import ctypes

        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0)))


def signal_pipe() -> int:
    """Turns requests to stop into input, so that none interrupts the removal."""
    reader, writer = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
    signal.set_wakeup_fd(writer)
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda *_: None)
    return reader


def wait_for_end(parent: int, signals: int) -> None:
    # The end of the input is not enough: a fork by a C library may keep the pipe open.
    while os.getppid() == parent:
        if select.select([sys.stdin, signals], [], [], PARENT_CHECK_SECONDS)[0]:
            return


if __name__ == "__main__":
    sys.exit(keep(sys.argv[1], sys.argv[2:]))

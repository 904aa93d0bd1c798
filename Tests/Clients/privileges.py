"""Skips a test that needs a privilege. Each one is tried, because root may lack it and another user may have it."""

import contextlib
import ctypes
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

NOBODY = ["setpriv", "--reuid=65534"]
CLONE_NEWNET = 0x40000000


def need(privilege: str, is_granted: bool) -> None:
    """Tests/skips knows these words."""
    __tracebackhide__ = True
    if not is_granted:
        pytest.skip(f"needs a privilege: {privilege}")


def can_run(*prefix: str) -> bool:
    """Whether a command runs behind this prefix."""
    return subprocess.run([*prefix, "true"], capture_output=True, timeout=60).returncode == 0


@contextlib.contextmanager
def other_user() -> Iterator[None]:
    """The sockets that this process opens meanwhile are those of the user nobody."""
    need("to act as another user", os.geteuid() == 0 and can_run(*NOBODY))
    os.seteuid(65534)
    try:
        yield
    finally:
        os.seteuid(0)


@contextlib.contextmanager
def network_namespace() -> Iterator[bool]:
    """Moves this thread, and so all that it starts, to a new network namespace. Gives False without the privilege."""
    libc = ctypes.CDLL(None)
    with open("/proc/thread-self/ns/net") as before:
        if libc.unshare(CLONE_NEWNET) != 0:
            yield False
            return
        try:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            yield True
        finally:
            assert libc.setns(before.fileno(), CLONE_NEWNET) == 0


def run_in_user_namespace(test: pytest.Item, folder: Path) -> None:
    """Runs the test again where it may make networks. That takes a new process, because this one has threads."""
    prefix = ["unshare", "--map-current-user", "--keep-caps", "--net"]
    need("to make a network namespace", can_run(*prefix, "unshare", "--net"))
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", f"--basetemp={folder}", f"{test.path}::{test.name}"]
    done = subprocess.run([*prefix, *command], capture_output=True, text=True, timeout=600)
    assert done.returncode == 0 and "1 passed" in done.stdout, done.stdout + done.stderr

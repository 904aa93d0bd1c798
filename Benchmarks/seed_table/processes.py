"""Starts and ends programs, and reads their processor time."""

import os
import pwd
import resource
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

Command = Sequence[object]


class Failure(Exception):
    """The benchmark cannot go on. The text says why."""


@dataclass(frozen=True)
class Finished:
    output: str
    cpu_seconds: float


def progress(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


@contextmanager
def started(
    command: Command, output: int | IO[str], user: str | None = None, stop: int = signal.SIGTERM
) -> Iterator["subprocess.Popen[str]"]:
    """Each program has a session of its own, so that Ctrl-C reaches only the benchmark, which ends them in order."""
    with subprocess.Popen(
        [str(word) for word in command],
        stdin=subprocess.DEVNULL,
        stdout=output,
        stderr=output,
        text=True,
        start_new_session=True,
        cwd="/" if user else None,
        user=user,
        group=pwd.getpwnam(user).pw_gid if user else None,
        extra_groups=[] if user else None,
    ) as process:
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, stop)
                try:
                    process.wait(20)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)


def run(command: Command, user: str | None = None, statuses: Sequence[int] = (0,)) -> Finished:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with started(command, subprocess.PIPE, user) as process:
        output, errors = process.communicate()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if process.returncode not in statuses:
        raise Failure(f"{command[0]} ended with status {process.returncode}: {errors.strip()[-800:]}")
    return Finished(output, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)


def serve(stack: ExitStack, command: Command, log: Path, user: str | None = None, stop: int = signal.SIGTERM) -> int:
    """Starts a server that ends with the stack, and returns its process id."""
    return stack.enter_context(started(command, stack.enter_context(log.open("w")), user, stop)).pid


def wait_until(what: str, condition: Callable[[], object], pause: float = 0.1, seconds: float = 300) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited {seconds:g} s in vain for {what}")
        time.sleep(pause)


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def cpu_seconds(pids: Sequence[int]) -> float:
    """The time of these processes and of their children, living or ended. PostgreSQL forks for each client."""
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        with suppress(FileNotFoundError, ProcessLookupError):
            fields = path.read_bytes().rpartition(b")")[2].split()
            if int(path.parent.name) in pids or int(fields[1]) in pids:
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def context_switches(pids: Sequence[int]) -> int:
    """Those of the living threads."""
    paths = [path for pid in pids for path in Path(f"/proc/{pid}/task").glob("*/status")]
    return sum(int(line.split()[1]) for path in paths for line in path.read_text().splitlines() if "ctxt_sw" in line)

"""Finds the binary, and is the command `gantry`."""

import os
import signal
import sys
from pathlib import Path

from .failure import GantryError

BUNDLED: Path = Path(__file__).parent / "bin" / "gantry"


def binary() -> str:
    """The binary that the plugin runs: GANTRY_BINARY, or else the wheel's."""
    return os.path.abspath(os.environ.get("GANTRY_BINARY") or BUNDLED)


def runnable_binary() -> str:
    if not os.access(binary(), os.X_OK):
        raise GantryError(f"cannot run {binary()}; install the wheel, or name a binary in GANTRY_BINARY")
    return binary()


def main() -> None:
    """Becomes the binary, so that signals and the exit status need no relay."""
    # Python ignores these signals, and exec would pass that on.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    try:
        os.execv(BUNDLED, sys.argv)
    except OSError as error:
        sys.exit(f"gantry: cannot run {BUNDLED}: {error.strerror}; install the wheel again")

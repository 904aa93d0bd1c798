"""Tells the threads of the tests from those of pytest's plugins. A fork lacks both, but misses only the first."""

import sys
import threading
from collections.abc import Callable
from types import FrameType
from weakref import WeakSet

import pytest

from ..routing import wrap
from .origins import is_installed, is_plumbing, package_of


class Threads:
    """Create it before pytest imports the user's files: the threads that run by then are not theirs."""

    def __init__(self) -> None:
        self._of_plugins = WeakSet(threading.enumerate())
        self._of_plugins.discard(threading.main_thread())
        wrap(pytest.MonkeyPatch(), threading.Thread, "start", self._start)

    def of_tests(self) -> list[str]:
        """The names of those that run beside the current one."""
        others = [thread for thread in threading.enumerate() if thread is not threading.current_thread()]
        return [thread.name for thread in others if thread not in self._of_plugins]

    def _start(self, start: Callable[[threading.Thread], None], thread: threading.Thread) -> None:
        if threading.current_thread() in self._of_plugins or is_in_hook_of_plugin(sys._getframe()):
            self._of_plugins.add(thread)
        start(thread)


def is_in_hook_of_plugin(frame: FrameType | None) -> bool:
    """Whether an installed plugin acts for itself. Its fixtures act for a test, and run in a hook of pytest's own."""
    hook = None
    while frame is not None and package_of(frame) != "pluggy":
        if not is_plumbing(frame) and not is_installed(frame.f_code.co_filename):
            return False
        hook = frame
        frame = frame.f_back
    return frame is not None and hook is not None and package_of(hook) != "_pytest"

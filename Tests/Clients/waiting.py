"""Waits for conditions. The limit only ends a test that has failed, so it is generous."""

import time
from collections.abc import Callable
from typing import Any

# For the waiters of boto3.
QUICKLY = {"Delay": 0.05, "MaxAttempts": 2400}


def until(look: Callable[[], Any], seconds: float = 120, accepts: Callable[[Any], bool] = bool) -> Any:
    """Returns the first result of `look` that is accepted. Looks often at first, and then five times a second."""
    began = time.monotonic()
    while not accepts(found := look()):
        waited = time.monotonic() - began
        assert waited < seconds, f"still {found!r} after {seconds} s"
        time.sleep(min(0.2, 0.02 + waited / 20))
    return found


def eventually(look: Callable[[], Any], expected: Any = True, seconds: float = 120) -> None:
    until(look, seconds, accepts=lambda found: found == expected)

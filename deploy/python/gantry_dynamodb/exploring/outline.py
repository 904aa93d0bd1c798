"""Divides a test into the application's work and the test's own preparing and checking.

A *step* is a line of the test function, with all the calls that it leads to.
"""

import hashlib
import inspect
import linecache
from collections.abc import Sequence
from dataclasses import dataclass, field
from types import CodeType

from .calls import Call
from .origins import Caller


@dataclass(frozen=True)
class Outline:
    # The steps that bypass the application.
    own: list[int] = field(default_factory=list)
    # The steps that only read, in a test that also writes.
    checks: list[int] = field(default_factory=list)
    last_write: int = 0
    # A restart or a second copy begins at this line. 0 if there can be none.
    restart: int = 0
    # Why there can be none, if they could show something.
    obstacle: str = ""
    # The earlier steps that write with several calls. They get no restart or second copy.
    passed_over: list[int] = field(default_factory=list)
    # Equal for tests whose application makes the same calls from the same lines.
    sequence: str = ""


def outline_of(calls: Sequence[Call], code: CodeType | None) -> Outline:
    text = linecache.getlines(code.co_filename) if code else []
    asserting = {number for number, line in enumerate(text, 1) if line.lstrip().startswith(("assert", "self.assert"))}
    used = [call for call in calls if call.uses_items]
    own = own_steps(used)
    writing = [call.origin.line for call in used if call.writes and call.origin.line not in own]
    last_write = writing[-1] if writing else 0
    feeding = {line: feeding_reads(line, used, own, asserting) for line in set(writing)}
    checks = set()
    if any(call.writes for call in used):
        checks = {call.origin.line for call in used} - {call.origin.line for call in used if call.writes}
        checks = checks.difference(*feeding.values())
    helped = {call.origin.line for call in used if call.origin.caller > Caller.HELPER}
    if writing:
        own |= checks - helped
    restart = min([last_write, *feeding.get(last_write, [])])
    obstacle = ""
    # One call is atomic.
    divisible = sorted(
        line
        for line, reads in feeding.items()
        if sum(min([line, *reads]) <= call.origin.line <= line for call in used) > 1
    )
    is_divisible = last_write in divisible
    if is_divisible:
        obstacle = restart_obstacle(calls, restart, last_write, code)
    elif divisible:
        obstacle = "they cover only the test's last line that writes, which makes one call; end the test before it"
    work = [call for call in used if call.origin.line not in own]
    forms = [(call.operation, call.origin.sources, call.form, call.count, call.has_failed) for call in work]
    return Outline(
        own=sorted(own),
        checks=sorted(checks),
        last_write=last_write,
        restart=restart if is_divisible and not obstacle else 0,
        obstacle=obstacle,
        passed_over=[line for line in divisible if line != last_write],
        sequence=hashlib.sha256(repr((forms, obstacle)).encode()).hexdigest(),
    )


def own_steps(calls: Sequence[Call]) -> set[int]:
    """Without code of the project, helpers and libraries are the application. Without those, the test itself is."""
    highest = max((call.origin.caller for call in calls), default=Caller.TEST)
    lowest = Caller.HELPER if highest == Caller.LIBRARY else highest
    application = {call.origin.line for call in calls if call.origin.caller >= lowest}
    own = {call.origin.line for call in calls} - application
    # A helper that only reads may be there to check the test's writes.
    if highest == Caller.HELPER and not any(call.writes for call in calls if call.origin.line in application):
        return own - {call.origin.line for call in calls if call.writes}
    return own


def feeding_reads(write: int, calls: Sequence[Call], own: set[int], asserting: set[int]) -> set[int]:
    """The steps that read what a writing step may build on: no assertion and no other write lies between."""
    ends = asserting | {call.origin.line for call in calls if call.writes}
    start = max((line for line in ends if line < write), default=0)
    return {call.origin.line for call in calls if start < call.origin.line < write} - own


def restart_obstacle(calls: Sequence[Call], restart: int, last_write: int, code: CodeType | None) -> str:
    if code is None or restart == 0 or code.co_flags & inspect.CO_COROUTINE:
        return "the last write does not come from a synchronous test function"
    later = calls[[call.origin.line for call in calls].index(restart) :]
    if any(call.writes and (call.origin.line != last_write or not call.uses_items) for call in later):
        return f"the test changes tables or cleans up from line {last_write} on; leave that to a fixture"
    return ""

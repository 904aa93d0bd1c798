"""Divides a test into the application's work and the test's own preparing and checking.

A *step* is a line of the test function, with all the calls that it leads to.
A *piece* of work is a step that writes, with the steps that read for it. Restarts and second copies repeat one piece.
"""

import hashlib
import inspect
import linecache
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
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
    # The first and the last line of each piece that makes several calls.
    pieces: list[list[int]] = field(default_factory=list)
    # The first line of the piece that is being restarted, which ends at `last_write`.
    restart: int = 0
    # Why some or all pieces cannot restart.
    obstacle: str = ""
    # Equal for tests whose application makes the same calls from the same lines.
    sequence: str = ""

    def restarting(self, first: int, last: int) -> "Outline":
        return replace(self, restart=first, last_write=last)

    def is_past_piece(self, line: int) -> bool:
        """Whether a call from this line begins other work."""
        return not self.restart <= line <= self.last_write and line not in self.checks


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
    spans = [(min([line, *reads]), line) for line, reads in sorted(feeding.items())]
    # One call is atomic.
    divisible = [(first, last) for first, last in spans if sum(first <= call.origin.line <= last for call in used) > 1]
    obstacles = {piece: restart_obstacle(calls, *piece, code) for piece in divisible}
    obstacle = next(filter(None, obstacles.values()), "")
    work = [call for call in used if call.origin.line not in own]
    forms = [(call.operation, call.origin.sources, call.form, call.count, call.has_failed) for call in work]
    return Outline(
        own=sorted(own),
        checks=sorted(checks),
        last_write=last_write,
        pieces=[list(piece) for piece in divisible if not obstacles[piece]],
        obstacle=obstacle,
        sequence=hashlib.sha256(repr((forms, len(divisible), obstacle)).encode()).hexdigest(),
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


def restart_obstacle(calls: Sequence[Call], first: int, last: int, code: CodeType | None) -> str:
    if code is None or first == 0 or code.co_flags & inspect.CO_COROUTINE:
        return "the writes do not come from a synchronous test function"
    if any(not call.uses_items and first <= call.origin.line <= last for call in calls):
        return f"the work of line {last} also changes tables; leave that to a fixture"
    return ""

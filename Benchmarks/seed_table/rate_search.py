"""Finds the highest rate that holds. `gantry load --find-rate` is finer, but takes many minutes on a noisy machine."""

import math
from collections.abc import Callable
from dataclasses import dataclass

FIRST_RATE = 1000
RATE_MIN = 125
# Three bisections narrow a doubling to 9 %.
GAP_MAX = 1.1


@dataclass(frozen=True)
class Finding:
    # 0 if no rate held.
    rate: int
    limit: str


def search(misses: Callable[[int], list[str]], rate_max: int) -> Finding:
    """`misses` tries a rate and returns the limits that it missed. One stall spoils a trial, so a rate gets two."""
    held = 0
    missed: Finding | None = None
    rate = min(FIRST_RATE, rate_max)
    while True:
        if limits := misses(rate) and misses(rate):
            missed = Finding(rate, " ".join(limits))
        else:
            held = rate
        if missed is None:
            if held == rate_max:
                return Finding(held, "--rate-max")
            rate = min(2 * held, rate_max)
        elif missed.rate <= (held * GAP_MAX if held else RATE_MIN):
            return Finding(held, missed.limit)
        else:
            rate = round(math.sqrt(held * missed.rate)) if held else missed.rate // 2

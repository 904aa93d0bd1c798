"""Seeds that a variable chooses."""

import os


def seeds(variable, default):
    """Reads a list such as 7,12 or 1..50."""
    ranges = [part.split("..") for part in os.environ.get(variable, default).split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]

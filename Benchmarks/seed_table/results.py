"""What a turn has measured, and the summary of all turns."""

import statistics
from dataclasses import asdict, dataclass


@dataclass
class Figures:
    """Times and counts are for one operation. None: the system or the case has no such figure."""

    per_second: float | None = None
    cpu_us: float | None = None
    driver_cpu_us: float | None = None
    drain_ms: float | None = None
    log_entries: float | None = None
    syncs: float | None = None
    frames: float | None = None
    turns: float | None = None
    context_switches: float | None = None
    conflict_percent: float | None = None
    index_lag_p50_ms: float | None = None
    index_lag_p99_ms: float | None = None
    get_allocations: float | None = None
    put_allocations: float | None = None
    update_allocations: float | None = None
    transaction_allocations: float | None = None
    # What has bounded the search for the highest rate.
    limit: str | None = None

    @staticmethod
    def of(operations: int, seconds: float, cpu_seconds: float, driver_cpu_seconds: float) -> "Figures":
        return Figures(operations / seconds, cpu_seconds * 1e6 / operations, driver_cpu_seconds * 1e6 / operations)


@dataclass(frozen=True)
class Turn:
    case: str
    system: str
    figures: Figures


LABELS = {
    "per_second": "operations a second",
    "cpu_us": "servers' processor time, µs",
    "driver_cpu_us": "driver's processor time, µs",
    "drain_ms": "index backlog after the load, ms",
    "log_entries": "log entries",
    "syncs": "syncs",
    "frames": "frames",
    "turns": "turns of the nodes",
    "context_switches": "context switches",
    "conflict_percent": "conflicts, %",
    "index_lag_p50_ms": "index lag p50, ms",
    "index_lag_p99_ms": "index lag p99, ms",
    "get_allocations": "strong get",
    "put_allocations": "put",
    "update_allocations": "conditional update",
    "transaction_allocations": "transaction of three puts",
}


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.2f}"


def cell(values: list[float]) -> str:
    if not values:
        return ""
    spread = f" ({number(min(values))} to {number(max(values))})" if len(values) > 1 else ""
    return number(statistics.median(values)) + spread


def table(case: str, turns: list[Turn]) -> str:
    """Markdown, with a column for each system. Ratios are taken within each round."""
    systems: dict[str, list[Figures]] = {}
    for turn in turns:
        if turn.case == case:
            systems.setdefault(turn.system, []).append(turn.figures)
    rows = [[case, *systems], ["---"] * (len(systems) + 1)]
    for name, label in LABELS.items():
        columns = [[getattr(figures, name) for figures in rounds] for rounds in systems.values()]
        rows.append([label, *(cell([value for value in column if value is not None]) for column in columns)])
    rows.append(["search bounded by", *(", ".join(f.limit for f in rounds if f.limit) for rounds in systems.values())])
    first, *others = systems
    if case in ("puts", "mix"):
        pairs = [zip(systems[first], systems[other], strict=True) for other in others]
        ratios = [[(a.per_second or 0) / b.per_second for a, b in rounds if b.per_second] for rounds in pairs]
        rows.append([f"rate of {first} over this one's", "", *map(cell, ratios)])
    return "\n".join("| " + " | ".join(row) + " |" for row in rows if any(row[1:]))


def members(turn: Turn) -> dict[str, object]:
    """A turn for JSON, whose names are in camel case."""
    found: dict[str, object] = {"case": turn.case, "system": turn.system}
    for name, value in asdict(turn.figures).items():
        first, *rest = name.split("_")
        found[first + "".join(word.capitalize() for word in rest)] = value
    return found

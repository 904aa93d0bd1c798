"""Plays a recording to the shipped rules, unchanged, in Prometheus' own rule engine."""

import json
import pathlib
import re
import subprocess
import tempfile

from .prometheus import SHIPPED, SHIPPED_INTERVAL_S

# These grow with the time that a fault lasts, so slow motion stretches them too. Latencies stay as they are.
AGES: set[str] = {
    "gantry_replica_staleness_ms",
    "gantry_index_lag_ms",
    "gantry_region_lag_ms",
    "gantry_sink_lag_seconds",
}


def fired(series: list[dict], interval_s: int) -> set[str]:
    """The alerts that fire at any time, without their prefix. Each sample is played as one shipped scrape interval."""
    seconds = (len(series[0]["values"]) - 1) * SHIPPED_INTERVAL_S
    # promtool has no query command. It prints what it got when a test fails, and vector(0) makes this one fail.
    alerts = f'count by (alertname) (count_over_time(ALERTS{{alertstate="firing"}}[{seconds + 1}s])) or vector(0)'
    test = {
        "interval": f"{SHIPPED_INTERVAL_S}s",
        "input_series": [played(one, SHIPPED_INTERVAL_S / interval_s) for one in series],
        "promql_expr_test": [{"expr": alerts, "eval_time": f"{seconds}s", "exp_samples": []}],
    }
    files = [SHIPPED / "records.yml", SHIPPED / "alerts.yml"]
    settings = {
        "rule_files": [str(file) for file in files],
        "evaluation_interval": test["interval"],
        # Otherwise the order, and with it the delay of recorded series, changes from run to run.
        "group_eval_order": [name for file in files for name in re.findall(r"- name: (\S+)", file.read_text())],
    }
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder) / "replay.yml"
        file.write_text(json.dumps(settings | {"tests": [test]}))
        done = subprocess.run(["promtool", "test", "rules", file], capture_output=True, text=True)
    output = done.stdout + done.stderr
    if "got: {} 0" not in output:
        raise RuntimeError(f"promtool could not play the recording:\n{output[-2000:]}")
    return set(re.findall(r'alertname="Gantry(\w+)"', output))


def played(series: dict, stretch: float) -> dict:
    labels = dict(series["labels"])
    name = labels.pop("__name__")
    factor = stretch if name in AGES else 1
    values = ["stale" if value is None else repr(float(value) * factor) for value in series["values"]]
    selector = ",".join(f"{label}={json.dumps(value)}" for label, value in labels.items())
    return {"series": f"{name}{{{selector}}}", "values": " ".join(values)}

"""Drills around several instances of a program that works under a lock."""

import glob
import json
import pathlib
import shlex
import subprocess
import sys

import pytest
from clusters import BINARY

LEDGER = [sys.executable, "-B", str(pathlib.Path(__file__).parent / "applications/locked_ledger.py")]
needs_faketime = pytest.mark.skipif(not glob.glob("/usr/lib/*/faketime"), reason="libfaketime is not installed")


def drill(folder, name, *options, work, command=LEDGER):
    """The report as JSON, with its other forms under `text` and `html`."""
    data, page = folder / "report.json", folder / "report.html"
    words = [BINARY, "drill", name, "--json", data, "--html", page, "--before", shlex.join([*LEDGER, "create"])]
    done = subprocess.run(
        [*words, *options, "--", *command, *work.split()], capture_output=True, text=True, check=False, timeout=300
    )
    assert done.returncode in {0, 99}, done.stderr
    report = json.loads(data.read_text()) | {"text": done.stdout, "html": page.read_text()}
    assert (done.returncode == 0) == (report["verdict"] == "held")
    return report


def drill_file(folder, *steps, expect=""):
    file = folder / "drill.yaml"
    file.write_text(f"title: Instances\ntopology: bare\ninstances: 2\ntimeline: [{', '.join(steps)}]\n{expect}")
    return file


def kinds(report):
    return [found["kind"] for found in report["application"]["findings"]]


def states(report):
    return {stretch["state"] for lane in report["instances"] for stretch in lane["states"]}


def results(report):
    return {writes["result"] for lane in report["instances"] for writes in lane["writes"]}


def test_the_unfenced_write_under_a_real_lock_is_found(tmp_path):
    report = drill(tmp_path, "holder-paused", "--instances", "3", "--service", work="library unfenced")
    assert (report["verdict"], report["cause"]) == ("missed", "safety"), report["text"]
    assert kinds(report) == ["former-holder-wrote"]
    assert report["leaseTables"] == ["Locks"] and len(report["instances"]) == 3
    assert states(report) == {"running", "paused", "holding"} and "stale" in results(report)
    for form in report["text"], report["html"]:
        assert "instance 3" in form and "write of a former holder" in form and "worker-" not in form


def test_its_fenced_twin_holds_as_a_command_that_ends(tmp_path):
    report = drill(tmp_path, "holder-paused", work="library fenced 3")
    assert report["verdict"] == "held", report["text"]
    assert results(report) == {"done", "refused"}
    assert {run["instance"] for run in report["runs"]} == {1, 2}


def test_a_lease_that_outlasts_its_dead_holder_stops_all_progress(tmp_path):
    file = drill_file(tmp_path, "{at: 2s, fault: kill, target: holder}", expect="expect: {stall_ms_max: 5000}")
    report = drill(tmp_path, file, work="long fenced 1000")
    assert report["verdict"] == "missed" and kinds(report) == ["no-progress"], report["text"]
    assert "dead" in states(report)


def test_a_late_write_of_the_former_holder_hides_no_stall(tmp_path):
    step = "{at: 2s, fault: pause, target: holder, until: takeover, duration: 20s}"
    file = drill_file(tmp_path, step, expect="expect: {stall_ms_max: 13000}")
    report = drill(tmp_path, file, "--service", work="expiring marked")
    assert report["verdict"] == "missed" and kinds(report) == ["no-progress"], report["text"]


def test_a_pause_of_the_holder_without_a_takeover_proves_nothing(tmp_path):
    file = drill_file(tmp_path, "{at: 0s, fault: pause, target: holder, duration: 1s}")
    report = drill(tmp_path, file, "--service", work="long unfenced")
    assert report["verdict"] == "invalid" and "raise the step's 'duration'" in report["invalid"], report["text"]


def test_a_misspelt_lease_table_is_told_once(tmp_path):
    report = drill(tmp_path, "holder-paused", "--service", "--lease-table", "Lokcs", work="expiring fenced")
    assert report["verdict"] == "invalid", report["text"]
    assert report["invalid"].count("'Lokcs'") == 1 and "did you mean 'Locks'?" in report["invalid"]


def test_a_fixed_port_is_refused():
    words = [BINARY, "drill", "holder-paused", "--port", "8000", "--", "true"]
    done = subprocess.run(words, capture_output=True, text=True, check=False, timeout=60)
    assert done.returncode == 1 and "--port fits only one instance" in done.stderr


@pytest.mark.long
@pytest.mark.parametrize("lock", ["library", "expiring"])
@pytest.mark.parametrize("name", ["holder-paused", "holder-cut-off"])
@pytest.mark.parametrize("write", ["unfenced", "fenced"])
def test_only_a_fence_stops_a_late_write(tmp_path, lock, name, write):
    report = drill(tmp_path, name, "--service", work=f"{lock} {write}")
    expected = ("held", []) if write == "fenced" else ("missed", ["former-holder-wrote"])
    assert (report["verdict"], kinds(report)) == expected, report["text"]


@pytest.mark.long
@needs_faketime
@pytest.mark.parametrize(("lock", "write"), [("long", "unfenced"), ("long", "fenced"), ("library", "unfenced")])
def test_a_clock_that_is_ahead_harms_only_an_unfenced_expiry(tmp_path, lock, write):
    report = drill(tmp_path, "waiter-clock-ahead", "--service", work=f"{lock} {write}")
    expected = ("missed", ["two-holders"]) if (lock, write) == ("long", "unfenced") else ("held", [])
    assert (report["verdict"], kinds(report)) == expected, report["text"]


@pytest.mark.long
@needs_faketime
def test_a_program_that_ignores_the_clock_makes_the_drill_invalid(tmp_path):
    file = drill_file(tmp_path, "{at: 0s, fault: clock, target: 2, offset: 1m, duration: 3s}")
    report = drill(tmp_path, file, "--service", work="expiring fenced", command=["env", "-u", "LD_PRELOAD", *LEDGER])
    assert report["verdict"] == "invalid" and "does not obey libfaketime" in report["invalid"], report["text"]


@pytest.mark.long
def test_instances_come_back_after_each_fault(tmp_path):
    file = drill_file(
        tmp_path,
        "{at: 0s, fault: kill, target: holder, until: takeover, duration: 10s}",
        "{at: 14s, fault: restart, target: instance-1}",
        "{at: 22s, fault: partition, groups: [holder, others], reject: true, duration: 5s}",
    )
    report = drill(tmp_path, file, "--service", work="expiring fenced")
    assert report["verdict"] == "held", report["text"]
    assert states(report) == {"running", "dead", "cut", "holding"}


@pytest.mark.long
def test_without_a_lease_there_is_no_holder(tmp_path):
    script = "import boto3, sys\nboto3.resource('dynamodb').Table('Ledger').put_item(Item={'id': sys.argv[1]})"
    report = drill(tmp_path, "holder-killed", work="worker-{instance}", command=[sys.executable, "-c", script])
    assert report["verdict"] == "invalid" and "show no lease" in report["invalid"], report["text"]

"""How `gantry explore` runs its cases: the budget, lanes, a fixed port, and time that passes."""

import json
import subprocess
import sys
from pathlib import Path

import explored
import explored_leases
import pytest
from clusters import BINARY
from ports import free_port
from test_explore import PROGRAM, explore, kinds, line, run

LEASES = [sys.executable, "-BS", explored_leases.__file__]
CREATE = ["--before", line("create")]
KILLED = [*CREATE, "--replay", "killed@PutItem.1"]
needs_faketime = pytest.mark.skipif(not any(Path("/usr/lib").glob("*/faketime")), reason="needs libfaketime")


def results(report):
    return [case["result"] for case in report["cases"]]


@pytest.mark.long
def test_the_command_gets_variables_of_any_name(monkeypatch):
    monkeypatch.setenv("app.run-mode", "careful")
    report = run("--", "printenv", "app.run-mode")
    assert "careful" in report["output"] and report["notes"] == []


@pytest.mark.parametrize("words", [["--jobs", "0"], ["--jobs", "2", "--port", "8123"], ["--lease", "long"]])
def test_wrong_options_are_refused(words):
    done = subprocess.run([BINARY, "explore", *words, "--", "true"], capture_output=True, text=True)
    assert done.returncode == 2 and words[0] in done.stderr


@pytest.mark.long
def test_cases_side_by_side_give_the_same_report():
    options = ["--failures", "lost-answer,throttled"]
    one, three = (explore("transfer", *options, "--jobs", jobs) for jobs in "13")
    assert one["findings"] and one["complete"]
    # The output quotes the random id of an injected error.
    for finding in one["findings"] + three["findings"]:
        del finding["output"]
    for member in ("cases", "findings", "doubts", "notes", "runs"):
        assert one[member] == three[member]


@pytest.mark.long
def test_a_budget_that_leaves_failures_out_can_fail_the_run():
    options = ["--failures", "late-answer", "--late", "15s", "--budget", "15s"]
    report = run(*CREATE, *options, "--", *PROGRAM, "order_and_note")
    assert (report["verdict"], report["complete"]) == ("invalid", False)
    assert report["invalid"] == "--budget left 1 of 2 single failures untried"


@pytest.mark.long
@pytest.mark.parametrize("start", [3, 5, 6], ids=["without failures", "first copy", "second copy"])
def test_a_stall_hides_no_mistake(tmp_path, start):
    script = f"echo >>{tmp_path}/starts; [ $(wc -l <{tmp_path}/starts) != {start} ] || sleep 20; {line('rewrite')}"
    report = run(*CREATE, "--lease", "0s", "--replay", "interleaved@PutItem.1", "--", "sh", "-c", script)
    assert kinds(report) == ["lost-update"]


@pytest.mark.long
def test_a_second_copy_that_cannot_start_is_not_judged():
    report = run(*CREATE, "--failures", "interleaved", "--", *LEASES, "bind", explored.new_id())
    assert (report["verdict"], results(report)) == ("invalid", ["not judged"])


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "found"), [([*PROGRAM, "rewrite"], ["lost-update"]), ([*LEASES, "poll", "600"], [])]
)
def test_two_copies_are_told_apart_on_a_fixed_port(command, found):
    port = free_port()
    fixed = ["env", f"AWS_ENDPOINT_URL=http://127.0.0.1:{port}"]
    report = run(*CREATE, "--port", str(port), "--failures", "interleaved", "--", *fixed, *command)
    assert kinds(report) == found and set(results(report)) == {"found" if found else "held"}


@needs_faketime
@pytest.mark.long
@pytest.mark.parametrize(
    ("options", "program", "result"),
    [
        ([], ["lease", "600"], "held"),
        ([], ["lease", "3600"], "found"),
        (["--lease", "2h"], ["lease", "3600"], "held"),
        ([], ["poll", "600"], "held"),
        ([], ["outwait", "25"], "held"),
    ],
)
def test_only_work_that_stays_blocked_after_the_lease_is_a_finding(options, program, result):
    assert results(run(*KILLED, *options, "--", *LEASES, *program)) == [result]


@needs_faketime
@pytest.mark.long
def test_a_time_that_no_run_looks_at_does_not_excuse_a_lock():
    assert kinds(run(*KILLED, "--", *PROGRAM, "lease")) == ["half-done"]


@pytest.mark.long
def test_a_program_with_its_own_clock_gets_a_real_wait():
    command = ["--", "env", "-u", "LD_PRELOAD", *LEASES, "lease"]
    assert results(run(*KILLED, "--lease", "5s", *command, "5")) == ["held"]
    report = run(*KILLED, *command, "600")
    assert results(report) == ["not judged"] and "--lease" in report["invalid"]


@pytest.mark.long
@pytest.mark.parametrize("wrapper", [[], ["env", "-u", "LD_PRELOAD"]])
def test_times_are_seen_to_vary(wrapper):
    report = run(*KILLED, "--", *wrapper, *LEASES, "stamp")
    assert results(report) == ["held"] and "second" in json.dumps(report["leftOut"])

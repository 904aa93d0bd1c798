"""`gantry explore` holds only on evidence: the follow-up, S3, stalls, and cases that did not happen."""

import os
import shlex
import sys
from pathlib import Path

import explored_evidence
import pytest
from test_explore import kinds, run
from test_explore_running import needs_faketime, results

PROGRAM = [sys.executable, "-BS", explored_evidence.__file__]
long = pytest.mark.long


@pytest.fixture(autouse=True)
def installed_moto(monkeypatch):
    monkeypatch.setenv("PATH", f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}")


def explore(before, work, *options):
    return run("--before", shlex.join([*PROGRAM, before]), "--depth", "1", *options, "--", *PROGRAM, *shlex.split(work))


@pytest.mark.parametrize(
    ("before", "work", "case", "kind"),
    [
        ("prepare", "append", "unknown-outcome@PutItem.1", "data-destroyed"),
        pytest.param("prepare", "swallow_upload", "throttled@s3:PUT.1", "write-given-up", marks=long),
        pytest.param("fill", "rename", "lost-answer@DeleteItem.1", "data-destroyed", marks=long),
        pytest.param("fill", "swallow_new_secret", "throttled@UpdateItem.1", "write-given-up", marks=long),
        pytest.param("fill", "extend", "lost-answer@UpdateItem.1", "applied-twice", marks=long),
        pytest.param("create", "count_as_leader", "stalled@PutItem.2", "lost-update", marks=[long, needs_faketime]),
        pytest.param("prepare_picture", "replace_picture delete,store,name", "killed@s3:PUT.1", "missing-object", marks=long),
        ("create", "transact_anew", "in-progress@TransactWriteItems.1", "applied-twice"),
        pytest.param("create", "count_under_lease", "stalled@PutItem.2", "lost-update", marks=needs_faketime),
        pytest.param("fill_rows", "stop_at_short_page", "short-page@Scan.1", "page-not-continued", marks=long),
        pytest.param("fill_rows", "lose_filter", "short-page@Scan.1", "wrong-answer", marks=long),
    ],
)
def test_a_mistake_is_found(before, work, case, kind):
    assert kinds(explore(before, work, "--replay", case)) == [kind]


def test_an_item_must_not_name_a_deleted_object():
    (finding,) = explore("prepare", "upload_and_name", "--failures", "unknown-outcome")["findings"]
    assert (finding["kind"], finding["case"]) == ("missing-object", "unknown-outcome@PutItem.1")
    assert "object 1: deleted" in str(finding["history"])


def test_without_a_mock_for_s3_the_report_says_how_to_get_one(monkeypatch):
    monkeypatch.setenv("PATH", "/nonexistent")
    report = explore("create", "upload_and_keep")
    assert report["verdict"] == "invalid" and "pip install 'moto[server]'" in report["invalid"]


@long
@pytest.mark.parametrize(
    ("before", "work", "options", "doubts"),
    [
        ("prepare", "upload_and_keep", ["--jobs", "2"], []),
        ("prepare_picture", "replace_picture store,name,delete", ["--failures", "killed,unknown-outcome"], []),
        ("prepare", "upload_by_way_of_a_draft", ["--failures", "throttled"], ["Something was left behind"]),
        pytest.param("create", "count_with_fence", ["--failures", "stalled,throttled"], [], marks=needs_faketime),
        ("create", "take_one_of_two", ["--failures", "killed,throttled,in-progress"], []),
        ("fill_rows", "write_and_list", ["--failures", "stale-read"], ["An old read led to an old answer"]),
        ("fill_rows", "hand_on_key", ["--failures", "short-page"], ["A result was cut at the end of a page"]),
    ],
)
def test_a_correct_program_holds(before, work, options, doubts):
    report = explore(before, work, "--late", "50ms", *options)
    assert (report["verdict"], report["complete"]) == ("held", True)
    assert [doubt["title"] for doubt in report["doubts"]] == doubts


@long
def test_another_value_that_does_not_come_again_is_a_suspicion(tmp_path):
    report = explore("create", f"store_odd_size {tmp_path}/odd", "--replay", "lost-answer@PutItem.1")
    assert (report["verdict"], results(report)) == ("held", ["doubt"])


@long
def test_a_lock_without_a_lease_is_one_finding_and_hides_no_other():
    report = explore("prepare_deployment", "deploy", "--failures", "killed,throttled,lost-answer")
    assert [found["title"] for found in report["findings"]] == ["The data is left unusable", "A lock has no lease"]
    assert len(report["findings"][1]["cases"]) > 3


@long
def test_a_late_attempt_must_not_undo_a_later_write():
    report = explore("create", "put_twice_impatiently", "--failures", "late-request", "--late", "10s")
    assert [found["title"] for found in report["findings"]] == ["A late attempt undid a later write"]
    assert results(explore("create", "put_twice_impatiently", "--failures", "late-request", "--late", "1ms")) == ["held"]


@long
def test_a_lease_that_cannot_be_outlasted_does_not_hold():
    words = ["--before", shlex.join([*PROGRAM, "create"]), "--replay", "stalled@PutItem.2", "--", "env", "-u", "LD_PRELOAD"]
    report = run(*words, *PROGRAM, "count_under_long_lease")
    assert report["verdict"] == "invalid" and "--lease" in report["invalid"]
    assert kinds(run(*words, *PROGRAM, "count_under_lease")) == ["lost-update"]


def test_a_command_that_an_earlier_case_has_broken_does_not_hold(tmp_path):
    report = explore("create", f"leave_file {tmp_path}/lock", "--failures", "killed,unknown-outcome", "--lease", "0s")
    assert (report["verdict"], report["complete"]) == ("invalid", False) and "let --before remove" in report["invalid"]
    assert "held" not in results(report)


def test_a_command_that_remembers_its_result_is_told_so(tmp_path):
    assert "-count=1" in explore("create", f"remember {tmp_path}/result")["invalid"]


@long
def test_a_restart_that_refuses_as_usual_is_not_counted_as_held():
    assert results(explore("create", "book", "--failures", "killed,throttled")) == ["held", "refused"]


@long
def test_failures_that_are_switched_off_are_listed():
    report = explore("create", "book", "--failures", "killed,throttled", "--without", "killed")
    assert results(report) == ["held"] and "killed" in report["untried"]["kinds"]

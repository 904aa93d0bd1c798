"""`gantry explore` with real processes. test_examples.py explores whole applications."""

import json
import shlex
import signal
import subprocess
import sys
from xml.etree import ElementTree

import explored
import pytest
from clusters import BINARY
from waiting import eventually

PROGRAM = [sys.executable, "-BS", explored.__file__]


def line(name):
    return shlex.join([*PROGRAM, name])


def run(*words):
    done = subprocess.run([BINARY, "explore", "--json", "-", *words], capture_output=True, text=True, timeout=600)
    assert done.returncode in (0, 99), done.stderr
    report = json.loads(done.stdout)
    assert (done.returncode == 0) == (report["verdict"] == "held")
    return report


def explore(name, *options):
    return run("--before", line("create"), "--budget", "9m", *options, "--", *PROGRAM, name)


def kinds(report, member="findings"):
    return [finding["kind"] for finding in report[member]]


@pytest.mark.parametrize(
    ("name", "case", "kind"),
    [
        ("add_random", "lost-answer@UpdateItem.1", "applied-twice"),
        ("order_again", "unknown-outcome@PutItem.1", "applied-twice"),
        ("rewrite", "interleaved@PutItem.1", "lost-update"),
        ("rewrite", "twice,stale-read@GetItem.2", "stale-write-back"),
        ("refuse", "lost-answer@PutItem.1", "failed-on-own-write"),
        ("apologise", "lost-answer@PutItem.1", "failed-on-own-write"),
        ("transfer_random", "killed@UpdateItem.1", "half-done"),
        ("batch", "partial-batch@BatchWriteItem.1", "unprocessed-dropped"),
        ("transfer", "killed@UpdateItem.1", "half-done"),
        ("mark_first", "killed@PutItem.1", "half-done"),
        ("swallow_second", "throttled@PutItem.1,throttled@PutItem.2", "write-given-up"),
    ],
)
@pytest.mark.long
def test_a_mistake_is_named_with_its_smallest_case(name, case, kind):
    failure = case.split(",")[-1].split("@")[0]
    (finding,) = explore(name, "--first", "--failures", failure)["findings"]
    assert (finding["kind"], finding["case"], finding["table"]) == (kind, case, "shop")


@pytest.mark.parametrize("name", [pytest.param("order", marks=pytest.mark.long), "transact"])
def test_a_program_that_reports_errors_and_leaves_the_data_right_holds(name):
    report = explore(name, "--depth", "1", "--late", "50ms")
    assert report["findings"] == report["doubts"] == []
    assert len(report["cases"]) >= 6 and {case["result"] for case in report["cases"]} == {"held"}


@pytest.mark.parametrize(
    ("name", "case", "kind"),
    [
        ("number", "lost-answer@UpdateItem.1", "applied-twice"),
        ("number_once", "interleaved@UpdateItem.1", "applied-twice"),
        ("checkpoint", "interleaved@PutItem.1", "lost-update"),
        ("order_and_note", "throttled@PutItem.2", "half-done"),
        ("pass_error_on", "lost-answer@PutItem.1", "failed-on-own-write"),
    ],
)
@pytest.mark.long
def test_what_a_correct_program_can_do_is_only_a_suspicion(name, case, kind):
    report = explore(name, "--replay", case)
    assert (report["verdict"], kinds(report, "doubts")) == ("held", [kind])


@pytest.mark.parametrize(
    ("name", "closed_before", "closing"),
    [
        ("copy_first_shard", "found", "found"),
        ("copy_open_shards", "found", "held"),
        ("poll_listed_shards", "held", "doubt"),
        ("copy_listed_shards", "held", "held"),
        ("copy_all_shards", "held", "held"),
        ("copy_and_count", "held", "not judged"),
    ],
)
@pytest.mark.long
def test_a_consumer_must_read_a_closed_shard_and_its_child(name, closed_before, closing):
    report = run("--before", line("create_feed"), "--failures", "new-shard", "--", *PROGRAM, name)
    results = {case["case"]: case["result"] for case in report["cases"]}
    assert results == {"new-shard@DescribeStream.1": closed_before, "new-shard@GetRecords.1": closing}
    assert {(found["kind"], found["table"]) for found in report["findings"]} <= {("skipped-records", "feed")}
    assert (report["verdict"] == "invalid") == (closing == "not judged")


@pytest.mark.parametrize(("name", "result"), [("copy_first_child", "found"), ("copy_all_shards", "held")])
def test_a_consumer_must_read_both_children_of_a_split(name, result):
    report = run("--before", line("create_feed"), "--failures", "split", "--", *PROGRAM, name)
    results = {case["case"]: case["result"] for case in report["cases"]}
    assert results == {"split@DescribeStream.1": result, "split@GetRecords.1": result}


def test_data_that_cannot_be_compared_holds_only_by_the_users_check():
    words = ["--before", line("create_feed"), "--replay", "new-shard@GetRecords.1", "--", *PROGRAM, "copy_and_count"]
    report = run(*words)
    assert report["verdict"] == "invalid" and "--afterwards" in report["invalid"]
    assert run("--afterwards", "true", *words)["verdict"] == "held"


def test_reports_hold_text_and_no_values_and_their_command_replays(tmp_path):
    files = [f"--{form}={tmp_path / form}" for form in ("html", "junit", "markdown")]
    report = explore("add", "--first", *files)
    assert all(
        explored.SECRET not in text for text in [json.dumps(report), *(f.read_text() for f in tmp_path.iterdir())]
    )
    page = (tmp_path / "html").read_text()
    assert "&lt;b&gt;sold" in page and "<b>sold" not in page
    assert len(ElementTree.parse(tmp_path / "junit").findall(".//failure")) == 1
    assert report["cases"][-1]["result"] == "not tried" and report["invalid"] is None
    assert run(*shlex.split(report["findings"][0]["replay"])[2:])["findings"] == report["findings"]


def test_a_restart_that_creates_its_table_anew_leaves_no_damage():
    report = explore("afresh", "--replay", "killed@UpdateItem.1")
    assert report["cases"][0]["result"] == "held"


def test_a_killed_command_gets_no_warning_and_its_replay_shows_the_output(tmp_path):
    script = f"trap 'touch {tmp_path}/warned' TERM; {line('order')} && echo ordered || touch {tmp_path}/warned"
    report = run("--before", line("create"), "--replay", "killed@PutItem.1", "--", "sh", "-c", script)
    assert report["verdict"] == "held" and "ordered" in report["output"]
    assert not (tmp_path / "warned").exists()


def test_the_failing_run_keeps_its_output():
    assert "never mind" in explore("swallow", "--replay", "throttled@PutItem.1")["findings"][0]["output"]


@pytest.mark.long
def test_an_accepted_finding_does_not_hide_a_failed_check(tmp_path):
    (tmp_path / "known.yaml").write_text("accept: [{kind: half-done, table: shop, reason: mended at night}]")
    options = ["--replay", "killed@UpdateItem.1", "--accept", str(tmp_path / "known.yaml")]
    report = explore("transfer", *options)
    assert (report["verdict"], report["accepted"][0]["reason"]) == ("held", "mended at night")
    assert kinds(explore("transfer", *options, "--afterwards", line("is_balanced"))) == ["check-failed"]


def test_a_check_for_exactly_one_run_does_not_blame_two_copies():
    report = explore("transact", "--failures", "interleaved", "--afterwards", line("has_run_once"))
    assert report["verdict"] == "held" and any("'afterwards' fails" in note for note in report["notes"])


def test_a_check_sees_the_newest_data_after_a_stale_read():
    report = explore("write_and_look", "--replay", "stale-read@GetItem.1", "--afterwards", line("has_run_once"))
    assert report["cases"][0]["result"] == "held"


def test_a_late_error_keeps_the_findings(tmp_path):
    # Four runs without failures and the first case come before it.
    before = f"echo >>{tmp_path}/starts; [ $(wc -l <{tmp_path}/starts) -le 5 ] && {line('create')}"
    report = run("--before", before, "--lease", "0s", "--", *PROGRAM, "add")
    assert kinds(report) == ["applied-twice"] and "'before' exited with 1" in report["invalid"]


def test_an_error_is_a_failed_test_in_junit(tmp_path):
    done = subprocess.run([BINARY, "explore", "--before", "false", "--junit", "r.xml", "--", "true"], cwd=tmp_path)
    assert done.returncode == 1 and "before" in ElementTree.tostring(
        ElementTree.parse(tmp_path / "r.xml").getroot(), "unicode"
    )


def test_no_report_takes_the_place_of_a_script(tmp_path):
    (tmp_path / "seed").write_text("true")
    done = subprocess.run([BINARY, "explore", "--before", "sh ./seed", "--json", "seed", "--", "true"], cwd=tmp_path)
    assert (done.returncode, (tmp_path / "seed").read_text()) == (2, "true")


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        (["--", "true"], "AWS_ENDPOINT_URL"),
        (["--", *PROGRAM, "add"], "exited with 1 without any failure"),
        (["--before", line("create"), "--budget", "1ms", "--", *PROGRAM, "add"], "--budget"),
        (["--before", line("create"), "--replay", "killed@PutItem.7", "--", *PROGRAM, "add"], "did not make that call"),
        (
            ["--before", line("create"), "--failures", "throttled", "--", *PROGRAM, "hang_after_error"],
            "not end in time",
        ),
    ],
    ids=["no calls", "no tables", "no time", "no such call", "no end"],
)
@pytest.mark.long
def test_nothing_holds_if_nothing_was_tried(words, reason):
    report = run(*words)
    assert report["verdict"] == "invalid" and reason in report["invalid"]


def test_an_interruption_leaves_nothing_behind(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    words = [BINARY, "explore", "--", "sh", "-c", "touch begun; sleep 600"]
    with subprocess.Popen(words, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as process:
        eventually((tmp_path / "begun").exists)
        process.send_signal(signal.SIGTERM)
        assert "interrupted" in process.communicate(timeout=120)[0]
    assert process.returncode == 143 and [path.name for path in tmp_path.iterdir()] == ["begun"]

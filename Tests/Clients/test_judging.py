"""`gantry explore` judges real processes by evidence. ExploringTests has the single rules."""

import shlex
import sys

import judged
import pytest
from test_explore import kinds, run

PROGRAM = [sys.executable, "-BS", judged.__file__]
BATCH = "partial-batch@BatchGetItem.1"

pytestmark = pytest.mark.long


def replay(work, case, *options):
    return run("--before", shlex.join([*PROGRAM, "fill"]), "--replay", case, *options, "--", *PROGRAM, *shlex.split(work))


@pytest.mark.parametrize(
    ("work", "case", "kind"),
    [
        ("count_login", "lost-answer@UpdateItem.1", "applied-twice"),
        ("deposit", "lost-answer@UpdateItem.1", "applied-twice"),
        ("total double", BATCH, "wrong-answer"),
        ("total crash", BATCH, "crashed"),
        ("book sorry", "lost-answer@PutItem.1", "failed-on-own-write"),
        ("book 'sold out'", "lost-answer@PutItem.1", "failed-on-own-write"),
        ("lock forever", "lost-answer@PutItem.1", "half-done"),
    ],
)
def test_a_mistake_is_found(work, case, kind):
    assert kinds(replay(work, case)) == [kind]


@pytest.mark.parametrize(("work", "case"), [("total right", BATCH), ("lock lease", "killed@PutItem.1")])
def test_a_correct_program_gets_no_suspicion(work, case):
    report = replay(work, case)
    assert (report["verdict"], report["doubts"]) == ("held", [])


def test_an_answer_that_is_only_old_is_a_suspicion():
    report = replay("log_in", "stale-read@GetItem.1")
    assert (report["verdict"], kinds(report, "doubts")) == ("held", ["wrong-answer"])


def test_the_report_lists_what_is_left_out():
    report = replay("rename", "lost-answer@PutItem.1")
    assert (report["verdict"], report["doubts"]) == ("held", [])
    reasons = {entry["attribute"]: entry["reason"] for entry in report["leftOut"]}
    assert reasons == {"n": "version", "at": "time", "day": "time"}


def test_an_ignored_attribute_is_not_compared():
    report = replay("count_login", "lost-answer@UpdateItem.1", "--ignore", "login_attempts")
    assert report["verdict"] == "held"
    assert report["leftOut"] == [{"reason": "ignored", "table": None, "attribute": "login_attempts"}]

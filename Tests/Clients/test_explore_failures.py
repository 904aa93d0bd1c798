"""Pages, expired items, threads and the variants of failures in `gantry explore`, with real processes."""

import glob
import shlex
import sys

import explored_failures
import pytest
from test_explore import kinds, run

PROGRAM = [sys.executable, "-BS", explored_failures.__file__]
PAGES = "short-page,empty-page"

pytestmark = pytest.mark.long
needs_faketime = pytest.mark.skipif(not glob.glob("/usr/lib/*/faketime"), reason="libfaketime is not installed")


def explore(before, name, failures):
    return run("--before", shlex.join([*PROGRAM, before]), "--depth", "1", "--failures", failures, "--", *PROGRAM, name)


@pytest.mark.parametrize(
    ("before", "name", "failure", "kind"),
    [
        ("create_events", "count_first_page", "short-page", "page-not-continued"),
        ("create_events", "list_first_page", "short-page", "page-not-continued"),
        ("create_events", "stop_at_empty_page", "empty-page", "page-not-continued"),
        ("create_session", "trust_session", "expired", "expired-item-used"),
        pytest.param("create_live_session", "trust_session", "expired", "expired-item-used", marks=needs_faketime),
        ("create", "race", "overtaken", "lost-update"),
        ("create", "race_at_barrier", "overtaken", "lost-update"),
        ("create", "resend_three_times", "slow-batch", "unprocessed-dropped"),
        ("create", "swallow_cancellation", "cancelled", "write-given-up"),
        ("create", "wait_until_visible", "lagging-read", "stale-write-back"),
    ],
)
def test_a_failure_shows_its_mistake(before, name, failure, kind):
    assert kinds(explore(before, name, failure)) == [kind]


@pytest.mark.parametrize(
    ("before", "name", "failures", "cases"),
    [
        ("create_events", "read_all_pages", PAGES, 4),
        ("create_events", "read_what_one_page_holds", PAGES, 1),
        ("create_session", "check_session", "expired", 1),
        pytest.param("create_live_session", "check_session", "expired", 1, marks=needs_faketime),
        ("create", "race_with_condition", "overtaken", 1),
        ("create", "race_to_be_last", "overtaken", 1),
        ("create", "resend_and_report", "slow-batch", 1),
    ],
)
def test_a_correct_program_is_not_blamed(before, name, failures, cases):
    report = explore(before, name, failures)
    assert report["findings"] == report["doubts"] == []
    assert [case["result"] for case in report["cases"]] == ["held"] * cases


def test_nothing_overtakes_a_loop():
    assert [case["result"] for case in explore("create", "loop", "overtaken")["cases"]] == ["no effect"]


def test_a_program_that_waits_for_an_expiry_can_be_explored():
    report = explore("create_session", "await_deletion", "throttled")
    assert report["verdict"] == "held" and any("deleted within seconds" in note for note in report["notes"])

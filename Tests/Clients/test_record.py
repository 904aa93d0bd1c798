"""`gantry record`: a proxy of the test's own compares applications with their replays."""

import itertools
import json
import os
import shlex
import signal
import subprocess
import sys
from collections import Counter

import pytest
import recorded
from conftest import BINARY, running
from metering import metered, totals
from waiting import eventually

PROGRAM = [sys.executable, "-B", recorded.__file__]
ROUNDS = int(os.environ.get("GANTRY_RECORD_ROUNDS", "100"))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running("single", tmp_path_factory)


def line(name, rounds):
    return shlex.join([*PROGRAM, name, str(rounds)])


def record(out, *words):
    return subprocess.run([BINARY, "record", "--out", out, *words], capture_output=True, text=True, timeout=600)


def hottest_share(calls):
    keys = Counter(str(key) for operation, _, key in calls if operation == "GetItem")
    return max(keys.values(), default=0) / max(keys.total(), 1)


@pytest.mark.parametrize("name", ["shop", "cache", "bank"])
def test_a_longer_replay_agrees_with_the_application(name, environment, tmp_path):
    out, endpoint = tmp_path / "workload.yaml", environment["AWS_ENDPOINT_URL"]
    subprocess.run([*PROGRAM, name, "0"], env=environment, check=True)
    with metered(endpoint, lambda headers: "Boto3" in headers.get("user-agent", "")) as (url, original):
        done = record(out, "--endpoint", url, "--json", "-", "--", *PROGRAM, name, str(ROUNDS))
    assert done.returncode == 0, done.stderr
    summary, expected = json.loads(done.stdout), totals(original)
    assert {entry.pop("operation"): entry for entry in summary["operations"]} == expected
    assert "SECRET" not in out.read_text() + done.stderr
    assert "7391" not in out.read_text()

    with metered(endpoint) as (url, calls):
        load = ["--endpoint", url, "--workload", out, "--operations", str(30 * ROUNDS), "--clients", "1"]
        loaded = subprocess.run([BINARY, "load", *load, "--assert", "errors==0"], capture_output=True, text=True)
    assert loaded.returncode == 0, loaded.stdout + loaded.stderr[-1000:]
    replay = list(itertools.dropwhile(lambda call: call[0] == "BatchWriteItem", calls))
    assert totals(replay).keys() == expected.keys()
    for operation, sums in totals(replay).items():
        own = expected[operation]
        # The load draws patterns at random.
        due = own["calls"] * len(replay) / len(original)
        assert sums["calls"] == pytest.approx(due, rel=0.1, abs=4 * due**0.5), operation
        # Names and expressions are written anew.
        for figure, slack in (("requestBytes", 64), ("answerBytes", 0), ("capacityUnits", 0)):
            mean = pytest.approx(own[figure] / own["calls"], rel=0.1, abs=slack)
            assert sums[figure] / sums["calls"] == mean, (operation, figure)
    assert hottest_share(replay) == pytest.approx(hottest_share(original), rel=0.35)


def test_ctrl_c_ends_a_service_and_writes_the_file(tmp_path):
    out, ready = tmp_path / "workload.yaml", tmp_path / "ready"
    service = f"{line('shop', 10)} && touch {ready} && sleep 600"
    words = [BINARY, "record", "--out", out, "--hide-names", "--before", line("shop", 0), "--", "sh", "-c", service]
    with subprocess.Popen(words) as process:
        try:
            eventually(ready.exists)
        finally:
            process.send_signal(signal.SIGINT)
    assert process.returncode == 0
    text = out.read_text()
    assert "get-shop" in text
    assert "tablePrefix: replay_" in text
    assert "BatchWriteItem" not in text
    assert "version" not in text


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--", "false"], "exited with 1"),
        (["--ignore-failure", "--", "false"], "no call read or wrote"),
        (["--before", "false", "--", "true"], "--before exited"),
        (["--", "no-such-program"], "cannot find"),
        (["--json", "no/such/folder", "--", "true"], "cannot write"),
    ],
)
def test_a_failed_recording_keeps_the_file(words, message, environment, tmp_path):
    out = tmp_path / "workload.yaml"
    out.write_text("earlier")
    done = record(out, "--endpoint", environment["AWS_ENDPOINT_URL"], *words)
    assert (done.returncode, out.read_text()) == (1, "earlier")
    assert message in done.stderr

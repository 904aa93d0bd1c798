"""`gantry record`: a proxy of the test's own compares applications with their replays."""

import itertools
import json
import os
import re
import shlex
import signal
import subprocess
import sys

import pytest
import recorded
from clusters import BINARY, running_cluster
from conftest import running
from metering import hottest_share, item_bytes, metered, totals
from waiting import eventually

PROGRAM = [sys.executable, "-B", recorded.__file__]
ROUNDS = int(os.environ.get("GANTRY_RECORD_ROUNDS", "60"))
# Key attributes, and the operations in which their skew is compared.
HOT_KEYS = {
    "shop": {"pk": [""], "queue": ["", "PutItem"]},
    "cache": {"id": ["UpdateItem"]},
    "bank": {},
    "chat": {"room": ["", "PutItem", "Query"], "phase": [""], "worker": ["", "DeleteItem"], "lock": [""], "title": [""]},
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running("single", tmp_path_factory)


def line(name, rounds):
    return shlex.join([*PROGRAM, name, str(rounds)])


def record(out, *words, folder=None):
    command = [os.path.abspath(BINARY), "record", "--out", out, *words]
    # Hashes decide the order of keys that are equally hot.
    variables = os.environ | {"SWIFT_DETERMINISTIC_HASHING": "1", "PYTHONHASHSEED": "0"}
    return subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, timeout=600)


@pytest.mark.parametrize("name", HOT_KEYS)
@pytest.mark.long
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
        load = ["--endpoint", url, "--workload", out]
        load += ["--operations", "1000", "--seed", "1", "--clients", "1", "--answer-within", "60s"]
        loaded = subprocess.run([BINARY, "load", *load, "--assert", "errors==0"], capture_output=True, text=True)
    assert loaded.returncode == 0, loaded.stdout + loaded.stderr[-1000:]
    replay = list(itertools.dropwhile(lambda call: call[0] == "BatchWriteItem", calls))
    assert totals(replay).keys() == expected.keys()
    for operation, sums in totals(replay).items():
        own = expected[operation]
        assert sums["calls"] / len(replay) == pytest.approx(own["calls"] / len(original), rel=0.1), operation
        for figure in ("answerBytes", "capacityUnits"):
            mean = pytest.approx(own[figure] / own["calls"], rel=0.1)
            assert sums[figure] / sums["calls"] == mean, (operation, figure)
        # A request also has the table's prefix, and may gain a term.
        mean = pytest.approx(own["requestBytes"] / own["calls"], rel=0.1, abs=64)
        assert sums["requestBytes"] / sums["calls"] == mean, operation
    assert item_bytes(replay) == pytest.approx(item_bytes(original), rel=0.1)
    for attribute, operations in HOT_KEYS[name].items():
        for operation in operations:
            share = pytest.approx(hottest_share(original, attribute, operation), rel=0.25)
            assert hottest_share(replay, attribute, operation) == share, (attribute, operation)
    assert "hottest" not in done.stderr
    assert ("calls on average" in done.stderr) == ("steps:" in out.read_text())


def test_five_kinds_of_call_are_five_patterns(environment, tmp_path):
    out, endpoint = tmp_path / "workload.yaml", environment["AWS_ENDPOINT_URL"]
    subprocess.run([*PROGRAM, "venue", "0"], env=environment, check=True)

    def names(*words):
        done = record(out, "--endpoint", endpoint, "--json", "-", *words, "--", *PROGRAM, "venue", "12")
        assert done.returncode == 0, done.stderr
        listed = [pattern["name"] for pattern in json.loads(done.stdout)["patterns"]]
        assert re.findall(r"name: ((?:get|update|query)-[\w-]+)", out.read_text()) == listed
        return set(listed)

    reads = {"get-venue", "query-venue-begins-with", "query-venue-between"}
    assert names("--hide-names") == reads | {"update-venue", "update-venue-conditional"}
    assert names() == reads | {"update-venue-price", "update-venue-views"}
    assert "SECRET" not in out.read_text()
    names("--keep-prefixes")
    assert re.search(r"Warning: These real beginnings .*: SECRET#\n", out.read_text())
    assert re.search(r"hall: .?SECRET#", out.read_text()) and not re.search(r"seat: .?SECRET|SECRET#\d", out.read_text())
    assert all(word in out.read_text() for word in ("variants:", "; missing", "; refused", "; next page"))
    load = [BINARY, "load", "--endpoint", endpoint, "--workload", out, "--operations", "100", "--clean-up"]
    subprocess.run([*load, "--answer-within", "60s", "--assert", "errors==0"], check=True)


def test_only_a_kind_that_met_conflicts_expects_them(tmp_path):
    out = tmp_path / "workload.yaml"
    with running_cluster(tmp_path, "single") as cluster:
        cluster.run("cluster", "errors", "add", "transaction-conflict", "--table", "contended", "--calls", 2)
        words = ["--endpoint", cluster.description["regions"][0]["endpoint"], "--before", line("bookings", 0)]
        done = record(out, *words, "--", *PROGRAM, "bookings", "10")
    assert done.returncode == 0, done.stderr
    assert "edit the file" not in done.stderr
    calm, contended = out.read_text().split("name: transact-write-contended")
    assert "name: transact-write-calm" in calm
    assert "expect:" not in calm
    assert "expect: [conflict]" in contended
    assert "conflictPercentMax: 31" in contended


def test_the_output_names_lost_skew_and_the_next_command(environment, tmp_path):
    words = ["--endpoint", environment["AWS_ENDPOINT_URL"], "--before", line("mailbox", 0)]
    done = record("my shop", *words, "--", *PROGRAM, "mailbox", "10", folder=tmp_path)
    assert "mailbox has 100 % of the recorded uses, but about 0 % in the replay" in done.stderr
    assert "--workload './my shop'" in done.stdout
    assert (tmp_path / "my shop").read_text().count("# Per call: request") == 2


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

"""The audit trail stays small and quick to ask: summaries of polls, periods, and pruning."""

import datetime
import json
import shutil

import pytest
from audited import VALUE, audited, item, key
from waiting import until

DAY_MS = 86_400_000


def days_ago(days):
    return (datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days)).strftime("%Y-%m-%dT%H:%M")


def shift_clocks(cluster, ms):
    """A running node would believe the new time only after a minute."""
    cluster.text("cluster", "clock", "n1,c1", f"--offset-ms={ms}")
    for verb in ("kill", "start"):
        cluster.text("cluster", verb, "n1")


def travel(cluster, days):
    shift_clocks(cluster, -days * DAY_MS)
    client = cluster.client()
    until(lambda: client.describe_limits() and days_ago(days + 0.1) < cluster.newest()["time"] < days_ago(days - 0.1))


def query(client, patient, **more):
    values = {":p": {"S": patient}} | more.pop("values", {})
    client.query(TableName="ward", KeyConditionExpression="PK = :p", ExpressionAttributeValues=values, **more)


def test_polls_are_summarised_and_reads_never(tmp_path):
    with audited(tmp_path, loops=1) as cluster:
        client = cluster.client(aws_access_key_id="poller")
        client.put_item(TableName="ward", Item=item("ann"))
        for _ in range(30):
            client.describe_table(TableName="ward")
            client.get_item(TableName="ward", Key=key("late"))
            query(client, "late")
            client.get_item(TableName="ward", Key=key("ann"), ProjectionExpression="absent")
            query(client, "ann", Select="COUNT")
            query(client, "ann", FilterExpression="illness <> :v", values={":v": {"S": VALUE}})
        assert (len(cluster.entries("who", "ann")), len(cluster.entries("who", "late"))) == (91, 32)
        cluster.client(aws_access_key_id="other").get_item(TableName="ward", Key=key("late"))
        assert cluster.newest()["accessKey"] == "other"
        client.put_item(TableName="ward", Item=item("late"))
        client.get_item(TableName="ward", Key=key("late"))
        assert cluster.newest()["returned"]

        def summaries(*options):
            entries = [entry for entry in cluster.entries("list", *options) if entry.get("accessKey") == "poller"]
            return [(entry["operation"], entry["repeats"]) for entry in entries if "repeats" in entry]

        shift_clocks(cluster, 660_000)
        until(lambda: sorted(summaries()) == [("DescribeTable", 14), ("GetItem", 14), ("Query", 14)])
        assert cluster.text("audit", "who", "late").count("repeats since") == 2
        client.describe_table(TableName="ward")
        cluster.text("cluster", "stop", "c1")
        assert summaries("--offline")[3:] == [("DescribeTable", 1)]


@pytest.fixture(scope="module")
def aged(tmp_path_factory):
    """A trail of several days, in which the time also stepped back."""
    # Two loops would learn of each jump at different moments.
    with audited(tmp_path_factory.mktemp("aged"), loops=1) as cluster:
        for days in (6, 4, 2, 4, 0):
            travel(cluster, days)
            for patient in (f"day-{days}", "ann"):
                cluster.client().get_item(TableName="ward", Key=key(patient))
        until(lambda: json.loads(cluster.text("audit", "verify", "--json"))["chains"][0]["unanchored"] < 4)
        yield cluster


def test_only_the_files_of_the_period_are_read(aged):
    period = ["--since", days_ago(5), "--before", days_ago(3)]
    [outside] = aged.holders("day-6")
    kept = outside.read_bytes()
    try:
        outside.write_bytes(kept.replace(b"day-6", b"other"))
        assert len(aged.entries("who", "ann", *period)) == 2
        assert aged.findings() == {"changedEntry"}
        assert aged.attempt("audit", "who", "ann", "--before", days_ago(5)).returncode == 99
        assert aged.attempt("audit", "prune", "--keep-days", 1).returncode == 99
        # A file cannot be cut until it seems to lie outside.
        outside.write_bytes(kept.splitlines(keepends=True)[0])
        assert aged.attempt("audit", "who", "ann", *period).returncode == 99
    finally:
        outside.write_bytes(kept)


def test_a_pruned_trail_verifies_and_says_where_it_begins(aged, tmp_path):
    files, now = aged.files(), aged.newest()["time"]
    shutil.copytree(aged.trail, tmp_path / "copy")
    for wrong in ([], ["--before", "2999-01-01"], ["--keep-days", 0], ["--keep-days", 1, "--offline"]):
        assert aged.attempt("audit", "prune", *wrong).returncode == 2
    # The first file is of today, and a chain can lose only its beginning.
    assert json.loads(aged.text("audit", "prune", "--keep-days", 1, "--json"))["deletedFiles"] == 0
    assert "would delete" in aged.text("audit", "prune", "--before", now, "--dry-run")
    assert aged.files() == files

    aged.text("audit", "prune", "--before", now)
    assert aged.files() == files[-1:] and not aged.findings()
    answer = json.loads(aged.text("audit", "who", "ann", "--json"))
    assert len(answer["entries"]) == 1 and days_ago(1) < answer["prunedBefore"] <= now
    assert "pruned" not in aged.text("audit", "verify", "--archive", tmp_path / "copy")

    # As after an interrupted run.
    shutil.copy(tmp_path / "copy" / files[-2].name, aged.trail)
    assert not aged.findings()
    assert json.loads(aged.text("audit", "prune", "--before", now, "--json"))["deletedFiles"] == 1

    aged.text("cluster", "stop", "c1")
    aged.text("cluster", "start", "c1")
    assert not aged.findings()
    files[-1].write_bytes(files[-1].read_bytes().split(b"\n", 1)[1])
    assert aged.findings() == {"missingEntries"}
    files[-1].unlink()
    assert aged.findings() == {"missingFile"}
    [mark] = aged.trail.glob("*.pruned")
    mark.write_text(mark.read_text().replace(f'"file":{len(files)}', f'"file":{len(files) + 1}'))
    assert aged.findings() == {"missingFile"}

"""What a load's report explains and foretells, and the commands that read reports."""

import json
import subprocess
import time

import pytest
import tail_workloads
from clusters import BINARY, attempt, gantry, running_cluster
from shared_archive import client

TOPOLOGY = """
throttling: real
regions: [{name: us-east-1, shards: 4, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("analysis"), TOPOLOGY) as cluster:
        yield cluster


def command(site, workload, *options):
    name = site.file("workload.yaml", workload) if ":" in workload else workload
    return ["load", "--endpoint", site.description["regions"][0]["endpoint"], "--workload", name, *map(str, options)]


def report(site, workload, *options, status=0):
    done = attempt(*command(site, workload, *options), "--json", "-")
    assert done.returncode == status, done.stderr
    return json.loads(done.stdout)


def test_a_slow_disk_is_named_with_its_node(site):
    gantry(*command(site, "put", "--prepare-only"))
    site.text("cluster", "disk", "n1", "--sync-delay-ms", 700)
    try:
        tail = report(site, "put", "--no-prepare", "--clients", 1, "--operations", 2)["tail"]
    finally:
        site.text("cluster", "disk", "n1", "--whole")
    assert (tail["cause"], tail["patterns"][0]["places"]) == ("disk", ["n1"]) and "disk sync of n1" in tail["sentence"]
    assert "tail" not in report(site, "put", "--no-prepare", "--operations", 2, "--no-explain")


def test_conflicts_beyond_their_share_fail_and_name_the_item(site):
    found = report(site, tail_workloads.BOOKINGS, "--operations", 400, "--assert", "errors==0", status=99)
    assert found["total"]["refused"] <= 4 < found["total"]["errors"]
    assert (found["tail"]["cause"], found["tail"]["patterns"][0]["key"]["key"]) == ("locks", "venue")


def test_the_forecast_names_a_hot_key_of_an_index(site):
    workload, rate = tail_workloads.HOT_STATUS
    limit = report(site, workload, "--clients", 1, "--operations", 40)["amazon"]["limits"][0]
    assert (limit["index"], limit["key"], round(limit["ratePerSecond"])) == ("byStatus", "STATUS#WAITING", rate)


def test_updates_that_fill_one_key_of_an_index_are_throttled(site):
    # Each update takes 381 of the partition's 1,000 units.
    workload = tail_workloads.HOT_STATUS[0].replace("7900", "390000")
    found = report(site, workload, "--clients", 1, "--operations", 30, "--retries", 0)
    assert found["tail"]["patterns"][0]["places"] == ["IndexWriteKeyRangeThroughputExceeded"]


def test_variants_share_one_row(site):
    variants = "".join(f"\n      - {{weight: {n}, PutItem: {{TableName: spots, Item: {{id: v{n}}}}}}}" for n in (1, 2))
    found = report(site, f"{tail_workloads.KEYED}patterns:\n  - name: save\n    variants:{variants}", "--operations", 9)
    assert [(each["kind"], each["count"]) for each in found["operations"]] == [("save", 9)]


def test_parts_write_different_keys_and_merge(site, tmp_path):
    options = ["--set", "table=parted", "--set", "records=1000000000", "--operations", 60, "--clients", 2]
    gantry(*command(site, "put", *options, "--prepare-only"))
    options += ["--no-prepare", "--start-at", time.time() + 12]
    files = [tmp_path / f"{number}.json" for number in (1, 2)]
    parts = [
        subprocess.Popen([BINARY, *command(site, "put", *options, "--part", f"{file.stem}/2", "--json", file)]) for file in files
    ]
    assert [part.wait(120) for part in parts] == [0, 0]
    merged = json.loads(gantry("load", "merge", *files, "--json", "-"))
    assert (merged["total"]["count"], merged["settings"]["clients"]) == (60, 4)
    assert client(site).scan(TableName="parted", Select="COUNT", ConsistentRead=True)["Count"] == 60
    assert attempt("load", "merge", *files, "--assert", "count>60").returncode == 99
    assert "part 2/2 is missing" in attempt("load", "merge", files[0]).stderr

    compared = attempt("load", "compare", *files, "--fail-if-worse", "--json", "--html", tmp_path / "both.html")
    assert compared.returncode == 99 and json.loads(compared.stdout)["outcome"] in ("cannot tell", "worse")
    assert attempt("load", "compare", *files).returncode == 0 and "p99 over time" in (tmp_path / "both.html").read_text()

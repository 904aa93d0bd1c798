"""Workloads of the user's own requests, and the search for a rate."""

import json
import re
import subprocess
from pathlib import Path

import pytest
from clusters import BINARY
from stand_ins import serving

pytestmark = pytest.mark.shared_cluster

MANUAL = Path(__file__).resolve().parents[2] / "docs/testing/requests.md"
CARTS = re.search(r"```yaml\n(.*?)```", MANUAL.read_text(), re.DOTALL)[1].replace("1..1000", "1..5")


@pytest.fixture
def load(environment, tmp_path):
    def run(workload, *options, status=0, endpoint=environment["AWS_ENDPOINT_URL"]):
        if "\n" in workload:
            (tmp_path / "mine").write_text(workload)
            workload = "mine"
        command = [BINARY, "load", "--endpoint", endpoint, "--workload", workload, "--answer-within", "60s"]
        done = subprocess.run(
            [*command, "--json", "-", *options], capture_output=True, text=True, timeout=300, cwd=tmp_path
        )
        assert done.returncode == status, done.stderr
        return json.loads(done.stdout or "null"), done.stderr

    return run


def successes(report, pattern):
    (figures,) = [one for one in report["operations"] if one["kind"] == pattern]
    refused = sum(error["count"] for error in report["errors"] if error["type"].startswith(f"{pattern} refused"))
    return figures["count"] - figures["errors"] - refused


def total(client, table, attribute):
    items = client.scan(TableName=table, ConsistentRead=True)["Items"]
    return sum(int(item[attribute]["N"]) for item in items if attribute in item)


def test_steps_use_earlier_answers(load, client):
    report, _ = load(CARTS, "--operations", "1000", "--assert", "change.errors==0", "--assert", "empty==0")
    assert total(client, "carts", "version") == successes(report, "change") > 0


def test_the_shop_runs_twice_under_a_prefix(load, client):
    for _ in range(2):
        report, _ = load("shop", "--set", "tablePrefix=my_", "--operations", "500", "--assert", "errors==0")
        assert all(pattern["count"] > 0 for pattern in report["operations"])
        assert total(client, "my_shop-requests", "sold") == successes(report, "checkout")
    assert "shop-requests" not in client.list_tables()["TableNames"]


@pytest.mark.parametrize("options", [[], ["--no-prepare"]])
def test_templates_are_checked_against_existing_tables(load, client, table, options):
    workload = "kind: requests\npatterns:\n  - name: p\n    Scan:\n      TableName: {}\n      IndexName: absent\n"
    assert f"mine:6: the table {table} has no index 'absent'" in load(workload.format(table), *options, status=1)[1]
    assert "mine:5: the table nowhere does not exist" in load(workload.format("nowhere"), *options, status=1)[1]


def test_preparation_sends_only_the_unprocessed_items_again(load):
    stored = []

    def take_one(operation, request):
        if operation != "BatchWriteItem":
            return 200, {}, {"Table": {"TableStatus": "ACTIVE"}}
        first, *rest = request["RequestItems"]["carts"]
        stored.append(first["PutRequest"]["Item"]["id"]["S"])
        return 200, {}, {"UnprocessedItems": {"carts": rest} if rest else {}}

    with serving(take_one) as endpoint:
        load(CARTS, "--prepare-only", "--clients", "1", endpoint=endpoint)
    assert stored == [f"USER#{number}" for number in range(1, 6)]


def test_nothing_holds_if_every_request_fails(load):
    limits = ["--assert", "p99<60s", "--assert", "throughput>0"]
    report, _ = load("get", "--set", "table=nowhere", "--no-prepare", "--operations", "50", *limits, status=99)
    assert [one["isHeld"] for one in report["assertions"]] == [False] * 3


def test_empty_reads_are_shown(load):
    report, text = load("get", "--set", "preload=false", "--operations", "40", "--assert", "empty<1%", status=99)
    assert report["total"]["empty"] == 40
    assert "reads that found nothing: read 40 of 40" in text


def test_a_search_confirms_its_rate(load, tmp_path):
    search = ["--find-rate", "--rate", "15", "--rate-max", "30", "--duration", "400ms", "--warm-up", "0s"]
    report, _ = load("put", *search, "--assert", "p99<60s", "--html", "rate.html")
    found = report["rateSearch"]
    assert [one["ratePerSecond"] for one in found["trials"]][:3] == [15, 30, 30]
    last = found["trials"][-1]
    assert (last["ratePerSecond"], last["isConfirmation"], last["isHeld"]) == (found["ratePerSecond"], True, True)
    assert "Latency over rate" in (tmp_path / "rate.html").read_text()
    assert "needs an upper limit" in load("put", *search, "--assert", "throughput>1", status=2)[1]


def test_a_search_finds_no_rate_at_a_failing_service(load):
    with serving(lambda operation, request: (400, {}, {"__type": "ValidationException"})) as endpoint:
        search = ["--find-rate", "--rate", "5", "--duration", "1s", "--warm-up", "0s", "--assert", "p99<60s"]
        options = ["--set", "table=any", "--no-prepare", "--clients", "2"]
        report, _ = load("put", *options, *search, status=99, endpoint=endpoint)
    assert report["rateSearch"]["ratePerSecond"] is None


def test_a_drill_judges_each_pattern(tmp_path):
    (tmp_path / "carts.yaml").write_text(CARTS)
    (tmp_path / "d.yaml").write_text(
        "title: Carts\n"
        "load: {workload: carts.yaml, duration: 5s, rate: 50, answer_within: 60s}\n"
        "timeline: [{at: 1s, fault: kill, target: leader, duration: 2s}]\n"
        "expect: {assert: [show.p50<60s, change.empty>0]}\n"
    )
    done = subprocess.run([BINARY, "drill", tmp_path / "d.yaml"], capture_output=True, text=True, timeout=300)
    assert done.returncode == 99, done.stderr
    assert re.search(r"held +assert: show", done.stdout, re.IGNORECASE), done.stdout
    assert re.search(r"missed +assert: change", done.stdout, re.IGNORECASE), done.stdout

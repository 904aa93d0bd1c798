"""The part "Your application" of a drill's report, on the sample applications."""

import json
import pathlib
import subprocess
import sys
from typing import Any

import pytest
from clusters import BINARY

APPLICATIONS = pathlib.Path(__file__).parent / "applications"

COUNTS_TWICE = """
import stage
db = stage.connect()
with stage.orders(db):
    db.put_item(TableName="Orders", Item=stage.order("a"))
    with stage.errors("error-after", calls=1):
        db.update_item(**stage.change("a", "ADD n :n", n={"N": "1"}))
"""

UNITS_AND_HOST = """
import http.client, os, stage
db = stage.connect()
with stage.orders(db):
    assert "ConsumedCapacity" not in db.put_item(TableName="Orders", Item=stage.order("a", size=700))
    asked = db.get_item(TableName="Orders", Key=stage.key("a"), ConsistentRead=True, ReturnConsumedCapacity="INDEXES")
    assert asked["ConsumedCapacity"]["Table"] == {"CapacityUnits": 3}
    with stage.errors("disconnect-before", calls=1):
        db.update_item(**stage.change("a", "ADD n :n", n={"N": "1"}))
connection = http.client.HTTPConnection(os.environ["AWS_ENDPOINT_URL"].removeprefix("http://"))
connection.request("POST", "/", "{}", {"Host": "shop.example", "X-Amz-Target": "DynamoDB_20120810.ListTables"})
assert connection.getresponse().status == 403
"""


def observe(folder: pathlib.Path, *arguments: str, status: int = 0) -> tuple[Any, list[str]]:
    """The part as JSON, and all three forms of the whole report."""
    data, page = folder / "report.json", folder / "report.html"
    words = [BINARY, "drill", "--observe", "--json", str(data), "--html", str(page), *arguments]
    done = subprocess.run(words, capture_output=True, text=True, check=False, timeout=300)
    assert done.returncode == status, done.stdout + done.stderr
    report = json.loads(data.read_text())
    assert "failure" not in report["runs"][0], done.stderr
    return report["application"], [done.stdout, data.read_text(), page.read_text()]


def test_each_mistake_of_the_careless_application_is_found(tmp_path: pathlib.Path) -> None:
    part, forms = observe(tmp_path, "--", sys.executable, str(APPLICATIONS / "careless.py"), status=99)
    assert {(found["kind"], found["operation"], found["repeatedBy"]) for found in part["findings"]} == {
        ("applied-twice", "UpdateItem", "sdk"),
        ("retry-without-backoff", "PutItem", "application"),
        ("unprocessed-dropped", "BatchWriteItem", None),
        ("unprocessed-dropped", "BatchGetItem", None),
        ("repeated-write", "UpdateItem", "application"),
        ("repeated-write", "TransactWriteItems", "application"),
        ("page-not-continued", "Query", None),
        ("scan-for-query", "Scan", None),
        ("hot-key", "UpdateItem", None),
        ("stream-read-too-often", "GetRecords", None),
    }
    assert {found["table"] for found in part["findings"]} == {"Orders"}
    for form in forms:
        assert all(found["link"] in form for found in part["findings"])
        assert "private-" not in form


@pytest.mark.long
def test_the_careful_application_is_accused_of_nothing(tmp_path: pathlib.Path) -> None:
    part, _ = observe(tmp_path, "--", sys.executable, str(APPLICATIONS / "careful.py"))
    assert part["failedCalls"] >= 36
    assert part["findings"] + part["doubts"] == []


def test_a_doubled_change_misses_the_drill_unless_it_is_accepted(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(APPLICATIONS))
    command = ["--", sys.executable, "-c", COUNTS_TWICE]
    _, forms = observe(tmp_path, *command, status=99)
    assert all("applied-twice on Orders" in form for form in forms)
    file = tmp_path / "accept.yaml"
    file.write_text("accept: [{kind: applied-twice, table: Orders, attribute: n, reason: gaps-are-fine}]")
    part, forms = observe(tmp_path, "--accept", str(file), *command)
    assert [found["kind"] for found in part["accepted"]] == ["applied-twice"]
    assert part["findings"] == [] and part["accepted"][0]["history"]
    assert all("gaps-are-fine" in form and "private-" not in form for form in forms)


def test_units_keys_on_request_and_the_host_check(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYTHONPATH", str(APPLICATIONS))
    part, _ = observe(tmp_path, "--show-keys", "--", sys.executable, "-c", UNITS_AND_HOST)
    assert (part["readUnits"], part["writeUnits"]) == (3, 18)
    assert [found["keys"] for found in part["findings"]] == [["private-key-a"]]
    assert "ListTables" not in [row["operation"] for row in part["operations"]]
    assert "private-value" not in json.dumps(part)

"""From the stream through a Lambda function into PostgreSQL."""

import json
import pathlib
import sys
import urllib.parse
from collections.abc import Iterator
from typing import Any

import boto3
import pytest
from background import started
from clusters import gantry, running_cluster
from conftest import environment_of
from functions import billing_audit
from waiting import eventually

TOPOLOGY: str = """
regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: orders
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: patientId, AttributeType: S}]
    KeySchema: [{AttributeName: patientId, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
sink: {table: orders}
"""


@pytest.fixture
def data(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """The folder of a cluster with PostgreSQL. The RDS_ variables lead there."""
    with running_cluster(tmp_path, TOPOLOGY) as cluster:
        url = urllib.parse.urlsplit(cluster.description["regions"][0]["sink"]["postgres"])
        line = pathlib.Path(urllib.parse.parse_qs(url.query)["passfile"][0]).read_text().strip()
        for name, value in zip(["HOST", "PORT", "DATABASE", "USER", "PASSWORD"], line.split(":")):
            monkeypatch.setenv(f"RDS_{name}", str(url.port) if name == "PORT" else value)
        yield str(cluster.data)


def test_each_status_change_is_audited_once_although_postgres_dies(data: str, tmp_path: pathlib.Path) -> None:
    environment = environment_of(json.loads(pathlib.Path(data, "cluster.json").read_text()))
    client: Any = boto3.session.Session("local", "local", region_name="us-east-1").client(
        "dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]
    )
    # The sink has an audit table of the same name.
    gantry("cluster", "stop", "sink", "--data", data)
    with billing_audit.connect() as database:
        database.run(f"DROP TABLE billing_ledger_audit; {billing_audit.TABLE}")
    gantry("cluster", "kill", "postgres", "--data", data)
    statuses = ["PENDING", "SCHEDULED", "IN_PROGRESS", "COMPLETED"]
    patients = ["a", "b", "c", "o'brien"]
    for hour, status in enumerate(statuses):
        for patient in patients:
            item = {
                "patientId": patient,
                "encounterId": "e",
                "orderStatus": status,
                "updatedAt": f"2030-01-01T0{hour}:00Z",
            }
            client.put_item(TableName="orders", Item={name: {"S": value} for name, value in item.items()})
    runtime = ["--runtime-api", "--", sys.executable, "-m", "awslambdaric", "billing_audit.handler"]
    with started(tmp_path, environment, "trigger", "--table", "orders", "--concurrency", "1", *runtime):
        eventually(lambda: "a batch failed" in (tmp_path / "log").read_text())
        gantry("cluster", "start", "postgres", "--data", data)
        query = "SELECT patient_id, old_status, new_status FROM billing_ledger_audit ORDER BY 1, changed_at"
        with billing_audit.connect() as database:
            expected = [[patient, *step] for patient in patients for step in zip(statuses, statuses[1:])]
            eventually(lambda: database.run(query), expected)

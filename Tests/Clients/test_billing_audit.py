"""From the stream through a Lambda function into PostgreSQL."""

import json
import os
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
BEFORE_THE_KEY: str = """
    DELETE FROM gantry_migrations WHERE family = 'core' AND version = 12;
    DROP FUNCTION gantry_record_audit;
    ALTER TABLE billing_ledger_audit ALTER table_name DROP DEFAULT, ALTER event_id DROP DEFAULT,
      DROP CONSTRAINT billing_ledger_audit_patient_id_encounter_id_changed_at_key;
    CREATE INDEX billing_ledger_audit_patient ON billing_ledger_audit (patient_id)"""
EARLIER_ROW: str = """
    INSERT INTO billing_ledger_audit VALUES ('p', :encounter, '', :status,
      CAST(:at AS timestamptz) + :micros * interval '1 microsecond', now(), 'orders', uuid_send(gen_random_uuid()))"""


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
    with billing_audit.connect() as database:
        eventually(lambda: database.run("SELECT to_regclass('billing_ledger_audit') IS NOT NULL"), [[True]])
    gantry("cluster", "stop", "sink", "--data", data)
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
            # The sink finds the function's rows, and adds none.
            gantry("cluster", "start", "sink", "--data", data)
            eventually(lambda: database.run("SELECT DISTINCT table_name FROM billing_ledger_audit"), [["orders"]])
            assert database.run(query) == expected


def test_an_earlier_audit_gets_its_key_and_changes_of_one_time_all_stay(data: str) -> None:
    endpoint = environment_of(json.loads(pathlib.Path(data, "cluster.json").read_text()))["AWS_ENDPOINT_URL"]
    session = boto3.session.Session("local", "local", region_name="us-east-1")
    table: Any = session.resource("dynamodb", endpoint_url=endpoint).Table("orders")
    moment, long_id = "2030-01-01T00:00Z", os.urandom(2000).hex()
    query = """SELECT new_status, extract(microseconds FROM changed_at)::int FROM billing_ledger_audit
        WHERE encounter_id = 'e' ORDER BY changed_at"""
    with billing_audit.connect() as database:
        eventually(lambda: database.run("SELECT bool_and(loaded_at IS NOT NULL) FROM gantry_tables"), [[True]])
        gantry("cluster", "stop", "sink", "--data", data)
        database.run(BEFORE_THE_KEY)
        for encounter, status, micros in [("e", "A", 0), ("e", "B", 0), ("e", "C", 1), ("e", "D", 7), (long_id, "L", 0)]:
            database.run(EARLIER_ROW, encounter=encounter, status=status, at=moment, micros=micros)
        gantry("cluster", "start", "sink", "--data", data)
        kept = [["A", 0], ["B", 1], ["C", 2], ["D", 7]]
        eventually(lambda: database.run(query), kept)

        for patient, encounter in ("p", "e"), ("long", long_id):
            for status in "XYZ":
                table.put_item(Item={"patientId": patient, "encounterId": encounter, "orderStatus": status, "updatedAt": moment})
        eventually(lambda: database.run("SELECT count(*) FROM billing_ledger_audit"), [[9]])
        for _ in range(2):
            database.run(billing_audit.UPSERT, patient="p", encounter="e", old="Z", new="H", at="2030-01-01T00:00:01Z")
        assert database.run(query) == [*kept, ["Y", 8], ["Z", 9], ["H", 1_000_000]]

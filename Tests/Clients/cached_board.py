"""A small department with a mirror, and calls of its board."""

import contextlib
import json
import pathlib
import uuid
from collections.abc import Iterator

import boto3
from clusters import ROOT, running_cluster
from one_node import ONE_NODE
from postgres import psql
from test_board import Department, ask
from waiting import until

TABLE = "ris-patient-tracking"
SHIPPED = (ROOT / "Cluster/topologies/department.yaml").read_text()
DEPARTMENT = ONE_NODE + SHIPPED[SHIPPED.index("tables:") : SHIPPED.index("sampleData:")]
SAMPLE_DATA = f"sampleData: {{table: {TABLE}, seed: 1, patients: 8}}\n"


class MirroredDepartment(Department):
    def __init__(self, data: str, report: str) -> None:
        super().__init__(data, report)
        self.region = self.cluster["regions"][0]
        self.postgres = self.region["sink"]["postgres"]
        aws = boto3.Session("any", "any", region_name="us-east-1")
        self.table = aws.resource("dynamodb", endpoint_url=self.region["endpoint"]).Table(TABLE)

    def sql(self, query: str, options: str = "") -> str:
        return psql(self.postgres + options, query).strip()

    def put_patient(self, name: str, key: str = "", **more: str) -> str:
        key = key or uuid.uuid4().hex[:12]
        person = {"mrn": f"M{key}", "firstName": "Ada", "lastName": name, "dateOfBirth": "1970-01-31"}
        self.table.put_item(Item={"PK": f"PATIENT#{key}", "SK": "PATIENT#PROFILE"} | person | more)
        return key

    def put_order(self, patient: str, order: str, status: str, **more: str) -> None:
        facts = {"orderId": order, "orderStatus": status, "orderingPhysician": "Heron", "procedureCode": "CT1"}
        self.table.put_item(Item={"PK": f"PATIENT#{patient}", "SK": f"ORDER#{order}"} | facts | more)


@contextlib.contextmanager
def department_with(folder: pathlib.Path, more: str, board: str = "") -> Iterator[MirroredDepartment]:
    services = f"gateway: {{table: {TABLE}}}\nboard: {{table: {TABLE}{board}}}\n"
    with running_cluster(folder, DEPARTMENT + services + more, as_text=True) as cluster:
        yield MirroredDepartment(str(cluster.data), cluster.printed)


def look_up(url: str, patient: str) -> dict:
    """Empty for an unknown patient."""
    status, _, text = ask(url, "/patient", {"id": patient})
    assert status in (200, 404), text
    return json.loads(text) if status == 200 else {}


def search(url: str, text: str) -> dict:
    status, _, answer = ask(url, "/search", {"text": text})
    assert status == 200, answer
    return json.loads(answer)


def cached(url: str, patient: str) -> dict:
    return until(lambda: look_up(url, patient), accepts=lambda found: found.get("cached"))

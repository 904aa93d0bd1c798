"""The services on a table that Gantry did not design: other indexes, and a stream that throttles its readers."""

import collections
import json

import pytest
import requests
from background import started
from clusters import running_cluster
from conftest import environment_of
from fhir_service import postgres_of
from hl7_department import message, pid, segment
from one_node import ONE_NODE
from pydicom.uid import generate_uid
from scanner import Scanner, images
from stand_ins import serving
from test_erase import BORN, TABLE, Site
from test_filing import tx
from test_imaging_worklist import DATE, booked
from waiting import eventually, until

KEYS = {name: {"AttributeName": name, "AttributeType": "S"} for name in ("PK", "SK", "GSI1PK", "GSI1SK", "GSI2PK")}


def schema(*names):
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ("HASH", "RANGE"))]


def index(name, *keys, projection="ALL"):
    return {"IndexName": name, "KeySchema": schema(*keys), "Projection": {"ProjectionType": projection}}


TERRAFORM_TABLE = {
    "TableName": TABLE,
    "BillingMode": "PAY_PER_REQUEST",
    "AttributeDefinitions": list(KEYS.values()),
    "KeySchema": schema("PK", "SK"),
    "GlobalSecondaryIndexes": [index("GSI1-PatientEncounters", "GSI1PK", "GSI1SK"), index("GSI2-StatusTracking", "GSI2PK")],
    "StreamSpecification": {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
}
SERVICES = f"""
tables: [{json.dumps(TERRAFORM_TABLE)}]
sink: {{table: {TABLE}, mapping: ris}}
gateway: {{table: {TABLE}}}
board: {{table: {TABLE}}}
filing: {{table: {TABLE}}}
documents: {{}}
imaging: {{}}
fhir: {{}}
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("table"), ONE_NODE + SERVICES, as_text=True) as cluster:
        site = Site(cluster)
        site.scanner = Scanner(site.region["imaging"]["dicom"])
        yield site


def test_an_order_goes_through_every_service(site):
    assert site.send(booked("M1", "A1", "203003020900+0000")) == site.send(booked("M1", "A2", "203003090900+0000")) == "AA"
    eventually(lambda: len(site.scanner.find(PatientID="M1")[1]), 2)
    status, (entry,) = site.scanner.find({"Modality": "CT", DATE: "20300302"})
    assert (status, entry.AccessionNumber) == (0, "A1")
    until(lambda: "Example" in requests.post(f"{site.board}/changes", json={"wall": False}, timeout=30).text)

    step = generate_uid()
    assert [site.scanner.begin(step, entry), site.scanner.store(images(entry)[0]), site.scanner.end(step)] == [0, 0, 0]
    assert site.send(message("ORU^R01", pid("M1"), segment("OBR", f2="PA1^HIS", f25="F"), tx("Clear."), at="0900")) == "AA"
    until(lambda: [item for item in site.items() if "objectKey" in item])
    until(lambda: site.fhir.search("ImagingStudy?identifier=A1"))
    eventually(lambda: site.sql("SELECT charge_amount FROM billing_ledger"), ["120.50"])
    site.local.text("cluster", "check")
    site.local.text("patient", "erase", "M1", BORN)
    assert site.scanner.find(PatientID="M1") == (0, [])


def test_a_throttled_mirror_catches_up_without_a_warning(site, tmp_path):
    reads, endpoint = collections.Counter(), site.region["endpoint"]

    def throttling(operation, request):
        reads[request.get("ShardIterator")] += 1
        if operation == "GetRecords" and reads[request["ShardIterator"]] <= 3:
            return 400, {}, {"__type": "LimitExceededException", "message": "Rate exceeded"}
        headers = {"X-Amz-Target": f"DynamoDBStreams_20120810.{operation}", "Content-Type": "application/x-amz-json-1.0"}
        answer = requests.post(endpoint, json.dumps(request), headers=headers, timeout=30)
        return answer.status_code, {}, answer.content

    site.local.text("cluster", "stop", "sink")
    assert site.send(message("ADT^A04", pid("M2"))) == "AA"
    source = "--table", TABLE, "--endpoint", endpoint, "--streams-endpoint"
    target = "--postgres", postgres_of(site.local.description), "--mapping", "ris"
    with (
        serving(throttling) as streams,
        started(tmp_path, environment_of(site.local.description), "sink", "run", *source, streams, *target),
    ):
        until(lambda: site.sql("SELECT 1 FROM patient WHERE mrn = 'M2'"))
    assert "waiting to retry" not in (tmp_path / "log").read_text()
    site.local.text("cluster", "start", "sink")


def test_services_say_which_index_they_lack(site):
    def change(**update):
        site.table.update(AttributeDefinitions=list(KEYS.values())[:4], GlobalSecondaryIndexUpdates=[update])

    def problems():
        return site.local.attempt("cluster", "status").stdout

    site.table.update(GlobalSecondaryIndexUpdates=[{"Delete": {"IndexName": "GSI1-PatientEncounters"}}])
    eventually(lambda: problems().count("needs a global index with the keys GSI1PK and GSI1SK"), 2)
    assert site.scanner.find() == (0xC000, [])
    change(Create=index("keys", "GSI1PK", "GSI1SK", projection="KEYS_ONLY"))
    eventually(lambda: problems().count("needs an index on GSI1PK that projects all attributes"), 1)
    assert site.scanner.find() == (0xC000, [])
    change(Create=index("all", "GSI1PK", "GSI1SK"))
    until(lambda: "GSI1PK" not in problems())
    assert site.scanner.find() == (0, [])

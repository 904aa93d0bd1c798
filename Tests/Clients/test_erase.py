"""`gantry patient erase` in a department with every store."""

import base64
import json
import os
import pathlib
import pty
import re
import signal
import subprocess
import zlib

import boto3
import dose_reports
import hl7.client
import pytest
import requests
from cached_board import cached, search
from clusters import BINARY, running_cluster
from document_service import s3_client
from fhir_service import Server, postgres_of
from health_imaging import Datastore
from hl7_department import message, order, pid, segment
from imaging_service import imaging_client, series, stow
from on_disk import matches
from postgres import psql
from test_cache import login_of, redis_at
from test_filing import ed, pdf, poppler, tx
from test_imaging_orders import study
from waiting import eventually, until

TABLE = "ris-patient-tracking"
BORN = "--born=1970-01-02"
TOPOLOGY = """
nodeSettings: {journalSegmentBytes: 4194304, streamRetentionMs: 20000}
audit: required
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: ris-patient-tracking
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions:
      - {AttributeName: PK, AttributeType: S}
      - {AttributeName: SK, AttributeType: S}
      - {AttributeName: GSI1PK, AttributeType: S}
      - {AttributeName: GSI1SK, AttributeType: S}
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    GlobalSecondaryIndexes:
      - IndexName: GSI1-StatusBoard
        KeySchema: [{AttributeName: GSI1PK, KeyType: HASH}, {AttributeName: GSI1SK, KeyType: RANGE}]
        Projection: {ProjectionType: ALL}
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
postgres: {name: postgres, standby: spare}
sink: {table: ris-patient-tracking, mapping: ris}
gateway: {table: ris-patient-tracking}
board: {table: ris-patient-tracking}
redis: {}
documents: {}
filing: {table: ris-patient-tracking}
imaging: {}
fhir: {}
"""


class Site:
    def __init__(self, local):
        self.local, self.region = local, local.description["regions"][0]
        self.table = self.resource().Table(TABLE)
        self.s3 = s3_client(self.region["documents"]["endpoint"])
        self.images, self.board = self.region["imaging"]["endpoint"], f"http://{self.region['board']['address']}"
        self.fhir = Server(self.region["fhir"]["endpoint"])
        self.imports = Datastore(imaging_client(self.images), self.s3)

    def resource(self):
        return boto3.Session("local", "local", region_name="us-east-1").resource("dynamodb", endpoint_url=self.region["endpoint"])

    def send(self, text):
        host, port = self.region["gateway"]["address"].split(":")
        with hl7.client.MLLPClient(host, int(port)) as client:
            return hl7.parse(client.send_message(text).strip(b"\x0b\x1c\r"))["MSA.1"]

    def sql(self, query):
        return psql(postgres_of(self.local.description), query).splitlines()

    def items(self):
        pages = self.table.meta.client.get_paginator("scan").paginate(TableName=TABLE, ConsistentRead=True)
        return list(pages.search("Items"))

    def objects(self):
        buckets = ["ris-documents", "ris-images", self.imports.bucket]
        return {each["Key"] for name in buckets for each in self.s3.list_objects_v2(Bucket=name).get("Contents", [])}

    def id_of(self, mrn):
        (profile,) = [item for item in self.items() if item.get("recordNumber") == mrn and "mrn" in item]
        return profile["patientId"]

    def examine(self, mrn, name):
        """A paid examination with a corrected report, a dose and an attachment; a stray study; a refused message."""
        person, request = pid(mrn, f"{name}||19700102|F"), {"f2": f"P{mrn}^HIS"}
        assert self.send(order(mrn, "NW").replace("Example^Ada", name)) == "AA"
        label = study(mrn, PatientName=name)
        assert stow(self.images, [*series(2, **label), dose_reports.report(label, dose_reports.scan(7))]).ok
        assert stow(self.images, series(**study(mrn, PatientName=name, AccessionNumber="NONE"))).ok
        for at, status, lines in [("0900", "F", [ed(pdf(1) + name.encode() + pdf(2))]), ("0910", "C", [])]:
            text = tx(f"{name.split('^')[0]} has clear lungs, {status}.")
            assert self.send(message("ORU^R01", person, segment("OBR", f25=status, **request), text, *lines, at=at)) == "AA"
        assert self.send(message("ADT^A29", person)) == "AR"
        patient = self.id_of(mrn)
        pay = f"UPDATE billing_ledger SET payment_status = 'PAID' WHERE patient_id = '{patient}' RETURNING 1"
        until(lambda: self.sql(pay))
        self.sql(f"UPDATE radiology_report SET radiologist_id = 'edited' WHERE findings_text LIKE '{name[:4]}%'")
        eventually(lambda: len([item for item in self.items() if item.get("patientId") == patient and "objectKey" in item]), 3)
        until(lambda: self.fhir.search(f"ImagingStudy?identifier=A{mrn}"))
        cached(self.board, patient)
        return patient

    def view_of(self, patient):
        """What every store says of one patient."""
        rows = [self.sql(f"SELECT * FROM {name} WHERE patient_id = '{patient}'") for name in ("patient", "radiology_order")]
        items = [item for item in self.items() if item["PK"] == f"PATIENT#{patient}"]
        files = [self.s3.get_object(Bucket=item["bucket"], Key=item["objectKey"])["ETag"] for item in items if "bucket" in item]
        return rows, items, files, self.fhir.search(f"Patient/ris-{patient}/$everything")

    def killed_erasure(self, mrn, after):
        command = [BINARY, "patient", "erase", mrn, BORN, "--data", self.local.data]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True, start_new_session=True) as process:
            assert any(after in line for line in process.stderr)
            os.killpg(process.pid, signal.SIGKILL)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("erase"), TOPOLOGY) as cluster:
        yield Site(cluster)


def test_a_killed_erasure_is_finished_and_the_other_patient_stays(site):
    kept = site.examine("K1", "Keeper^Kim")
    objects = site.objects()
    erased = site.examine("E1", "Erasmus^Enid")
    before, ledger = site.view_of(kept), site.sql("SELECT * FROM billing_ledger ORDER BY 1")

    plan = site.local.run("patient", "erase", "E1", "--dry-run")
    stores = {share["store"] for share in plan["patients"][0]["erased"]}
    assert plan["dryRun"] and plan["losses"] and stores == {"table", "images", "documents", "fhir", "mirror", "cache"}
    assert "isBeingErased" not in str(site.items())

    site.killed_erasure("E1", after="erasing the chart")
    assert "erasure of a patient is unfinished" in site.local.attempt("cluster", "status").stdout
    assert site.send(message("ADT^A04", pid("E1", "Newcomer^Ned||19800102|M"))) == "AA"
    report = site.local.text("patient", "erase", "E1")
    assert report.startswith(f"Erased {erased}:") and "billing_ledger" in report and "Erasmus" not in report

    assert site.id_of("E1") != erased and "Erasmus" not in str(site.items()) and site.objects() == objects
    assert site.view_of(kept) == before and site.sql("SELECT * FROM billing_ledger ORDER BY 1") == ledger
    assert site.sql("SELECT count(*) FROM imaging_dose") == ["1"]
    assert "Erasmus" not in requests.get(f"{site.images}/studies").text + json.dumps(site.fhir.get("_history"))
    assert redis_at(*login_of(site), "DBSIZE") == "0" and search(site.board, "erasmus")["patients"] == []
    assert "ErasePatient" in site.local.text("audit", "who", f"PATIENT#{erased}")
    assert site.local.run("cluster", "check")["consistent"]
    assert "unfinished" not in site.local.attempt("cluster", "status").stdout


def test_a_wrong_digit_erases_nobody(site):
    def at_terminal(answer):
        ours, theirs = pty.openpty()
        os.write(ours, answer + b"\n")
        command = [BINARY, "patient", "erase", "D1", "--data", site.local.data]
        done = subprocess.run(command, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE, timeout=180)
        shown = os.read(ours, 4096).decode()
        os.close(ours), os.close(theirs)
        return done.returncode, shown

    assert site.send(message("ADT^A04", pid("D1", "Digit^Dora||19650304|F"))) == "AA"
    for words, reason in [([], "--born YYYY-MM-DD"), ([BORN], "another date of birth")]:
        done = site.local.attempt("patient", "erase", "D1", *words)
        assert done.returncode and reason in done.stderr and not re.search("Digit|1965", done.stderr)
    status, shown = at_terminal(b"")
    assert status == 1 and "Digit, Dora, born 1965-03-04" in shown
    assert "Digit" in str(site.items()) and "isBeingErased" not in str(site.items())
    assert at_terminal(b"yes")[0] == 0 and "Digit" not in str(site.items())


def forms_of(content):
    """A file's bytes, and what is packed in them."""
    yield content
    if content.startswith(b"GDC\1%PDF") and b"/Font" in content:
        yield poppler(content[8:], "pdftotext", "-", "-")
    for start in re.finditer(rb"\x28\xb5\x2f\xfd", content):
        yield subprocess.run(["zstd", "-dq"], input=content[start.start() :][: 1 << 20], capture_output=True).stdout
    for start in re.finditer(b"\x1f\x8b\x08", content):
        try:
            yield zlib.decompressobj(31).decompress(content[start.start() :][: 1 << 20])
        except zlib.error:
            continue


def files_naming(folder, name):
    # Base64 has three forms of a text, by where it begins. The first and last letters of each depend on the neighbours.
    words = [name.encode()] + [base64.b64encode(b"-" * skip + name.encode())[4:-4] for skip in range(3)]
    found = set()
    for path in matches(folder, "**"):
        try:
            if path.is_file() and any(word in form for form in forms_of(path.read_bytes()) for word in words):
                found.add(path)
        except FileNotFoundError:
            continue
    return found


@pytest.mark.long
def test_after_a_compaction_the_name_is_only_in_the_listed_files(site):
    name, data = "Zebedeequillfeather", site.local.data
    site.examine("Z1", f"{name}^Xanthippe")
    site.examine("Z2", f"{name}^Xan")
    assert site.send(message("ADT^A40", pid("Z1", f"{name}^Xanthippe||19700102|F"), "MRG|Z2^^^GENERAL^MR", at="1000")) == "AA"
    files = {f"in/{name}.dcm": study("Z1", PatientName=f"{name}^Xanthippe"), "in/other.dcm": study("O1")}
    site.imports.upload({key: series(**label)[0] for key, label in files.items()})
    job = site.imports.start()
    site.imports.ended(job)
    site.sql("ALTER TABLE patient ADD COLUMN note text; UPDATE patient SET note = last_name; ANALYZE patient, gantry_mirror")
    assert {path.relative_to(data).parts[0] for path in files_naming(data, name)} >= {"n1", "documents", "postgres", "spare"}
    assert "--id" in site.local.attempt("patient", "erase", "Z2").stderr

    (report,) = site.local.run("patient", "erase", "Z1", BORN)["patients"]
    assert len(report["charts"]) == 2 and name not in str(report)
    assert "in/other.dcm" in site.objects() and len(site.imports.search()) == 1
    listed = [pathlib.Path(each) for rest in report["remains"] if rest["place"] != "nodes" for each in rest["names"]]

    def unlisted():
        site.local.run("cluster", "compact")
        return [path for path in files_naming(data, name) if not any(path.is_relative_to(each) for each in listed)]

    eventually(unlisted, [])
    assert site.local.run("cluster", "check")["consistent"]


@pytest.mark.long
def test_what_another_patient_has_stays_and_stopped_followers_bring_nothing_back(site):
    wrong, right = site.examine("W1", "Wrongly^Walt"), site.examine("R1", "Rightly^Rita")
    visit = segment("PV1", f2="O", f19="V1")
    walt, rita = pid("W1", "Wrongly^Walt||19700102|F"), pid("R1", "Rightly^Rita||19700102|F")
    assert site.send(message("ORM^O01", walt, visit, "ORC|XO|PW1^HIS", segment("OBR", f2="PW1^HIS"), at="1000")) == "AA"
    assert site.send(message("ADT^A45", rita, "MRG|W1^^^GENERAL^MR||||V1", visit, at="1010")) == "AA"
    # The payment stays with the patient who made it, beside its credit. The right patient gets a new charge.
    bills = f"SELECT patient_id, sign(charge_amount), payment_status FROM billing_ledger WHERE patient_id IN {wrong, right}"
    expected = f"{wrong}|1|PAID", f"{wrong}|-1|PENDING", f"{right}|1|PAID", f"{right}|1|PENDING"
    eventually(lambda: sorted(site.sql(bills)), sorted(expected))
    # Each has a series in a study of the other.
    uids = {item["accessionNumber"]: item["dicomStudyUid"] for item in site.items() if item["SK"].startswith("IMAGES#")}
    assert stow(site.images, series(**study("W1", PatientName="Wrongly^Walt", StudyInstanceUID=uids["AR1"]))).ok
    assert stow(site.images, series(**study("T1", PatientName="Third^Tom", StudyInstanceUID=uids["AR1"]))).ok
    eventually(lambda: len([item for item in site.items() if "seriesUids" in item]), 2)
    site.sql("CREATE TABLE letter (patient_id text REFERENCES patient ON DELETE CASCADE)")
    site.sql(f"INSERT INTO letter VALUES ('{wrong}'), ('{right}')")
    assert site.local.run("cluster", "check")["consistent"]
    before, ledger = site.view_of(right), site.sql("SELECT * FROM billing_ledger ORDER BY 1")

    site.local.run("cluster", "stop", "sink")
    assert "sink is down" in site.local.attempt("patient", "erase", "W1").stderr
    site.local.run("cluster", "start", "sink")
    site.killed_erasure("W1", after="erasing the copies")
    assert "partly erased" in site.local.attempt("cluster", "check", "--wait", 1).stdout
    site.local.run("patient", "erase")
    assert site.view_of(right) == before
    assert [item["lastName"] for item in site.items() if "seriesUids" in item] == ["Third"]
    (again,) = site.local.run("patient", "erase", "--id", wrong)["patients"]
    assert len([name for rest in again["remains"] if rest["place"] == "moved" for name in rest["names"]]) >= 3
    assert "images" not in [rest["place"] for rest in again["remains"]]

    followers = ["filing", "imaging", "fhir"]
    for name in followers:
        site.local.run("cluster", "stop", name)
    (report,) = site.local.run("patient", "erase", "R1", BORN)["patients"]
    for name in followers:
        site.local.run("cluster", "start", name)
    assert [len(rest["names"]) for rest in report["remains"] if rest["place"] == "images"] == [1]
    assert site.local.run("cluster", "check")["consistent"]
    answers = requests.get(f"{site.images}/series").text + json.dumps(site.fhir.get("_history?_count=1000"))
    assert "Third" in answers and not re.search("Wrongly|Rightly", answers + str(site.items()))
    assert site.sql("SELECT * FROM billing_ledger ORDER BY 1") == ledger and site.sql("SELECT count(*) FROM letter") == ["2"]

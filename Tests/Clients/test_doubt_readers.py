"""Board, worklist, PDF, FHIR and SQL show a doubt for as long as it is open."""

import json
import subprocess

import boto3
import pytest
from background import started
from browser import ENTER, chromium
from cached_board import DEPARTMENT, TABLE
from clusters import BINARY
from conftest import running
from document_service import s3_client
from fhir_service import Server
from hl7_department import Department, message, order, pid, segment
from postgres import psql
from scanner import Scanner
from test_board import ask
from test_fhir_department import report
from test_filing import poppler, tx
from test_imaging_orders import number
from waiting import eventually, until

SERVICES = f"""
postgres: {{}}
sink: {{table: {TABLE}, mapping: ris}}
gateway: {{table: {TABLE}, port: 0}}
board: {{table: {TABLE}, port: 0}}
filing: {{table: {TABLE}}}
documents: {{port: 0}}
imaging: {{port: 0, dicomPort: 0}}
fhir: {{port: 0}}
"""
AT = "2024-07-15T12:00:00Z"


class Readers(Department):
    def __init__(self, region, environment, folder):
        aws = boto3.Session("local", "local", region_name=region["name"])
        super().__init__(aws.resource("dynamodb", endpoint_url=region["endpoint"]).Table(TABLE), environment, folder)
        self.region, self.board = region, f"http://{region['board']['address']}"
        self.fhir, self.scanner = Server(region["fhir"]["endpoint"]), Scanner(region["imaging"]["dicom"])

    def sql(self, query):
        return psql(self.region["sink"]["postgres"], query).split()

    def settle(self, *words):
        return subprocess.check_output([BINARY, *words, "--endpoint", self.region["endpoint"]], env=self.environment)

    def pdf(self, mrn):
        (item,) = until(lambda: self.items(mrn, "DOCUMENT#"))
        file = s3_client(self.region["documents"]["endpoint"]).get_object(Bucket=item["bucket"], Key=item["objectKey"])
        return poppler(file["Body"].read(), "pdftotext", "-raw", "-", "-").decode()

    def tagged(self, kind, code, number):
        return self.fhir.search(f"{kind}?_tag=urn:gantry:fhir:doubt|{code}&identifier={number}")

    def put(self, profile, sort, **attributes):
        self.table.put_item(Item={"PK": profile["PK"], "SK": sort, "patientId": profile["patientId"], "createdAt": AT} | attributes)

    def doubt(self, profile, kind, explanation, detail, **more):
        """Writes one as the gateway would, so that a test can have any kind."""
        name = f"q-{number()}"
        listed = {"GSI1PK": "DOUBT#OPEN", "GSI1SK": f"{AT}#{name}"}
        self.put(profile, f"DOUBT#{name}", doubtId=name, doubtKind=kind, explanation=explanation, doubtDetail=detail, **listed, **more)
        self.table.update_item(
            Key={"PK": profile["PK"], "SK": f"ORDER#{more['orderId']}" if more else profile["SK"]},
            UpdateExpression="SET openDoubts = :d",
            ExpressionAttributeValues={":d": [{"id": name, "kind": kind}]},
        )
        return name


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(DEPARTMENT + SERVICES, tmp_path_factory)


@pytest.fixture(scope="module")
def site(cluster, environment, tmp_path_factory):
    site = Readers(cluster["regions"][0], environment, tmp_path_factory.mktemp("doubts"))
    with site.gateway("--endpoint", site.region["endpoint"]) as gateway:
        site.accept, site.send = gateway.accept, gateway.send
        yield site


@pytest.fixture(scope="module")
def window():
    with chromium() as opened:
        yield opened


@pytest.fixture
def page(site, window):
    window.open(site.board)
    window.expect("#pulse", "Live")
    yield window
    assert window.errors() == []


def rows(page, word):
    """The entries of the list of doubts that have the word."""
    all_rows = page.run("return [...document.querySelectorAll('#doubts li')].map((row) => row.textContent)")
    return [row for row in all_rows if word in row]


def test_all_readers_mark_a_twins_order_until_a_person_settles_it(site, page):
    mrn = number()
    request = segment("OBR", f4="X1^Head CT", f13="Pacemaker", f18=f"A{mrn}", f23="120.50", f24="CT", f31="^Pain")
    twin = pid(mrn, "Example^Beatrix||19700102|F")
    site.accept(message("ADT^A04", pid(mrn), "PV1||O"), message("ORM^O01", twin, f"ORC|NW|P{mrn}^HIS", request))
    name = site.one(mrn, "DOUBT#")["doubtId"]

    def alerts():
        return [entry.MedicalAlerts for entry in site.scanner.find(AccessionNumber=f"A{mrn}", MedicalAlerts="")[1]]

    eventually(alerts, [["Check the patient", "Pacemaker"]])
    (row,) = until(lambda: rows(page, name))
    assert all(part in row for part in ("Example, Ada", "Beatrix", f"Head CT · A{mrn}", f"gantry doubts dismiss {name}"))
    assert "doubts apply" not in row and page.texts("#doubted")
    wall = ask(site.board, "/changes", {"wall": True})[2]
    assert '"isDoubted":true' in wall and "Beatrix" not in wall and "Check the" not in wall
    assert ask(site.board, "/doubts", {"wall": True})[0] == 403

    site.accept(report(mrn, "F", tx("Normal.")))
    until(lambda: "Check the patient." in site.pdf(mrn))
    page.press(f"/{mrn}")
    page.expect(".card :is(.doubt, .undone)", "Check the patient")
    until(lambda: site.tagged("DiagnosticReport", "OTHER_PERSON", f"A{mrn}"))
    (shown,) = site.tagged("ServiceRequest", "OTHER_PERSON", f"A{mrn}")
    assert shown["note"][0]["text"].startswith("Check the patient.")
    state = f"SELECT kind, order_id IS NOT NULL, settled_by IS NOT NULL FROM radiology_doubt WHERE doubt_id = '{name}'"
    eventually(lambda: site.sql(state), ["OTHER_PERSON|t|f"])

    site.settle("doubts", "dismiss", name)
    eventually(lambda: rows(page, name), [])
    page.expect(".card :is(.doubt, .undone)")
    page.press(ENTER + ENTER)
    until(lambda: f"Doubt settled by {site.one(mrn, 'DOUBT#')['settledBy']}" in page.texts(".event h3"))
    until(lambda: "Check the patient" not in site.pdf(mrn))
    eventually(lambda: [site.tagged(kind, "", f"A{mrn}") for kind in ("ServiceRequest", "DiagnosticReport")], [[], []])
    eventually(lambda: site.sql(state), ["OTHER_PERSON|t|t"])


def test_a_doubt_about_the_patient_reaches_a_pdf_that_was_filed_before(site):
    mrn = number()
    site.accept(order(mrn, "NW"), report(mrn, "F", tx("Normal.")))
    assert "Check" not in site.pdf(mrn)
    name = site.doubt(site.profile(mrn), "DISPUTED_IDENTITY", "Check the patient's details.", "born 1971")
    until(lambda: "may be older" in site.pdf(mrn))
    until(lambda: site.tagged("Patient", "DISPUTED_IDENTITY", mrn) and site.tagged("DiagnosticReport", "", f"A{mrn}"))
    site.settle("doubts", "dismiss", name)
    until(lambda: "Check" not in site.pdf(mrn))
    eventually(lambda: site.tagged("Patient", "", mrn), [])


def test_a_new_board_lists_patients_without_cards_kept_messages_and_conflicts(site, page):
    mrn, other = number(), number()
    site.accept(*(message("ADT^A04", pid(f"{each}^^^GENERAL^MR~{mrn}^^^INDEX^PI"), "PV1||O") for each in (mrn, other)))
    name = site.doubt(site.profile(mrn), "DISPUTED_DEATH", "Check whether the patient is alive.", "<b>HIS</b>")
    assert site.send(message("ORM^O01", pid(number(), "Secret^Sue"), number=f"K{mrn}"))["MSA.1"] == "AE"
    (kept,) = site.kept(f"K{mrn}")
    with started(site.folder, site.environment, "board", "--listen=127.0.0.1:0", "--json", "--endpoint", site.region["endpoint"]) as board:
        url = json.loads(board.stdout.readline())["url"]
        page.open(url)
        assert "<b>HIS</b>" in until(lambda: rows(page, name))[0]
        assert kept["fault"] in until(lambda: rows(page, f"gantry hl7 resend {kept['id']}"))[0]
        assert "Secret" not in ask(url, "/review", {})[2]
        (pair,) = json.loads(site.run("conflicts", "--json").stdout)["conflicts"]
        (row,) = rows(page, pair["id"])
        assert mrn in row and other in row
        for each in name, kept["id"], pair["id"]:
            ways = json.loads(site.settle("doubts", "show", each, "--json"))["commands"]
            (row,) = rows(page, each)
            assert ways and all(way["command"].split(" --endpoint")[0] in row and way["purpose"] in row for way in ways)
        site.settle("hl7", "conflicts", "--dismiss", pair["id"])
        site.settle("hl7", "kept", kept["id"], "--discard")
        eventually(lambda: rows(page, kept["id"]) + rows(page, pair["id"]), [])


def test_payments_are_named_but_amounts_and_closed_copies_reach_only_sql(site, page):
    mrn = number()
    site.accept(order(mrn, "NW"), order(mrn, "SC", "CM", at="0900"))
    profile, placed, charge = site.profile(mrn), site.one(mrn, "ORDER#"), site.one(mrn, "BILLING#")["transactionId"]
    facts = {"orderId": f"c{mrn}", "procedureCode": "X1", "serviceDate": AT[:10]}
    site.put(profile, f"ORDER#c{mrn}", **facts, orderStatus="CANCELLED", orderingPhysician="Heron", closedCopyOf="o-1", updatedAt="2999")
    entries = {
        "a": {"entryKind": "ADJUSTMENT", "chargeAmount": -20, "paymentStatus": "ADJUSTED"},
        "c": {"credits": charge, "modifiers": "26 LT", "chargeAmount": -30, "paymentStatus": "PENDING"},
        "p": {"entryKind": "PAYMENT", "chargeAmount": 0, "insuranceAmount": 70, "paymentStatus": "PAID"},
    }
    for letter, entry in entries.items():
        site.put(profile, f"BILLING#{letter}{mrn}", transactionId=letter + mrn, **facts, **entry)
    name = site.doubt(profile, "HELD_CHARGE", "Charge held.", "987.65", orderId=placed["orderId"])

    assert f"gantry doubts apply {name}" in until(lambda: rows(page, name))[0]
    page.press(f"/{mrn}")
    page.expect(".card .doubt.bill", "Charge held")
    page.press(ENTER + ENTER)
    until(lambda: {"Payment", "Adjustment", "credit pending", "Open doubt"} <= set(page.texts(".event h3")))
    sent = "".join(ask(site.board, path, {"id": profile["patientId"]})[2] for path in ("/timeline", "/changes", "/doubts"))
    assert "987.65" not in sent and f"ORDER#c{mrn}" not in sent
    requests = f"ServiceRequest?patient=ris-{profile['patientId']}"
    eventually(lambda: [(each["status"], each["meta"].get("tag")) for each in site.fhir.search(requests)], [("completed", None)])

    kinds = f"SELECT kind, replace(modifiers, ' ', '+'), credits FROM billing_entry WHERE patient_id = '{profile['patientId']}' ORDER BY 1"
    eventually(lambda: site.sql(kinds), ["ADJUSTMENT||", "CHARGE||", f"CREDIT|26+LT|{charge}", "PAYMENT||"])
    # The view does not pin the types of the user's columns.
    assert site.sql(f"ALTER TABLE billing_ledger ALTER claim_number TYPE text; {kinds}")[0] == "ADJUSTMENT||"

"""Orders, reports and charges, from the message to the table and to PostgreSQL."""

import datetime
import decimal
import itertools
import json
import random

import pytest
from conftest import running
from hl7_department import Department, message, order, pid, segment
from postgres import psql
from report_model import Examination
from waiting import eventually

TOPOLOGY = """
regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: ris-patient-tracking
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S}]
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
sink: {table: ris-patient-tracking, mapping: ris}
"""
NUMBERS = itertools.count()
ABSENT = "[A document is not stored here. Read it in the sending system.]"


def obx(code, text, status="F", kind="TX", part="", **more):
    return segment("OBX", f2=kind, f3=code, f4=part, f5=text, f11=status, **more)


SIGNED = [obx("&GDT", "Ventricles normal."), obx("&IMP", "No bleed.")]
ORGANS = [obx("LIV", "Mass in the liver."), obx("KID", "Left cyst.")]
WHOLE = "Dense crescent. IMPRESSION: Acute bleed."
PDF = obx("PDF", "^AP^PDF^Base64^AAAA", kind="ED")
UID = obx("113014^DICOM Study", "2.25.77", kind="ST")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(TOPOLOGY, tmp_path_factory)


@pytest.fixture(scope="module")
def sql(cluster):
    def rows(query):
        found = psql(cluster["regions"][0]["sink"]["postgres"], f"SELECT json_agg(q) FROM ({query}) q")
        return [list(row.values()) for row in json.loads(found.strip() or "[]")]

    return rows


@pytest.fixture(scope="module")
def ris(session, environment, tmp_path_factory):
    table = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table("ris-patient-tracking")
    return Department(table, environment, tmp_path_factory.mktemp("orders"))


@pytest.fixture(scope="module")
def gateway(ris):
    with ris.gateway() as started:
        yield started


class Chart:
    """A new patient. Each message is a minute later than the last, and `@` in it is the record number."""

    def __init__(self, ris, gateway):
        self.ris, self.gateway, self.mrn, self.minutes = ris, gateway, f"M{next(NUMBERS)}", itertools.count(1000)

    def send(self, kind, *lines, refused_at=None, at=None):
        lines = [lines[0], pid("@"), *lines[1:]] if kind.startswith("SIU") else [pid("@"), *lines]
        answer = self.gateway.send(message(kind, *lines, at=at or str(next(self.minutes))).replace("@", self.mrn))
        assert answer["MSA.1"] == ("AE" if refused_at else "AA"), repr(str(answer))
        assert not refused_at or answer["MSA.3"].startswith(refused_at), answer["MSA.3"]

    def order(self, control, procedure="KL^Knee left", *lines, status="", **how):
        self.send("ORM^O01", f"ORC|{control}|P@|||{status}", segment("OBR", f4=procedure), *lines, **how)

    def report(self, status, *lines, procedure="", **how):
        self.send("ORU^R01", segment("OBR", f2="P@", f4=procedure, f25=status), *lines, **how)

    def document(self, event, number, *texts, parent="", status="AU", placer="P@", **how):
        header = segment("TXA", f12=f"@{number}", f13=parent and f"@{parent}", f14=placer, f17=status)
        self.send(f"MDM^{event}", header, *(obx("", text) for text in texts), **how)

    def all(self, kind, names):
        return [[item.get(name) for name in names.split()] for item in self.ris.items(self.mrn, kind)]

    def one(self, kind, names):
        (values,) = self.all(kind, names)
        return values

    def reading(self):
        """Findings, impression, and the first sentence of the notice."""
        *texts, notice = self.one("REPORT", "findingsText impressionText reportNotice")
        return [*texts, notice and notice.split(".")[0]]


@pytest.fixture
def chart(ris, gateway):
    return Chart(ris, gateway)


def test_corrections_cancellations_and_moves_reach_sql(ris, gateway, sql):
    wrong, right = Chart(ris, gateway), Chart(ris, gateway)
    wrong.send("ORM^O01", "ORC|NW|P@", segment("OBR", f4="KL^Knee left", f23="100"))
    wrong.report("F", *SIGNED, procedure="KL^Knee left")
    wrong.send("ORU^R01", segment("OBR", f2="P@", f4="KR^Knee right", f23="100", f25="C"), *SIGNED)
    (order_id,) = wrong.one("ORDER", "orderId")
    query = f"""SELECT mrn, order_status, o.procedure_code AS ordered, b.procedure_code, sum(charge_amount)
        FROM radiology_order o JOIN billing_ledger b USING (order_id, patient_id) JOIN patient USING (patient_id)
        WHERE order_id = '{order_id}' GROUP BY 1, 2, 3, 4 ORDER BY 4"""
    eventually(lambda: sql(query), [[wrong.mrn, "COMPLETED", "KR", "KL", 0], [wrong.mrn, "COMPLETED", "KR", "KR", 100]])
    wrong.report("X")
    eventually(lambda: sql(query), [[wrong.mrn, "CANCELLED", "KR", code, 0] for code in ["KL", "KR"]])
    right.send("ORU^R01", segment("OBR", f2=f"P{wrong.mrn}", f25="F"), *SIGNED, at="1100")
    eventually(lambda: sql(query), [[right.mrn, "COMPLETED", "KR", "KR", 100]])
    wrong.send("ADT^A45", f"MRG|{right.mrn}^^^GENERAL^MR", "ORC|XO|P@", at="1200")
    eventually(lambda: sql(query), [[wrong.mrn, "COMPLETED", "KR", "KR", 100]])
    eventually(lambda: sql(f"SELECT impression_text FROM radiology_report WHERE order_id = '{order_id}'"), [["No bleed."]])


@pytest.mark.parametrize(
    ("signed", "correction", "expected"),
    [
        (SIGNED, [obx("&GDT", WHOLE)], [WHOLE, None, None]),
        (SIGNED + ORGANS, [obx("RAD", WHOLE)], [f"RAD: {WHOLE}", None, None]),
        (SIGNED, [obx("18748-4", "Akute Blutung.")], ["Akute Blutung.", None, None]),
        (
            SIGNED,
            [obx("&GDT", "** Addendum ** Bleed.")],
            ["Ventricles normal.\n** Addendum ** Bleed.", "No bleed.", None],
        ),
        (
            ORGANS,
            [obx("ADT", "Phoned."), obx("", "Dr Finch")],
            ["LIV: Mass in the liver.\nKID: Left cyst.\nDr Finch\nPhoned.", None, "Partly corrected"],
        ),
        (SIGNED, [PDF], [ABSENT, None, "Document not stored"]),
        (SIGNED, [obx("&GDT", "", "D"), obx("&IMP", "", "D")], [None, None, "No text"]),
        (SIGNED, [], ["Ventricles normal.", "No bleed.", "Correction without text"]),
        (SIGNED, [obx("&ADT", "Phoned."), UID], ["Ventricles normal.\nPhoned.", "No bleed.", None]),
        (SIGNED, [obx("&ADT", "Phoned."), PDF], ["Ventricles normal.\nPhoned.", "No bleed.", "Document not stored"]),
        (
            SIGNED,
            [obx("GDT", "Clinical impression: fall")],
            ["Clinical impression: fall", "No bleed.", "Partly corrected"],
        ),
        (ORGANS, [obx("KID", "Right cyst.")], ["LIV: Mass in the liver.\nKID: Right cyst.", None, "Partly corrected"]),
        (
            [obx("GDT", text, part=text) for text in "123"],
            [obx("GDT", "x", part="2")],
            ["1\nx\n3", None, "Partly corrected"],
        ),
        (
            [obx("GDT", text, part=text) for text in "123"],
            [obx("GDT", "1", part="1"), obx("GDT", "x", part="2")],
            ["1\nx", None, "Shortened"],
        ),
        ([obx("N", "14"), obx("N", "6")], [obx("N", "8")], ["N: 8", None, "Shortened"]),
        (
            [obx("GDT", "IMPRESSION: Left.")],
            [obx("IMP", "Right.")],
            ["[Replaced by a corrected impression:] IMPRESSION: Left.", "Right.", "Partly corrected"],
        ),
    ],
)
def test_a_correction_replaces_what_it_names(chart, signed, correction, expected):
    chart.report("F", *signed)
    first = chart.one("REPORT", "reportStatus findingsText impressionText")
    chart.report("C", *correction)
    assert chart.reading() == expected
    assert chart.all("VERSION", "versionStatus findingsText impressionText")[0] == first


def test_an_original_that_is_sent_again_does_not_undo_its_correction(chart):
    chart.report("F", *SIGNED)
    chart.report("C", SIGNED[0], obx("&IMP", "Bleed."))
    chart.report("F", *SIGNED)
    assert chart.reading() == ["Ventricles normal.", "Bleed.", "Earlier version sent again"]
    chart.report("C", *SIGNED)
    assert chart.reading() == ["Ventricles normal.", "No bleed.", None]


def test_a_twin_under_the_same_number_is_flagged(chart, gateway):
    una, eva = (segment("PID", f3=f"{chart.mrn}^^^GENERAL^MR", f5=f"Alder^{name}") for name in ["Una", "Eva"])
    gateway.accept(message("ADT^A04", una, "PV1||O"))
    for person in [eva, una]:
        gateway.accept(message("ORU^R01", person, segment("OBR", f2=f"P{chart.mrn}", f25="F"), *SIGNED))
        assert chart.reading()[2] == "Check the patient"
    assert gateway.send(message("ADT^A04", eva, "PV1||O"))["MSA.3"].startswith("PID-5")


def test_addenda_are_repeated_withdrawn_and_signed(chart, sql):
    chart.report("F", *SIGNED, obx("ADT", "One."))
    chart.report("C", obx("ADT", "One."), obx("ADT", "Two."))
    chart.report("C", obx("ADT", "Wrong."))
    chart.report("C", obx("ADT", "Wrong.", "W"))
    chart.report("P", obx("ADT", "Three.", "P"))
    assert chart.reading() == ["Ventricles normal.\nOne.\nTwo.", "No bleed.", "Newer version unsigned"]
    chart.report("F", "NTE|1||Signed.")
    assert chart.reading() == ["Ventricles normal.\nComment: Signed.\nOne.\nTwo.\nThree.", "No bleed.", None]
    flagged = "SELECT order_id FROM radiology_notice WHERE notice LIKE 'Addendum%'"
    eventually(lambda: chart.one("REPORT", "orderId") in sql(flagged))


def test_observations_keep_names_units_and_comments(chart):
    lines = [UID, obx("PTX^Pneumothorax", "Absent", kind="ST"), obx("FX^Rib fracture", "Y^Present", kind="CE", f8="A")]
    lines += [obx("N^Nodule size", "14", kind="NM", f6="mm"), "NTE|1||Was 9.", obx("EF", "<^30", "P", "SN", f6="%")]
    lines += [obx(f"K^{side} kidney", "9", kind="NM", f6="263441^cm") for side in ["Left", "Right"]]
    chart.report("F", "NTE|1||Tube lies in the right bronchus.", *lines)
    assert chart.reading()[0].splitlines() == [
        "Pneumothorax: Absent",
        "Rib fracture: Present (flag A)",
        "Nodule size: 14 mm",
        "Comment: Was 9.",
        "EF: <30 % (preliminary)",
        "Left kidney: 9 cm",
        "Right kidney: 9 cm",
        "Comment: Tube lies in the right bronchus.",
    ]
    assert chart.one("REPORT", "dicomStudyUid") == ["2.25.77"]


def test_a_missing_document_is_flagged_and_the_text_beside_it_is_stored(chart, sql):
    chart.report("F", PDF)
    assert chart.reading() == [ABSENT, None, "Document not stored"]
    chart.report("F", *SIGNED, PDF.replace("AAAA", "A" * 4_700_000))
    chart.report("F", PDF)
    assert chart.reading() == ["Ventricles normal.", "No bleed.", "Document not stored"]
    eventually(lambda: chart.one("REPORT", "orderId reportNotice") in sql("SELECT * FROM radiology_notice"))


@pytest.mark.parametrize(
    ("line", "findings", "impression"),
    [
        (obx("IMP", "Bleed."), "Mass.\nLeft cyst.", "Bleed."),
        (obx("GDT", "No mass."), "No mass.", "No bleed."),
        (obx("", "No mass."), "No mass.", "No bleed."),
        (obx("GDT", WHOLE), WHOLE, None),
        (
            obx("KID", "Right cyst."),
            "[Earlier text. A correction has replaced or withdrawn part of it:]\nMass.\nLeft cyst.\n"
            "[End of the earlier text.]\nKID: Right cyst.",
            "No bleed.",
        ),
    ],
)
def test_a_report_of_an_earlier_release_takes_corrections(chart, ris, line, findings, impression):
    chart.order("SC", status="CM")
    key, number = chart.one("ORDER", "PK orderId")
    eight = 1_721_030_400_000
    stored = {
        "PK": key,
        "SK": f"REPORT#r{number[1:]}",
        "reportStatus": "AMENDED",
        "findingsText": "Mass.\nLeft cyst.\nÄrztin called.",
        "impressionText": "No bleed.",
        "addendumBytes": 16,
        "finalizedAt": "2024-07-15T08:00:00Z",
        "amendedAt": "2024-07-15T09:00:00Z",
        "fieldTimes": {"findingsText": eight, "impressionText": eight, "reportStatus": eight + 3_600_000},
    }
    ris.table.put_item(Item=stored)
    chart.report("C", line, at="0830")
    chart.report("C", obx("ADT", "Seen."))
    assert chart.reading()[:2] == [f"{findings}\nÄrztin called.\nSeen.", impression]
    assert chart.one("REPORT", "finalizedAt") == [stored["finalizedAt"]]


def test_a_report_of_an_earlier_release_is_flagged_without_a_message(chart, ris, sql):
    chart.report("F", *SIGNED)
    stored = ris.one(chart.mrn, "REPORT")
    del stored["versionCount"]
    ms = stored["fieldTimes"]["reportStatus"]
    stored["fieldTimes"] |= {"impressionText": ms - 60_000, "findingsText": ms}
    ris.table.delete_item(Key=dict(zip(["PK", "SK"], chart.one("VERSION", "PK SK"))))
    ris.table.put_item(Item=stored | {"reportStatus": "AMENDED", "findingsText": "Acute bleed."})
    flagged = ["[Written before the findings were corrected:] No bleed.", "Stored by an earlier release"]
    query = "SELECT impression_text, split_part(notice, '.', 1) FROM radiology_report JOIN radiology_notice"
    with ris.gateway():
        eventually(lambda: sql(f"{query} USING (order_id) WHERE order_id = '{stored['orderId']}'"), [flagged])
    chart.report("C", obx("ADT", "Seen."))
    impression, notice = chart.one("REPORT", "impressionText reportNotice")
    assert impression == flagged[0] and flagged[1] in notice
    chart.report("C", *SIGNED)
    assert chart.reading()[1:] == ["No bleed.", None]


def test_a_text_that_another_application_wrote_is_not_undone(chart, ris):
    chart.report("F", *SIGNED, obx("ADT", "One."))
    key = dict(zip(["PK", "SK"], chart.one("REPORT", "PK SK")))
    ris.table.update_item(Key=key, AttributeUpdates={"impressionText": {"Value": "Bleed."}})
    chart.report("C", obx("ADT", "Two."))
    assert chart.reading()[:2] == ["Ventricles normal.\nOne.\nTwo.", "Bleed."]


def test_a_changed_procedure_loses_the_old_description(chart):
    chart.order("NW")
    chart.order("XO", "KL")
    assert chart.one("ORDER", "procedureDescription") == ["Knee left"]
    chart.order("XO", "KR")
    chart.order("NW", at="0900")
    chart.report("F", *SIGNED, procedure="KL^Knee left")
    assert chart.one("ORDER", "procedureCode procedureDescription") == ["KR", None]


def test_a_second_examination_never_overwrites_the_first(chart):
    chart.send("SIU^S12", "SCH||S@", "AIS|1||CT", "AIS|2||MR", refused_at="AIS(2)-3")
    chart.send("OMI^O23", "ORC|NW|P@", "IPC|A@", "IPC|B@", refused_at="IPC(2)-1")
    chart.order("NW", "CT")
    for at in ["0900", "1100"]:
        chart.order("NW", "MR", at=at, refused_at="OBR-4")
    chart.send("SIU^S12", segment("SCH", f2="S@", f26="P@"), "AIS|1||CT|20240716")
    chart.send("SIU^S12", segment("SCH", f2="T@", f26="P@"), "AIS|1||MR|20240717", refused_at="AIS-3")
    chart.report("F", *SIGNED, procedure="CT")
    chart.report("F", *ORGANS, procedure="MR", refused_at="OBR-4")
    assert chart.one("ORDER", "procedureCode") == ["CT"]


def test_a_walk_in_is_dated_by_its_examination_and_counts_in_revenue(chart, gateway, sql):
    today = datetime.date.today() - datetime.timedelta(days=1)
    day = today - datetime.timedelta(days=3)
    request = segment("OBR", f2=f"P{chart.mrn}", f7=f"{day:%Y%m%d}0900", f8=f"{day:%Y%m%d}0920", f23="80", f25="F")
    chart.order("NW")
    gateway.accept(message("ORU^R01", pid(chart.mrn), request, *SIGNED).replace("20240715", f"{today:%Y%m%d}"))
    assert chart.one("ORDER", "startedAt completedAt") == [f"{day}T09:00:00Z", f"{day}T09:20:00Z"]
    recent = """SELECT service_date, charge_amount FROM radiology_order JOIN billing_ledger USING (order_id)
        WHERE scheduled_datetime >= CURRENT_DATE - INTERVAL '30 days'"""
    eventually(lambda: sql(recent), [[str(day), 80]])


@pytest.mark.parametrize("status", ["Noshow", "Deleted", "Dc"])
def test_a_status_ends_an_appointment(chart, status):
    chart.order("NW")
    for event, stated in [("S12", "Booked"), ("S14", status)]:
        chart.send(f"SIU^{event}", segment("SCH", f2="S@", f11="^^^20240716", f25=stated, f26="P@"))
    assert chart.one("ORDER", "scheduledDatetime scheduledDate") == [None, None]


def test_orders_are_held_released_and_replaced(chart):
    chart.send("OMG^O19", "ORC|NW|P@", "OBR||||KL", "NTE|1||Pacemaker.", obx("^Weight", "65", kind="NM", f6="kg"))
    assert chart.one("ORDER", "notes")[0][0]["text"] == "Comment: Pacemaker.\nWeight: 65 kg"
    for control, status, held in [("XO", "HD", 1), ("RE", "", 1), ("RL", "", 0), ("HD", "SC", 1), ("SC", "IP", 0)]:
        chart.order(control, status=status)
        assert bool(*chart.one("ORDER", "heldAt")) == held, control
    chart.order("RP", "KR")
    chart.order("RP", "KR", "ORC|RO|Q@", "OBR||||HIP")
    assert sorted(chart.all("ORDER", "procedureCode orderStatus")) == [["HIP", "PENDING"], ["KR", "CANCELLED"]]


def test_documents_are_signed_extended_replaced_and_cancelled(chart):
    chart.document("T02", "A", "Left.", placer="", refused_at="TXA-15")
    chart.document("T01", "A", status="DI")
    assert chart.reading() == [ABSENT, None, "Document not stored"]
    chart.document("T04", "A", "Left.", status="PA")
    chart.document("T03", "A")
    assert chart.one("REPORT", "reportStatus findingsText") == ["FINAL", "Left."]
    chart.document("T02", "X", "A nurse's note.", refused_at="TXA-12")
    chart.document("T06", "B", "Phoned.", parent="A", placer="")
    chart.document("T08", "B", "Phoned twice.")
    chart.document("T10", "C", "Right.", parent="A")
    chart.document("T11", "A")
    assert chart.one("REPORT", "reportStatus findingsText") == ["AMENDED", "Right.\nPhoned twice."]
    chart.document("T11", "B")
    assert chart.reading() == ["Right.", None, None]
    chart.document("T11", "C")
    assert chart.reading() == [None, None, "No text"]


@pytest.mark.parametrize("status", ["CM", "IP"])
def test_each_charge_is_billed_once(chart, gateway, status):
    def charge(number, code, kind="CG", **amount):
        return segment("FT1", f2=number, f4="20240714", f6=kind, f7=code, **amount)

    chart.send("DFT^P03", "ORC|RE|P@", charge("1", "X1", f11="130"), refused_at="ORC-2")
    gateway.accept(order(chart.mrn, "SC", status))
    for _ in range(2):
        chart.send("DFT^P03", "ORC|RE|P@", charge("1", "X1", f11="130&USD"), charge("2", "DYE", f10="3", f12="10.25"))
    chart.send("DFT^P03", charge("3", "DYE", "CD", f11="10.25"), "ORC|RE|P@")
    chart.send("DFT^P03", "ORC|RE|P@", charge("1", "X1", f11="99"), refused_at="FT1-11")
    chart.send("DFT^P03", "ORC|RE|P@", charge("4", "X1", "ZZ", f11="99"), refused_at="FT1-6")
    chart.send("DFT^P03", charge("4", "X1", f11="99"), refused_at="FT1-23")
    gateway.accept(order(chart.mrn, "SC", "CM", at="1100"))
    expected = [[decimal.Decimal(amount), "2024-07-14"] for amount in ["-10.25", "30.75", "130"]]
    # An order that was completed before the DFT has been billed at its own price.
    credited = [[decimal.Decimal(amount), "2024-07-15"] for amount in ["120.50", "-120.50"] if status == "CM"]
    assert sorted(chart.all("BILLING", "chargeAmount serviceDate")) == sorted(expected + credited)


def test_the_ledger_has_one_currency(chart):
    chart.order("SC", status="CM")
    chart.send("DFT^P03", "ORC|RE|P@", segment("FT1", f6="CG", f7="X1", f11="130&usd"))
    chart.send("DFT^P03", "ORC|RE|P@", segment("FT1", f6="CG", f7="X2", f11="9000&JPY"), refused_at="FT1-11")
    chart.send("ORM^O01", "ORC|XO|P@", segment("OBR", f23="9000&JPY"), refused_at="OBR-23")
    assert chart.one("BILLING", "chargeAmount") == [130]


def test_no_charge_is_dropped_in_silence(chart):
    charge, credit = (segment("FT1", f2="1", f4="20240714", f6=kind, f7="KL", f11="80") for kind in ["CG", "CD"])
    chart.order("NW", "KL", charge)
    assert chart.one("PATIENT", "notStored") == ["charges"]
    for line, place in [(charge, None), (credit, None), (charge, "FT1-2")]:
        chart.send("DFT^P03", "ORC|RE|P@", line, refused_at=place)


@pytest.mark.parametrize("seed", range(6))
def test_corrections_changes_and_merges_agree_with_a_model(ris, gateway, sql, seed):
    chance = random.Random(seed)
    numbers = [f"S{seed}{letter}" for letter in "ABC"]
    examinations = [Examination(mrn, chance) for mrn in numbers]
    texts = [chance.choice(examinations).step(f"10{minute:02}") for minute in range(30)]
    # With an odd seed, messages overtake each other.
    if seed % 2:
        chance.shuffle(texts)
    for place, old, new in zip(sorted(chance.sample(range(30), 2)), numbers, numbers[1:]):
        texts.insert(place, message("ADT^A40", pid(new), f"MRG|{old}^^^GENERAL^MR"))
    gateway.accept(*(text for each in examinations for text in each.opening), *texts)

    orders = sorted(ris.items(numbers[2], "ORDER"), key=lambda item: item["placerNumber"])
    reports = {item["orderId"]: item for item in ris.items(numbers[2], "REPORT")}
    for item, examination in zip(orders, examinations, strict=True):
        names = ["procedureCode", "procedureDescription", "findingsText", "impressionText"]
        assert [(item | reports[item["orderId"]]).get(name) for name in names] == examination.expected()
        row = f"""SELECT patient_id, procedure_code, procedure_description, findings_text, impression_text
            FROM radiology_order JOIN radiology_report USING (order_id) WHERE order_id = '{item["orderId"]}'"""
        eventually(lambda row=row: sql(row), [[item["patientId"], *examination.expected()]])
    assert len(ris.items(numbers[2], "VERSION")) == sum(each.versions for each in examinations)
    merged = f"SELECT * FROM patient JOIN patient_merge USING (patient_id) WHERE survivor_id = '{item['patientId']}'"
    eventually(lambda: sorted(row[1] for row in sql(merged)), numbers[:2])

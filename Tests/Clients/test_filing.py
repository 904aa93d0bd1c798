"""Reports as PDFs, and the documents of HL7 messages, in a cluster with TLS and authentication."""

import base64
import hashlib
import itertools
import pathlib
import random
import re
import socket
import ssl
import subprocess

import boto3
import hl7
import pytest

from clusters import gantry, running_cluster
from conftest import environment_of
from document_service import new_bucket, refusal
from hl7_department import Department, message, order, pid, segment
from postgres import psql
from signed_cluster import read_key
from waiting import eventually, until

TOPOLOGY = """
authentication: required
tls: required
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: ris-patient-tracking
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: PK, AttributeType: S}, {AttributeName: SK, AttributeType: S}]
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
sink: {table: ris-patient-tracking, mapping: ris}
gateway: {table: ris-patient-tracking}
documents: {}
filing: {table: ris-patient-tracking, bucket: charts}
"""
NUMBERS = itertools.count()


def pdf(seed, size=100):
    return b"%PDF-1.4\n" + random.Random(seed).randbytes(size) + b"\n%%EOF\n"


def b64(data):
    return base64.b64encode(data).decode()


def ed(data, code="PDF", kind="PDF^Base64", status="F", **more):
    text = b64(data) if isinstance(data, bytes) else data
    return segment("OBX", f2="ED", f3=code, f5=f"^AP^{kind}^{text}", f11=status, **more)


def tx(text):
    return segment("OBX", f2="TX", f3="GDT", f5=text, f11="F")


def poppler(data, *command):
    done = subprocess.run(command, input=data, capture_output=True, check=True)
    assert not done.stderr
    return done.stdout


class Site(Department):
    def __init__(self, cluster, data, folder):
        self.region, self.data, self.authority = cluster["regions"][0], data, f"{data}/tls.d/authority.pem"
        key = read_key(pathlib.Path(data, "keys.d/administrator.credentials"))
        session = boto3.Session(key.access_key, key.secret_key, region_name="us-east-1")
        self.store, self.address = self.region["documents"]["endpoint"], self.region["gateway"]["address"]
        self.to = ["--to", self.address, "--authorities", self.authority]
        self.s3 = session.client("s3", endpoint_url=self.store, verify=self.authority)
        tables = session.resource("dynamodb", endpoint_url=self.region["endpoint"], verify=self.authority)
        variables = {"AWS_ACCESS_KEY_ID": key.access_key, "AWS_SECRET_ACCESS_KEY": key.secret_key}
        variables["AWS_CA_BUNDLE"] = self.authority
        super().__init__(tables.Table("ris-patient-tracking"), environment_of(cluster) | variables, folder)

    def cluster(self, *words):
        return gantry("cluster", *words, "--data", self.data)

    def send(self, text):
        host, port = self.address.split(":")
        context = ssl.create_default_context(cafile=self.authority)
        with context.wrap_socket(socket.create_connection((host, port), 120), server_hostname=host) as channel:
            channel.sendall(b"\x0b" + text.encode() + b"\x1c\r")
            answer = hl7.parse(channel.recv(4096).strip(b"\x0b\x1c\r"))
        return f"{answer['MSA.1']} {answer['MSA.3']}".strip()

    def read(self, item):
        found = self.s3.get_object(Bucket=item["bucket"], Key=item["objectKey"])
        assert found["ContentType"] == item["contentType"]
        return found["Body"].read()

    def text(self, item):
        return poppler(self.read(item), "pdftotext", "-raw", "-", "-").decode()


class Chart:
    """A new patient with one order. Each message is a minute later than the last."""

    def __init__(self, site, name="Example^Ada"):
        self.site, self.mrn, self.minutes = site, f"M{next(NUMBERS)}", itertools.count(1000)
        self.person = pid(self.mrn, f"{name}||19700102|F")
        assert site.send(order(self.mrn, "NW").replace("Example^Ada", name)) == "AA"
        self.key = site.profile(self.mrn)["PK"]

    def send(self, kind, *lines, answer="AA", at=None):
        self.last = message(kind, self.person, *lines, at=at or str(next(self.minutes)))
        assert re.fullmatch(answer, self.site.send(self.last))

    def report(self, status, *lines, signer="rad-1", **more):
        self.send("ORU^R01", segment("OBR", f2=f"P{self.mrn}^HIS", f25=status, f32=signer), *lines, **more)

    def mdm(self, event, number, *lines, kind="", parent="", ordered=False, **more):
        numbers = {"f12": self.mrn + number, "f13": parent and self.mrn + parent, "f14": f"P{self.mrn}" * ordered}
        self.send(f"MDM^{event}", segment("TXA", f2=kind, f17="AU", **numbers), *lines, **more)

    def items(self, kind):
        return [item for item in self.site.partition(self.key) if item["entityType"] == kind]

    def documents(self, kind):
        found = [item for item in self.items("DOCUMENT") if item["documentKind"] == kind]
        return sorted(found, key=lambda item: item.get("versionNumber", 0))

    def files(self, kind):
        return {self.site.read(item): item["documentStatus"] for item in self.documents(kind)}

    def filed(self, *statuses):
        eventually(lambda: tuple(item["documentStatus"] for item in self.documents("REPORT")), statuses)
        return self.documents("REPORT")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("filing"), TOPOLOGY) as cluster:
        yield Site(cluster.description, str(cluster.data), cluster.folder)


@pytest.fixture
def chart(site):
    return Chart(site)


def test_a_final_report_has_all_its_text_on_numbered_pages(site):
    chart = Chart(site, "Łęcka-Жукова^Άννα")
    words = [f"w{number}" for number in range(1500)]
    chart.report("P", tx("Unsigned."))
    chart.report("F", tx(f"≤ 5 µm (left) 王 😀 שם~{'Q' * 300}~{' '.join(words)}"))
    (item,) = chart.filed("CURRENT")
    text = site.text(item)
    for part in ["Born: 1970-01-02", f"Order: P{chart.mrn}", "Head CT", "Signed by: rad-1", "Status: FINAL"]:
        assert part in text
    assert "≤ 5 µm (left) [U+738B] [U+1F600] [U+05E9][U+05DD]" in text and "cannot be printed" in text
    assert re.findall(r"w\d+", text) == words and text.count("Q") == 300
    until(lambda: "'font'" in site.cluster("status"))
    pages = text.split("\f")[:-1]
    assert len(pages) > 2
    for number, page in enumerate(pages, 1):
        assert f"Page {number} of {len(pages)}." in page and "Łęcka-Жукова, Άννα" in page
    assert re.fullmatch(r"reports/[0-9a-f]{24}\.pdf", item["objectKey"])
    assert item["sha256"] == hashlib.sha256(site.read(item)).hexdigest()


def test_accents_of_accents_are_drawn(site):
    """Extracted text cannot show that a glyph lacks a part."""

    def ink(letter):
        chart = Chart(site)
        chart.report("F", tx(letter * 1500))
        return sum(255 - shade for shade in poppler(site.read(*chart.filed("CURRENT")), "pdftoppm", "-gray", "-r", "50"))

    assert ink("ễ") > 1.15 * ink("e")


def test_each_version_is_filed_once_across_a_kill(site, chart):
    other = Chart(site)
    other.report("F", tx("Untouched."))
    untouched = other.filed("CURRENT")
    chart.report("F", tx("First."))
    site.cluster("kill", "filing")
    chart.report("C", tx("Second."), signer="rad-2")
    chart.report("C", tx("Third."), signer="rad-3")
    site.cluster("start", "filing")
    texts = [site.text(item) for item in chart.filed("SUPERSEDED", "SUPERSEDED", "CURRENT")]
    for number, (text, word) in enumerate(zip(texts, ["First.", "Second.", "Third."], strict=True), 1):
        assert word in text and f"rad-{number}" in text and ("SUPERSEDED" in text) == (number < 3)
    eventually(lambda: site.cluster("logs", "filing").count("searched for reports"), 2)
    assert other.documents("REPORT") == untouched


def test_a_pdf_states_only_the_signature_that_was_sent(site, chart):
    request = segment("OBR", f2=f"P{chart.mrn}^HIS", f22="202407150930", f25="F", f32="7&Ray&Xena")
    chart.send("ORU^R01", request, tx("Text."))
    text = site.text(*chart.filed("CURRENT"))
    assert "Signed by: Xena Ray (7)" in text and "Signed: 2024-07-15 09:30 UTC" in text
    other = Chart(site)
    other.send("MDM^T02", segment("TXA", f9="8", f12=other.mrn, f14=f"P{other.mrn}", f17="AU"), tx("Text."))
    text = site.text(*other.filed("CURRENT"))
    assert "Signed" not in text and "Radiologist: 8" in text and "Reported: 2024-07-15 10:00 UTC" in text


def test_a_pdf_has_headings_and_begins_with_a_late_addendum(site, chart):
    chart.report("F", "OBX||TX|INDICATION||Embolism.", "OBX||TX|LEFT LUNG||Clear.", "OBX||TX|IMP||Normal.")
    chart.report("C", "OBX||TX|ADT||Small pneumothorax.", signer="7^Ray^Xena", at="0959")
    text = site.text(chart.filed("SUPERSEDED", "CURRENT")[1])
    assert "Signed by: Xena Ray (7)" in text
    assert "Addendum\nSmall pneumothorax.\nImpression (see the addendum)\nNormal.\n" in text
    assert "Background\nINDICATION: Embolism.\nFindings\nLEFT LUNG: Clear.\n" in text


def test_a_report_in_rtf_is_read_and_its_original_is_filed(site, chart):
    rtf = r"{\rtf1\ansi\ansicpg1252 Gr\'f6\'dfe \u8805?5mm.{\v  Hidden.}\par IMPRESSION: {\strike No }Mass.}"
    chart.report("F", tx(rtf.replace("\\", "\\E\\")))
    assert site.send(chart.last).startswith("AA")
    (report,) = chart.items("REPORT")
    assert report["findingsText"].startswith("Größe ≥5mm.\nIMPRESSION: Mass.\n[Document") and "reportNotice" not in report
    assert "Größe ≥5mm." in site.text(*chart.filed("CURRENT"))
    assert chart.files("ATTACHMENT") == {rtf.encode(): "CURRENT"}
    chart.report("C", tx("<p>A cyst.</p>"))
    assert "A cyst." in site.text(chart.filed("SUPERSEDED", "CURRENT")[1])
    assert chart.files("ATTACHMENT") == {rtf.encode(): "SUPERSEDED", b"<p>A cyst.</p>": "CURRENT"}


def test_a_report_in_html_with_a_picture_is_filed_as_it_came(chart):
    chart.report("F", tx("<html><p>See <img src=a>"), tx("</html>"), answer="AA.*HTML.*picture.*")
    assert chart.files("ATTACHMENT") == {b"<html><p>See <img src=a>\n</html>": "CURRENT"}
    (report,) = chart.items("REPORT")
    assert "<" not in report["findingsText"] and report["reportNotice"].startswith("Text not shown")


def test_the_current_pdf_follows_the_registration(site, chart):
    chart.report("F", tx("Text."))
    (item,) = chart.filed("CURRENT")
    for born, shown in [("19700102", "Patient: Sample, Ada"), ("19700201", "Born: 1970-02-01")]:
        chart.person = pid(chart.mrn, f"Sample^Ada||{born}|F")
        chart.send("ADT^A08", answer="AA.*")
        until(lambda shown=shown: shown in site.text(item))


def test_a_report_that_is_only_a_file_gets_no_pdf(site, chart):
    chart.report("F", ed(pdf(1)))
    chart.report("C", tx("Typed."))
    assert "Typed." in site.text(*chart.filed("CURRENT"))
    chart.report("C", ed(pdf(2)))
    until(lambda: "SUPERSEDED" in site.text(*chart.filed("SUPERSEDED")))


def test_a_title_makes_a_form_unless_it_names_the_ordered_procedure(chart):
    def send(placer, title, data):
        request = segment("OBR", f2=f"{placer}{chart.mrn}^HIS", f4=title, f25="F")
        chart.send("ORU^R01", request, ed(data, "PDF^Display format in PDF^AUSPDI"), answer="AA.*")

    send("P", "PDF^Patient Consent Form^L", pdf(1))
    send("unknown", "PDF^Patient Consent Form^L", pdf(2))
    assert [item["orderStatus"] for item in chart.items("ORDER")] == ["PENDING"] and not chart.items("REPORT")
    send("P", "X1^Head CT with consent", pdf(3))
    assert chart.files("CONSENT") == {pdf(1): "CURRENT", pdf(2): "CURRENT"} and chart.items("REPORT")


def test_a_withdrawn_report_says_so(site, chart):
    chart.mdm("T02", "a", tx("Wrong side."), ed(pdf(1)), ordered=True)
    chart.filed("CURRENT")
    chart.mdm("T11", "a", answer="AA")
    assert chart.files("ATTACHMENT") == {pdf(1): "WITHDRAWN"}
    until(lambda: "WITHDRAWN. Do not use" in site.text(*chart.filed("WITHDRAWN")))


def test_reports_of_other_applications_are_filed(site, chart):
    key = {"PK": chart.key, "SK": "REPORT#own"}
    report = key | {"entityType": "REPORT", "reportStatus": "FINAL", "radiologistId": "7"}
    report["orderId"] = chart.items("ORDER")[0]["orderId"]
    site.table.put_item(Item=report | {"findingsText": "Left."})
    assert "Left." in site.text(*chart.filed("CURRENT"))
    site.table.put_item(Item=report | {"findingsText": "Right."})
    assert "Right." in site.text(chart.filed("SUPERSEDED", "CURRENT")[1])
    site.table.delete_item(Key=key)
    chart.filed("SUPERSEDED", "WITHDRAWN")


def test_a_large_document_is_there_at_the_answer_and_counts_once(site, chart):
    data = pdf(1, 3_000_000)
    chart.report("F", *(ed(part, f1=str(n)) for n, part in enumerate(re.findall(".{1,65535}", b64(data)), 1)))
    assert chart.files("ATTACHMENT") == {data: "CURRENT"}
    assert "reportNotice" not in chart.items("REPORT")[0]
    assert site.send(chart.last) == "AA already applied"
    assert len(chart.documents("ATTACHMENT")) == 1


@pytest.mark.parametrize(
    ("lines", "files"),
    [
        ([ed(pdf(1).hex(), kind="PDF^Hex")], [pdf(1)]),
        ([ed(pdf(1)[:50], f4="1"), ed(pdf(1)[50:], f4="2")], [pdf(1)]),
        ([ed(pdf(1), f4="1"), ed(pdf(2), f4="2")], [pdf(1), pdf(2)]),
        ([ed(b64(pdf(1))[:30] + "~" + b64(pdf(1))[30:])], [pdf(1)]),
        ([ed(base64.encodebytes(pdf(1)).decode().replace("\n", "\\X0D0A\\"))], [pdf(1)]),
        ([ed(b"II*\0scan", kind="TIFF^Base64"), ed("<p>", kind="HTML^A")], [b"II*\0scan", b"<p>"]),
    ],
)
def test_encodings_and_parts(chart, lines, files):
    chart.report("F", *lines)
    assert chart.files("ATTACHMENT") == dict.fromkeys(files, "CURRENT")
    assert not any("html" in item["contentType"] for item in chart.items("DOCUMENT"))


def test_damaged_data_is_refused_with_its_cause(chart):
    for cause, lines in {
        "wrong character": [ed(b64(pdf(1)).replace("J", "*"))],
        "PDF is cut short": [ed(pdf(1)[:60])],
        "does not begin as a PDF": [ed(pdf(1)[60:])],
        "missing or out of order": [ed(pdf(1)[:30], f1="1"), ed(pdf(1)[60:], f1="3")],
        "encoding is none of": [ed(pdf(1), kind="PDF^UU")],
    }.items():
        chart.report("F", tx("Text."), *lines, answer=f"AE OBX.*{cause}.*")
    assert chart.items("DOCUMENT") + chart.items("REPORT") == []


def test_an_attachment_follows_its_report(chart):
    chart.report("P", tx("One."), ed(pdf(1)))
    assert chart.files("ATTACHMENT") == {pdf(1): "PRELIMINARY"}
    chart.report("F", tx("Two."), ed(pdf(2)))
    chart.report("P", tx("Late."), ed(pdf(3)), at="0900", answer="AA.*late.*")
    assert chart.files("ATTACHMENT") == {pdf(1): "SUPERSEDED", pdf(2): "CURRENT", pdf(3): "SUPERSEDED"}
    chart.report("C", tx("Three."))
    assert chart.files("ATTACHMENT")[pdf(2)] == "SUPERSEDED"


def test_a_form_is_no_report_and_stays_withdrawn(chart):
    chart.report("F", ed(pdf(1), "59284-0"))
    chart.mdm("T02", "a", ed(pdf(2)), kind="CONSENT", ordered=True)
    chart.mdm("T10", "b", ed(pdf(3)), parent="a")
    chart.mdm("T11", "b")
    chart.mdm("T02", "b", ed(pdf(3)), answer="AE.*withdrawn.*")
    chart.mdm("T02", "c", ed(pdf(4), "LETTER"))
    assert chart.files("CONSENT") == {pdf(1): "CURRENT", pdf(2): "SUPERSEDED", pdf(3): "WITHDRAWN"}
    assert chart.files("ATTACHMENT") == {pdf(4): "CURRENT"}
    (placed,) = chart.items("ORDER")
    assert placed["orderStatus"] == "PENDING" and not chart.items("REPORT")
    assert {item["orderId"] for item in chart.documents("CONSENT")} == {placed["orderId"]}


def test_a_scan_is_filed_from_a_file(site, chart):
    def consent(*more, mrn=chart.mrn, born="1970-01-02", to=site.to):
        patient = ["--mrn", mrn, "--authority", "GENERAL", "--born", born]
        return site.run("consent", site.file(pdf(1)), *patient, *to, *more).stdout.decode()

    assert "no patient has this number" in consent(mrn="TYPO") and not site.profile("TYPO")
    assert "date of birth" in consent(born="1980-01-02")
    with site.gateway() as bare:
        assert "no document store" in consent("--accession", f"A{chart.mrn}", to=["--to", bare.address])
    assert not chart.items("DOCUMENT")
    for _ in range(2):
        assert consent("--title", "Zgoda|na^KT", "--accession", f"A{chart.mrn}").startswith("AA")
    assert [item["title"] for item in chart.items("DOCUMENT")] == ["Zgoda|na^KT"]
    consent("--withdraw")
    assert chart.files("CONSENT") == {pdf(1): "WITHDRAWN"}


def test_a_scan_is_a_form_of_its_own_for_each_order(site, chart):
    def consent(suffix, *more):
        patient = ["--mrn", chart.mrn, "--authority", "GENERAL", "--born", "1970-01-02"]
        return site.run("consent", site.file(pdf(1)), *patient, *site.to, f"--accession=A{chart.mrn}{suffix}", *more)

    typo = consent("typo")
    assert typo.returncode == 1 and b"no order with this accession" in typo.stdout and not chart.items("DOCUMENT")
    for suffix in "abc":
        assert site.send(order(chart.mrn, "NW", placer=chart.mrn + suffix)) == "AA"
    for words in [["a"], ["b"], ["a", "--withdraw"], ["c"]]:
        assert f"patient {chart.mrn}, for the order A{chart.mrn}{words[0]}." in consent(*words).stdout.decode()
    suffixes = {item["orderId"]: item["accessionNumber"][-1] for item in chart.items("ORDER")}
    forms = {suffixes[item["orderId"]]: item["documentStatus"] for item in chart.documents("CONSENT")}
    assert forms == {"a": "WITHDRAWN", "b": "CURRENT", "c": "CURRENT"}


def test_a_kept_form_is_resent_only_with_a_store(site, chart):
    form = [pid(chart.mrn, "Example^Eva"), "TXA|1|CONSENT", ed(pdf(1))]
    assert "review it" in site.send(message("MDM^T02", *form, number="twin"))
    resend = ["resend", site.kept("twin")[0]["id"], "--same-patient"]
    assert b"pass --documents" in site.run(*resend).stdout
    assert site.run(*resend, "--documents", site.store, "--bucket", "charts").returncode == 0
    assert chart.files("CONSENT") == {pdf(1): "CURRENT"}


def test_a_merge_carries_documents_along(site, chart):
    old = Chart(site, "Unknown^Female")
    old.report("F", tx("Text."), ed(pdf(1)), ed(pdf(2), "CONSENT"))
    (before,) = old.filed("CURRENT")
    chart.send("ADT^A40", f"MRG|{old.mrn}^^^GENERAL^MR")
    until(lambda: "Example, Ada" in site.text(before))
    assert chart.filed("CURRENT")[0]["objectKey"] == before["objectKey"] and not old.items("DOCUMENT")
    assert (chart.files("ATTACHMENT"), chart.files("CONSENT")) == ({pdf(1): "CURRENT"}, {pdf(2): "CURRENT"})


def test_only_documents_wait_for_a_store_that_is_down(site, chart):
    chart.report("F", tx("First."))
    chart.filed("CURRENT")
    site.cluster("kill", "documents")
    try:
        chart.report("C", tx("Second."))
        chart.filed("SUPERSEDED")
        chart.mdm("T02", "a", ed(pdf(1)), kind="CONSENT", answer="AR.*send the message again")
        assert not chart.documents("CONSENT")
    finally:
        site.cluster("start", "documents")
    eventually(lambda: site.send(chart.last), "AA")
    assert chart.files("CONSENT") == {pdf(1): "CURRENT"}
    assert "SUPERSEDED" in site.text(chart.filed("SUPERSEDED", "CURRENT")[0])


def test_only_an_empty_bucket_without_rules_gets_rules(site, chart):
    ruled, used, rules = new_bucket(site.s3), new_bucket(site.s3), site.s3.get_bucket_lifecycle_configuration
    own = [{"ID": "own", "Status": "Enabled", "Filter": {"Prefix": "x"}, "Expiration": {"Days": 9}}]
    site.s3.put_bucket_lifecycle_configuration(Bucket=ruled, LifecycleConfiguration={"Rules": own})
    site.s3.put_object(Bucket=used, Key="temp/mine", Body=b"1")
    for bucket in [ruled, used, "charts"]:
        with site.gateway("--documents", site.store, "--bucket", bucket) as gateway:
            gateway.accept(message("MDM^T02", chart.person, "TXA|1|CONSENT", ed(pdf(bucket))))
    assert rules(Bucket=ruled)["Rules"] == own and refusal(rules, Bucket=used) == "NoSuchLifecycleConfiguration"
    tiers, temporary = rules(Bucket="charts")["Rules"]
    steps = {step["Days"]: step["StorageClass"] for step in tiers["Transitions"]}
    assert steps == {30: "INTELLIGENT_TIERING", 90: "GLACIER_IR", 365: "DEEP_ARCHIVE"}
    assert tiers["Filter"] == {"ObjectSizeGreaterThan": 1} and temporary["Expiration"] == {"Days": 7}


def test_the_synthetic_day_adds_forms_and_nothing_else(site):
    plain, more = (site.run("day", *flag).stdout.split(b"MSH")[1:] for flag in [[], ["--consent-forms"]])
    others = [text for text in more if b"MDM^" not in text]
    assert others == plain[: len(others)]
    mrn = re.search(rb"PID\|1\|\|SYN-([^^]+)", next(text for text in more if b"MDM^" in text))[1]
    visit = b"".join(b"MSH" + text for text in more if mrn in text)
    assert site.run("send", site.file(visit), *site.to).returncode == 0
    (form,) = [item for item in site.items(f"SYN-{mrn.decode()}", "DOCUMENT") if item["documentKind"] == "CONSENT"]
    assert "consents to the examination" in site.text(form) and form["orderId"]


def test_the_mirror_takes_documents(site, chart):
    def count(rows):
        return int(psql(site.region["sink"]["postgres"], f"SELECT count(*) FROM {rows}"))

    chart.report("F", tx("Text."), ed(pdf(1)), ed(pdf(2), "CONSENT"))
    eventually(lambda: count(f"gantry_mirror m WHERE m::text LIKE '%{chart.key}%objectKey%'"), 3)
    assert count("gantry_dead_letters") == 0

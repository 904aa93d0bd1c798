"""A site has a time zone, and a day means the same everywhere."""

import subprocess

import boto3
import pytest

from browser import chromium
from cached_board import DEPARTMENT, TABLE, department_with
from clusters import BINARY
from dose_reports import report as dose_report
from dose_reports import scan
from fhir_service import Server
from hl7_department import segment
from imaging_service import series, stow
from test_filing import poppler, tx
from test_imaging_orders import study
from waiting import eventually, until

SERVICES = f"""
timeZone: America/Los_Angeles
postgres: {{}}
sink: {{table: {TABLE}, mapping: ris}}
documents: {{}}
filing: {{table: {TABLE}}}
imaging: {{}}
fhir: {{}}
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """An examination on the evening of 31 December, from a sender and a scanner whose clocks show UTC."""
    with department_with(tmp_path_factory.mktemp("zone"), SERVICES) as site:
        request = {"f2": "P1", "f4": "X1^Head CT", "f7": "202501010330+0000", "f18": "AEVE", "f23": "120.50"}
        signed = {"f22": "202412311945-0800", "f25": "F", "f32": "rad-1"}
        site.send("ORU^R01", "EVE", "Example^Ada", segment("OBR", **request, **signed), tx("Normal."))
        scanned = study("EVE", PatientBirthDate="19700101", StudyDate="20250101", StudyTime="033000")
        scanned |= {"TimezoneOffsetFromUTC": "+0000"}
        instances = [*series(**scanned), dose_report(scanned, scan("100"), start="20250101033100")]
        assert stow(site.region["imaging"]["endpoint"], instances).status_code == 200
        yield site


def test_sql_has_the_sites_day(site):
    eventually(lambda: site.sql("SELECT service_date FROM billing_ledger"), "2024-12-31")
    month = "SELECT date_trunc('month', scheduled_datetime)::date, scheduled_datetime FROM radiology_order"
    assert site.sql(month) == "2024-12-01|2024-12-31 19:30:00-08"
    eventually(lambda: site.sql("SELECT event_date, event_time FROM dose_event"), "2024-12-31|19:31:00")


def test_the_pdf_has_the_sites_day(site):
    aws = boto3.Session("any", "any", region_name="us-east-1")
    s3 = aws.client("s3", endpoint_url=site.region["documents"]["endpoint"])
    filed = until(lambda: [item for item in site.table.scan()["Items"] if "objectKey" in item])[0]
    pdf = s3.get_object(Bucket=filed["bucket"], Key=filed["objectKey"])["Body"].read()
    text = poppler(pdf, "pdftotext", "-raw", "-", "-").decode()
    assert "Examined: 2024-12-31" in text and ": 2024-12-31 19:45 UTC-08:00" in text


def test_fhir_has_the_sites_day(site):
    server = Server(site.region["fhir"]["endpoint"])
    eventually(lambda: [each["started"] for each in server.search("ImagingStudy?started=2024-12-31")], ["2024-12-31"])
    found = {"2024-12-31": 1, "2024": 1, "2024-12-31T19:30": 1, "2025-01-01T03:30Z": 1, "2025": 0, "gt2024-12-31": 0}
    assert {date: len(server.search(f"DiagnosticReport?date={date}")) for date in found} == found
    patient = server.search("Patient?birthdate=1970-01-01")[0]["id"]
    for period, count in {"end=2024-12-31": 1, "start=2025-01-01": 0}.items():
        assert len(server.search(f"Patient/{patient}/$everything?_type=DiagnosticReport&{period}")) == count


def test_the_board_has_the_sites_day_in_a_browser_elsewhere(site):
    with chromium() as page:
        page.send("/goog/cdp/execute", cmd="Emulation.setTimezoneOverride", params={"timezoneId": "Asia/Tokyo"})
        page.open(site.url)
        page.expect("#pulse", "Live")
        script = """return import("./text.js").then(({ clock, fullDate, instantOf }) =>
            arguments[0].map(instantOf).map((time) => `${fullDate(time)} ${clock(time)}`))"""
        shown = page.run(script, ["2025-01-01T03:30:00Z", "2025-01-01T03:30:00", "2024-12-31"])
        assert shown == ["Dec 31, 2024 19:30", "Dec 31, 2024 19:30", "Dec 31, 2024 12:00"]
        assert page.errors() == []


def test_an_index_of_an_earlier_release_is_replaced(site):
    schemas = "SELECT nspname FROM pg_namespace WHERE nspname LIKE 'fhir%'"
    present = site.sql(schemas)
    site.command("stop", "fhir")
    site.sql(f"ALTER SCHEMA {present} RENAME TO fhir1_{present.split('_')[1]}")
    site.command("start", "fhir")
    eventually(lambda: site.sql(schemas), present)


def test_a_wrong_zone_is_refused_with_advice(tmp_path):
    (tmp_path / "site.yaml").write_text(DEPARTMENT + "timeZone: Los Angeles\n")
    commands = [["cluster", "up", "--topology", "site.yaml", "--data", "data"]]
    commands += [[service, "--time-zone", "PST"] for service in ["hl7", "board", "filing", "imaging", "fhir"]]
    for words in commands:
        done = subprocess.run([BINARY, *words], cwd=tmp_path, capture_output=True, text=True, timeout=120)
        assert done.returncode and "such as America/Los_Angeles, or install tzdata" in done.stderr, words

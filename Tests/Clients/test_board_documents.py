"""Documents, previews and the search in Chromium, in a cluster with TLS, authentication and logins."""

import json

import pytest
import requests
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from browser import ENTER, TAB, chromium
from cached_board import TABLE, department_with
from imaging_service import MULTIPART, multipart, series
from test_board import LOGINS
from test_filing import Chart, Site, ed, pdf, tx
from waiting import eventually, until

PARTS = f"""
authentication: required
tls: required
sink: {{table: {TABLE}, mapping: ris}}
documents: {{}}
imaging: {{}}
filing: {{table: {TABLE}}}
"""


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("links")
    (folder / "logins.yaml").touch(0o600)
    (folder / "logins.yaml").write_text(LOGINS)
    with department_with(folder, PARTS, board=f", logins: {json.dumps(str(folder / 'logins.yaml'))}") as started:
        yield Site(started.cluster, started.data, folder)


@pytest.fixture(scope="module")
def page(site):
    with chromium() as window:
        window.send("/goog/cdp/execute", cmd="Security.setIgnoreCertificateErrors", params={"ignore": True})
        window.open(f"https://{site.region['board']['address']}")
        window.expect("#login button", "Log in")
        window.press(f"anna{TAB}a long password{ENTER}")
        window.expect("#pulse", "Live")
        yield window
        assert window.errors() == []


def open_chart(page, name):
    page.send("/refresh")
    page.expect("#pulse", "Live")
    page.press(f"/{name}{TAB}{ENTER}")
    until(lambda: page.texts(".match") or page.texts("#outcome") != ["Searching"] and page.press(ENTER))
    page.press(TAB + TAB + ENTER)


def click(page, title):
    until(lambda: title in page.texts(".event h3"))
    heading = "[...document.querySelectorAll('.event h3')].find((e) => e.textContent === arguments[0])"
    page.run(f"{heading}.parentNode.querySelector('.document').focus()", title)
    page.press(ENTER)


def test_each_kind_is_downloaded_and_an_old_report_is_marked(site, page, tmp_path):
    chart = Chart(site, "Linked^Ada")
    chart.report("F", tx("Clear lungs."), ed(pdf(1, 3_000_000)))
    chart.mdm("T02", "C", ed(pdf(2)), kind="CONSENT")
    report = site.read(until(lambda: chart.documents("REPORT"))[0])
    open_chart(page, "linked")
    page.send(
        "/goog/cdp/execute",
        cmd="Browser.setDownloadBehavior",
        params={"behavior": "allow", "downloadPath": str(tmp_path)},
    )
    names = []
    for title, content in {"Report as PDF": report, "Attachment": pdf(1, 3_000_000), "Consent form": pdf(2)}.items():
        click(page, title)
        file = until(lambda: [each for each in tmp_path.glob("*.pdf") if each.stat().st_size])[0]
        assert file.read_bytes() == content
        names.append(file.name)
        file.unlink()
    assert names == [f"A{chart.mrn}-report-v1-current.pdf", f"A{chart.mrn}-attachment-current.pdf", "consent-current.pdf"]
    assert "may be outdated" not in page.texts(".caution")
    site.cluster("stop", "filing")
    chart.report("C", tx("A nodule."))
    until(lambda: "may be outdated" in page.texts(".caution"))
    site.cluster("start", "filing")
    eventually(lambda: {"may be outdated", "superseded"} & set(page.texts(".caution")), {"superseded"})


def test_a_file_without_a_text_is_shown_as_the_report(site, page):
    Chart(site, "Textless^Ada").report("F", ed(pdf(4)))
    open_chart(page, "textless")
    until(lambda: "Report as sent" in page.texts(".event h3"))


def test_the_topology_lets_a_study_join_and_the_board_read_its_preview(site, page):
    mrn = Chart(site, "Test^One").mrn
    body = b"".join(multipart(series(PatientID=mrn, AccessionNumber=f"A{mrn}")))
    call = AWSRequest("POST", f"{site.region['imaging']['endpoint']}/studies", MULTIPART, body)
    key = Credentials(site.environment["AWS_ACCESS_KEY_ID"], site.environment["AWS_SECRET_ACCESS_KEY"])
    SigV4Auth(key, "medical-imaging", "us-east-1").add_auth(call)
    requests.post(call.url, body, headers=dict(call.headers), verify=site.authority, timeout=120).raise_for_status()
    page.send("/refresh")
    page.expect("#IN_PROGRESS .preview.loaded", "")


def test_the_page_says_why_a_document_does_not_open(site, page):
    chart = Chart(site, "Shelved^Ada")
    chart.mdm("T02", "C", ed(pdf(3)), kind="CONSENT")
    (item,) = chart.documents("CONSENT")
    at = {"Bucket": item["bucket"], "Key": item["objectKey"]}
    open_chart(page, "shelved")

    def expect(words):
        click(page, "Consent form")
        until(lambda: words in "".join(page.texts(".caution")))

    site.s3.put_object(**at, Body=pdf(3), StorageClass="DEEP_ARCHIVE")
    expect("This document is archived.")
    site.s3.put_object(**at, Body=pdf(4))
    expect("differs from the one that was filed")
    site.s3.delete_object(**at)
    expect("no longer in the store")
    site.cluster("stop", "documents")
    expect("does not answer")

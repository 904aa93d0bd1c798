"""Reports become Conditions and Observations. FHIRTests tests the rules that read their words."""

import base64
import difflib
import json
import shutil
import subprocess
import uuid

import one_node
import pytest
import requests
from clusters import BINARY
from fhir_service import DEFAULT_DATASTORE, Server, fhir, key
from fhirclient.models.condition import Condition
from fhirclient.models.documentreference import DocumentReference
from fhirclient.models.observation import Observation
from health_lake import Datastore, lake_client
from hl7_department import message, pid, segment
from ports import free_port
from report_pages import page, pdf, scan
from test_fhir_department import report, site  # noqa: F401
from test_filing import ed, tx
from test_imaging_orders import merge
from waiting import eventually, until

# ruff: noqa: F811
cluster = one_node.shared

URI = "urn:gantry:fhir:report-codes"
TEXT = "Small left pleural effusion. There is no pneumothorax. The rest is as before."
FOUND = [("Pleural effusion", "present"), ("Pneumothorax", "absent")]
CLEAN_PAGE = """EXAMINATION: CT of the chest with contrast, 15 July 2024, accession A204817.
HISTORY: Cough for six weeks in a former smoker, aged 67. Rule out pneumonia.
TECHNIQUE: Axial images of 1.25 mm were acquired after 80 mL of iohexol, with coronal and sagittal reformats.
FINDINGS: A solid pulmonary nodule of 8 mm lies in the right upper lobe (series 4, image 52). Its margin is spiculated.
There is mild centrilobular emphysema, and subsegmental atelectasis in the lingula. No consolidation or bronchiectasis.
A small left pleural effusion layers posteriorly. There is no pneumothorax. The trachea and central airways are patent.
The heart is normal in size, without pericardial effusion. The coronary arteries have moderate calcification.
No mediastinal, hilar or axillary lymphadenopathy is seen. The thyroid gland and the esophagus are unremarkable.
The upper abdomen shows cholelithiasis and hepatic steatosis. Degenerative changes affect the thoracic spine.
IMPRESSION: Suspicious nodule in the right upper lobe. Follow-up in three months or biopsy is recommended."""


def command(*words, given=b""):
    return subprocess.run([BINARY, "fhir", "codes", *words], input=given, capture_output=True, timeout=600)


def read(file):
    done = command("--json", given=file)
    result = json.loads(done.stdout)
    assert done.returncode == ("error" in result)
    return result


def findings(result):
    return [(each["concept"], each["certainty"]) for each in result["mentions"] if each["kind"] == "finding"]


WORD_HTML = """<html xmlns:o="urn:schemas-microsoft-com:office:office"><head>
<!--[if gte mso 9]><xml><o:Subject>Pneumonia</o:Subject></xml><![endif]--></head><body>
<p class=MsoListParagraph><![if !supportLists]><span style='font-family:Symbol'>·&nbsp;</span><![endif]>Pleural
ef&shy;fusion<o:p></o:p> &#150; left.<span style='display: none;mso-hide:all'> Atelectasis.</span></p>
<p><span style='text-decoration:line-through'>Rib fracture.</span><span hidden>Emphysema.</span>No pneumothorax.</p>"""
READABLE = {
    "utf-16": lambda: TEXT.encode("utf-16"),
    "html": lambda: b"<html><script>pneumonia</script>" + b"<font>" * 300 + b"<p>Pleural&nbsp;<b>eff</b>usion<p>No\n\nPTX",
    "table": lambda: b"<html><table><tr><td>Pleural effusion<tr><td><p>Pneumothorax:</p><td><p>none</p></table>",
    "word": lambda: WORD_HTML.encode(),
    "long html": lambda: f"<html>{'<p>é€ <i title=é€>é€</i><!--é€-->' * 3000}<p>{TEXT}".encode(),
    "jpeg": lambda: scan("JPEG", page(TEXT)),
    "upside down": lambda: scan("PNG", page(TEXT).rotate(180)),
    "tiff": lambda: scan("TIFF", page("Small left pleural effusion. There is no"), page("pneumothorax on either side.")),
    "pdf": lambda: pdf(("Left pleural effusion.", None), ("Fax, page 2.", page("There is no pneumothorax."))),
}
UNREADABLE = {
    "empty": (lambda: b"", "no legible text"),
    "windows": (lambda: f"{TEXT}\nZoë.".encode("cp1252"), "Line 2: the text is not UTF-8"),
    "rtf": (lambda: rb"{\rtf1 No\par pneumothorax}", "format"),
    "zip": (lambda: b"PK\3\4pneumothorax", "format"),
    "false png": (lambda: b"\x89PNG\nscan.png\nIEND", "damaged"),
    "false pdf": (lambda: b"%PDF-1.4 %%EOF", "damaged"),
    "cut pdf": (lambda: pdf((TEXT, None))[:-20], "cut off"),
    "cut tiff": (lambda: scan("TIFF", page("One"), page("Two"))[:-90_000], "damaged"),
    "long pdf": (lambda: pdf(*[("Page", None)] * 51), "over 50 pages"),
    "long tiff": (lambda: scan("TIFF", *[page("").resize((8, 8))] * 51), "over 50 pages"),
    "attributes": (lambda: b"<html><p " + b" ".join(b"a%d=1" % n for n in range(100_000)) + b">Mass.", "too many attributes"),
    "stray tags": (lambda: b"<html>" + b"<b>" * 300_000 + b"Mass." + b"</i>" * 600_000, "too long to read"),
    "long text": (lambda: b"a" * (5 << 20), "over 4 MiB"),
}


@pytest.mark.parametrize("form", READABLE)
def test_each_format_is_read(form):
    result = read(READABLE[form]())
    assert findings(result) == FOUND and "error" not in result
    assert all(result["text"][each["begin"] : each["end"]] == each["text"] for each in result["mentions"])


@pytest.mark.parametrize("form", UNREADABLE)
def test_an_unreadable_file_is_no_report_without_findings(form):
    make, cause = UNREADABLE[form]
    result = read(make())
    assert cause in result["error"] and "mentions" not in result


def test_a_report_is_read_in_the_named_encoding():
    done = command("--json", "--encoding", "windows-1252", given=f"“Zoë”\f{TEXT}".encode("cp1252"))
    result = json.loads(done.stdout)
    assert findings(result) == FOUND and result["text"].startswith("“Zoë”")


def test_an_illegible_page_is_named():
    result = read(pdf((TEXT, None), ("", page(TEXT).transpose(0))))
    assert findings(result) == FOUND and result["error"] == "These pages are not legible: 2."


def test_ocr_reads_clean_print():
    words, found = CLEAN_PAGE.split(), read(scan("PNG", page(CLEAN_PAGE)))["text"].split()
    right = sum(block.size for block in difflib.SequenceMatcher(None, words, found, False).get_matching_blocks())
    print(f"{right} of {len(words)} words are right")
    assert right >= 0.98 * len(words)


def test_the_command_prints_tables_and_goes_on_after_a_failure(tmp_path):
    done = command(str(tmp_path / "missing"), "-", given=TEXT.encode())
    assert done.returncode == 1 and b"No such file" in done.stderr
    assert b"finding present, left ICD-10-CM J90" in b" ".join(done.stdout.split())
    assert b"Findings: Pleural effusion (present, left)" in done.stdout
    assert command("--shipped-terms").stdout.startswith(b"concept,kind,")


def data(file, kind="text/plain"):
    return {"contentType": kind, "data": base64.b64encode(file.encode() if isinstance(file, str) else file).decode()}


def document(*attachments, **more):
    name = uuid.uuid4().hex
    own = {"resourceType": "DocumentReference", "id": name, "status": "current", "date": "2024-07-15T10:00:00Z"}
    return own | {"subject": {"reference": f"Patient/{name}"}, "content": [{"attachment": a} for a in attachments]} | more


def parts(extension):
    return {each["url"]: next(each[name] for name in each if name != "url") for each in extension["extension"]}


def outcome(server, sent, status="coded"):
    (found,) = until(lambda: server.search(f"DocumentReference?_id={sent['id']}&_tag={URI}|{status}"))
    return parts(next(each for each in found["extension"] if each["url"] == URI))


def conditions(server, sent):
    return sorted(each["code"]["text"] for each in server.search(f"Condition?evidence-detail={key(sent)}"))


def settle(server):
    """The second document is in a later round than all that came before the first."""
    for _ in range(2):
        outcome(server, server.put(document(data("Clear."))))


def version(server, resource):
    return int(server.get(key(resource))["meta"]["versionId"])


def test_only_the_patients_own_findings_become_resources(site):
    text = """Indication: rule out fracture. Her mother had emphysema. History of tuberculosis.
Findings: 🫁 Iohexol was given. Right pulmonary nodule. No pneumothorax. Possible pneumonia.
Impression: Pulmonary nodule."""
    server = site.server
    sent = server.put(document(data(pdf((TEXT, None)), "application/pdf"), data(text)))
    assert "text" not in outcome(server, sent)
    assert conditions(server, sent) == ["Lung nodule", "Pneumonia"]
    observations = server.search(f"Observation?derived-from={key(sent)}&status=preliminary&_tag=machine-made")
    assert sorted(Observation(each).code.text for each in observations) == ["Iohexol", "Lung nodule"]
    (nodule,) = server.search(f"Condition?patient={sent['id']}&code=R91.1&verification-status=unconfirmed&_tag=present")
    words = [parts(each) for each in nodule["extension"]]
    assert len(words) == 2 and all(text[each["begin"] : each["end"]] == each["text"] for each in words)
    assert "right" in Condition(nodule).bodySite[0].text and server.send("DELETE", key(nodule)).status_code == 405


@pytest.mark.parametrize(
    ("text", "expected", "flag"),
    [
        ("EXAM: CT chest for pulmonary embolism.\nIMPRESSION: No pulmonary embolism.", [], None),
        ("Emphysema. Possible pneumonia. Left pneumothorax. No pneumothorax.", ["Emphysema", "Pneumonia"], "contradiction"),
        ("Left pneumothorax.\nAddendum: This is a skin fold.", [], "unclear-addendum"),
        ("Kein Pneumothorax.", [], "other-language"),
    ],
)
def test_the_server_and_the_command_judge_the_whole_report_alike(site, text, expected, flag):
    server, told = site.server, read(text.encode())
    sent = server.put(document(data(text)))
    assert outcome(server, sent).get("flag") == told.get("flag") == flag
    stored = server.search(f"Condition?evidence-detail={key(sent)}")
    assert conditions(server, sent) == [each["concept"] for each in told["findings"]] == expected
    assert {each["code"]["text"]: (each["meta"]["tag"][1]["code"], each["code"]["coding"]) for each in stored} == {
        each["concept"]: (each["certainty"], each["codes"]) for each in told["findings"]
    }
    flagged = f"DocumentReference?_id={sent['id']}&_tag=contradiction,unclear-addendum,other-language"
    assert len(server.search(flagged)) == (flag is not None)
    server.put(server.get(key(sent)) | {"content": [{"attachment": data("The lungs are clear.")}]})
    eventually(lambda: server.search(flagged), [])


def test_the_examination_gives_site_and_side(site):
    def codes(found):
        return [each["code"]["coding"][0]["code"] for each in site.server.search(f"Condition?evidence-detail={key(found)}")]

    (told,) = json.loads(command("--json", "--procedure", "MRI right knee", given=b"Joint effusion.").stdout)["findings"]
    assert (told["side"], told["codes"][0]["code"]) == ("right", "M25.461")
    sent = site.server.put(document(data("Joint effusion."), type={"text": "MRI right knee"}))
    eventually(lambda: codes(sent), ["M25.461"])
    site.server.put(site.server.get(key(sent)) | {"type": {"text": "MRI knee"}, "description": "Left knee"})
    eventually(lambda: codes(sent), ["M25.462"])
    mrn = site.ordered()
    request = segment("OBR", f2=f"P{mrn}^HIS", f4="73721^MRI right knee", f25="F", f32="rad-1")
    site.accept(message("ORU^R01", pid(mrn), request, tx("Joint effusion."), at="1000"))
    assert codes(site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded")) == ["M25.461"]


def test_codes_follow_a_users_changes(site):
    server = site.server
    sent = server.put(document(data(TEXT), extension=[{"url": "urn:own", "valueString": "kept"}]))
    outcome(server, sent)
    coded, (effusion,) = server.get(key(sent)), server.search(f"Condition?patient={sent['id']}")
    server.put(DocumentReference(coded).as_json())
    settle(server)
    assert (version(server, sent), version(server, effusion), coded["extension"][0]["url"]) == (2, 1, "urn:own")
    server.put(json.loads(json.dumps(coded).replace('"absent"', '"present"')))
    eventually(lambda: server.get(key(sent))["extension"], coded["extension"])
    for change, expected in [
        ({"status": "superseded"}, []),
        ({"content": [{"attachment": data("Pneumonia.")}]}, ["Pneumonia"]),
        ({"docStatus": "preliminary"}, []),
        ({"subject": {"reference": "Patient/other"}}, ["Pleural effusion"]),
    ]:
        server.put(coded | change)
        eventually(lambda: conditions(server, sent), expected)
    assert server.get(key(effusion))["subject"] == {"reference": "Patient/other"}
    server.call("DELETE", key(sent))
    eventually(lambda: conditions(server, sent) + server.search(f"Observation?derived-from={key(sent)}"), [])


def test_a_binary_is_followed_and_no_url_is(site):
    server, binary = site.server, {"resourceType": "Binary", "id": "late"}
    sent, linked = (server.put(document({"url": url})) for url in [key(binary), f"{server.documents.url}/own/report"])
    assert "fetches no URL" in outcome(server, linked, "failed")["cause"]
    assert "Binary is not" in outcome(server, sent, "failed")["cause"]
    server.put(binary | data(f"Łódź. {TEXT}".encode("iso-8859-2"), "text/plain; charset=ISO-8859-2"))
    assert outcome(server, sent)["text"] == f"Łódź. {TEXT}"
    server.call("DELETE", key(binary))
    eventually(lambda: conditions(server, sent), [])


def test_a_document_without_a_patient_is_only_extended(site):
    sent = site.server.put(document(data(TEXT), subject={"reference": "Device/1"}))
    assert "mention" in outcome(site.server, sent) and not conditions(site.server, sent)


def test_only_datastores_with_nlp_are_coded(site, session):
    def datastore(status):
        made = aws.create_fhir_datastore(DatastoreTypeVersion="R4", NlpConfiguration={"Status": status})
        server = Server(made["DatastoreEndpoint"])
        server.put(sent)
        return server

    aws, sent = session.client("healthlake", endpoint_url=site.server.url), document(data(TEXT))
    off, on = datastore("DISABLED"), datastore("ENABLED")
    eventually(lambda: conditions(on, sent), ["Pleural effusion"])
    assert version(off, sent) == 1


def test_the_departments_codes_change_in_the_commit_of_their_document(site):
    server, mrn, survivor = site.server, site.ordered(), site.ordered()
    query = f"DocumentReference?identifier=A{mrn}"
    site.accept(report(mrn, "F", tx("Left pneumothorax. Pulmonary nodule.")))
    shown = site.only(f"{query}&_tag=coded", lambda found: len(found["content"]) == 2)
    assert [each["meta"]["versionId"] for each in site.find(f"Condition?evidence-detail={key(shown)}")] == ["1", "1"]
    site.accept(report(mrn, "C", "OBX||TX|ADT||There is no pneumothorax. No new pulmonary nodule.||||||F", at="1100"))
    site.only(f"{query}&_tag=coded", lambda found: found["docStatus"] == "amended")
    assert conditions(server, shown) == ["Lung nodule"]
    site.accept(merge(mrn, survivor))
    moved = site.only(query, lambda found: found["subject"] != shown["subject"])
    (nodule,) = site.find(f"Condition?patient={moved['subject']['reference']}")
    assert nodule["meta"]["lastUpdated"] in [each["meta"]["lastUpdated"] for each in server.search(f"{key(shown)}/_history")]
    (item,) = site.items(survivor, "REPORT")
    site.erase(item["patientId"], item["SK"])
    eventually(lambda: site.find(query), [])
    assert not conditions(server, shown)


def test_a_report_that_is_only_a_file_waits_while_that_is_archived(site):
    mrn, file, s3 = site.ordered(), pdf((TEXT, None)), site.server.documents.s3
    site.accept(report(mrn, "P", ed(file)))
    (item,) = site.items(mrn, "DOCUMENT")
    place = {"Bucket": item["bucket"], "Key": item["objectKey"], "Body": file}
    s3.put_object(**place, StorageClass="DEEP_ARCHIVE")
    site.accept(report(mrn, "F", ed(file), at="1100"))
    shown = site.only(f"DocumentReference?identifier=A{mrn}")
    assert "archived" in outcome(site.server, shown, "waiting")["cause"]
    s3.put_object(**place)
    eventually(lambda: conditions(site.server, shown), ["Pleural effusion"])
    site.accept(report(mrn, "C", "OBX||TX|ADT||There is also pneumonia.||||||F", at="1200"))
    eventually(lambda: conditions(site.server, shown), ["Pleural effusion", "Pneumonia"])


@pytest.mark.parametrize(
    ("note", "title", "expected"),
    [
        ("See the attached report.", "PDF", ["Pleural effusion"]),
        ("Signed by Dr. Finch", "PDF", ["Pleural effusion"]),
        ("Normal. See the attached report.", "OLD^Prior report", []),
    ],
)
def test_a_short_note_leads_to_its_own_file(site, note, title, expected):
    mrn = site.ordered()
    site.accept(report(mrn, "F", tx(note), ed(pdf((TEXT, None)), title)))
    assert conditions(site.server, site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded")) == expected


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["INDICATION||Pulmonary embolism.", "IMP||Normal study."], []),
        (["HISTORY||Pneumonia.~~There is a nodule.", "TECHNIQUE||CT.", "GDT||Pleural effusion."], ["Pleural effusion"]),
        (["GDT||<html><p>No <b>pneumothorax</b>.</p><p>Pleural effusion.</p></html>"], ["Pleural effusion"]),
        ([r"GDT||{\rtf1 {\deleted Pneumothorax.}\par Pleural effusion.}"], ["Pleural effusion"]),
    ],
)
def test_only_the_findings_of_a_message_are_coded(site, lines, expected):
    mrn = site.ordered()
    site.accept(report(mrn, "F", *(f"OBX||TX|{line}||||||F" for line in lines)))
    assert conditions(site.server, site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded")) == expected


def test_a_file_beside_an_impression_is_not_the_report(site):
    mrn = site.ordered()
    site.accept(report(mrn, "F", "OBX||TX|IMP||Normal.||||||F", ed(pdf((TEXT, None)), "PDF")))
    shown = site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded", lambda found: len(found["content"]) == 2)
    assert shown["content"][1]["attachment"]["title"] == "Report, version 1" and conditions(site.server, shown) == []


@pytest.mark.parametrize(
    ("section", "words", "sides"),
    [
        ("IMP", "No pneumothorax.", []),
        ("GDT", "No pneumothorax.", []),
        ("IMP", "Left pneumothorax.", ["left"]),
        ("ADT", "Correction: the pneumothorax is on the left.", ["left"]),
        ("ADT", "There is also a left pneumothorax.", ["right", "left"]),
        ("ADT", "This was dictated on the wrong patient.", []),
    ],
)
def test_later_text_overrules_earlier_text(site, section, words, sides):
    mrn = site.ordered()
    site.accept(report(mrn, "F", *(f"OBX||TX|{code}||Right pneumothorax.||||||F" for code in ["GDT", "IMP"])))
    site.accept(report(mrn, "C", f"OBX||TX|{section}||{words}||||||C", at="1100"))
    shown = site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded", lambda found: found["docStatus"] == "amended")
    found = site.find(f"Condition?evidence-detail={key(shown)}")
    assert [place["text"].split()[-1] for each in found for place in each["bodySite"]] == sides


def test_an_export_has_the_departments_files_or_says_that_it_lacks_one(site):
    files, s3 = {site.ordered(): pdf((text, None)) for text in [TEXT, "The lungs are clear."]}, site.server.documents.s3
    for mrn, file in files.items():
        site.accept(report(mrn, "F", ed(file)))
        site.only(f"DocumentReference?identifier=A{mrn}&_tag=coded")
    (lost,) = site.items(mrn, "DOCUMENT")
    s3.delete_object(Bucket=lost["bucket"], Key=lost["objectKey"])
    store = Datastore(lake_client(site.server.url), s3)
    store.id = DEFAULT_DATASTORE
    job = store.run("export")
    exported = [base64.b64decode(binary["data"]) for binary in store.output(job, "Binary")]
    assert ([file in exported for file in files.values()], job["JobStatus"]) == ([True, False], "COMPLETED_WITH_ERRORS")


def test_scans_wait_for_their_program_and_a_new_table_needs_none(site, cluster, tmp_path):
    def another(**settings):
        return fhir(tmp_path, cluster, site.environment | {"PATH": str(tmp_path)}, site.server.documents, **settings)

    for name in ["setpriv", "prlimit", "sleep"]:
        (tmp_path / name).symlink_to(shutil.which(name))
    slow, admin = tmp_path / "slow", f"127.0.0.1:{free_port()}"
    slow.write_text(f'#!/bin/sh\n: >began\nuntil [ -e go ]; do sleep 0.05; done\nexec {shutil.which("tesseract")} "$@"')
    slow.chmod(0o755)
    (tmp_path / "site.csv").write_text("concept,kind,phrases,system,code\nOwl sign,finding,owl sign,urn:own,1\n")
    with another(admin=admin) as server:
        sent = server.put(document(data(scan("PNG", page("There is pneumonia.")))))
        assert "tesseract-ocr" in outcome(server, sent, "waiting")["cause"]
        until(lambda: "tesseract is missing" in (tmp_path / "log").read_text())
        slow.rename(tmp_path / "tesseract")
        until((tmp_path / "began").exists)
        server.put(sent | {"content": [{"attachment": data(scan("PNG", page(f"There is an owl sign. {TEXT}")))}]})
        settle(server)
        assert "gantry_fhir_coding_queue 1" in requests.get(f"http://{admin}/metrics", timeout=120).text
        (tmp_path / "go").touch()
        outcome(server, sent)
        (tmp_path / "tesseract").unlink()
        with another() as same:
            settle(same)
        assert (conditions(server, sent), version(server, sent)) == (["Pleural effusion"], 4)
        with another(terms=["site.csv"]):
            eventually(lambda: conditions(server, sent), ["Owl sign", "Pleural effusion"])
            settle(server)
            assert version(server, sent) == 5
    assert "effusion" not in (tmp_path / "log").read_text()

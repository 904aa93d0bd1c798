"""The department's table appears in FHIR. fhirclient parses each resource strictly."""

import base64
import collections
import importlib
import json
import threading

import pytest
import requests

import document_service
import stand_ins
from background import started
from cached_board import DEPARTMENT, SAMPLE_DATA, TABLE
from conftest import running
from fhir_service import fhir, key
from hl7_department import message, order, pid, segment
from imaging_service import imaging, series
from ports import free_port
from test_filing import ed, pdf, poppler, tx
from test_hl7_hazards import relay
from test_imaging_orders import Site, group, merge, number, second_order, study
from waiting import eventually, until

KINDS = {"Patient": "PATIENT", "Encounter": "ENCOUNTER", "ServiceRequest": "ORDER", "ImagingStudy": "STUDY"}
KINDS |= {"DiagnosticReport": "REPORT", "DocumentReference": "REPORT"}
LINKS = {"dicomweb": "https://images.example/web/", "viewer": "https://viewer.example/?study={study}"}


class Shown(Site):
    def find(self, query):
        found, kind = self.server.search(query), query.split("?")[0]
        for resource in found:
            getattr(importlib.import_module(f"fhirclient.models.{kind.lower()}"), kind)(resource, strict=True)
        return found

    def only(self, query, accepts=bool):
        return until(lambda: self.find(query), accepts=lambda found: len(found) == 1 and accepts(found[0]))[0]

    def chart(self, patient):
        return {key(each): each for kind in list(KINDS)[1:] for each in self.find(f"{kind}?patient={patient}")}

    def write(self, patient, sort="PATIENT#PROFILE", **attributes):
        self.table.put_item(Item={"PK": f"PATIENT#{patient}", "SK": sort} | attributes)

    def erase(self, patient, sort="PATIENT#PROFILE"):
        self.table.delete_item(Key={"PK": f"PATIENT#{patient}", "SK": sort})

    def download(self, attachment):
        return self.server.send("GET", attachment["url"], headers={"Accept": attachment["contentType"]})

    def another(self, **settings):
        return fhir(self.folder, self.cluster, self.environment, self.documents, orders=self.table.name, **LINKS, **settings)

    def log(self):
        return (self.folder / "log").read_text()


def report(mrn, status, *lines, at="1000"):
    return message("ORU^R01", pid(mrn), segment("OBR", f2=f"P{mrn}^HIS", f25=status, f32="rad-1"), *lines, at=at)


def admission(mrn, visit):
    return message("ADT^A01", pid(mrn), segment("PV1", f2="I", f3="W1", f7="7^Heron^Bo", f19=visit))


def move(mrn, right):
    """Moves the order of `mrn`."""
    return message("ADT^A45", pid(right), f"MRG|{mrn}^^^GENERAL^MR", f"ORC|XO|P{mrn}^HIS", at="1300")


def allergy(patient, text="Iohexol", **more):
    active = {"system": "http://terminology.hl7.org/CodeSystem/allergyintolerance-clinical", "code": "active"}
    more["clinicalStatus"] = {"coding": [active]}
    return {"resourceType": "AllergyIntolerance", "patient": {"reference": patient}, "code": {"text": text}} | more


def note(patient, text):
    content = [{"attachment": {"contentType": "text/plain", "data": base64.b64encode(text.encode()).decode()}}]
    return {"resourceType": "DocumentReference", "status": "current", "subject": {"reference": patient}, "content": content}


def attachments(document):
    return [content["attachment"] for content in document["content"]]


def metric(admin, name):
    lines = requests.get(f"http://{admin}/metrics", timeout=120).text.splitlines()
    return next(float(line.split()[-1]) for line in lines if line.startswith(f"gantry_fhir_department_{name}"))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(DEPARTMENT + SAMPLE_DATA + "postgres: {}", tmp_path_factory)


@pytest.fixture(scope="module")
def site(cluster, session, environment, tmp_path_factory):
    table = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table(TABLE)
    site = Shown(table, environment, tmp_path_factory.mktemp("charts"))
    with document_service.serving(site.folder, environment) as documents:
        places = ["--endpoint", environment["AWS_ENDPOINT_URL"], "--documents", documents.url]
        with (
            site.gateway("--create-table", *places) as gateway,
            started(site.folder, environment, "filing", *places),
            fhir(site.folder, cluster, environment, documents, orders=TABLE, **LINKS) as site.server,
        ):
            site.accept = gateway.accept
            yield site


@pytest.fixture
def empty(site, cluster, session, tmp_path_factory):
    """A department without patients and servers. Its stream has only keys."""
    table = session.resource("dynamodb", endpoint_url=site.environment["AWS_ENDPOINT_URL"]).create_table(
        TableName=number(),
        BillingMode="PAY_PER_REQUEST",
        KeySchema=site.table.key_schema,
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ["PK", "SK"]],
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"},
    )
    table.wait_until_exists(WaiterConfig={"Delay": 0.1, "MaxAttempts": 1200})
    empty = Shown(table, site.environment, tmp_path_factory.mktemp("empty"))
    empty.cluster, empty.documents = cluster, site.server.documents
    return empty


def test_the_sample_data_appears_and_is_read_only(site):
    patients = [f"p-{place:06}" for place in range(1, 9)]
    items = collections.Counter(item["entityType"] for each in patients for item in site.partition(f"PATIENT#{each}"))
    ids = ",".join(f"ris-{each}" for each in patients)
    eventually(lambda: len(site.find(f"Patient?_id={ids}")), 8)
    shown = collections.Counter(each["resourceType"] for each in site.chart(ids).values())
    assert shown == {kind: items[KINDS[kind]] for kind in list(KINDS)[1:]}
    patient = site.only("Patient?identifier=SYN-000007")
    assert [site.server.send(method, key(patient), patient).status_code for method in ["PUT", "DELETE"]] == [405, 405]
    for method, path in [("DELETE", key(patient)), *(("POST", f"{key(patient)}/{each}") for each in ["$expunge", "$erase"])]:
        assert "gantry patient erase" in site.server.send(method, path).text


def test_orders_are_linked_and_found(site):
    mrn = number()
    site.accept(admission(mrn, "V1"), order(mrn, "NW").replace("^HIS|", f"^HIS|F{mrn}"))
    request, patient = site.only(f"ServiceRequest?identifier=A{mrn}"), site.only(f"Patient?identifier={mrn}")
    assert patient["id"] == "ris-" + site.profile(mrn)["patientId"]
    assert (patient["name"], patient["birthDate"]) == ([{"family": "Example", "given": ["Ada"]}], "1970-01-02")
    visit = site.only(f"Encounter?patient={patient['id']}&class=IMP&status=in-progress&date=ge2024-07-15")
    assert [request[name]["reference"] for name in ["subject", "encounter"]] == [key(patient), key(visit)]
    for query in [f"identifier=P{mrn}", f"identifier=F{mrn}", f"patient.identifier={mrn}&code=X1&authored=2024-07-15"]:
        assert site.find(f"ServiceRequest?status=active&{query}") == [request]
    for control, status, at in [("HD", "on-hold", "0810"), ("CA", "revoked", "0820")]:
        site.accept(order(mrn, control, at=at))
        site.only(f"ServiceRequest?_id={request['id']}&status={status}")
    site.accept(message("ADT^A08", pid(mrn, "Example^Ada^Quinn^Jr"), at="0830"))
    named = site.only(f"Patient?identifier={mrn}&given=Quinn")
    assert named["name"] == [{"family": "Example", "given": ["Ada", "Quinn"], "suffix": ["Jr"]}]


def test_an_impression_within_the_text_is_the_conclusion(site):
    mrn = site.ordered()
    site.accept(report(mrn, "F", tx("FINDINGS: A gap.~IMPRESSION: Tear.")))
    assert site.only(f"DiagnosticReport?identifier=A{mrn}")["conclusion"] == "Tear."


def test_a_report_has_its_text_and_pdf_through_corrections(site):
    mrn = site.ordered()
    query = f"DocumentReference?identifier=A{mrn}"
    site.accept(report(mrn, "F", tx("Léft mass."), "OBX||TX|IMP||Mass.||||||F"))
    first = site.only(query, lambda found: len(found["content"]) == 2)
    text, printed = attachments(first)
    assert base64.b64decode(text["data"]).decode() == "Findings:\nLéft mass.\n\nImpression:\nMass.\n"
    assert "Léft mass.".encode() in poppler(site.download(printed).content, "pdftotext", "-", "-")
    result = site.only(f"DiagnosticReport?based-on.identifier=P{mrn}&status=final&code=X1&date=2024-07-15")
    assert result["presentedForm"] == [text, printed] and {"reference": key(result)} in first["context"]["related"]

    site.accept(report(mrn, "C", "OBX||TX|ADT||It is an artefact.||||||F", at="1100"))
    second = site.only(query, lambda found: found["docStatus"] == "amended" and len(found["content"]) == 2)
    assert second["id"] == first["id"]
    assert b"artefact" in poppler(site.download(attachments(second)[1]).content, "pdftotext", "-", "-")
    assert b"SUPERSEDED" in poppler(site.download(printed).content, "pdftotext", "-", "-")
    assert site.server.get(key(result))["conclusion"] == "Addendum:\nIt is an artefact.\n\nImpression before the addendum:\nMass."

    site.accept(report(mrn, "C", *(f"OBX||TX|{code}||||||||W" for code in ["GDT", "IMP", "ADT"]), at="1200"))
    assert attachments(site.only(f"{query}&status=entered-in-error")) == [{"title": "Withdrawn report"}]
    assert site.server.get(key(result))["status"] == "entered-in-error"


def test_received_files_are_served_and_checked(site):
    mrn = site.ordered()
    header = segment("TXA", f2="CONSENT", f12=mrn, f17="AU")
    site.accept(message("MDM^T02", pid(mrn), header, ed(pdf(1))), report(mrn, "F", ed(pdf(2))))
    (sent,) = attachments(site.only(f"DocumentReference?identifier=A{mrn}"))
    forms = f"DocumentReference?patient.identifier={mrn}&type=http://loinc.org|59284-0"
    (form,) = attachments(site.only(forms))
    assert [site.download(each).content for each in [form, sent]] == [pdf(1), pdf(2)]
    binary = site.server.get(form["url"], headers={"Accept": "application/fhir+json"})
    assert (binary["contentType"], base64.b64decode(binary["data"])) == ("application/pdf", pdf(1))
    assert site.server.send("GET", form["url"] + "0").status_code == 404
    site.accept(report(mrn, "C", "OBX||TX|ADT||Called the ward.||||||F", at="1100"))
    added = site.only(f"DocumentReference?identifier=A{mrn}", lambda found: found["docStatus"] == "amended")
    assert attachments(added)[1:] == [sent] and b"the ward" in base64.b64decode(attachments(added)[0]["data"])
    site.accept(message("MDM^T11", pid(mrn), header, at="0900"))
    site.only(f"{forms}&status=entered-in-error")

    (item,) = [each for each in site.items(mrn, "DOCUMENT") if each["documentKind"] == "CONSENT"]
    place = {"Bucket": item["bucket"], "Key": item["objectKey"]}
    for storage, status in [("STANDARD", 503), ("DEEP_ARCHIVE", 409)]:
        site.server.documents.s3.put_object(**place, Body=pdf(3), StorageClass=storage)
        assert site.download(form).status_code == status


def test_a_study_has_its_series_until_its_match_is_undone(site):
    mrn = site.ordered()
    sent = study(mrn)
    instance = series(**sent)[0]
    with imaging(site.folder, site.environment, site.server.documents, orders=TABLE) as site.service:
        site.store([instance])
        shown = site.only(f"ImagingStudy?identifier=urn:oid:{sent['StudyInstanceUID']}&status=available")
    assert [(each["uid"], each["numberOfInstances"]) for each in shown["series"]] == [(instance.SeriesInstanceUID, 1)]
    contained = {f"#{each['id']}": (each["connectionType"]["code"], each["address"]) for each in shown["contained"]}
    assert [contained[each["reference"]] for each in shown["endpoint"]] == [
        ("dicom-wado-rs", "https://images.example/web"),
        ("viewer", f"https://viewer.example/?study={instance.StudyInstanceUID}"),
    ]
    site.accept(report(mrn, "P", tx("Clear.")))
    assert site.only(f"DiagnosticReport?identifier=A{mrn}")["imagingStudy"] == [{"reference": key(shown)}]
    site.review("--undo", sent["StudyInstanceUID"])
    eventually(lambda: site.find(f"ImagingStudy?identifier=A{mrn}"), [])
    assert "imagingStudy" not in site.only(f"DiagnosticReport?identifier=A{mrn}")


def test_a_study_is_based_on_all_its_orders_and_a_prior_on_none(site):
    mrn, survivor = site.ordered(), site.ordered()
    site.accept(second_order(mrn), report(mrn, "P", tx("Clear.")), report(mrn, "P", tx("Clear.")).replace(f"P{mrn}", f"P2{mrn}"))
    both, prior = study(mrn, **group(mrn)), study(number())
    with imaging(site.folder, site.environment, site.server.documents, orders=TABLE) as site.service:
        site.send(both, prior)
        site.expect(prior, "NO_ORDER")
        shown = site.only(f"ImagingStudy?identifier=A2{mrn}&status=available")
    patient = shown["subject"]["reference"]
    assert {each["reference"] for each in shown["basedOn"]} == {key(each) for each in site.find(f"ServiceRequest?patient={patient}")}
    reports = f"DiagnosticReport?patient={patient}"
    eventually(lambda: [each.get("imagingStudy") for each in site.find(reports)], [[{"reference": key(shown)}]] * 2)
    site.review("--assign", prior["StudyInstanceUID"], "--patient", mrn, "--prior")
    query = f"ImagingStudy?identifier=urn:oid:{prior['StudyInstanceUID']}"
    before = site.only(f"{query}&patient={patient}")
    site.accept(merge(mrn, survivor))
    after = site.only(f"{query}&patient.identifier={survivor}", lambda found: found["subject"] != before["subject"])
    assert key(after) == key(before) and "basedOn" not in after


def test_merges_move_resources_and_keep_their_ids(site):
    numbers, patients, before = [number() for _ in range(3)], [], {}
    for mrn in numbers:
        site.accept(admission(mrn, "SHARED"), order(mrn, "NW"))
        patient = site.profile(mrn)["patientId"]
        site.write(patient, "ORDER#1", orderId="1", placerNumber=f"own{mrn}")
        site.write(patient, "REPORT#1", orderId="1", findingsText=mrn)
        site.only(f"DiagnosticReport?identifier=own{mrn}")
        patients.append(f"Patient/ris-{patient}")
        before = {name: each for name, each in before.items() if "Encounter" not in name} | site.chart(patients[-1])
    site.accept(merge(*numbers[:2]), merge(*numbers[1:]))
    for prior, survivor in [patients[:2], patients[1:]]:
        shown = site.only(f"Patient?_id={prior.split('/')[1]}&active=false")
        assert shown["link"] == [{"other": {"reference": survivor}, "type": "replaced-by"}] and not site.chart(prior)
    after = site.chart(patients[2])
    assert after.keys() == before.keys() and len(after) == 13
    for name, resource in after.items():
        assert resource.get("basedOn") == before[name].get("basedOn")
        assert all("resource" in each for each in site.server.entries(f"{name}/_history"))
    assert key(site.only(f"Patient?identifier={numbers[0]}&active=true")) == patients[2]


def test_allergies_diagnoses_and_a_death_follow_a_merge(site):
    old, survivor = number(), number()
    dead = pid(old, "Example^Ada||19700102|F" + "|" * 21 + "202407150730+0200|Y")
    allergies = ["AL1|1|DA|5956^Iohexol^RXNORM|SV|Anaphylaxis|2019", "AL1|2||^Latex|MI", "AL1|3||NKFA"]
    visit = segment("PV1", f2="I", f19="SHARED")
    site.accept(
        message("ADT^A01", dead, visit, *allergies, "DG1|1||J45.9^Asthma^I10C|||F"),
        message("ADT^A01", pid(survivor), visit, "AL1|1||^LATEX", "AL1|2|DA"),
        order(old, "NW") + "DG1|1||I26.99^Embolism^I10C|||F\r",
    )
    first, second = (f"ris-{site.profile(mrn)['patientId']}" for mrn in [old, survivor])
    request = site.only(f"ServiceRequest?patient={first}")
    assert request["reasonCode"][0]["coding"] == [{"system": "http://hl7.org/fhir/sid/icd-10-cm", "code": "I26.99"}]
    iohexol = site.only(f"AllergyIntolerance?patient={first}&code=5956&criticality=high&category=medication")
    assert iohexol["reaction"] == [{"manifestation": [{"text": "Anaphylaxis"}], "severity": "severe"}]
    asthma = site.only(f"Condition?patient={first}")
    assert asthma == site.only(f"Condition?patient={first}&category=encounter-diagnosis&verification-status=confirmed")
    latex = site.only(f"AllergyIntolerance?patient={second}&clinical-status=active")

    site.accept(merge(old, survivor))
    patient = site.only(f"Patient?_id={second}&deceased=true&death-date=2024-07-15")
    assert patient["deceasedDateTime"] == "2024-07-15T05:30:00Z"
    assert patient["extension"] == [{"url": "urn:gantry:fhir:not-stored", "valueCode": "allergies"}]
    whole = {key(each["resource"]) for each in site.server.entries(f"Patient/{second}/$everything")}
    assert {name for name in whole if name.startswith(("Allergy", "Cond"))} == {key(iohexol), key(latex), key(asthma)}
    assert site.only(f"Condition?patient={second}")["encounter"]["reference"] in whole

    site.accept(message("ADT^A60", pid(survivor, "Example^Ada" + "|" * 25 + "N"), "IAM|1||^Latex|||D", at="0900"))
    assert site.only(f"Patient?_id={second}&deceased=false")["deceasedBoolean"] is False
    assert key(site.only(f"AllergyIntolerance?patient={second}")) == key(iohexol)


def test_what_clients_stored_follows_a_chain_of_merges(site):
    numbers, server = [number() for _ in range(3)], site.server
    site.accept(*(admission(mrn, "SHARED") for mrn in numbers))
    visits = [site.only(f"Encounter?patient.identifier={mrn}") for mrn in numbers]
    first, _, last = (visit["subject"]["reference"] for visit in visits)
    early = server.post(allergy(first, encounter={"reference": key(visits[0])}))
    document = server.post(note(first, "IMPRESSION: Pneumothorax."))
    coded = site.only(f"Condition?patient={first}")
    site.accept(merge(*numbers[:2]), merge(*numbers[1:]))
    assert site.only(f"AllergyIntolerance?patient={last}")["encounter"] == {"reference": key(visits[2])}

    late = server.post(allergy(first, "Latex"))
    found = server.post(allergy(f"Patient?identifier={numbers[0]}", "Iodine"))
    again = server.send("POST", f"AllergyIntolerance?patient={first}&code:text=Latex", allergy(first, "Latex"))
    assert (again.status_code, again.json()) == (200, late)
    stored = {key(each) for each in [early, document, coded, late, found]}
    for query in ["$everything", "*"]:
        assert stored <= {key(each) for each in server.search(f"{last}/{query}")}
        assert not stored & {key(each) for each in server.search(f"{first}/{query}")}


def test_a_moved_order_takes_its_resources_along_and_a_cancelled_result_loses_its_codes(site):
    mrn, right = site.ordered(), site.ordered()
    site.accept(report(mrn, "F", tx("Pneumothorax.")))
    coded = site.only(f"Condition?patient.identifier={mrn}")
    wrong, patient = coded["subject"]["reference"], key(site.only(f"Patient?identifier={right}"))
    before = {name for name in site.chart(wrong) if "Encounter" not in name}
    site.accept(move(mrn, right))
    assert site.only(f"Condition?patient={patient}")["id"] == coded["id"]
    assert before <= site.chart(patient).keys() and not before & site.chart(wrong).keys()
    site.accept(report(mrn, "X", at="1400").replace(pid(mrn), pid(right)))
    eventually(lambda: site.server.send("GET", key(coded)).status_code, 410)


@pytest.mark.parametrize("kind", ["Encounter", "ServiceRequest"])
def test_what_clients_stored_for_a_moved_visit_or_order_is_flagged(site, kind):
    mrn, right, server = number(), site.ordered(), site.server
    site.accept(admission(mrn, "V1"), order(mrn, "NW"))
    site.only(f"ServiceRequest?patient.identifier={mrn}")
    source = site.only(f"{kind}?patient.identifier={mrn}")
    plain = {"resourceType": "Observation", "status": "final", "code": {"text": "x"}, "subject": source["subject"]}
    link = {"reference": key(source)}
    linked = plain | ({"encounter": link} if kind == "Encounter" else {"basedOn": [link]})
    early, _ = server.post(linked), server.post(plain)
    visit = message("ADT^A45", pid(right), f"MRG|{mrn}^^^GENERAL^MR||||V1", at="1300")
    site.accept(visit if kind == "Encounter" else move(mrn, right))
    assert site.only(f"Observation?patient.identifier={mrn}&_tag=urn:gantry:fhir:review|moved")["id"] == early["id"]
    assert server.post(linked)["meta"]["tag"][0]["code"] == "moved"
    mended = {"subject": {"reference": key(site.only(f"Patient?identifier={right}"))}}
    assert "tag" not in server.call("PATCH", key(early), mended)["meta"]


def test_a_move_is_shown_whichever_chart_is_read_first(empty):
    def shown():
        return {(each["subject"]["reference"][-1], each["identifier"][0]["value"]): each["id"] for each in found()}

    with empty.another() as server:

        def found():
            return server.search("ServiceRequest")

        empty.write("a", "ORDER#1", placerNumber="old")
        ((_, first),) = until(shown).items()
        empty.erase("a", "ORDER#1")
        eventually(shown, {})
        empty.write("b", "ORDER#1", placerNumber="old", movedFrom="a")
        eventually(shown, {("b", "old"): first})
        empty.write("a", "ORDER#1", placerNumber="new")
        both = until(shown, accepts=lambda orders: len(orders) == 2)
        assert both["b", "old"] == first != both["a", "new"]


def test_odd_values_are_left_out(site):
    names = """firstName dateOfBirth gender identifiers absorbed movedFrom department startedAt endedAt orderStatus notes
        procedureCode priority createdAt dicomStudyUid series seriesCount modality reportStatus findingsText
        addendumBytes finalizedAt title bucket sizeBytes accessionNumber orderId encounterId""".split()
    values = [
        "",
        " \n",
        "a\0b  c",
        "2023-02-30",
        "0001-01-01T00:00+18",
        "é" * 3000,
        -1,
        10**30,
        None,
        b"x",
        [{"a": "b"}],
    ]
    mrn = number()
    with site.table.batch_writer() as batch:
        for place, value in enumerate(values):
            for sort in ["PATIENT#PROFILE", "ENCOUNTER#", "ORDER#1", "STUDY#1", "REPORT#1", "DOCUMENT#1"]:
                keys = {"PK": f"PATIENT#ü_\0#{place}", "SK": sort, "lastName": mrn}
                batch.put_item(Item=keys | dict.fromkeys(names, value))
    for kind in ["Encounter", "ServiceRequest", "ImagingStudy", "DiagnosticReport"]:
        eventually(lambda kind=kind: len(site.find(f"{kind}?patient.family={mrn}&status=unknown")), len(values))
    until(lambda: len(site.find(f"DocumentReference?patient.family={mrn}&type:missing=true")) == len(values))
    assert not any("gender" in each for each in site.find(f"Patient?family={mrn}"))
    site.write(mrn, "ORDER#1", orderStatus="SCHEDULED", scheduledDatetime="2024-07-15 10:30+02:00")
    assert site.only(f"ServiceRequest?patient=ris-{mrn}")["occurrenceDateTime"] == "2024-07-15T08:30:00Z"
    assert site.only(f"Patient?_id=ris-{mrn}").keys() == {"resourceType", "id", "meta"}


def test_a_restart_writes_only_what_changed_and_names_what_fails(site, empty):
    admin = f"127.0.0.1:{free_port()}"
    with empty.table.batch_writer() as batch:
        for item in site.partition("PATIENT#p-000007"):
            batch.put_item(Item=item | {"reportStatus": "PRELIMINARY"})
        for place in range(60):
            batch.put_item(Item={"PK": f"PATIENT#{place}", "SK": "PATIENT#PROFILE"})
    with empty.another() as server:
        eventually(lambda: server.get("Patient?_summary=count")["total"], 61)
        count = len(server.entries("_history"))
    empty.erase("7")
    empty.write("x" * 1500)
    empty.table.update(StreamSpecification={"StreamEnabled": False})
    with empty.another(admin=admin) as server:
        until(lambda: "has no stream; turn it on" in empty.log())
        empty.table.update(StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"})
        eventually(lambda: server.send("GET", "Patient/ris-7").status_code, 410)
        assert metric(admin, "failing_charts") == 1 and "a patient's id is too long" in empty.log()
        empty.erase("x" * 1500)
        eventually(lambda: metric(admin, "waiting_charts"), 0)
        assert len(server.entries("_history")) == count + 1


@pytest.mark.parametrize("step", ["Query", "TransactWriteItems"])
def test_a_slow_server_does_not_bring_back_an_earlier_state(empty, step):
    read, held, freed = (threading.Event() for _ in range(3))

    def delay(operation, request):
        early = relay(empty, operation, request) if "PATIENT#1" in json.dumps(request) else None
        if early:
            read.set()
        if operation == step and read.is_set():
            held.set()
            freed.wait(120)
        return early or relay(empty, operation, request)

    empty.write("1", lastName="Stale")
    with stand_ins.serving(delay) as url, empty.another(endpoint=url) as slow:
        assert held.wait(120)
        empty.write("1", lastName="Fresh")
        with empty.another() as quick:
            until(lambda: quick.search("Patient?family=Fresh"))
        freed.set()
        empty.write("1", lastName="Last")
        until(lambda: slow.search("Patient?family=Last"))
        assert [each["name"][0]["family"] for each in slow.search("Patient/ris-1/_history")] == ["Last", "Fresh"]


def test_what_another_server_has_left_is_checked(empty):
    def outdated(operation, request):
        status, headers, body = relay(empty, operation, request)
        return status, headers, body.replace(b"Present", b"Undone") if "PATIENT#1" in json.dumps(request) else body

    empty.write("1", lastName="Present")
    with empty.another() as server:
        until(lambda: server.search("Patient"))
        with stand_ins.serving(outdated) as url, empty.another(endpoint=url):
            until(lambda: server.get("Patient/ris-1")["meta"]["versionId"] != "1")
        until(lambda: server.search("Patient?family=Present"))

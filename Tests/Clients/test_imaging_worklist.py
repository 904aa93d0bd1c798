"""Scanners get their orders, report their steps, and learn which images they may delete."""

import copy
import datetime
import json
import ssl

import pydicom
import pytest
from cached_board import DEPARTMENT, SAMPLE_DATA, TABLE
from clusters import gantry
from conftest import running
from dicom_sender import associated, dcmtk
from hl7_department import message, pid, segment
from imaging_service import imaging, rejection, series, serving
from ports import free_port
from pydicom import uid
from pydicom.uid import generate_uid
from scanner import PENDING, WORKLIST, Scanner, dataset, images, query
from test_imaging_orders import Site, merge, number
from waiting import eventually, until

DATE, TIME = "ScheduledProcedureStepStartDate", "ScheduledProcedureStepStartTime"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(DEPARTMENT + SAMPLE_DATA, tmp_path_factory)


@pytest.fixture(scope="module")
def site(session, environment, tmp_path_factory):
    table = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table(TABLE)
    site = Site(table, environment, tmp_path_factory.mktemp("worklist"))
    with serving(site.folder, environment, orders=TABLE, timeZone="Europe/Berlin") as site.service, site.gateway() as gateway:
        site.accept, site.scanner = gateway.accept, Scanner(site.service.dicom)
        yield site


def booked(mrn, accession, start="", modality="CT", name="Example^Ada", control="NW", more=()):
    request = segment("OBR", f4="X1^Head CT", f16="7^Heron^Bo", f18=accession, f23="120.50", f24=modality, f36=start)
    person = pid(mrn, f"{name}||19700102|F")
    return message("ORM^O01", person, f"ORC|{control}|P{accession}^HIS", request, *more, tail="||||||UNICODE UTF-8")


def entries(site, mrn, *accessions):
    site.accept(*(booked(mrn, accession) for accession in accessions))
    return [until(lambda accession=accession: site.scanner.entry(accession)) for accession in accessions]


@pytest.mark.filterwarnings("ignore:Invalid value for VR")
def test_a_query_matches_by_the_sites_clocks(site):
    mrn = number()
    starts = {"a": "203003012330+0000", "b": "203003020900+0000", "c": "203003030700+0000", "d": "203003031500+0000"}
    site.accept(*(booked(mrn, mrn + name, start) for name, start in starts.items()))
    site.accept(booked(mrn, mrn + "m", starts["b"], "MR"), booked(mrn, mrn + "d", control="CA"), booked(mrn, mrn + "w"))

    def found(step=(), **keys):
        status, matches = site.scanner.find({"Modality": "CT"} | dict(step), **{"PatientID": mrn} | keys)
        return status or "".join(match.AccessionNumber[-1] for match in matches)

    eventually(found, "wabc")
    assert found({DATE: "20300302"}) == "ab" and found({DATE: "20300302", TIME: "0000-0100"}) == "a"
    assert found({DATE: "20300302-20300303", TIME: "0900-0830"}) == "bc"
    assert found({DATE: "20240715"}) == found({DATE: "-20300301"}) == "w"
    assert found({DATE: "20300302-", "Modality": "M?", "ScheduledStationAETitle": "MR1"}, PatientName="exam*") == "m"
    assert found(PatientName="Other*") == "" and found(AccessionNumber="*c", PatientSex="*") == "c"
    assert found({DATE: "2030"}) == 0xA900


@pytest.mark.parametrize(("section", "asked", "other"), [("", "CT", "MR"), ("RAD", "CT", "US"), ("MRI", "MR", "CT"), ("RX", "CR", "MG")])
def test_a_scanner_gets_the_orders_of_its_hl7_section(site, section, asked, other):
    mrn = number()
    site.accept(booked(mrn, mrn, "203005010800+0000", section))
    (entry,) = until(lambda: site.scanner.find({"Modality": asked, DATE: "20300501"}, PatientID=mrn)[1])
    assert entry.ScheduledProcedureStepSequence[0].Modality == asked
    assert site.scanner.find({"Modality": other, DATE: "20300501"}, PatientID=mrn) == (0, [])


def test_a_walk_in_of_an_earlier_day_is_on_todays_list(site):
    mrn, today = number(), datetime.date.today()
    site.accept(booked(mrn, mrn).replace("20240715", f"{today - datetime.timedelta(days=5):%Y%m%d}", 1))
    until(lambda: site.scanner.find({"Modality": "CT", DATE: f"{today - datetime.timedelta(days=1):%Y%m%d}-"}, PatientID=mrn)[1])


@pytest.mark.filterwarnings("ignore:The value length")
def test_an_entry_is_found_as_consoles_ask_and_shows_allergies(site):
    mrn = number()
    accession = f"{mrn}-0123456789abcdef"
    site.accept(message("ADT^A04", pid(mrn), "AL1|1|DA|^Iohexol", "AL1|2|DA|^Latex"), booked(mrn, accession))
    (entry,) = until(lambda: site.scanner.find(AccessionNumber=accession, Allergies="")[1])
    assert (entry.AccessionNumber, entry.Allergies) == ("", ["Iohexol", "Latex"])
    for name, count in {"Example": 1, "EX*^A*^*^*^*": 1, "*^*^*": 1, "^Ada": 1, "Exam": 0, "Example^Bo^*": 0}.items():
        assert len(site.scanner.find(PatientID=mrn, PatientName=name)[1]) == count, name


def test_an_entry_has_what_staff_must_know_and_only_its_station_gets_it(site):
    mrn, alerts = number(), "Claustrophobia, needs a sedative and an escort from the ward. Pacemaker since 2019."
    person = pid(mrn, "Example^Ada^Quinn^Jr||19700102|F")
    visit = segment("PV1", f8="7^Heron^Bo", f15="B6", f19="V1")
    request = segment("OBR", f4="K1^" + "Knee " * 20, f12="^MRSA", f13=alerts, f31="^Pain", f46="L")
    site.accept(message("ADT^A04", person, visit, "OBX|1|NM|^Body Weight||70.5|kg", "OBX|2|NM|^Body Height||172|cm"))
    site.accept(message("OMI^O23", person, f"ORC|NW|P{mrn}", request, segment("IPC", f1=mrn, f5="MR", f9="MR1")))
    wanted = {"MedicalAlerts": [alerts[:61], alerts[62:]], "PatientState": "MRSA", "PregnancyStatus": 3, "PatientWeight": 70.5}
    wanted |= {"PatientSize": 1.72, "ReferringPhysicianName": "Bo Heron", "ReasonForTheRequestedProcedure": "Pain"}
    wanted |= {"PatientName": "Example^Ada^Quinn^^Jr", "RequestedProcedureDescription": "Knee " * 11 + "K... Left"}
    (entry,) = until(lambda: site.scanner.find(PatientID=mrn, **dict.fromkeys(wanted))[1])
    assert {keyword: entry.get(keyword) for keyword in wanted} == wanted
    assert site.scanner.find(PatientID=mrn, PatientName="Example^Ada^Quinn")[1]

    def stations(asked):
        matches = site.scanner.find({"ScheduledStationAETitle": asked}, PatientID=mrn)[1]
        return [match.ScheduledProcedureStepSequence[0].ScheduledStationAETitle for match in matches]

    assert [stations(asked) for asked in ["CT1", "MR1", "mr1", "MR*", ""]] == [[], ["MR1"], ["mr1"], ["MR1"], ["MR1"]]
    assert site.scanner.begin(generate_uid(), entry, Modality="MR") == 0


def test_findscu_gets_its_keys_in_its_character_set(site, tmp_path):
    mrn, old, study = number(), number(), generate_uid()
    site.accept(booked(old, old, "203004010800+0000", more=[f"ZDS|{study}^^Application^DICOM"]))
    site.accept(message("ADT^A04", pid(mrn, "Müller^Ada||19700102|F"), tail="||||||UNICODE UTF-8"))
    site.accept(message("ADT^A40", pid(mrn, "Müller^Ada||19700102|F"), f"MRG|{old}^^^GENERAL^MR", tail="||||||UNICODE UTF-8"))
    until(lambda: site.scanner.entry(old))
    keys = f"AccessionNumber={old}", "PatientName", "PatientID", "StudyInstanceUID", "PatientWeight", "(0040,0100)"
    dcmtk("findscu", site.service.dicom, "-W", "-xi", "-X", "-od", tmp_path, *(word for key in keys for word in ("-k", key)))
    (entry,) = map(pydicom.dcmread, tmp_path.iterdir())
    assert (entry.SpecificCharacterSet, entry.PatientName, entry.PatientID) == ("ISO_IR 100", "Müller^Ada", mrn)
    assert (entry.StudyInstanceUID, entry.PatientWeight, "PatientSex" in entry) == (study, None, False)
    (step,) = entry.ScheduledProcedureStepSequence
    assert (step.get(DATE), step.get(TIME), step.ScheduledStationAETitle) == ("20300401", "100000", "FINDSCU")

    site.accept(message("ADT^A08", pid(mrn, "Иванова^Ada||19700102|F"), at="0900", tail="||||||UNICODE UTF-8"))
    for asked, given in ("ISO_IR 144", "ISO_IR 144"), ("ISO_IR 100", "ISO_IR 192"):
        (entry,) = site.scanner.find(PatientID=mrn, SpecificCharacterSet=asked)[1]
        assert (entry.SpecificCharacterSet, entry.PatientName) == (given, "Иванова^Ada")
    assert site.scanner.find(PatientID=mrn, PatientName="иван*", SpecificCharacterSet="ISO_IR 144")[1]


@pytest.mark.long
def test_a_long_worklist_is_cut_and_can_be_cancelled(site):
    with site.table.batch_writer() as batch:
        batch.put_item({"PK": "PATIENT#many", "SK": "PATIENT#PROFILE", "mrn": "many", "lastName": "Many"})
        for count in range(1001):
            start = {"scheduledDatetime": "2031-01-01T08:00:00Z", "GSI2PK": "MODALITY#XA", "GSI2SK": f"2031-01-01T08:00:00Z#{count}"}
            batch.put_item({"PK": "PATIENT#many", "SK": f"ORDER#{count}", "orderStatus": "SCHEDULED", "modality": "XA"} | start)
    step = {"Modality": "XA", DATE: "20310101"}
    status, matches = until(lambda: site.scanner.find(step), accepts=lambda found: found[0] != 0)
    assert (status, len(matches)) == (0xA700, 1000)
    with site.scanner.link() as link:
        answers = link.send_c_find(query(step), WORKLIST)
        link.send_c_cancel(1, query_model=WORKLIST)
        assert [status.Status for status, _ in answers if status.Status not in PENDING] == [0xFE00]
        link.send_c_cancel(1, query_model=WORKLIST)
        assert [status.Status for status, _ in link.send_c_find(query(PatientID="nobody"), WORKLIST)] == [0]


def test_one_scan_completes_and_bills_its_two_orders_once(site):
    mrn, survivor, step, scanner = number(), number(), generate_uid(), site.scanner
    first, second = entries(site, mrn, mrn + "a", mrn + "b")
    assert scanner.begin(step, first, second, PatientName="Other^Bo") == 0x0106
    assert scanner.end(step) == 0x0112
    assert [scanner.begin(step, first, second) for _ in range(2)] == [0, 0]
    assert [order["orderStatus"] for order in site.items(mrn, "ORDER")] == ["IN_PROGRESS"] * 2
    assert [scanner.store(image) for image in images(first)] == [0, 0]
    site.expect({"StudyInstanceUID": first.StudyInstanceUID}, mrn)
    site.accept(message("ADT^A04", pid(survivor)), merge(mrn, survivor))

    day = datetime.date.today() - datetime.timedelta(days=2)
    end = {"PerformedProcedureStepEndDate": f"{day:%Y%m%d}", "PerformedProcedureStepEndTime": "003000"}
    assert [scanner.end(step, **end), scanner.end(step, **end), scanner.end(step, "DISCONTINUED")] == [0, 0, 0x0110]
    assert [order["orderStatus"] for order in site.items(survivor, "ORDER")] == ["COMPLETED"] * 2
    assert [charge["serviceDate"] for charge in site.items(survivor, "BILLING")] == [str(day)] * 2
    assert scanner.find(PatientID=survivor) == (0, [])


def test_images_find_their_orders_by_the_worklists_uid_or_step_ids(site):
    mrn = number()
    single, *grouped = entries(site, mrn, mrn + "a", mrn + "b", mrn + "c")
    steps = [dataset(ScheduledProcedureStepID=each.ScheduledProcedureStepSequence[0].ScheduledProcedureStepID) for each in grouped]
    bare = {"PatientID": mrn, "PatientName": "Example^Ada"}
    site.send(bare | {"StudyInstanceUID": single.StudyInstanceUID}, bare | {"RequestAttributesSequence": steps})
    eventually(lambda: [len(order.get("studies", [])) for order in site.items(mrn, "ORDER")], [1, 1, 1])
    assert len(site.items(mrn, "IMAGES#")) == 2


def test_a_mistaken_entry_goes_back_to_the_worklist_without_its_images(site):
    mrn, step = number(), generate_uid()
    (entry,) = entries(site, mrn, mrn)
    (wrong,), (right,) = images(entry, 1), images(entry, 1)
    assert (site.scanner.begin(step, entry), site.scanner.store(wrong)) == (0, 0)
    site.expect({"StudyInstanceUID": entry.StudyInstanceUID}, mrn)
    end = {"PerformedProcedureStepDiscontinuationReasonCodeSequence": [dataset(CodeValue="110514")]}
    end["PerformedSeriesSequence"] = [dataset(SeriesInstanceUID=wrong.SeriesInstanceUID)]
    assert site.scanner.end(step, "DISCONTINUED", **end) == 0
    eventually(lambda: site.one(mrn, "ORDER")["orderStatus"], "PENDING")
    assert "wrong entry" in site.review() and not site.items(mrn, "BILLING")

    def shown():
        return [each["0020000E"]["Value"][0] for each in site.service.web.search_for_series(entry.StudyInstanceUID)]

    assert site.scanner.store(right) == 0
    eventually(shown, [right.SeriesInstanceUID])
    eventually(lambda: site.one(mrn, "ORDER")["orderStatus"], "IN_PROGRESS")


def test_a_step_bills_a_late_order_or_the_one_that_a_person_names(site):
    mrn = number()
    for accession in mrn + "a", mrn + "typo":
        step = generate_uid()
        typed = dataset(PatientID=mrn, PatientName="Example^Ada", AccessionNumber=accession, StudyInstanceUID=generate_uid())
        typed.ScheduledProcedureStepSequence = [dataset(ScheduledProcedureStepID="")]
        assert (site.scanner.begin(step, typed), site.scanner.end(step)) == (0, 0)
    site.accept(booked(mrn, mrn + "a"), booked(mrn, mrn + "b"))
    eventually(lambda: len(site.items(mrn, "BILLING")), 1)
    (listed,) = [each for each in json.loads(site.review("--json"))["studies"] if each["recordNumber"] == mrn]
    site.review("--assign", listed["studyId"], "--patient", mrn, "--order", mrn + "b")
    assert len(site.items(mrn, "BILLING")) == 2 and mrn not in site.review()


def test_a_sample_order_is_listed_and_an_unscheduled_step_leaves_it_alone(site):
    entry = next(each for each in site.scanner.find(AccessionNumber="ACC*", PatientID="SYN-*")[1])
    modality = entry.ScheduledProcedureStepSequence[0].Modality
    assert site.scanner.begin(None, entry, Modality=modality) == 0
    until(lambda: site.scanner.find({"ScheduledProcedureStepStatus": "STARTED"}, AccessionNumber=entry.AccessionNumber)[1])
    unscheduled, step = copy.deepcopy(entry), generate_uid()
    unscheduled.update({"AccessionNumber": "", "StudyInstanceUID": generate_uid()})
    unscheduled.ScheduledProcedureStepSequence = [dataset(ScheduledProcedureStepID="")]
    assert (site.scanner.begin(step, unscheduled), site.scanner.end(step)) == (0, 0)
    assert site.scanner.entry(entry.AccessionNumber).StudyInstanceUID == entry.StudyInstanceUID


def test_only_whole_and_retrievable_instances_are_confirmed(site):
    s3, scanner = site.service.s3, site.scanner
    good, absent, other, cut, rejected = series(5)
    (changed,), (lost,) = series(), series()
    del cut.PixelData
    assert [scanner.store(each) for each in (good, other, cut, rejected, changed, lost)] == [0, 0, 0xB007, 0, 0, 0]
    site.store([rejection(rejected)])
    other.SOPClassUID = uid.MRImageStorage

    def file(instance):
        (image_set,) = site.image_sets({"StudyInstanceUID": instance.StudyInstanceUID})
        keys = [each["Key"] for each in s3.list_objects_v2(Bucket="ris-images")["Contents"]]
        return {"Bucket": "ris-images", "Key": next(key for key in keys if image_set in key)}

    s3.put_object(**file(changed), Body=s3.get_object(**file(changed))["Body"].read()[::-1])
    s3.delete_object(**file(lost))
    asked = [good, absent, other, cut, rejected, changed, lost]
    status, transaction = scanner.ask(asked, stays=True)
    report = scanner.report(transaction)
    assert [status] + [report[each.SOPInstanceUID] for each in asked] == [0, 0, 0x0112, 0x0119, 0x0110, 0x0112, 0x0110, 0x0110]
    assert scanner.ask([])[0] == 0x0115


def test_a_refused_instance_is_not_confirmed_for_the_one_that_has_its_uid(site):
    (first,), (second,) = series(), series()
    other = Scanner(site.service.dicom, title="CT2")
    assert site.scanner.store(first) == 0
    second.SOPInstanceUID = first.SOPInstanceUID
    assert other.store(second) == 0xA900

    def verdict(scanner):
        return scanner.report(scanner.ask([first], stays=True)[1])[first.SOPInstanceUID]

    assert (verdict(site.scanner), verdict(other)) == (0, 0x0110)


def test_a_report_waits_for_its_scanner_and_outlasts_a_crash(site, tmp_path):
    for words in "init", "issue web --edge", "issue ct":
        gantry("certificates", *words.split(), "--dir", str(tmp_path))
    calling = ssl.create_default_context(cafile=tmp_path / "authority.pem")
    listening = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    for tls in calling, listening:
        tls.load_cert_chain(tmp_path / "ct.pem")
    port, instances = free_port(), series(2)
    senders = [{"aeTitle": "CT1", "addresses": ["127.0.0.1"]}, {"aeTitle": "CT2", "addresses": ["127.0.0.1"], "worklist": True}]
    settings = {"orders": TABLE, "certificate": "web.pem", "clientAuthorities": "authority.pem", "senders": senders}
    settings["reportTo"] = [{"aeTitle": "CT1", "address": f"127.0.0.1:{port}"}]
    with imaging(tmp_path, site.environment, site.service.documents, **settings) as service:
        scanner = Scanner(service.dicom, title="CT1", tls=calling)
        assert scanner.find() == (0x0124, []) and scanner.end(generate_uid()) == 0x0124
        assert Scanner(service.dicom, title="CT2", tls=calling).find(PatientID="nobody") == (0, [])
        assert scanner.store(instances[0]) == 0
        status, transaction = scanner.ask(instances)
        service.process.kill()
    with scanner.listening(port, listening), imaging(tmp_path, site.environment, site.service.documents, **settings):
        assert (status, list(scanner.report(transaction).values())) == (0, [0, 0x0112])


def test_a_worklist_needs_a_native_syntax(site):
    with associated(site.service.dicom, [(WORKLIST, [uid.JPEGLSLossless]), (WORKLIST, [uid.ExplicitVRBigEndian])]) as link:
        assert len(link.accepted_contexts) == 1
        assert [status.Status for status, _ in link.send_c_find(query(PatientID="SYN-*"), WORKLIST)][-2:] == [0xFF00, 0]

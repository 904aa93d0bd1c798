"""Studies join their orders, or wait for review. Two imaging services share the work."""

import collections
import gzip
import io
import json
import subprocess
import uuid

import pydicom
import pytest
import requests
from background import started
from browser import ENTER, ESCAPE, TAB, chromium
from cached_board import DEPARTMENT, SAMPLE_DATA, TABLE
from clusters import BINARY
from conftest import running
from dose_reports import event
from dose_reports import report as dose_report
from hl7_department import Department, message, order, pid, segment
from imaging_service import DEFAULT_DATASTORE, imaging, rejection, series, serving, stow, uids
from pydicom.uid import generate_uid
from test_board import LOGINS, ask
from test_hl7 import history, report, values
from waiting import eventually, until


def number():
    return uuid.uuid4().hex[:10]


def study(mrn, **attributes):
    """Fits `order(mrn, …)`."""
    person = {"PatientID": mrn, "PatientName": "EXAMPLE^ADA", "PatientBirthDate": "19700102"}
    return person | {"StudyInstanceUID": generate_uid(), "AccessionNumber": f"A{mrn}"} | attributes


def merge(old, survivor):
    return message("ADT^A40", pid(survivor), f"MRG|{old}^^^GENERAL^MR")


def second_order(mrn):
    """Its accession number is `A2` and the record number."""
    return order(mrn, "NW", placer=f"2{mrn}").replace("X1^Head CT", "X2^Neck CT")


def group(mrn):
    """One scan for `order(mrn, …)` and `second_order(mrn)`."""
    items = [pydicom.Dataset(), pydicom.Dataset()]
    items[0].AccessionNumber = f"A{mrn}"
    items[1].AccessionNumber = f"A2{mrn}"
    return {"AccessionNumber": "", "RequestAttributesSequence": items}


class Site(Department):
    def ordered(self, name="Example^Ada"):
        mrn = number()
        self.accept(order(mrn, "NW").replace("Example^Ada", name))
        return mrn

    def store(self, instances, datastore=DEFAULT_DATASTORE):
        assert stow(f"{self.service.url}/datastore/{datastore}", instances).status_code == 200

    def send(self, *studies):
        self.store([series(**each)[0] for each in studies])

    def about(self, study):
        """The items that have the study's UID, by their type."""
        found, uid = collections.defaultdict(list), {":u": study["StudyInstanceUID"]}
        pages = self.table.meta.client.get_paginator("scan").paginate(
            TableName=TABLE, ConsistentRead=True, FilterExpression="dicomStudyUid = :u", ExpressionAttributeValues=uid
        )
        for item in pages.search("Items"):
            found[item["entityType"]].append(item)
        return found

    def expect(self, study, *places):
        """A place is the record number of a chart, or a reason on the review list."""

        def look():
            found = self.about(study)
            charts = [item for entry in found["IMAGES"] for item in self.partition(entry["PK"]) if "mrn" in item]
            return [item["mrn"] for item in charts] + [item["reviewReason"] for item in found["STUDY_REVIEW"]]

        eventually(look, list(places))

    def image_sets(self, study, datastore=DEFAULT_DATASTORE):
        wanted = {"filters": [{"operator": "EQUAL", "values": [{"DICOMStudyInstanceUID": study["StudyInstanceUID"]}]}]}
        found = self.service.aws.search_image_sets(datastoreId=datastore, searchCriteria=wanted)
        return [each["imageSetId"] for each in found["imageSetsMetadataSummaries"]]

    def delete(self, study, datastore=DEFAULT_DATASTORE):
        for each in self.image_sets(study, datastore):
            self.service.aws.delete_image_set(datastoreId=datastore, imageSetId=each)

    def found(self, **filters):
        """The UIDs of the studies that QIDO-RS finds."""
        return [each["0020000D"]["Value"][0] for each in self.service.web.search_for_studies(search_filters=filters)]

    def retrieved(self, instance, syntax="1.2.840.10008.1.2.1"):
        url = "{}/studies/{}/series/{}/instances/{}".format(self.service.url, *uids(instance))
        answer = requests.get(url, headers={"Accept": f"application/dicom; transfer-syntax={syntax}"}, timeout=60)
        assert answer.ok, answer.text
        return pydicom.dcmread(io.BytesIO(answer.content))

    def patients(self, instance):
        """All that searches, metadata and files say about the patient of this instance."""
        web, aws, own = self.service.web, self.service.aws, uids(instance)
        answers = [
            *web.search_for_studies(search_filters={"StudyInstanceUID": own[0]}),
            *web.search_for_series(own[0]),
            *web.search_for_instances(own[0], fields=["all"]),
            *web.retrieve_study_metadata(own[0]),
        ]
        sets = [pydicom.Dataset.from_json({tag: each[tag] for tag in each if tag < "0011"}) for each in answers]
        names = "PatientID", "PatientName", "PatientBirthDate", "PatientSex"
        said = {tuple(str(each.get(name, "")) for name in names) for each in [*sets, self.retrieved(instance), self.retrieved(instance, "*")]}
        wanted = {"filters": [{"operator": "EQUAL", "values": [{"DICOMSeriesInstanceUID": own[1]}]}]}
        (summary,) = aws.search_image_sets(datastoreId=DEFAULT_DATASTORE, searchCriteria=wanted)["imageSetsMetadataSummaries"]
        said.add(tuple(summary["DICOMTags"].get("DICOM" + name.replace("ID", "Id"), "") for name in names))
        blob = aws.get_image_set_metadata(datastoreId=DEFAULT_DATASTORE, imageSetId=summary["imageSetId"])["imageSetMetadataBlob"]
        metadata = json.loads(gzip.decompress(blob.read()))
        attributes = metadata["Patient"]["DICOM"] | metadata["Study"]["Series"][own[1]]["Instances"][own[2]]["DICOM"]
        return said | {tuple(attributes.get(name) or "" for name in names)}

    def review(self, *words, status=0):
        command = [BINARY, "imaging", "review", *words]
        done = subprocess.run(command, env=self.environment, capture_output=True, text=True, timeout=120)
        assert done.returncode == status, done.stderr
        return done.stderr if status else done.stdout


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(DEPARTMENT + SAMPLE_DATA, tmp_path_factory)


@pytest.fixture(scope="module")
def site(session, environment, tmp_path_factory):
    table = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table(TABLE)
    site = Site(table, environment, tmp_path_factory.mktemp("orders"))
    with (
        serving(site.folder, environment, orders=TABLE) as site.service,
        imaging(site.folder, environment, site.service.documents, orders=TABLE) as site.second,
        site.gateway() as gateway,
    ):
        site.accept = gateway.accept
        yield site


def test_images_begin_an_order_and_messages_finish_and_bill_it_as_without_them(site):
    mrn, plain, dropped = site.ordered(), site.ordered(), site.ordered()
    first, second, aborted = study(mrn), study(mrn), study(dropped)
    site.send(first, aborted)
    site.expect(first, mrn)
    site.expect(aborted, dropped)
    site.accept(order(dropped, "CA", at="0810"))
    assert site.one(dropped, "STUDY#")["studyStatus"] == "CANCELLED"
    site.accept(*[order(each, "SC", "SC", at="0810").replace("120.50", "130") for each in (mrn, plain)])
    assert values(site.one(mrn, "ORDER#"), "orderStatus GSI1PK") == ["IN_PROGRESS", "STATUS#IN_PROGRESS"]
    assert site.items(mrn, "BILLING#") == []
    for each in mrn, plain:
        site.accept(order(each, "SC", "CM", at="0830").replace("120.50", ""), report(each, "F", "Clear", "0900"))
    for kind, names in ("ORDER#", "startedAt completedAt scheduledDatetime"), ("BILLING#", "serviceDate chargeAmount"):
        assert values(site.one(mrn, kind), names) == values(site.one(plain, kind), names)
    site.send(second, late := study(plain))
    site.expect(second, mrn)
    site.expect(late, plain)
    assert history(site.one(mrn, "ORDER#")) == ["PENDING", "IN_PROGRESS", "COMPLETED"]
    assert site.one(mrn, "BILLING#")["chargeAmount"] == 130
    for each in first, late:
        assert {"ORDER", "STUDY", "REPORT"} <= set(site.about(each))
    site.review("--undo", first["StudyInstanceUID"])
    assert site.one(mrn, "REPORT#")["dicomStudyUid"] == second["StudyInstanceUID"]


def test_only_a_study_that_nothing_contradicts_joins(site):
    mrn, other, cancelled = site.ordered(), site.ordered(), site.ordered()
    accented, japanese = site.ordered("Müller^Ada"), site.ordered("山田^太郎")
    site.accept(order(cancelled, "CA", at="0810"), message("ADT^A08", pid(twin := number())))
    site.accept(order(twin, "NW").replace("Example^Ada", "Example^Eve"))
    cases = [
        (study(mrn, IssuerOfPatientID="GENERAL"), mrn),
        (study(mrn, PatientName="", PatientBirthDate=""), mrn),
        (study(mrn, PatientName="Ada Example"), mrn),
        (study(accented, PatientName="MUELLER^ADA^B^DR"), accented),
        (study(japanese, PatientName="Yamada^Tarou=山田^太郎"), japanese),
        (study(accented, PatientName="MUELLER^ADA", PatientBirthDate=""), "OTHER_NAME"),
        (study(mrn, PatientName="EXAMPLE^ADA B"), mrn),
        (study(accented, PatientName="MILLER^ADA"), "OTHER_NAME"),
        (study(twin, PatientName="Example^Eve"), "OTHER_NAME"),
        (study(other, PatientName="Example^Eve"), "OTHER_NAME"),
        (study(other, PatientName="Sample^Ada"), "OTHER_NAME"),
        (study(other, PatientBirthDate="19700201"), "OTHER_BIRTH_DATE"),
        (study(other, IssuerOfPatientID="NORTH"), "OTHER_ISSUER"),
        (study(other, PatientID=mrn), "OTHER_PATIENT"),
        (study(other, PatientID=""), "NO_PATIENT_ID"),
        (study(other, AccessionNumber=""), "NO_ACCESSION"),
        (study(other, AccessionNumber=number()), "NO_ORDER"),
        (study(cancelled), "CANCELLED_ORDER"),
    ]
    site.send(*[each for each, _ in cases])
    for each, place in cases:
        site.expect(each, place)
    assert [site.one(each, "ORDER#")["orderStatus"] for each in (other, cancelled)] == ["PENDING", "CANCELLED"]


def test_shared_numbers_are_told_apart_or_reviewed(site):
    mrn, twice = site.ordered(), site.ordered()
    site.accept(order(mrn, "NW").replace("GENERAL", "NORTH").replace("^HIS", "^NORTH"))
    for placer, modality in ("2", "CT"), ("3", "MR"):
        request = segment("OBR", f4=f"X{placer}", f18=f"A{twice}", f24=modality)
        site.accept(message("ORM^O01", pid(twice), f"ORC|NW|{placer}{twice}", request))
    bare, north, ct, mr = study(mrn), study(mrn, IssuerOfPatientID="NORTH"), study(twice), study(twice, Modality="MR")
    site.send(bare, north, ct, mr)
    for each, place in (bare, "SEVERAL_ORDERS"), (north, f"{mrn}@NORTH"), (ct, "SEVERAL_ORDERS"), (mr, twice):
        site.expect(each, place)
    assert site.about(mr)["ORDER"][0]["modality"] == "MR"
    assignment = "--assign", ct["StudyInstanceUID"], "--patient", twice, "--order", f"A{twice}"
    assert site.review(*assignment, status=1).count("--order o-") == 3
    site.accept(message("ORM^O01", pid(twice), f"ORC|CA|2{twice}", at="0810"))
    site.expect(ct, twice)


def test_the_uid_finds_an_order_and_an_old_study_of_another_modality_becomes_a_prior(site):
    mrn = number()
    named, old = study(mrn, AccessionNumber=""), study(mrn, Modality="MR", StudyDate="20150301")
    site.accept(order(mrn, "NW") + f"ZDS|{named['StudyInstanceUID']}\r")
    site.send(named, old)
    site.expect(named, mrn)
    site.expect(old, "OTHER_EXAMINATION")
    assignment = "--assign", old["StudyInstanceUID"], "--patient", mrn
    assert "--prior" in site.review(*assignment, status=2)
    site.review(*assignment, "--prior")
    assert "orderId" not in site.about(old)["IMAGES"][0]
    eventually(lambda: site.found(AccessionNumber=f"A{mrn}", StudyInstanceUID=old["StudyInstanceUID"]), [])
    assert len(site.found(PatientID=mrn)) == 2


def test_orders_of_sample_patients_and_of_an_earlier_release(site):
    mrn = site.ordered()
    items, own = site.table.scan(ConsistentRead=True)["Items"], site.one(mrn, "ORDER#")["orderId"]
    for item in items:
        if item["SK"] == "NUMBER" and own in str(item):
            del item["orders"][0]["leadsTo"]
            site.table.put_item(Item=item)
    samples = {item["orderStatus"]: item for item in items if "orderStatus" in item and "revision" not in item}
    cases = [(study(mrn), own, "IN_PROGRESS")]
    for before, after in ("SCHEDULED", "IN_PROGRESS"), ("COMPLETED", "COMPLETED"):
        _, digits, index = samples[before]["orderId"].split("-")
        person = site.profile(f"SYN-{digits}")
        name, born = f"{person['lastName']}^{person['firstName']}", person["dateOfBirth"].replace("-", "")
        images = study(person["mrn"], AccessionNumber=f"ACC{digits}0{index}", PatientName=name, PatientBirthDate=born)
        cases.append((images | {"Modality": samples[before]["modality"]}, samples[before]["orderId"], after))
    site.send(*[case[0] for case in cases])
    for images, order_id, status in cases:
        site.expect(images, images["PatientID"])
        assert values(site.about(images)["ORDER"][0], "orderId orderStatus") == [order_id, status]


def test_a_late_order_merge_or_correction_wakes_its_study(site):
    late, old, survivor, renamed, unchanged = number(), number(), site.ordered(), site.ordered(), site.ordered()
    cases = [
        (study(late), "NO_ORDER", late),
        (study(survivor, PatientID=old), "OTHER_PATIENT", survivor),
        (study(renamed, PatientName="Wed^Ada"), "OTHER_NAME", renamed),
        (waiting := study(unchanged, PatientName="Wed^Ada"), "OTHER_NAME", "OTHER_NAME"),
    ]
    site.send(*[case[0] for case in cases])
    for each, reason, _ in cases:
        site.expect(each, reason)
    before = site.about(waiting)
    site.accept(order(late, "NW"), merge(old, survivor), message("ADT^A08", pid(renamed, "Wed^Ada||19700102")))
    site.accept(message("ADT^A08", pid(unchanged)))
    for each, _, place in cases:
        site.expect(each, place)
    eventually(lambda: site.partition("IMAGING#DUE"), [])
    assert site.about(waiting) == before
    assert "waitingStudies" not in site.profile(survivor)


def test_studies_follow_merges_before_and_after(site):
    old, survivor, unknown = number(), site.ordered(), {"PatientName": "Doe^Jo", "PatientBirthDate": "19000101"}
    site.accept(order(old, "NW").replace("Example^Ada||19700102", "Doe^Jo||19000101"))
    site.send(early := study(old, **unknown))
    site.expect(early, old)
    site.accept(merge(old, survivor))
    later = study(old, **unknown), study(old, PatientID=survivor)
    site.send(early, *later)
    for each in early, *later:
        site.expect(each, survivor)
    eventually(lambda: sorted(item["seriesCount"] for item in site.items(survivor, "IMAGES#")), [1, 1, 2])
    assert site.items(old, "IMAGES#") == []


def test_copies_count_once_and_a_deletion_leaves_nothing(site):
    mrn, copy = site.ordered(), site.service.aws.create_datastore(datastoreName="copy")["datastoreId"]
    own, mixed, waiting = study(mrn), study(mrn), study(number())
    instances = [dose_report(own, *[event("113819") for _ in range(120)]), *series(3, **own)]
    site.send(mixed, waiting)
    site.store(instances[:-1])
    site.store(instances + series(**mixed | {"PatientID": "another"}), copy)

    def counts():
        found = site.about(own)
        return [values(item, "seriesCount instanceCount") for item in found["IMAGES"]], len(found["DOSE"])

    eventually(counts, ([[2, 4]], 120))
    site.expect(mixed, mrn, "DOUBTFUL_SERIES")
    site.expect(waiting, "NO_ORDER")
    (awaited,) = site.about(waiting)["IMAGING_STUDY"][0]["awaited"]
    for each in own, mixed:
        site.delete(each, copy)
    eventually(counts, ([[2, 3]], 120))
    site.expect(mixed, mrn)
    for each in own, waiting:
        site.delete(each)
    eventually(lambda: site.about(own) | site.about(waiting), {})
    assert site.partition(awaited["partition"]) == []


def test_a_person_assigns_undoes_and_dismisses(site):
    mrn, other = site.ordered(), site.ordered()
    stray, fitting, phantom = study(number()), study(mrn), study(number())
    site.send(stray, fitting, phantom)
    for each, place in (stray, "NO_ORDER"), (fitting, mrn), (phantom, "NO_ORDER"):
        site.expect(each, place)
    listed = {row["dicomStudyUid"]: row["studyId"] for row in json.loads(site.review("--json"))["studies"]}
    key = listed[stray["StudyInstanceUID"]]
    assert any(key in line and "No order has" in line for line in site.review().splitlines())
    assert "check both" in site.review("--assign", key, "--patient", other, "--order", f"A{mrn}", status=1)
    assert "no such study" in site.review("--dismiss", "1.2.3", status=1)
    site.review("--assign", key, "--patient", other, "--order", f"P{other}")
    assert "--undo" in site.review("--dismiss", key, status=1)
    site.review("--undo", fitting["StudyInstanceUID"])
    site.review("--dismiss", phantom["StudyInstanceUID"])
    site.send(stray, fitting, phantom)
    for each, places in (stray, [other]), (fitting, ["TAKEN_OFF"]), (phantom, []):
        until(lambda each=each: site.about(each)["IMAGING_STUDY"][0]["seriesCount"] == 2)
        site.expect(each, *places)
    for each in stray, phantom:
        site.review("--undo", each["StudyInstanceUID"])
        site.expect(each, "NO_ORDER")
    assert values(site.one(other, "ORDER#"), "orderStatus dicomStudyUid") == ["IN_PROGRESS", None]


def test_answers_follow_corrections_and_files_stay(site):
    mrn, renumbered = site.ordered(), number()
    own = study(mrn, PatientSex="F", PatientAge="054Y", SpecificCharacterSet="ISO_IR 100", StudyDescription="Schädel")
    site.store([first := series(**own)[0]])
    site.expect(own, mrn)
    site.accept(report(mrn, "F", "Clear", "0900"))
    assert site.patients(first) == {(mrn, "EXAMPLE^ADA", "19700102", "F")}
    assert "OriginalAttributesSequence" not in site.retrieved(first)

    site.accept(message("ADT^A08", pid(mrn, "Łoś^Ada||19700102|F"), at="1000"))
    site.send(own | {"PatientName": "Łoś^Ada", "SpecificCharacterSet": "ISO_IR 192"})
    eventually(lambda: site.one(mrn, "IMAGES#")["seriesCount"], 2)
    assert site.one(mrn, "REPORT#")["dicomStudyUid"] == first.StudyInstanceUID
    site.accept(message("ADT^A08", pid(mrn, "Łoś^Ada||19710304|O"), at="1010"))
    site.accept(message("ADT^A47", pid(renumbered, "Łoś^Ada||19710304|O"), f"MRG|{mrn}^^^GENERAL^MR", at="1020"))
    eventually(lambda: site.patients(first), {(renumbered, "Łoś^Ada", "19710304", "O")})
    assert site.found(PatientID=renumbered, PatientName="łoś*", PatientSex="O") == [first.StudyInstanceUID]
    assert site.found(PatientID=mrn) == site.found(AccessionNumber=f"A{mrn}", PatientName="Example*") == []

    served = site.retrieved(first)
    assert (served.StudyDescription, served.PatientAge, served.PixelData) == ("Schädel", "", first.PixelData)
    (change,) = served.OriginalAttributesSequence
    assert change.ReasonForTheAttributeModification == "COERCE"
    assert {each.keyword: each.value for each in change.ModifiedAttributesSequence[0]} == {
        name: first.get(name, "") for name in "PatientName PatientID IssuerOfPatientID PatientBirthDate PatientSex PatientAge".split()
    }
    site.store([first])  # A repeat is compared with the stored file.


def test_a_moved_study_is_found_only_under_its_new_patient(site):
    wrong, right = site.ordered(), site.ordered("Other^Bob")
    own = study(wrong, OtherPatientNames="Maiden^Ada")
    site.store([first := series(**own)[0]])
    site.expect(own, wrong)
    site.review("--undo", uid := first.StudyInstanceUID)
    site.review("--assign", uid, "--patient", right, "--order", f"A{right}", "--force")
    eventually(lambda: site.patients(first), {(right, "Other^Bob", "19700102", "F")})
    assert [site.found(PatientID=each) + site.found(AccessionNumber=f"A{each}") for each in (wrong, right)] == [[], [uid, uid]]
    assert not site.retrieved(first).OtherPatientNames
    site.service.web.delete_study(uid)
    index = site.table.meta.client.get_paginator("scan").paginate(TableName=f"{site.folder.name}-images", ConsistentRead=True)
    assert [item for item in index.search("Items") if item["PK"].startswith("studies/") and uid in item["SK"]] == []


def test_an_unknown_patient_is_found_under_the_survivor_with_or_without_an_order(site):
    old, survivor, unknown = number(), number(), {"PatientName": "Doe^Jo", "PatientBirthDate": "19000101"}
    site.accept(order(old, "NW").replace("Example^Ada||19700102", "Doe^Jo||19000101"))
    ordered, urgent = study(old, **unknown), study(old, AccessionNumber="", **unknown)
    site.send(ordered, urgent)
    site.expect(ordered, old)
    site.expect(urgent, "NO_ACCESSION")
    site.accept(merge(old, survivor))
    eventually(lambda: set(site.found(PatientID=survivor)), {each["StudyInstanceUID"] for each in (ordered, urgent)})
    assert site.found(PatientID=old) == []
    known = {"PatientID": survivor, "PatientName": "Example^Ada", "PatientBirthDate": "19700102"}
    site.send(ordered | known, urgent | known)
    eventually(lambda: len(site.service.web.search_for_series(search_filters={"PatientID": survivor})), 4)
    assert site.one(survivor, "IMAGES#")["seriesCount"] == 2
    site.expect(urgent, "NO_ACCESSION")


def test_a_doubtful_series_waits_by_itself_and_a_person_accepts_it(site):
    mrn, web = site.ordered(), site.service.web
    own = study(mrn)
    uid, (stray,) = own["StudyInstanceUID"], series(**own | {"PatientName": "Other^Bob"})
    site.send(own)
    site.store([stray, dose_report(own | {"PatientName": "Other^Bob"}, event("113819"))])

    def counts():
        found = site.about(own)
        offered = web.search_for_series(search_filters={"PatientID": mrn}), web.retrieve_study_metadata(uid)
        return [*map(len, offered), sum(each["seriesCount"] for each in found["IMAGES"]), len(found["DOSE"])]

    assert counts()[:2] == [1, 1]
    eventually(lambda: [each["seriesCount"] for each in site.about(own)["STUDY_REVIEW"]], [2])
    assert counts() == [1, 1, 1, 0]
    (entry,) = [row for row in json.loads(site.review("--json"))["studies"] if row["dicomStudyUid"] == uid]
    assert "another name" in entry["explanation"] and stray.SeriesInstanceUID in entry["seriesUids"]
    (opened,) = web.search_for_instances(uid, stray.SeriesInstanceUID)
    assert opened["00100010"]["Value"][0]["Alphabetic"] == site.retrieved(stray).PatientName == "Other^Bob"
    assert "Example, Ada" in site.review("--accept", entry["studyId"])
    eventually(counts, [3, 3, 3, 1])
    assert site.retrieved(stray).PatientName == "Example^Ada"
    site.review("--undo", entry["studyId"])
    eventually(counts, [1, 1, 1, 0])
    web.delete_study(uid)
    eventually(lambda: site.about(own), {})


def test_rejections_and_deletions_reach_the_chart_as_no_loss(site):
    mrn = site.ordered()
    first, second, third = series(3, **(own := study(mrn)))
    site.store([first, second, third])

    def shown():
        return [(each["instanceCount"], each.get("lostSeries")) for each in site.about(own)["IMAGES"]]

    eventually(shown, [(3, None)])
    site.store([rejection(first), first])
    site.service.web.delete_instance(own["StudyInstanceUID"], second.SeriesInstanceUID, second.SOPInstanceUID)
    eventually(shown, [(1, None)])
    site.accept(report(mrn, "F", "Clear", "0900"))
    site.store([rejection(third)])
    eventually(lambda: site.about(own), {})
    assert site.one(mrn, "REPORT#")["reportNotice"].startswith("Images rejected.")


def test_a_series_goes_on_under_the_survivor_and_an_update_is_matched_again(site):
    old, survivor, other = site.ordered(), number(), site.ordered()
    first, second, third = series(3, **(own := study(old)))
    site.store([first])
    site.accept(merge(old, survivor))
    eventually(lambda: site.found(PatientID=survivor), [own["StudyInstanceUID"]])
    second.PatientID, third.PatientID = survivor, other
    assert [stow(site.service.url, [each]).status_code for each in (second, third)] == [200, 409]

    def update(version, **patient):
        change = {"Patient": {"DICOM": patient}, "Study": {"DICOM": {"AccessionNumber": f"A{patient['PatientID']}"}}}
        site.service.aws.update_image_set_metadata(
            datastoreId=DEFAULT_DATASTORE,
            imageSetId=site.image_sets(own)[0],
            latestVersionId=version,
            updateImageSetMetadataUpdates={"DICOMUpdates": {"updatableAttributes": json.dumps(change)}},
        )

    update("1", PatientID=old, PatientSex="M")
    assert site.retrieved(first).PatientID == survivor
    update("2", PatientID=other)
    site.expect(own, other)
    eventually(lambda: site.patients(second), {(other, "EXAMPLE^ADA", "19700102", "F")})


def test_a_doubtful_assignment_needs_force_and_ends_with_a_quick_correction(site):
    mrn, other = site.ordered(), site.ordered("Other^Bob")
    own = study(mrn)
    uid, corrected = own["StudyInstanceUID"], series(**own)
    site.send(own | {"AccessionNumber": "mistyped"})
    site.expect(own, "NO_ORDER")
    assignment = "--assign", uid, "--patient", other, "--order", f"A{other}"
    assert "another name. Add --force" in site.review(*assignment, status=1)
    assert "Other, Bob" in site.review(*assignment, "--force")
    assert site.one(other, "IMAGES#")["accessionNumber"] == f"A{other}"
    assert str(site.one(other, "ORDER#")).count(uid) == 1, "a residency rule would miss a second copy"
    site.service.web.delete_study(uid)
    site.store(corrected)
    site.expect(own, mrn)


@pytest.fixture(scope="module")
def board(site):
    (site.folder / "logins.yaml").touch(0o600)
    (site.folder / "logins.yaml").write_text(LOGINS)
    words = "board", "--listen=127.0.0.1:0", "--json", "--logins=logins.yaml", f"--imaging={site.second.url}"
    with started(site.folder, site.environment, *words, "--viewer=https://viewer.example/{study}") as process:
        yield json.loads(process.stdout.readline())["url"]


def test_a_preview_needs_a_desk_login_and_a_series_of_the_chart(site, board):
    def login(name, password):
        return {"Cookie": ask(board, "/login", {"name": name, "password": password})[1]["set-cookie"].split(";")[0]}

    mrn, desk, wall = site.ordered(), login("anna", "a long password"), login("hall", "another long one")
    site.send(study(mrn))
    (item,) = until(lambda: site.items(mrn, "IMAGES#"))
    wanted = {"id": item["patientId"], "study": item["SK"], "series": item["series"][0]["uid"]}
    assert {ask(board, path, wanted, **who)[0] for path in ("/preview", "/review") for who in ({}, wall)} == {403}
    assert {ask(board, "/preview", wanted | {name: "1"}, **desk)[0] for name in ("id", "series")} == {404}
    until(lambda: wanted["series"] in ask(board, "/changes", {}, **desk)[2])
    assert "series" not in ask(board, "/changes", {}, **wall)[2]


def test_both_cards_show_a_scan_for_two_orders(site, board):
    mrn = site.ordered()
    site.accept(second_order(mrn))
    (instance,) = series(**study(mrn, **group(mrn)))
    site.store([instance])
    cookie = ask(board, "/login", {"name": "anna", "password": "a long password"})[1]["set-cookie"].split(";")[0]
    eventually(lambda: ask(board, "/changes", {}, Cookie=cookie)[2].count(f'"uid":"{instance.SeriesInstanceUID}"'), 2)
    assert [each["orderStatus"] for each in site.items(mrn, "ORDER#")] == ["IN_PROGRESS"] * 2


def test_the_board_shows_series_previews_and_the_review_list(site, board):
    mrn = site.ordered()
    own, s3 = study(mrn), site.service.s3
    with chromium() as page:

        def find_card():
            page.expect("#pulse", "Live")
            page.press(f"/{mrn}")

        page.open(board)
        page.expect("#login button", "Log in")
        page.press(f"anna{TAB}a long password{ENTER}")
        find_card()
        page.expect("#PENDING .name", "Example, Ada")
        site.store(series(3, SeriesDescription="<b>Axial</b>", **own) + series(SeriesDescription="Scout", **own))
        site.send(study(mrn, PatientName="<i>Stray</i>^Bo"))
        page.expect("#IN_PROGRESS .series", "CT · <b>Axial</b>× 3", "CT · Scout× 1")
        page.expect(".card .preview.loaded", "")
        pixels = "document.querySelector('.preview').getContext('2d').getImageData(0, 0, 16, 16).data"
        assert page.run(f"return new Set({pixels}).size") > 10
        page.press(ENTER + ENTER)
        page.expect(".event .preview.loaded", "", "")
        links = [f"https://viewer.example/{own['StudyInstanceUID']}", f"{site.second.url}/studies/{own['StudyInstanceUID']}/series"]
        assert page.run("return [...document.querySelectorAll('.links a')].map((link) => link.href)") == links * 2
        assert len(requests.get(links[1]).json()) == 2
        page.press(ESCAPE)
        page.run("document.getElementById('doubted').click()")
        stray = f"The order's patient has another name.The scanner says: <i>Stray</i>, Bo · {mrn}"
        until(lambda: any(row.startswith(stray) for row in page.texts("#doubts li")))
        for each in site.image_sets(own):
            for file in s3.list_objects_v2(Bucket="ris-images", Prefix=f"instances/{DEFAULT_DATASTORE}/{each}/")["Contents"]:
                at = {"Bucket": "ris-images", "Key": file["Key"]}
                s3.copy_object(**at, CopySource=at, StorageClass="DEEP_ARCHIVE")
        for note in "The images are archived.", "The imaging service does not answer.":
            page.send("/refresh")
            find_card()
            page.expect(".card .absent", note)
            site.second.process.terminate()
            site.second.process.wait()
        assert page.errors() == []

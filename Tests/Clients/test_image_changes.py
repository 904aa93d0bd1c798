"""Rejection notes, corrected instances, and the versions and copies of image sets."""

import concurrent.futures
import copy
import json

import pydicom
import pytest
import requests
from dicomweb_client import DICOMwebClient
from pydicom.uid import generate_uid

import dicom_sender
import one_node
from document_service import refusal
from health_imaging import Datastore
from imaging_service import causes, imaging, rejection, series, serving, stow, uids
from waiting import eventually

cluster = one_node.shared

MISSING, INVALID, CONFLICT = "ResourceNotFoundException", "ValidationException", "ConflictException"
UNCOMPRESSED = (("application/dicom", pydicom.uid.ExplicitVRLittleEndian),)


class Archive(Datastore):
    def __init__(self, service):
        super().__init__(service.aws, service.s3)
        self.service, self.url = service, f"{service.url}/datastore/{self.id}"
        self.web = DICOMwebClient(self.url)

    def send(self, *instances):
        """The causes of the refusals."""
        return causes(stow(self.url, instances))

    def shown(self):
        return {each["00080018"]["Value"][0] for each in self.web.search_for_instances()}

    def fetch(self, instance):
        return self.web.retrieve_instance(*uids(instance), UNCOMPRESSED)

    def instances(self, image_set, **version):
        (part,) = self.metadata(image_set, **version)["Study"]["Series"].values()
        return part["Instances"]

    def files(self):
        return self.s3.list_objects_v2(Bucket="ris-images", Prefix=f"instances/{self.id}")["KeyCount"]

    def rows(self):
        """Those of studies, instances and copies."""
        pages = self.service.table.get_paginator("scan").paginate(TableName=self.service.index, ConsistentRead=True)
        kinds = tuple(f"{kind}/{self.id}" for kind in ("study", "studies", "uid", "copies"))
        return [row for row in pages.search("Items") if row["PK"]["S"].startswith(kinds)]


@pytest.fixture(scope="module")
def service(session, environment, tmp_path_factory):
    folder = tmp_path_factory.mktemp("changes")
    with serving(folder, environment) as service:
        service.table = session.client("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"])
        service.folder, service.index = folder, f"{folder.name}-images"
        yield service


@pytest.fixture
def store(service):
    return Archive(service)


def changed(instance, **attributes):
    made = copy.deepcopy(instance)
    made.update(attributes)
    return made


def names(*instances):
    return {instance.SOPInstanceUID for instance in instances}


def of_series(instance, **part):
    return {"Study": {"Series": {instance.SeriesInstanceUID: part}}}


def of_instance(instance, **part):
    return of_series(instance, Instances={instance.SOPInstanceUID: part})


def test_a_rejected_instance_is_hidden_whenever_it_comes(store):
    kept, late, *wrong = series(30, side=2)
    image_set = store.add([kept, *wrong])
    note = rejection(late, *wrong)
    assert store.send(note, late, wrong[0], note) == []
    assert store.shown() == set(store.instances(image_set)) == names(kept)
    assert set(store.instances(image_set, versionId="1")) == names(kept)
    assert store.web.retrieve_study(kept.StudyInstanceUID) == [kept]
    assert [each["DICOMTags"]["DICOMNumberOfStudyRelatedInstances"] for each in store.search()] == [1]
    assert requests.get("{}/studies/{}/series/{}/instances/{}".format(store.url, *uids(wrong[0]))).status_code == 404
    assert store.files() == 31
    store.web.delete_series(*uids(note)[:2])
    assert store.send(late) == [] and store.shown() == names(kept, late)


def test_notes_come_by_c_store_and_import_too(service, store):
    first, second = series(2)
    note = rejection(first, code="113001")
    contexts = [(note.SOPClassUID, pydicom.uid.ExplicitVRLittleEndian)]
    assert dicom_sender.sent(service.dicom, note, contexts=contexts) == dicom_sender.sent(service.dicom, first) == 0
    assert service.web.search_for_instances(first.StudyInstanceUID) == []
    store.upload({"in/a": first, "in/b": rejection(first, second, code="113039"), "in/c": second})
    assert len(store.output(store.start())[1]) == 3 and store.shown() == set()
    store.delete_datastore()
    eventually(lambda: (store.rows(), store.files()), ([], 0))


def test_one_uid_never_belongs_to_two_studies(store):
    first, second = series(2)
    moved = [changed(one, PatientID="P2", StudyInstanceUID="1.2", SeriesInstanceUID="1.3") for one in (first, second)]
    store.add([first, second])
    assert ["stored in another study" in cause for cause in store.send(*moved)] == [True, True]
    assert store.send(rejection(first, code="113038"), moved[0]) == [] and len(store.send(moved[1])) == 1
    store.web.delete_instance(*uids(second))
    assert store.send(moved[1]) == [] and len(store.send(second)) == 1
    assert [each["00100020"]["Value"] for each in store.web.search_for_studies()] == [["P2"]]


def test_of_two_senders_of_one_uid_only_one_succeeds(store):
    sent = series(12, side=2)
    twins = [changed(one, PatientID="P2", StudyInstanceUID="1.2", SeriesInstanceUID="1.3") for one in sent]
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        refused = list(pool.map(store.send, [one for pair in zip(sent, twins) for one in pair]))
    assert sum(map(len, refused)) == len(store.web.search_for_instances()) == len(store.shown()) == 12


def test_earlier_images_get_their_claims_and_rejections(service, store, environment):
    first, wrong = series(2)
    note = rejection(wrong, code="113000")
    store.add([first, wrong, note])
    # An earlier release stored a note like any instance. This one gets its title only after it is listed.
    (row,) = [each for each in store.rows() if note.SOPInstanceUID in each["record"]["S"]]
    title = {"0040A043": rejection(wrong).to_json_dict()["0040A043"]}
    row["record"]["S"] = json.dumps(json.loads(row["record"]["S"]) | {"edits": json.dumps(title)})
    service.table.put_item(TableName=service.index, Item=row)
    keys = [{"PK": {"S": "upgrades"}, "SK": {"S": "claims"}}]
    keys += [{"PK": row["PK"], "SK": row["SK"]} for row in store.rows() if row["SK"]["S"] == "claim"]
    for key in keys:
        service.table.delete_item(TableName=service.index, Key=key)
    with imaging(service.folder, environment, service.documents):
        eventually(lambda: '"isDone":true' in str(service.table.get_item(TableName=service.index, Key=keys[0])), True)
    assert store.shown() == names(first)
    assert len(store.send(changed(first, StudyInstanceUID="1.2"))) == 1


def test_a_correction_replaces_its_instance_and_keeps_a_version(store):
    (first,) = series(StudyDescription="Left knee", SeriesDescription="Left")
    image_set = store.add([first])
    corrected = changed(first, StudyDescription="Right knee", SeriesDescription="Right")
    corrected.private_block(0x11, "MADE UP", create=True).add_new(1, "LO", "added")
    assert store.send(corrected, corrected) == [] and store.fetch(first) == corrected
    assert len(store.web.search_for_series(search_filters={"SeriesDescription": "Right"})) == 1
    eventually(lambda: len(store.web.search_for_studies(search_filters={"StudyDescription": "Right knee"})), 1)
    assert store.metadata(image_set, versionId="1")["Study"]["DICOM"]["StudyDescription"] == "Left knee"
    refused = store.send(changed(first, PixelData=bytes(512)), changed(first, PatientID="P2"))
    assert "other pixels" in refused[0] and "another patient" in refused[1] and store.files() == 2
    assert store.update(image_set, revert="1")["latestVersionId"] == "3" and store.fetch(first) == first


def test_a_deleted_instance_leaves_all_versions_and_may_come_again(store):
    first, second = series(2)
    image_set = store.add([first, second, changed(first, ImageComments="later")])
    store.web.delete_instance(*uids(first))
    assert store.shown() == set(store.instances(image_set, versionId="1")) == names(second)
    store.add([first])
    eventually(store.files, 2)
    assert store.fetch(first) == first
    for instance in first, second:
        store.web.delete_instance(*uids(instance))
    eventually(lambda: (store.rows(), store.files()), ([], 0))


def test_an_update_shows_in_every_answer_and_changes_no_file(store):
    first, second, third = series(3, StudyDescription="Chest", ImageComments="old", SpecificCharacterSet="ISO_IR 100")
    image_set = store.add([first, second])
    own = {"DICOM": {"WindowCenter": ["40", "50.5"], "00110010": "MADE UP", "00111001": 7}}
    own["DICOMVRs"] = {"00110010": "LO", "00111001": "US"}
    patient = {"Patient": {"DICOM": {"PatientName": "Łoś^Ż", "PatientID": "P9"}}}
    removed = of_instance(second)
    removed["Study"]["DICOM"] = {"StudyDescription": "Chest"}
    assert store.update(image_set, patient | of_instance(first, **own), removed)["latestVersionId"] == "2"
    file = store.fetch(first)
    for found in file, pydicom.Dataset.from_json(store.web.retrieve_instance_metadata(*uids(first)), lambda url: b""):
        assert (found.PatientName, found.WindowCenter, found[0x111001].value) == ("Łoś^Ż", [40, 50.5], 7)
        assert "StudyDescription" not in found and "Test" not in str(found)
    assert file.PixelData == first.PixelData and store.files() == 2
    assert [len(store.web.search_for_studies(search_filters={"PatientID": one})) for one in ("P1", "P9")] == [0, 1]
    assert [(each["version"], each["DICOMTags"]["DICOMPatientName"]) for each in store.search()] == [(2, "Łoś^Ż")]
    assert store.metadata(image_set, versionId="1")["Patient"]["DICOM"]["PatientID"] == "P1"
    (frame,) = store.instances(image_set, versionId="1")[second.SOPInstanceUID]["ImageFrames"]
    assert store.frame(image_set, frame["ID"])["imageFrameBlob"].read()
    assert store.send(third) == [] and store.fetch(third).PatientID == "P9"
    store.update(image_set, revert="1", force=True)
    assert store.shown() == names(first, second) and store.fetch(first) == first
    pages = store.aws.get_paginator("list_image_set_versions").paginate(
        datastoreId=store.id, imageSetId=image_set, PaginationConfig={"PageSize": 2}
    )
    versions = pages.search("imageSetPropertiesList[].[versionId, ImageSetWorkflowStatus, overrides.forced]")
    assert list(versions) == [["3", "UPDATED", True], ["2", "UPDATED", None], ["1", "CREATED", None]]
    store.delete_image_set(imageSetId=image_set)
    eventually(lambda: (store.rows(), store.files()), ([], 0))


def test_an_update_that_would_be_wrong_changes_nothing(store):
    (first,) = series()
    image_set = store.add([first])
    store.add(series(StudyInstanceUID=first.StudyInstanceUID))
    patient = {"Patient": {"DICOM": {"PatientID": "P2"}}}
    for update in (
        {"Patient": {"DICOM": {"PatientBirthDate": "1970-01-02"}}},
        {"Patient": {"DICOM": {"StudyDescription": "a"}}},
        {"Study": {"DICOM": {"StudyInstanceUID": "1.2"}}},
        {"Study": {"DICOM": {"ProcedureCodeSequence": [{}]}}},
        {"Study": {"Series": {"1.2": {"DICOM": {"Modality": "MR"}}}}},
        {"Patients": {"DICOM": {}}},
        of_instance(first, DICOM={"Rows": 8}),
        of_instance(first, DICOM={"00111001": "a"}),
        of_instance(changed(first, SOPInstanceUID="1.2"), DICOM={"ImageComments": "a"}),
    ):
        assert refusal(store.update, image_set=image_set, updatable=update, force=True) == INVALID
    assert refusal(store.update, image_set=image_set, removable=of_instance(first)) == INVALID
    assert refusal(store.update, image_set=image_set, revert="2") == MISSING
    assert refusal(store.update, image_set=image_set, updatable=patient) == CONFLICT
    stale = {"latestVersionId": "2", "includeStudyImageSets": True}
    assert refusal(store.update, image_set=image_set, updatable=patient, **stale) == CONFLICT
    store.update(image_set, patient, includeStudyImageSets=True)
    assert [(each["version"], each["DICOMTags"]["DICOMPatientId"]) for each in store.search()] == [(2, "P2")] * 2


def test_copies_split_and_merge_a_series(store):
    kept, moved = series(2, ICCProfile=bytes(2000))
    source = store.add([kept, moved])
    part = store.copy(source, of_instance(moved))
    assert set(store.instances(part)) == names(moved) and len(store.web.search_for_series()) == 1
    assert requests.get(store.instances(part)[moved.SOPInstanceUID]["DICOM"]["ICCProfile"]["BulkDataURI"]).ok
    new = changed(moved, PatientID="P2", StudyInstanceUID=generate_uid(), SeriesInstanceUID=generate_uid())
    update = {"Patient": {"DICOM": {"PatientID": "P2"}}} | of_series(moved, DICOM={"SeriesInstanceUID": uids(new)[1]})
    update["Study"]["DICOM"] = {"StudyInstanceUID": new.StudyInstanceUID}
    store.update(part, update, force=True)
    found = store.search(filters=[{"operator": "EQUAL", "values": [{"DICOMPatientId": "P2"}]}])
    assert [(each["imageSetId"], each["isPrimary"]) for each in found] == [(part, False)]
    assert refusal(store.copy, source=part, promoteToPrimary=True) == CONFLICT
    store.update(source, removable=of_instance(moved))
    promoted = store.copy(part, promoteToPrimary=True)
    assert store.fetch(new) == new and store.get_image_set(imageSetId=promoted)["isPrimary"]
    store.delete_image_set(imageSetId=promoted)
    assert refusal(store.copy, source=part, into=source) == CONFLICT
    assert store.copy(part, into=source, force=True) == source and store.fetch(moved) == moved
    assert store.send(rejection(moved)) == [] and store.shown() == names(kept)
    assert refusal(store.metadata, image_set=part) == MISSING
    store.web.delete_study(kept.StudyInstanceUID)
    eventually(lambda: (store.rows(), store.files()), ([], 0))

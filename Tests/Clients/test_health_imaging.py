"""HealthImaging's datastores and image sets, through boto3 and the AWS CLI."""

import base64
import datetime
import gzip
import json
import pathlib
import random
import subprocess
import sys
import zlib

import numpy
import openjpeg
import pydicom
import pytest
import requests

import one_node
from document_service import refusal
from health_imaging import Datastore
from imaging_service import DEFAULT_DATASTORE, series, serving

cluster = one_node.shared

MISSING, INVALID, CONFLICT = "ResourceNotFoundException", "ValidationException", "ConflictException"
MOMENT = "DICOMStudyDateAndTime"


@pytest.fixture(scope="module")
def service(environment, tmp_path_factory):
    with serving(tmp_path_factory.mktemp("health"), environment) as service:
        yield service


@pytest.fixture
def store(service):
    return Datastore(service.aws, service.s3)


def test_a_token_makes_one_datastore(service):
    create = service.aws.create_datastore
    (made,) = {create(datastoreName="trial", clientToken="once")["datastoreId"] for _ in range(2)}
    assert refusal(create, datastoreName="other", clientToken="once") == CONFLICT
    pages = service.aws.get_paginator("list_datastores").paginate(PaginationConfig={"PageSize": 1})
    listed = list(pages.search("datastoreSummaries[].datastoreId"))
    assert (listed[0], listed[-1], listed.count(made)) == (DEFAULT_DATASTORE, made, 1)
    properties = service.aws.get_datastore(datastoreId=made)["datastoreProperties"]
    assert (properties["datastoreName"], properties["datastoreStatus"]) == ("trial", "ACTIVE")


def test_a_datastore_is_deleted_after_its_image_sets(store):
    image_set = store.add(series(2))
    assert store.get_image_set(imageSetId=image_set, versionId="1")["imageSetState"] == "ACTIVE"
    assert refusal(store.get_image_set, imageSetId=image_set, versionId="2") == MISSING
    assert refusal(store.aws.get_image_set, datastoreId=DEFAULT_DATASTORE, imageSetId=image_set) == MISSING
    assert refusal(store.delete_datastore) == CONFLICT
    for status in ("DELETING", "DELETED"):
        assert store.delete_image_set(imageSetId=image_set)["imageSetWorkflowStatus"] == status
    assert store.get_image_set(imageSetId=image_set)["imageSetState"] == "DELETED"
    assert (store.search(), refusal(store.metadata, image_set=image_set)) == ([], MISSING)
    store.delete_datastore()
    assert store.id in str(store.aws.list_datastores(datastoreStatus="DELETED"))
    assert store.id not in str(store.aws.list_datastores())
    assert refusal(store.search) == refusal(store.start) == MISSING
    assert refusal(store.aws.delete_datastore, datastoreId=DEFAULT_DATASTORE) == CONFLICT


def test_a_datastore_keeps_its_tags_and_its_key(service):
    aws, asked = service.aws, {"kmsKeyArn": "arn:aws:kms:us-east-1:000000000000:alias/a", "clientToken": "tagged"}
    tags = {"a": "1", "b/c": "2", "d": "3"}
    made = aws.create_datastore(tags=tags, **asked)["datastoreId"]
    properties = aws.get_datastore(datastoreId=made)["datastoreProperties"]
    assert properties["kmsKeyArn"] == asked["kmsKeyArn"]
    arn = properties["datastoreArn"]
    aws.tag_resource(resourceArn=arn, tags={"e": ""})
    aws.untag_resource(resourceArn=arn, tagKeys=["b/c", "d"])
    assert aws.create_datastore(tags=tags, **asked)["datastoreId"] == made
    assert refusal(aws.create_datastore, **asked) == CONFLICT
    assert refusal(aws.tag_resource, resourceArn=arn, tags={f"{n}": "" for n in range(49)}) == INVALID
    assert refusal(aws.tag_resource, resourceArn=f"{arn}/imageset/{made}", tags=tags) == INVALID
    assert aws.list_tags_for_resource(resourceArn=arn)["tags"] == {"a": "1", "e": ""}


def test_what_has_no_effect_is_refused(store):
    for more in ({"lambdaAuthorizerArn": "a"}, {"losslessStorageFormat": "JPEG_2000_LOSSLESS"}):
        assert refusal(store.aws.create_datastore, **more) == INVALID
    for more in ({"maxResults": 51}, {"nextToken": "abc"}):
        assert refusal(store.search_image_sets, **more) == INVALID
    for operator, *values in (
        ("EQUAL", {"DICOMPatientId": "a"}, {"DICOMPatientId": "b"}),
        ("EQUAL", {MOMENT: {"DICOMStudyDate": "2024-01-15"}}),
        ("BETWEEN", {"DICOMPatientId": "a"}, {"DICOMPatientId": "b"}),
        ("BETWEEN", {"createdAt": 2}, {"createdAt": 1}),
        ("BETWEEN", {"createdAt": 1}, {"updatedAt": 2}),
    ):
        assert refusal(store.search, filters=[{"operator": operator, "values": values}]) == INVALID


def test_metadata_has_keywords_and_levels(store):
    code = pydicom.Dataset()
    code.CodeValue = "121320"
    more = {"PixelSpacing": ["0.50", "1"], "WindowCenter": "40", "DerivationCodeSequence": [code], "KVP": None}
    (sent,) = series(PatientName="Yamada^Tarou=山田^太郎", PatientWeight="70.5", SeriesNumber=3, **more)
    for tag, vr, value in ((0x90010, "LO", "MAKER"), (0x91001, "OB", b"ab"), (0x91002, "SS", [-1, 2])):
        sent.add_new(tag, vr, value)
    for group in (0x6000, 0x6002):
        sent.add_new((group, 0x10), "US", group)
    metadata = store.metadata(image_set := store.add([sent]))
    assert [metadata[name] for name in ("SchemaVersion", "DatastoreID", "ImageSetID")] == ["1.1", store.id, image_set]
    assert metadata["Patient"]["DICOM"] == {"PatientID": "P1", "PatientName": "Yamada^Tarou=山田^太郎"}
    assert metadata["Study"]["DICOM"]["PatientWeight"] == "70.5"
    shown = metadata["Study"]["Series"][sent.SeriesInstanceUID]
    assert shown["DICOM"] == {"Modality": "CT", "SeriesNumber": "3", "SeriesInstanceUID": sent.SeriesInstanceUID}
    instance = shown["Instances"][sent.SOPInstanceUID]
    expected = more | {"WindowCenter": ["40"], "DerivationCodeSequence": [{"CodeValue": "121320"}], "Rows": 16}
    expected |= {"00091001": base64.b64encode(b"ab").decode(), "00091002": [-1, 2], "60020010": 0x6002}
    assert {name: instance["DICOM"][name] for name in expected} == expected
    assert not {"PatientID", "PixelData"} & set(instance["DICOM"])
    assert list(instance["DICOMVRs"].values()) == ["LO", "OB", "SS", "US", "US"]


def test_no_instance_gets_the_attributes_of_another(store):
    chance, sent = random.Random(1), series(12)
    names = ["SeriesDescription", "InstitutionName", "Occupation", "ImageComments"]
    for instance in sent:
        instance.update({name: chance.choice("ab") for name in chance.sample(names, chance.randint(0, 4))})
        instance.ICCProfile, instance.TextValue = chance.randbytes(2_000), chance.randbytes(8_000).hex()
    study = store.metadata(store.add(sent))["Study"]
    (shown,) = study["Series"].values()
    for instance in sent:
        merged = study["DICOM"] | shown["DICOM"] | shown["Instances"][instance.SOPInstanceUID]["DICOM"]
        assert all(merged.get(name) == instance.get(name) for name in [*names, "TextValue"])
        assert instance.ICCProfile in requests.get(merged["ICCProfile"]["BulkDataURI"], timeout=60).content


def test_frames_decode_to_their_pixels(store):
    sent, packed = series(2)
    pixels = numpy.random.default_rng(1).integers(-1024, 3072, (11, 16, 24), "int16")
    sent.set_pixel_data(pixels, "MONOCHROME2", 16)
    packed.compress(pydicom.uid.RLELossless)
    image_set = store.add([sent, packed])
    instances = store.metadata(image_set)["Study"]["Series"][sent.SeriesInstanceUID]["Instances"]
    for frame, expected in zip(instances[sent.SOPInstanceUID]["ImageFrames"], pixels, strict=True):
        answer = store.frame(image_set, frame["ID"])
        data = answer["imageFrameBlob"].read()
        assert (answer["contentType"], frame["FrameSizeInBytes"]) == ("image/jph", len(data))
        assert numpy.array_equal(openjpeg.decode(data), expected)
        checksum = {"Width": 24, "Height": 16, "Checksum": zlib.crc32(expected)}
        assert frame["PixelDataChecksumFromBaseToFullResolution"] == [checksum]
        assert (frame["MinPixelValue"], frame["MaxPixelValue"]) == (expected.min(), expected.max())
    only = instances[packed.SOPInstanceUID]["ImageFrames"][0]["ID"]
    assert store.frame(image_set, only)["contentType"] == "image/dicom-rle"
    for other in (only[:-1] + "0", only[:-1] + "2", "z" * 32):
        assert refusal(store.frame, image_set=image_set, frame=other) == MISSING


def searchable(instance, summary):
    tags = {"PatientId": "PatientID", "StudyId": "StudyID"}
    tags |= {name: name for name in ("AccessionNumber", "StudyInstanceUID", "SeriesInstanceUID")}
    values = {f"DICOM{name}": instance.get(keyword) for name, keyword in tags.items()}
    assert values == {name: summary["DICOMTags"].get(name, "") for name in values}
    values[MOMENT] = (instance.StudyDate.ljust(8, "0"), instance.StudyTime.ljust(6, "0"))
    return values | {name: summary[name] for name in ("createdAt", "updatedAt", "isPrimary")}


def random_filter(chance, sets):
    """A filter, and the ids that pass it."""
    first, second = chance.choices(list(sets.values()), k=2)
    name = chance.choice([*first, MOMENT, MOMENT])
    values = sorted([first[name], second[name]]) if name in (MOMENT, "createdAt", "updatedAt") else [first[name]]
    if name == "isPrimary":
        values = [chance.random() < 0.5]
    if name.endswith("At"):  # Some releases of botocore send whole seconds.
        values = [value.replace(microsecond=0) + datetime.timedelta(seconds=n) for n, value in enumerate(values)]
    passing = {key for key, known in sets.items() if values[0] <= known[name] <= values[-1]}
    if name == MOMENT:
        values = [{"DICOMStudyDate": date, "DICOMStudyTime": time} for date, time in values]
    return {"operator": ["EQUAL", "BETWEEN"][len(values) - 1], "values": [{name: v} for v in values]}, passing


def test_searches_agree_with_a_model(store):
    chance, sent = random.Random(2), []
    choices = {"PatientID": "ABC", "AccessionNumber": ["", "1", "2"], "StudyID": "xy"}
    choices |= {"StudyDate": ["", *(f"2024011{day}" for day in range(5))], "StudyTime": ["", "08", "0830", "235959.5"]}
    for number in range(16):
        study = {name: chance.choice(values) for name, values in choices.items()}
        for _ in range(1 + number % 2):
            sent += series(chance.randint(1, 2), StudyInstanceUID=f"1.2.{number}", **study)
    store.add(chance.sample(sent, len(sent)))
    by_uid = {instance.SeriesInstanceUID: instance for instance in sent}
    sets = {s["imageSetId"]: searchable(by_uid[s["DICOMTags"]["DICOMSeriesInstanceUID"]], s) for s in store.search()}
    assert len(sets) == 24
    for _ in range(40):
        filters = [random_filter(chance, sets) for _ in range(chance.randint(0, 2))]
        field, order = chance.choice([MOMENT, MOMENT, "createdAt", "updatedAt"]), chance.choice(["ASC", "DESC"])
        criteria = {"sort": {"sortField": field, "sortOrder": order}}
        criteria |= {"filters": [asked for asked, _ in filters]} if filters else {}
        keys = set(sets).intersection(*(passing for _, passing in filters))
        expected = sorted(((sets[key][field], key) for key in keys), reverse=order == "DESC")
        found = store.search(chance.randint(3, 12), **criteria)
        assert [summary["imageSetId"] for summary in found] == [key for _, key in expected], criteria


def test_the_cli_reads_metadata(service, store, environment, tmp_path):
    image_set = store.add(series())
    variables = {"AWS_ENDPOINT_URL_MEDICAL_IMAGING": service.url, "AWS_DISABLE_HOST_PREFIX_INJECTION": "true"}
    command = [pathlib.Path(sys.executable).parent / "aws", "medical-imaging", "get-image-set-metadata"]
    command += ["--datastore-id", store.id, "--image-set-id", image_set, tmp_path / "set.gz"]
    subprocess.run(command, env=environment | variables, check=True, timeout=120)
    assert json.loads(gzip.decompress((tmp_path / "set.gz").read_bytes())) == store.metadata(image_set)

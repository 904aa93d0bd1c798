"""HealthImaging's import jobs."""

import contextlib
import json

import pytest
import requests

import document_service
import one_node
from document_service import new_bucket, refusal
from health_imaging import Datastore
from imaging_service import file_of, imaging, series
from waiting import until

cluster = one_node.shared


@pytest.fixture(scope="module")
def documents(environment, tmp_path_factory):
    with document_service.serving(tmp_path_factory.mktemp("documents"), environment) as service:
        yield service


@pytest.fixture(scope="module")
def service(environment, documents, tmp_path_factory):
    with imaging(tmp_path_factory.mktemp("imports"), environment, documents, instanceMiBMax=1) as service:
        yield service


@pytest.fixture
def store(service):
    return Datastore(service.aws, service.s3)


@pytest.fixture
def failing(cluster):
    url = f"http://{cluster['regions'][0]['coordinators'][0]['admin']}/errors"

    @contextlib.contextmanager
    def during(error, **rule):
        added = requests.post(url, json={"error": error} | rule)
        assert added.ok, added.text
        try:
            yield
        finally:
            requests.post(f"{url}/heal", json={"id": added.json()["id"]})

    return during


def waits(store, job, progress):
    until(lambda: store.job(job)["message"], accepts=lambda message: progress in message and "waits" in message)


def test_bad_files_are_refused_and_the_others_kept(store):
    first, second, third = series(3)
    good = {"in/a": first, "in/again": first, 'in/deep/ü +%"&.dcm': second}
    (stranger,) = series(StudyInstanceUID=first.StudyInstanceUID, PatientID="P2")
    bad = {"in/cut": file_of(third)[:-100], "in/empty": b"", "in/large": bytes(2 << 20), "in/stranger": stranger}
    store.upload(good | bad | {"in/deep/": b"", "inner/a": third})
    store.upload({"in/cold": third}, StorageClass="DEEP_ARCHIVE")
    summary, imported, failed = store.output(job := store.start())
    assert (imported, set(failed)) == (list(good), {*bad, "in/cold"})
    for key, cause in {"in/large": "larger than 1 MiB", "in/cold": "archived", "in/stranger": "patient"}.items():
        assert cause in failed[key]["message"]
    (made,) = summary["imageSetsSummary"]
    assert (made["imageSetId"], made["numberOfMatchedSOPInstances"]) == (store.search()[0]["imageSetId"], 2)
    assert store.job(job)["jobStatus"] == "COMPLETED"
    assert store.job(job)["message"] == "Imported 3 of 8 files. 5 failed: see FAILURE/failure.ndjson."


def test_an_image_without_pixels_gets_a_warning(store):
    whole, header = series(2)
    del header.PixelData
    store.upload({"in/header": header, "in/whole": whole})
    summary, _, _ = store.output(job := store.start())
    assert store.job(job)["message"] == "Imported 2 of 2 files. 1 got a warning: see WARNING/warning.ndjson."
    key = summary["warningsOutputS3Uri"].split("/", 3)[3] + "warning.ndjson"
    line = json.load(store.s3.get_object(Bucket=store.bucket, Key=key)["Body"])
    assert line["inputFile"] == "in/header"
    assert "no pixel data" in line["importResponse"]["warnings"][0]["message"]


def test_a_token_starts_one_job(store):
    first, again, second = (store.start(clientToken=token) for token in "aab")
    assert first == again
    assert refusal(store.start, clientToken="a", jobName="other") == "ConflictException"
    assert all("no files" in store.ended(job)["message"] for job in (first, second))
    pages = store.aws.get_paginator("list_dicom_import_jobs").paginate
    failed = pages(datastoreId=store.id, jobStatus="FAILED", PaginationConfig={"PageSize": 1})
    assert list(failed.search("jobSummaries[].jobId")) == [second, first]
    assert store.list_dicom_import_jobs(jobStatus="COMPLETED")["jobSummaries"] == []


def test_wrong_folders_are_refused_at_the_start(store):
    for uri in ("s3://ris-images/instances/", "s3://no-such-bucket/", f"s3://{store.bucket}/../ris-images/", "in"):
        assert refusal(store.start, inputS3Uri=uri) == refusal(store.start, outputS3Uri=uri) == "ValidationException"


def test_a_job_fails_without_its_datastore_or_its_output(store, failing):
    other, output = Datastore(store.aws, store.s3), new_bucket(store.s3)
    store.upload({"in/a": series()[0]})
    with failing("InternalError", table=store.bucket, operation="GetObject"):
        jobs = store.start(), other.start(inputS3Uri=f"s3://{store.bucket}/in/", outputS3Uri=f"s3://{output}")
        store.delete_datastore()
        store.s3.delete_bucket(Bucket=output)
    for owner, job, cause in zip((store, other), jobs, ("datastore was deleted", "NoSuchBucket"), strict=True):
        assert owner.ended(job)["jobStatus"] == "FAILED"
        assert cause in owner.job(job)["message"]


def test_each_file_is_reported_once_after_outages_and_a_kill(client, environment, documents, failing, tmp_path):
    files = {f"in/{number:02}": instance for number, instance in enumerate(series(30))}
    with imaging(tmp_path, environment, documents) as first:
        store = Datastore(first.aws, first.s3)
        store.upload(files | {"in/01-text": b"no image"})
        with failing("InternalError", table=store.bucket, keyPrefix="in/03"):
            waits(store, job := store.start(), "Imported 3 of 31")
            first.process.kill()
    document_service.age_leases(client, f"{tmp_path.name}-images")
    with (
        failing("error-after", table=f"{tmp_path.name}-images", operation="TransactWriteItems", share=0.2, calls=4),
        imaging(tmp_path, environment, documents) as second,
        imaging(tmp_path, environment, documents),
    ):
        store.aws = second.aws
        summary, imported, failed = store.output(job)
        assert (imported, list(failed), summary["numberOfGeneratedImageSets"]) == (list(files), ["in/01-text"], 1)
        assert store.search()[0]["DICOMTags"]["DICOMNumberOfStudyRelatedInstances"] == 30

"""HealthLake's datastores, imports and exports, through boto3 and the AWS CLI."""

import gzip
import json
import os
import subprocess
import sys

import pytest

import one_node
from document_service import age_leases, refusal
from fhir_service import DEFAULT_DATASTORE, bundle, entry, fhir, key, serving
from health_lake import QUICK, Datastore, lake_client, ndjson
from waiting import until

cluster = one_node.shared

INVALID, MISSING, CONFLICT = "ValidationException", "ResourceNotFoundException", "ConflictException"
R4 = {"DatastoreTypeVersion": "R4"}


@pytest.fixture(scope="module")
def server(tmp_path_factory, cluster, environment):
    with serving(tmp_path_factory.mktemp("lake"), cluster, environment) as started:
        yield started


@pytest.fixture(scope="module")
def aws(server):
    return lake_client(server.url)


@pytest.fixture
def store(aws, server):
    return Datastore(aws, server.documents.s3)


def patient(name, family="Müller"):
    return {"resourceType": "Patient", "id": name, "name": [{"family": family}]}


def contents(resources):
    return sorted(({name: value for name, value in each.items() if name != "meta"} for each in resources), key=key)


def counts(job):
    names = ["ResourcesImported", "ResourcesWithCustomerError", "ScannedFiles", "FilesReadWithCustomerError"]
    return job["JobStatus"], *(job["JobProgressReport"][f"TotalNumberOf{name}"] for name in names)


def test_a_datastore_is_made_once_and_takes_tags(aws):
    asked = R4 | {"ClientToken": "a", "NlpConfiguration": {"Status": "ENABLED"}, "Tags": [{"Key": "a", "Value": "1"}]}
    made = aws.create_fhir_datastore(**asked)
    at, arn = {"DatastoreId": made["DatastoreId"]}, {"ResourceARN": made["DatastoreArn"]}
    aws.get_waiter("fhir_datastore_active").wait(**at)
    assert aws.describe_fhir_datastore(**at)["DatastoreProperties"]["NlpConfiguration"] == {"Status": "ENABLED"}
    aws.tag_resource(**arn, Tags=[{"Key": "b", "Value": ""}, {"Key": "c", "Value": "3"}])
    aws.untag_resource(**arn, TagKeys=["c"])
    assert aws.list_tags_for_resource(**arn)["Tags"] == [*asked["Tags"], {"Key": "b", "Value": ""}]
    assert aws.create_fhir_datastore(**asked)["DatastoreId"] == made["DatastoreId"]
    assert refusal(aws.create_fhir_datastore, **asked, DatastoreName="other") == CONFLICT


def test_lists_have_filters_and_pages(aws, server, environment):
    made = [aws.create_fhir_datastore(**R4, DatastoreName="Süd 1")["DatastoreId"] for _ in range(3)]
    first = aws.list_fhir_datastores(Filter={"DatastoreName": "Süd 1"}, MaxResults=2)
    last = aws.list_fhir_datastores(Filter={"DatastoreName": "Süd 1"}, NextToken=first["NextToken"])
    assert [each["DatastoreId"] for page in (first, last) for each in page["DatastorePropertiesList"]] == made
    assert "NextToken" not in last
    assert aws.list_fhir_datastores(Filter={"CreatedBefore": 1})["DatastorePropertiesList"] == []
    command = [sys.executable, "-m", "awscli", "--endpoint-url", server.url, "healthlake", "list-fhir-datastores"]
    listed = json.loads(subprocess.check_output(command, env=environment))["DatastorePropertiesList"]
    assert listed[0]["DatastoreEndpoint"] == f"{server.url}/datastore/{DEFAULT_DATASTORE}/r4/"


def test_wrong_requests_are_refused(aws, store):
    assert refusal(aws.delete_fhir_datastore, DatastoreId=DEFAULT_DATASTORE) == CONFLICT
    assert refusal(aws.describe_fhir_datastore, DatastoreId="none") == MISSING
    assert refusal(store.describe, kind="import", job="none") == MISSING
    assert refusal(aws.create_fhir_datastore, **R4, PreloadDataConfig={"PreloadDataType": "SYNTHEA"}) == INVALID
    assert refusal(store.start, kind="import", ValidationLevel="minimal") == INVALID
    for uri in ("s3://ris-fhir/commits", "s3://missing/a", f"s3://{store.bucket}/../a", "folder"):
        assert refusal(store.start, kind="import", source=uri) == INVALID
        assert refusal(store.start, kind="export", target=uri) == INVALID
    job = store.start("import")
    until(lambda: store.describe("import", job)["JobStatus"] == "FAILED")
    assert "no files" in store.describe("import", job)["Message"]


def test_a_deleted_datastore_is_erased(aws, store):
    def objects():
        return store.s3.list_objects_v2(Bucket="ris-fhir")["KeyCount"]

    before = objects()
    store.rest.put(patient("a", os.urandom(50_000).hex()))
    assert objects() == before + 1
    aws.delete_fhir_datastore(DatastoreId=store.id)
    aws.get_waiter("fhir_datastore_deleted").wait(DatastoreId=store.id, **QUICK)
    assert (objects(), store.rest.send("GET", "Patient/a").status_code) == (before, 404)
    assert store.id not in str(aws.list_fhir_datastores())
    assert refusal(store.start, kind="export") == MISSING


def test_ordinary_files_are_imported_and_an_export_comes_back_equal(aws, store):
    people = [patient(f"p{number}") for number in range(9)]
    kept = store.rest.put(bundle([entry("GET", "Patient")]) | {"id": "kept"})
    store.rest.call("DELETE", key(store.rest.put(patient("gone"))))
    files = {
        "a.ndjson": ndjson([patient("p0", "Earlier"), people[0], people[0], people[1]]).strip(),
        "b ü+.ndjson": ndjson(people[2:4], "\r\n\r\n").encode("utf-8-sig"),
        "c/wide.ndjson": ndjson(people[4:6], "\r\n").encode("utf-16"),
        "d.ndjson.gz": gzip.compress(ndjson(people[6:7]).encode()),
        "e.json": json.dumps(people[7], indent=2),
        "over two ranges": " " * (2**20 - 10) + ndjson(people[8:]),
        "empty": "",
        "folder/": "",
    }
    store.upload(files)
    within = {"target": f"s3://{store.bucket}/in/reports", "ClientToken": "once"}
    imported, export = store.start("import", **within), store.run("export")
    assert store.start("import", **within) == imported
    assert counts(store.describe("import", imported)) == ("COMPLETED", 11, 0, 7, 0)
    assert store.rest.get("Patient/p0")["meta"]["versionId"] == "2"
    assert contents(store.output(export)) == contents([*people, kept])
    assert aws.list_fhir_export_jobs(DatastoreId=store.id)["ExportJobPropertiesList"] == [export]
    assert aws.list_fhir_import_jobs(DatastoreId=store.id, JobStatus="FAILED")["ImportJobPropertiesList"] == []

    copy = Datastore(aws, store.s3)
    for _ in range(2):
        copy.start("import", source=export["OutputDataConfig"]["S3Configuration"]["S3Uri"])
    copied = copy.output(copy.run("export"))
    assert contents(copied) == contents(store.output(export))
    assert {each["meta"]["versionId"] for each in copied} == {"1"}


def test_an_imported_subset_replaces_no_whole_resource(store):
    whole = store.rest.put(patient("a") | {"active": True})
    store.upload({"a.ndjson": ndjson([store.rest.get("Patient/a?_elements=active")])})
    assert (counts(store.run("import"))[0], store.rest.get("Patient/a")) == ("COMPLETED_WITH_ERRORS", whole)


def test_an_export_has_one_state(store):
    def write(state):
        pair = [{"resourceType": kind, "id": "a", "identifier": [{"value": state}]} for kind in ("Device", "Specimen")]
        store.rest.call("POST", "", bundle(entry("PUT", key(each), each) for each in pair))

    write("first")
    job = store.start("export")
    until(lambda: write(os.urandom(8).hex()) or "EndTime" in store.describe("export", job))
    device, specimen = store.output(store.finish("export", job))
    assert device["identifier"] == specimen["identifier"]


def test_each_bad_line_and_file_is_reported(store):
    bad = [patient("a") | {"gender": "secret"}, patient("no id"), bundle([entry("PUT", "Patient/t", patient("t"))]), 1]
    files = {
        "a": ndjson([*bad, patient("a")]) + '{"name":[\n' + ndjson([patient("b"), patient("c")]),
        "cut.gz": gzip.compress(ndjson([patient("d")]).encode())[:12],
        "cut.json": json.dumps(patient("outer") | {"contained": [patient("inner")]}, indent=2)[:-1],
        "latin": ndjson([patient("e")]).encode("latin-1"),
    }
    store.upload(files)
    store.s3.put_object(Bucket=store.bucket, Key="in/old", Body=b"{}", StorageClass="DEEP_ARCHIVE")
    job = store.run("import")
    assert counts(job) == ("COMPLETED_WITH_ERRORS", 3, 6, 5, 4)
    assert contents(store.rest.search("Patient")) == [patient(name) for name in "abc"]
    assert [line["lineId"] for line in store.output(job, "SUCCESS/")] == [5, 7, 8]
    failures = store.output(job, "FAILURE/")
    assert [line.get("lineId") for line in failures] == [1, 2, 3, 4, 6, None, 1, None, None, None]
    assert failures[0]["UpdateResourceResponse"]["jsonBlob"]["issue"][0]["expression"] == ["Patient.gender"]
    assert "secret" not in str(failures) and "not UTF-8 (line 1)" in str(failures)
    assert store.output(job, "manifest.json")[0]["numberOfResourcesWithCustomerError"] == 6


def test_conditional_references_are_resolved_in_any_order_or_reported(store):
    def ward(name, within):
        link = {"reference": f"Location?identifier=urn:wards|{within}"}
        return {"resourceType": "Location", "id": name, "identifier": [{"system": "urn:wards", "value": name[0]}], "partOf": link}

    def state():
        return {each["id"]: (each["partOf"]["reference"], each["meta"]["versionId"]) for each in store.rest.search("Location")}

    store.upload({"a": ndjson([ward("a", "b")]), "b": ndjson([ward("b", "a")])})
    assert counts(store.run("import")) == ("COMPLETED", 2, 0, 2, 0)
    linked = {"a": ("Location/b", "2"), "b": ("Location/a", "2")}
    assert state() == linked

    store.upload({"c": ndjson([ward("c1", "a"), ward("c2", "none"), ward("d", "c")])})
    for _ in range(2):
        job = store.run("import")
        assert counts(job) == ("COMPLETED_WITH_ERRORS", 5, 2, 3, 0)
        failures = [(line["lineId"], line["UpdateResourceResponse"]["statusCode"]) for line in store.output(job, "FAILURE/")]
        assert failures == [(2, 400), (3, 412)]
        assert state().items() > (linked | {"c1": ("Location/a", "1")}).items()
    assert store.rest.call("PATCH", "Location/c2", {"name": "x"})["partOf"] == ward("c2", "none")["partOf"]


def test_one_file_is_imported_without_reserved_ids(store):
    store.id = DEFAULT_DATASTORE
    store.upload({"a": ndjson([patient("ris-1"), patient("own")]), "ab": ndjson([patient("other")])})
    assert counts(store.run("import", source=f"s3://{store.bucket}/in/a")) == ("COMPLETED_WITH_ERRORS", 1, 1, 1, 0)


def test_a_second_server_ends_the_import_of_a_killed_one(tmp_path, client, cluster, environment, server):
    # Each new state of the same patient takes a commit, so a repeated commit would show as a version.
    lines = [each for number in range(40) for each in (patient("a", f"n{number}"), {"resourceType": "Device"})]
    with fhir(tmp_path, cluster, environment, server.documents) as first:
        store = Datastore(lake_client(first.url), server.documents.s3)
        store.upload({"a.gz": gzip.compress(ndjson(lines).encode())})
        job = store.start("import")
        until(lambda: counts(store.describe("import", job))[1] > 0)
        first.process.kill()
    age_leases(client, f"{tmp_path.name}-fhir")
    with fhir(tmp_path, cluster, environment, server.documents) as second:
        store.aws = lake_client(second.url)
        done = store.finish("import", job)
        assert counts(done) == ("COMPLETED", 80, 0, 1, 0)
        assert [line["lineId"] for line in store.output(done, "SUCCESS/")] == list(range(1, 81))
        assert len(second.entries(f"datastore/{store.id}/r4/_history")) == 80

"""The part of `gantry patient erase` for FHIR, run by itself so that the tests can come between its steps."""

import base64
import json
import os
import pathlib
import subprocess
import threading

import boto3
import pytest

import document_service
import stand_ins
from bulk_export import Export
from cached_board import DEPARTMENT
from clusters import BINARY
from conftest import running
from fhir_service import bundle, entry, fhir, key, postgres_of
from on_disk import files_with
from postgres import psql
from test_fhir_department import Shown, allergy, note
from test_hl7_hazards import relay
from test_imaging_orders import number
from waiting import QUICKLY, eventually, until

long = pytest.mark.long
GONE, OLD, KEPT = "Patient/ris-1", "Patient/ris-0", "Patient/ris-10"


def unpacked(packed):
    return subprocess.run(["zstd", "-d"], input=packed, capture_output=True, check=True).stdout.decode()


def binary(name, size=10):
    return {"resourceType": "Binary", "id": name, "contentType": "text/plain", "data": base64.b64encode(os.urandom(size)).decode()}


def filed(patient, *binaries):
    return note(patient, "") | {"content": [{"attachment": {"url": key(each)}} for each in binaries]}


class Erasing(Shown):
    def serve(self, **settings):
        return fhir(self.folder, self.cluster, self.environment, self.documents, **self.settings | settings)

    def run_part(self, *words, request=None, **settings):
        own = json.loads((self.folder / "fhir.yaml").read_text()) | {"endpoint": self.environment["AWS_ENDPOINT_URL"]}
        (self.folder / "part.yaml").write_text(json.dumps(own | settings))
        command = [pathlib.Path(BINARY).with_name("gantry-radiology"), *words, "--documents", "settings.yaml", "--fhir", "part.yaml"]
        return subprocess.run(command, input=json.dumps(request), cwd=self.folder, env=self.environment, capture_output=True, text=True)

    def attempt(self, step="fhir", **settings):
        request = {"step": step, "table": self.table.name, "patient": "1", "charts": ["0", "1"]}
        return self.run_part("erase", request=request | {"files": [], "studies": [], "otherStudies": []}, **settings)

    def erase_part(self, step="fhir"):
        done = self.attempt(step)
        assert done.returncode == 0, done.stderr
        outcome = json.loads(done.stdout)
        return {each["what"]: each["count"] for each in outcome["erased"]}, [each["what"] for each in outcome["remains"]]

    def findings(self, *words):
        done = self.run_part("check", "--wait", "0", *words)
        store = json.loads(done.stdout)[-1]
        assert "failure" not in store, store
        return [each["detail"] for each in store["findings"]]

    def delete_charts(self):
        for item in self.partition("PATIENT#0") + self.partition("PATIENT#1"):
            self.table.delete_item(Key={"PK": item["PK"], "SK": item["SK"]})

    def objects(self):
        return [each["Key"] for each in self.documents.s3.list_objects_v2(Bucket="ris-fhir").get("Contents", [])]

    def log_text(self):
        rows = self.client.get_paginator("scan").paginate(TableName=f"{self.folder.name}-fhir", ConsistentRead=True)
        packed = [item["attachment"]["B"] for item in rows.search("Items") if "attachment" in item]
        packed += [self.documents.s3.get_object(Bucket="ris-fhir", Key=name)["Body"].read() for name in self.objects()]
        return unpacked(b"".join(packed))

    def assert_no_trace(self):
        traces = [self.name, 'ris-1"', 'ris-0"']
        assert [line for line in self.log_text().splitlines() if any(trace in line for trace in traces)] == []
        tables = pathlib.Path(self.cluster["regions"][0]["postgres"]["dataDir"], "base")
        assert files_with(tables, self.name, self.name.lower()) == []
        assert self.findings() == []


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(DEPARTMENT + "postgres: {}", tmp_path_factory)


@pytest.fixture
def site(cluster, session: boto3.Session, environment, tmp_path_factory):
    """Has the patient 1, into whom 0 was merged, and the patient 10."""
    tables = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"])
    table = tables.create_table(
        TableName=number(),
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in ["PK", "SK"]],
        StreamSpecification={"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"},
    )
    table.wait_until_exists(WaiterConfig=QUICKLY)
    site = Erasing(table, environment, tmp_path_factory.mktemp("erasure"))
    site.cluster, site.name, site.settings = cluster, f"Zeb{number()}", {"orders": table.name}
    site.client = session.client("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"])
    site.write("0", lastName=site.name, mergedInto="1")
    site.write("1", lastName=site.name, mrn="M1", absorbed=[{"patientId": "0"}])
    site.write("10", lastName="Other")
    with document_service.serving(site.folder, environment, keepDeletedSeconds=900) as site.documents:
        yield site


def test_a_patient_goes_from_log_and_index_and_the_others_stay(site):
    named = {"reference": GONE, "display": site.name}
    site.write("1", "REPORT#1", reportStatus="FINAL", findingsText="Pneumothorax.", radiologistId=site.name)
    site.write("1", "ORDER#1", placerNumber="moved")
    with site.serve() as server:
        until(lambda: server.search("Condition"))
        site.write("10", "ORDER#1", placerNumber="moved", movedFrom="1")
        site.erase("1", "ORDER#1")
        (moved,) = until(lambda: server.search(f"ServiceRequest?patient={KEPT}"))
        server.call("DELETE", key(server.post(allergy(GONE, site.name))))
        own, both, foreign = binary("own"), binary("both"), binary("foreign", 60_000)
        members = [{"entity": named}, {"entity": {"reference": KEPT}}]
        group = {"resourceType": "Group", "id": "g", "type": "person", "actual": True, "member": members}
        theirs = allergy(KEPT, id="theirs", asserter=named)
        namesake = {"resourceType": "Patient", "id": "n", "identifier": server.get(GONE)["identifier"]}
        stored = [own, both, foreign, group, theirs, namesake, allergy(OLD, site.name, id="a")]
        stored += [filed(GONE, own, both) | {"id": "d"}, filed(KEPT, both, foreign) | {"id": "e"}]
        server.call("POST", "", bundle(entry("PUT", key(each), each) for each in stored))
        eventually(lambda: len(server.search("DocumentReference?_id=d,e&_tag:missing=false")), 2)
        eventually(lambda: site.erase_part("plan")[0]["resources"], 10)

        _, remains = site.erase_part("plan")
        assert len(remains) == 3 and server.get(GONE)
        export = Export(server, "Patient/$export", [GONE])
        assert GONE in export.keys()
        site.delete_charts()
        erased, left = site.erase_part()
        assert erased["resources"] == 10 and set(remains) <= set(left) and site.erase_part() == ({}, [])
        site.assert_no_trace()
        assert server.send("GET", export.path).status_code == 404 and site.name not in str(Export(server).lines())
        chunks = [path for path in files_with(site.folder / "tiers", "") if path.stat().st_size > 50_000]
        assert len(chunks) == len(site.objects()) == 1

        history = server.entries("_history")
        kept = {KEPT, key(moved), "DocumentReference/e", *map(key, [both, foreign, group, theirs, namesake])}
        assert {key(each["resource"]) for each in history} == kept
        assert server.get("Group/g")["member"] == members[1:] and server.get(key(moved)) == moved
        for path in [GONE, f"{GONE}/_history", f"{GONE}/_history/1", f"{key(moved)}/_history/1", key(own)]:
            assert server.send("GET", path).status_code == 404
        assert server.search(f"Patient?family={site.name}") == server.search(f"AllergyIntolerance?patient={GONE}") == []
        assert server.put(own)["meta"]["versionId"] == "1"
        server.call("POST", "$reindex")
        assert server.entries("_history")[1:] == history


def test_provenance_goes_with_its_targets_and_references_by_identifier_are_listed(site):
    def origin(name, *targets):
        made = {"resourceType": "Provenance", "id": name, "recorded": "2020-01-01T00:00:00Z", "agent": [{"who": {"display": "x"}}]}
        return made | {"target": [{"reference": f"AllergyIntolerance/{each}"} for each in targets]}

    with site.serve() as server:
        until(lambda: server.search("Patient?identifier=M1"))
        stored = [allergy(GONE, id="a"), allergy(KEPT, id="b"), origin("own", "a"), origin("both", "a", "b")]
        stored += [allergy(GONE, id=value) | {"patient": {"identifier": {"value": value}}} for value in ["M1", "M10"]]
        server.call("POST", "", bundle(entry("PUT", key(each), each) for each in stored))
        site.delete_charts()
        left = site.erase_part()[1]
        assert [each["id"] for each in server.search("Provenance")] == ["both"]
        assert sorted(each["id"] for each in server.search("AllergyIntolerance")) == ["M1", "M10", "b"]
        assert all(any(end in each for each in left) for end in ["other targets too: 1.", "only by an identifier: 1."])


@long
def test_the_job_of_the_erase_operation_outlasts_its_server_and_leaves_no_trace(site):
    site.delete_charts()
    own = {"resourceType": "Patient", "id": "own", "name": [{"family": site.name}]}
    with site.serve() as server:
        server.call("POST", "", bundle(entry("PUT", key(each), each) for each in [own, binary("large", 60_000)]))
        server.call("DELETE", key(own))
        job = server.call("POST", f"{key(own)}/$erase")["jobId"]
        server.process.kill()
    with site.serve() as server:
        eventually(lambda: server.get(f"$erase/{job}")["status"], "COMPLETED")
        assert [server.send("GET", path).status_code for path in [key(own), "Binary/large"]] == [404, 200]
    site.assert_no_trace()


@long
@pytest.mark.parametrize("step", ["Query", "TransactWriteItems"])
def test_a_server_that_has_read_the_chart_does_not_bring_it_back(site, step):
    read, held, freed = (threading.Event() for _ in range(3))

    def delay(operation, request):
        early = relay(site, operation, request) if '"PATIENT#1"' in json.dumps(request) else None
        if early:
            read.set()
        if operation == step and read.is_set():
            held.set()
            freed.wait(120)
        return early or relay(site, operation, request)

    with stand_ins.serving(delay) as url, site.serve(endpoint=url) as slow:
        assert held.wait(120)
        site.delete_charts()
        site.erase_part()
        freed.set()
        site.write("10", lastName="Last")
        until(lambda: slow.search("Patient?family=Last"))
    site.assert_no_trace()


@long
@pytest.mark.parametrize("writes", [0, 1, 2, 3])
def test_an_interrupted_erasure_is_finished_without_a_server(site, writes):
    with site.serve() as server:
        until(lambda: server.search(f"Patient?family={site.name}"))
        large = [binary("large", 60_000), allergy(GONE, site.name, id="a")]
        server.call("POST", "", bundle(entry("PUT", key(each), each) for each in large))
    (name,) = site.objects()
    site.documents.s3.copy_object(Bucket="ris-fhir", Key=name[:-4] + "lost", CopySource=f"ris-fhir/{name}")
    schema = psql(postgres_of(site.cluster), "SELECT max(nspname) FROM pg_namespace WHERE oid = (SELECT max(oid) FROM pg_namespace WHERE nspname ~ '^fhir')").strip()
    psql(postgres_of(site.cluster), f"CREATE SCHEMA fhir1_{schema[6:]} CREATE TABLE versions (body text)")
    psql(postgres_of(site.cluster), f"INSERT INTO fhir1_{schema[6:]}.versions SELECT body FROM {schema}.versions")
    site.delete_charts()
    done = []

    def fail(operation, request):
        if operation == "TransactWriteItems" and len(done) == writes:
            return 400, {}, b'{"__type": "AccessDeniedException"}'
        done.extend([operation] * (operation == "TransactWriteItems"))
        return relay(site, operation, request)

    with stand_ins.serving(fail) as url:
        assert site.attempt(endpoint=url).returncode != 0
    assert writes == 0 or site.findings() == ["the erasure of a patient is unfinished"]
    site.erase_part()
    site.assert_no_trace()
    with site.serve() as server:
        assert server.send("GET", "Binary/large").content == base64.b64decode(large[0]["data"])


@long
def test_an_order_that_came_while_no_server_ran_goes_with_its_history(site):
    site.write("10", "ORDER#1", placerNumber=site.name)
    with site.serve() as server:
        until(lambda: server.search("ServiceRequest"))
    site.erase("10", "ORDER#1")
    site.write("1", "ORDER#1", placerNumber=site.name, movedFrom="10")
    log = site.log_text()
    site.erase_part("plan")
    assert site.log_text() == log
    site.erase_part("files")
    site.delete_charts()
    site.erase_part()
    site.assert_no_trace()


@long
@pytest.mark.parametrize("repairs", [True, False])
def test_a_repair_or_a_start_moves_what_was_left_with_a_retired_patient(site, repairs):
    site.write("2", lastName="Double")
    with site.serve() as server:
        until(lambda: server.search("Patient?family=Double"))
        left = server.post(allergy("Patient/ris-2"))
    site.write("2", lastName="Double", mergedInto="10")
    site.write("10", lastName="Other", absorbed=[{"patientId": "2"}])
    commits = []

    def fail(operation, request):
        commits.extend([operation] * (operation == "TransactWriteItems"))
        return (400, {}, b'{"__type": "AccessDeniedException"}') if len(commits) > 1 else relay(site, operation, request)

    with stand_ins.serving(fail) as url:
        site.run_part("check", "--wait", "0", "--repair", endpoint=url)
    assert site.findings() == ["a client's resource has not followed its merge"]
    assert not repairs or site.findings("--repair") == site.findings() == []
    with site.serve() as server:
        eventually(lambda: server.get(key(left))["patient"], {"reference": KEPT})

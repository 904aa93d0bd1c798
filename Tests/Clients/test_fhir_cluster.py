"""FHIR as a member of a cluster with users, TLS, an audit, encryption and backups."""

import json
import os
import pathlib
import re
import shutil
import uuid

import botocore.auth
import botocore.awsrequest
import pytest
import requests
from background import started
from botocore.credentials import Credentials
from bulk_export import Export
from clusters import gantry
from fhir_service import DEFAULT_DATASTORE, Server, bundle, entry, key, postgres_of
from guarded_documents import TOPOLOGY, GuardedDocuments
from health_lake import Datastore, ndjson
from on_disk import files_with
from signed_cluster import US, allowing, outcome, read_key
from test_fhir_department import allergy
from waiting import eventually, until

DENIED, VIEWER = "AccessDeniedException", "http://localhost:3000"
READS = ["healthlake:*ReadResource", "healthlake:Search*", "healthlake:Get*"]
STREAM = "StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}"
DEPARTMENT = f"""
tables:
  - TableName: charts
    AttributeDefinitions: [{{AttributeName: PK, AttributeType: S}}, {{AttributeName: SK, AttributeType: S}}]
    KeySchema: [{{AttributeName: PK, KeyType: HASH}}, {{AttributeName: SK, KeyType: RANGE}}]
    PointInTimeRecoverySpecification: {{PointInTimeRecoveryEnabled: true}}
    {STREAM}
postgres: {{}}
fhir: {{orders: charts, corsOrigins: ['{VIEWER}']}}
"""


class GuardedServer(Server):
    def __init__(self, url, **options):
        super().__init__(url)
        self.options = options

    def send(self, method, path, resource=None, **options):
        return super().send(method, path, resource, **self.options | options)


class GuardedFHIR(GuardedDocuments):
    @property
    def region(self):
        return self.description["regions"][0]

    def rest(self, user=None, url=None):
        user, url = user or self.administrator, url or self.region["fhir"]["endpoint"]
        return GuardedServer(url, verify=self.authority, auth=(user.access_key, user.secret_key))

    def aws(self, user=None):
        return self.client(user or self.administrator, "healthlake", self.region["fhir"]["endpoint"])

    def signed(self, url, params=None, service="healthlake"):
        request = botocore.awsrequest.AWSRequest("GET", url, params=params)
        botocore.auth.SigV4Auth(self.administrator, service, US).add_auth(request)
        return dict(request.headers)

    def who(self, value, user):
        entries = [each for each in self.run("audit", "who", value)["entries"] if each["principal"].endswith(user)]
        return [each["operation"] + "!" * (each["decision"] == "refused") for each in entries]


@pytest.fixture(scope="module")
def guarded(tmp_path_factory):
    with GuardedFHIR(tmp_path_factory.mktemp("fhir")) as cluster:
        gantry("encryption", "new-key", str(cluster.folder / "master.key"))
        cluster.up(f"{DEPARTMENT}encryption: {{masterKeyFile: {cluster.folder}/master.key}}", day_seconds=86400)
        until(lambda: serves(cluster.rest()))
        yield cluster


def serves(server):
    try:
        return server.send("GET", "Patient").ok
    except requests.ConnectionError:
        return False


def patient(**members):
    return {"resourceType": "Patient", "id": uuid.uuid4().hex} | members


def observation(subject):
    code = {"coding": [{"system": "http://loinc.org", "code": "8867-4"}]}
    return {"resourceType": "Observation", "status": "final", "code": code, "subject": {"reference": subject}}


def large_patient():
    """Its write lies in the bucket."""
    return patient(name=[{"family": "Lovelace"}], photo=[{"contentType": "image/png", "data": os.urandom(40_000).hex()}])


@pytest.mark.parametrize(
    ("removed", "words"),
    [("documents: .*", "needs 'documents'"), ("postgres: .*", "needs PostgreSQL"), (STREAM, "'StreamSpecification'")],
)
def test_a_wrong_topology_is_refused(tmp_path, removed, words):
    cluster = GuardedFHIR(tmp_path)
    topology = cluster.file("topology.yaml", re.sub(removed, "", TOPOLOGY % 1 + DEPARTMENT))
    done = cluster.attempt("cluster", "up", "--topology", topology, "--port", "0", "--detach")
    assert done.returncode == 1 and words in done.stderr


def test_only_known_callers_and_listed_pages_are_served(guarded):
    rest, wrong = guarded.rest(), Credentials(guarded.administrator.access_key, "wrong")
    stranger = rest.send("GET", "Patient", auth=None)
    assert rest.url.startswith("https://") and stranger.headers["WWW-Authenticate"].startswith("Basic")
    assert (stranger.status_code, stranger.json()["resourceType"]) == (401, "OperationOutcome")
    assert guarded.rest(wrong).send("GET", "Patient").status_code == 403
    assert outcome(guarded.aws(wrong).list_fhir_datastores) == "InvalidSignatureException"
    own, foreign = (rest.send("POST", "Patient", patient(), headers={"Origin": at}) for at in (VIEWER, VIEWER + "1"))
    assert (own.status_code, own.headers["Access-Control-Allow-Origin"], foreign.status_code) == (201, VIEWER, 403)
    unknown = rest.send("POST", "", bundle([]), headers={"X-Amz-Target": "HealthLake.Other"})
    assert unknown.json()["__type"] == "UnknownOperationException"


def test_signatures_cover_searches_and_their_next_links(guarded):
    rest = guarded.rest()
    subject = key(rest.put(patient(name=[{"family": "de Müller"}])))
    rest.call("POST", "", bundle([entry("POST", "Observation", observation(subject))] * 2))
    codes = "http://loinc.org|8867-4,a|b"
    searches = {
        "Observation": {"code": codes, "subject:Patient.family": "de Mü", "_count": "1"},
        f"Observation?code={codes}&subject={subject}&_count=1": None,
        f"{subject}/$everything?_count=1": None,
        f"{subject}/%24everything?_count=1": None,
    }
    for path, params in searches.items():
        page = rest.get(path, params=params, auth=None, headers=guarded.signed(f"{rest.url}/{path}", params))
        (url,) = (link["url"] for link in page["link"] if link["relation"] == "next")
        assert guarded.fetch(url, headers=guarded.signed(url)).json()["entry"] != page["entry"]
        assert guarded.fetch(url + "&_pretty=true", headers=guarded.signed(url)).status_code == 403
    assert guarded.fetch(url, headers=guarded.signed(url, service="s3")).status_code == 403


def test_each_entry_needs_its_own_right(guarded):
    arn = f"arn:aws:healthlake:{US}:000000000000:datastore/fhir/{DEFAULT_DATASTORE}"
    name, user = guarded.holder(allowing([*READS, "healthlake:ProcessBundle", "healthlake:Update*"], Resource=arn))
    rest, new = guarded.rest(user), patient()
    entries = [entry("PUT", key(new), new), entry("DELETE", "Patient/other")]
    assert [rest.send("POST", "", bundle(entries)).status_code, rest.send("GET", key(new)).status_code] == [403, 404]
    answers = rest.call("POST", "", bundle(entries, "batch"))["entry"]
    assert [answer["response"]["status"][:3] for answer in answers] == ["201", "403"]
    for path in "$reindex", f"datastore/{'f' * 32}/r4/Patient":
        assert rest.send("GET", path).status_code == 403
    assert outcome(guarded.aws(user).list_fhir_datastores) == DENIED
    guarded.run("policy", "explain", "healthlake:ReadResource", DEFAULT_DATASTORE, "--user", name, "--expect", "allow")


def test_erase_needs_its_own_right_and_names_the_patient(guarded):
    subject = patient()
    path = key(guarded.rest().post(observation(key(subject))))
    _, deleter = guarded.holder(allowing(["healthlake:DeleteResource"]))
    name, eraser = guarded.holder(allowing(["healthlake:EraseResource"]))
    assert [guarded.rest(user).send("POST", f"{path}/$erase").status_code for user in [deleter, eraser]] == [403, 202]
    assert guarded.who(subject["id"], name) == ["EraseResource"]


def test_one_search_of_the_trail_finds_table_and_fhir(guarded):
    name, user = guarded.holder(allowing([*READS, "healthlake:CreateResource", "dynamodb:PutItem"]))
    rest, subject = guarded.rest(user), "Patient/ris-p-1"
    profile = {"PK": {"S": "PATIENT#p-1"}, "SK": {"S": "PATIENT#PROFILE"}, "lastName": {"S": "Lovelace"}}
    guarded.client(user, "dynamodb").put_item(TableName="charts", Item=profile)
    eventually(lambda: guarded.rest().send("GET", subject).ok)
    made = rest.post(observation(subject))
    for path in key(made), "Observation", "Condition?patient=ris-p-1&_summary=count", f"{subject}/$everything":
        rest.get(path)
    rest.send("DELETE", subject)
    reads = ["ReadResource", "SearchWithGet", "SearchWithGet", "SearchEverything"]
    assert guarded.who("PATIENT#p-1", name) == ["PutItem", "CreateResource", *reads, "DeleteResource!"]
    assert "Lovelace" not in json.dumps(guarded.run("audit", "list"))
    guarded.rest().post(allergy(subject))
    own = guarded.client(read_key(guarded.data / "keys.d/gantry-fhir.credentials"), "dynamodb")
    until(lambda: "Iohexol" in str(own.scan(TableName="charts")["Items"]))


def test_the_trail_names_the_patient_of_a_stored_bundle_or_file(guarded):
    name, user = guarded.holder(allowing([*READS, "healthlake:CreateResource"]))
    rest, subject = guarded.rest(user), "Patient/enclosed"
    rest.post({"resourceType": "Bundle", "type": "collection", "entry": [{"resource": observation(subject)}]})
    rest.post({"resourceType": "Binary", "contentType": "text/plain", "securityContext": {"reference": subject}})
    file = key(rest.post({"resourceType": "Binary", "contentType": "text/plain"}))
    document = {"resourceType": "DocumentReference", "status": "superseded", "content": [{"attachment": {"url": file}}]}
    rest.post(document | {"subject": {"reference": subject}})
    rest.get(file)
    assert guarded.who(subject, name) == ["CreateResource"] * 3 + ["ReadResource"]


def test_each_step_of_an_export_needs_its_right_and_names_its_patients(guarded):
    subject = key(guarded.rest().put(patient()))
    name, user = guarded.holder(allowing(["healthlake:*ExportJobWith*", "healthlake:GetExportedFile"]))
    export = Export(guarded.rest(user), "Patient/$export", [subject])
    assert export.keys() == [subject] and export.manifest()["requiresAccessToken"]
    assert guarded.who(subject, name) == ["StartFHIRExportJobWithPost", "GetExportedFile"]
    searcher = guarded.rest(guarded.holder(allowing("healthlake:Search*"))[1])
    file = export.manifest()["output"][0]["url"].removeprefix(f"{searcher.url}/")
    for method, path in ("GET", "$export"), ("GET", export.path), ("GET", file), ("DELETE", export.path):
        assert [searcher.send(method, path).status_code, searcher.send(method, path, auth=None).status_code] == [403, 401]
    assert guarded.rest(guarded.holder(allowing("healthlake:Get*"))[1]).send("GET", file).status_code == 403


def test_jobs_have_the_rights_of_their_caller(guarded):
    folders = [f"arn:aws:s3:::*/{folder}/*" for folder in ("in", "out")]
    name, user = guarded.holder(
        allowing(["healthlake:*", "s3:ListBucket"]),
        allowing("s3:*Object", Resource=folders),
        allowing("s3:GetObject", Resource="arn:aws:s3:::*/in/closed*", Effect="Deny"),
    )
    store, allowed = Datastore(guarded.aws(user), guarded.s3), patient()
    store.upload({"open.ndjson": ndjson([allowed]), "closed.ndjson": ndjson([patient()])})
    assert outcome(store.start, kind="export", target=f"s3://{store.bucket}/other") == DENIED
    assert store.run("import")["JobStatus"] == "COMPLETED_WITH_ERRORS"
    assert [line["id"] for line in store.output(store.run("export"), "Patient")] == [allowed["id"]]
    assert guarded.who(allowed["id"], name) == ["ImportFHIRResources", "ExportFHIRResources"]


def test_error_rules_know_every_operation(guarded):
    rest, new, add = guarded.rest(), patient(), ("cluster", "errors", "add")
    guarded.run(*add, "error-after", "--operation", "UpdateResource", "--calls", "1")
    answer = rest.send("PUT", key(new), new)
    assert (answer.status_code, answer.json()["resourceType"]) == (500, "OperationOutcome") and rest.get(key(new))
    url, cert = f"https://{guarded.region['fhir']['admin']}/metrics", str(guarded.data / "tls.d/operator.pem")
    routes = re.findall(r'gantry_fhir_requests_total{operation="(\w+)"', guarded.fetch(url, cert=cert).text)
    routes = sorted(set(routes) - {"RestoreFHIRDatastore", "UpdateFHIRDatastore"})
    guarded.run(*add, "ThrottlingException", "--operation", ",".join(routes), "--calls", "1")
    assert [outcome(guarded.aws().list_fhir_datastores) for _ in range(2)] == ["ThrottlingException", "ok"]


def test_a_second_server_follows_a_new_index(guarded, tmp_path):
    variables = guarded.variables(Credentials("unused", "unused"))
    with started(tmp_path, variables, "fhir", "--data", str(guarded.data), "--json") as process:
        second = guarded.rest(url=json.loads(process.stdout.readline())["endpoint"])
        made = second.put(large_patient())
        counts = guarded.run("fhir", "reindex")
        assert counts["indexed"] == counts["total"] > 0
        assert [server.search(f"Patient?_id={made['id']}") for server in (guarded.rest(), second)] == [[made]] * 2
    assert "no such datastore" in guarded.attempt("fhir", "reindex", "--datastore", "f" * 32).stderr


def test_a_password_leaves_the_command_line(guarded, tmp_path):
    url, file = postgres_of(guarded.description).split("?passfile=")
    password = pathlib.Path(file).read_text().strip().split(":")[-1]
    words = ["--documents", guarded.url, "--postgres", url.replace("@", f":{password}@"), "--listen", "127.0.0.1:0"]
    with started(tmp_path, guarded.variables(guarded.administrator), "fhir", *words, "--json") as process:
        assert serves(guarded.rest(url=json.loads(process.stdout.readline())["endpoint"]))
        assert password not in pathlib.Path(f"/proc/{process.pid}/cmdline").read_text()


def test_only_the_index_is_readable_and_a_restore_does_not_need_it(guarded):
    made = [guarded.rest().put(each) for each in (large_patient(), patient(name=[{"family": "Lovelace"}]))]
    for query in "family=Lovelace", "birthdate=Lovelace", "family=Lovelace%00":
        guarded.rest().send("GET", f"Patient?{query}")
    guarded.run("cluster", "down")
    shutil.rmtree(guarded.data / "postgres/data")
    assert not files_with(guarded.data, "ovelace", made[1]["id"])
    for folder in "n1/data", "documents/data":
        shutil.rmtree(guarded.data / folder)
    guarded.run("cluster", "restore")
    until(lambda: serves(guarded.rest()))
    assert [guarded.rest().get(key(each)) for each in made] == made


def test_without_postgres_the_rest_starts(guarded):
    guarded.run("cluster", "down")
    done = guarded.attempt("cluster", "up", "--no-sink", "--port", "0", "--detach")
    assert done.returncode == 0 and "leaves fhir out" in done.stderr
    assert "runs no 'fhir'" in guarded.attempt("fhir", "reindex").stderr

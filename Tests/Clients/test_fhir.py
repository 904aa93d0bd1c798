"""FHIR's interactions and bundles, and the log and the index under them."""

import base64
import concurrent.futures
import contextlib
import gzip
import json
import os
import pathlib
import uuid

import fhirclient.client
import fhirclient.models.patient
import fhirpy
import one_node
import pytest
from clusters import gantry
from fhir_service import bundle, entry, fhir, key, serving
from waiting import until

cluster = one_node.shared


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("store")


@pytest.fixture(scope="module")
def server(folder, cluster, environment):
    with serving(folder, cluster, environment) as started:
        yield started


@pytest.fixture(scope="module")
def second(server, folder, cluster, environment):
    with fhir(folder, cluster, environment, server.documents) as started:
        yield started


@pytest.fixture
def mrn():
    return str(uuid.uuid4())


@pytest.fixture
def command(cluster):
    data = pathlib.Path(cluster["regions"][0]["coordinators"][0]["dataDir"]).parent
    return lambda *words: gantry("cluster", *words, "--data", str(data))


def patient(mrn, **members):
    return {"resourceType": "Patient", "identifier": [{"system": "urn:test", "value": mrn}]} | members


def observation(subject, **members):
    common = {"resourceType": "Observation", "status": "final", "code": {"text": os.urandom(32).hex()}}
    return common | {"subject": {"reference": subject}} | members


def visit(mrn, count):
    """A patient, and observations that come before the entry that they refer to."""
    link = f"urn:uuid:{mrn}"
    return [entry("POST", "Observation", observation(link)) for _ in range(count)] + [
        entry("POST", "Patient", patient(mrn), link)
    ]


def statuses(answer):
    return [int(item["response"]["status"][:3]) for item in answer["entry"]]


def counted(server, mrn):
    return server.get(f"Observation?patient.identifier={mrn}&_summary=count")["total"]


def together(*jobs):
    with concurrent.futures.ThreadPoolExecutor(len(jobs)) as pool:
        return list(pool.map(lambda job: job(), jobs))


def test_a_resource_keeps_each_version(server, mrn):
    made = server.send("POST", "Patient", patient(mrn, id="not kept"))
    first, path = made.json(), key(made.json())
    assert (made.status_code, made.headers["Location"]) == (201, f"{server.url}/{path}/_history/1")
    tag = made.headers["ETag"]
    assert server.send("GET", path, headers={"If-None-Match": tag}).status_code == 304
    changed = first | {"active": True}
    assert [server.send("PUT", path, changed, headers={"If-Match": tag}).status_code for _ in "12"] == [200, 412]
    assert server.send("DELETE", path, headers={"If-Match": tag}).status_code == 412
    assert [server.send(method, path).status_code for method in ["DELETE", "DELETE", "GET"]] == [204, 204, 410]
    assert server.search(f"Patient?identifier={mrn}") == []
    assert server.send("PUT", path, first).status_code == 201
    assert server.get(f"{path}/_history/1") == first
    assert [server.send("GET", f"{path}/_history/{number}").status_code for number in "235x"] == [200, 410, 404, 404]
    history = server.entries(f"{path}/_history?_count=3")
    assert [item["request"]["method"] for item in history] == ["PUT", "DELETE", "PUT", "POST"]
    for scope in ["", "Patient/"]:
        assert server.entries(f"{scope}_history?_since={history[1]['response']['lastModified']}") == history[:2]


def test_decimals_keep_their_digits_and_a_byte_order_mark_is_dropped(server):
    text = json.dumps(observation("Patient/1", valueQuantity={"value": 7.5})).replace("7.5", "7.500")
    made = server.call("POST", "Observation", data=text.encode("utf-8-sig"))
    assert '"value":7.500' in server.send("GET", key(made)).text


@pytest.mark.parametrize(
    ("method", "path", "options", "status", "words"),
    [
        ("GET", "Patients", {}, 404, "resource type"),
        ("GET", "Patient/none/_history", {}, 404, "no such"),
        ("GET", "Patient/none/$everything", {}, 404, "no such"),
        ("GET", "Patient/$match", {}, 400, "operation"),
        ("GET", "Patient/1?colour=secret", {}, 400, "'colour'"),
        ("GET", "_history?_at=2020", {}, 400, "'_at'"),
        ("GET", "metadata?_format=xml", {}, 406, "JSON"),
        ("GET", "datastore/none/r4/Patient", {}, 404, "datastore"),
        ("PATCH", "Patient/1", {"resource": "secret"}, 415, "Merge Patch"),
        ("PATCH", "Patient/1", {"resource": [{"op": "secret", "path": ""}]}, 400, "Operation 1"),
        ("PATCH", "Patient/1", {"resource": {"active": True}}, 404, "no such"),
        ("DELETE", "Patient", {}, 400, "by its id"),
        ("DELETE", "Patient?active=true&identifier=", {}, 400, "value"),
        ("PUT", "Patient/1", {"resource": patient("secret", id="2")}, 400, "Patient.id"),
        ("PUT", "Patient/ris-1", {"resource": patient("secret", id="ris-1")}, 405, "derives"),
        ("POST", "Observation", {"resource": patient("secret")}, 400, "resourceType"),
        ("POST", "Patient", {"data": '{"secret'}, 400, "Malformed"),
        ("POST", "Patient", {"data": "<Patient/>"}, 415, "JSON"),
        ("POST", "", {"resource": bundle([], "collection")}, 400, "transaction"),
        ("PUT", "Patient/1", {"resource": patient("secret", id="1"), "headers": {"Origin": "null"}}, 403, "corsOrigins"),
        ("DELETE", "Patient/1", {"headers": {"Origin": "null"}}, 403, "corsOrigins"),
    ],
)
def test_a_refusal_names_its_cause_and_no_value(server, method, path, options, status, words):
    answer = server.send(method, path, **options)
    assert (answer.status_code, answer.json()["resourceType"]) == (status, "OperationOutcome")
    assert words in answer.text
    assert "secret" not in answer.text


def test_conditions_need_at_most_one_match(server, mrn):
    query, resource = f"Patient?identifier={mrn}", patient(mrn)
    condition = {"If-None-Exist": query}
    assert [server.send("PUT", query, resource).status_code for _ in "12"] == [201, 200]
    assert server.send("PUT", query, resource | {"id": "other"}).status_code == 400
    assert server.call("POST", "Patient", resource, headers=condition)["meta"]["versionId"] == "1"
    twin = server.post(resource)
    assert server.send("POST", "Patient", resource, headers=condition).status_code == 412
    assert [server.send(method, query, resource).status_code for method in ["PUT", "DELETE"]] == [412, 412]
    server.call("DELETE", key(twin))
    server.call("DELETE", query)
    assert server.search(query) == []


def test_a_transaction_rewrites_links_and_reads_its_own_writes(server, mrn):
    condition = f"identifier=urn:test|{mrn}"
    links = ["http://elsewhere/Patient/a", "Patient/a", f"urn:uuid:{mrn}", f"Patient?identifier=urn%3Atest%7C{mrn}"]
    entries = [entry("GET", f"Observation?patient.{condition}")]
    entries += [
        entry("POST", "Observation", observation(link), f"http://elsewhere/Observation/{uuid.uuid4()}")
        for link in links
    ]
    entries += [entry("POST", "Patient", patient(mrn), link, ifNoneExist=condition) for link in links[::2]]
    for created, total in [(201, 4), (200, 8)]:
        answer = server.call("POST", "", bundle(entries))
        assert statuses(answer) == [200, 201, 201, 201, 201, created, 200]
        assert answer["entry"][0]["resource"]["total"] == total
    assert len(server.search(f"Patient?{condition}")) == 1


@pytest.mark.parametrize(
    ("last", "status", "path"),
    [
        (entry("POST", "Observation", observation("Patient/1", status="nonsense")), 400, ".resource.status"),
        (entry("POST", "Observation", observation(f"urn:uuid:{uuid.UUID(int=1)}")), 400, ""),
        (entry("POST", "Observation", observation("Patient?identifier=nobody")), 400, ""),
        (entry("PUT", "Patient/none", patient("1", id="none"), ifMatch='W/"1"'), 412, ""),
        (entry("GET", "Patient/none"), 404, ""),
        (entry("GET", "Patient?colour=red"), 400, ""),
    ],
)
def test_one_bad_entry_stops_a_transaction_but_not_a_batch(server, mrn, last, status, path):
    good = [entry("POST", "Patient", patient(mrn))] * 3
    answer = server.send("POST", "", bundle([*good, last]))
    assert (answer.status_code, answer.json()["issue"][0]["expression"]) == (status, [f"Bundle.entry[3]{path}"])
    assert server.search(f"Patient?identifier={mrn}") == []
    assert statuses(server.call("POST", "", bundle([*good, last, *good], "batch"))) == [201] * 3 + [status] + [201] * 3
    assert len(server.search(f"Patient?identifier={mrn}")) == 6


def test_a_repeated_transaction_whose_conditions_name_its_entries_creates_once(server, mrn):
    link = f"urn:uuid:{mrn}"
    entries = [
        entry("POST", "Observation", observation(link), ifNoneExist=f"subject={link}"),
        entry("PUT", f"http://elsewhere/fhir/Patient/{mrn}", patient(mrn, id=mrn), link),
    ]
    assert [statuses(server.call("POST", "", bundle(entries))) for _ in "12"] == [[201, 201], [200, 200]]
    assert server.send("POST", "", bundle(entries[:1])).status_code == 400


def test_a_reference_with_one_servers_base_holds_on_another(server, second, mrn):
    server.post(observation(f"{server.url}/{key(server.post(patient(mrn)))}"))
    assert counted(second, mrn) == 1


def test_a_large_transaction_appears_at_once_beside_another_servers_writes(server, second, mrn):
    seen = {0}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        job = pool.submit(server.call, "POST", "", bundle(visit(mrn, 2_000)))
        while not job.done():
            second.post(patient("bystander"))
            seen.add(counted(second, mrn))
    assert statuses(job.result()) == [201] * 2_001
    assert seen | {counted(second, mrn)} == {0, 2_000}
    assert server.documents.s3.list_objects_v2(Bucket="ris-fhir")["KeyCount"] > 0


def test_two_servers_lose_no_update_and_create_once(server, second, mrn):
    path = key(server.post(patient(mrn, multipleBirthInteger=0)))

    def work(own):
        done = 0
        for number in range(12):
            own.call(
                "POST",
                "Patient",
                patient(f"{mrn}{number}", name=[{"family": mrn}]),
                headers={"If-None-Exist": f"identifier={mrn}{number}"},
            )
            read = own.get(path)
            read["multipleBirthInteger"] += 1
            status = own.send("PUT", path, read, headers={"If-Match": read["meta"]["versionId"]}).status_code
            assert status in (200, 412)
            done += status == 200
        return done

    assert sum(together(*[lambda: work(server), lambda: work(second)] * 2)) == server.get(path)["multipleBirthInteger"]
    assert len(second.search(f"Patient?family:exact={mrn}")) == 12


def test_a_commit_whose_answer_is_lost_counts_once(server, command, folder, mrn):
    selection = ["--operation", "TransactWriteItems", "--table", f"{folder.name}-fhir", "--calls", "1"]
    command("errors", "add", "disconnect-after", *selection)
    made = server.post(patient(mrn))
    command("errors", "heal")
    assert server.search(f"Patient?identifier={mrn}") == [made]


def test_a_new_index_equals_the_old_one(server, second, mrn):
    server.call("POST", "", bundle(visit(mrn, 3)))
    changed, deleted, _ = server.search(f"Observation?patient.identifier={mrn}")
    server.put(changed | {"status": "amended"})
    server.call("DELETE", key(deleted))
    paths = ["_history?_count=1000", f"Observation?patient.identifier={mrn}&status=final"]
    before = [second.entries(path) for path in paths]
    server.call("POST", "$reindex")
    until(lambda: second.send("GET", "Patient").ok)
    assert [second.entries(path) for path in paths] == before


def test_the_index_follows_a_table_that_was_set_back(server, client, cluster, environment, tmp_path):
    with fhir(tmp_path, cluster, environment, server.documents, table="set-back") as own:
        kept = own.post(patient("kept"))
        earlier = client.scan(TableName="set-back", ConsistentRead=True)["Items"]
        own.post(patient("undone"))
    for item in client.scan(TableName="set-back", ConsistentRead=True)["Items"]:
        client.delete_item(TableName="set-back", Key={name: item[name] for name in ["PK", "SK"]})
    for item in earlier:
        client.put_item(TableName="set-back", Item=item)
    with fhir(tmp_path, cluster, environment, server.documents, table="set-back") as own:
        assert own.search("Patient") == [kept]


def test_a_crash_of_postgresql_loses_nothing(server, command, mrn):
    made = server.post(patient(mrn))
    with contextlib.ExitStack() as later:
        command("kill", "postgres")
        later.callback(command, "start", "postgres")
        until(lambda: server.send("GET", key(made)).status_code == 503)
    until(lambda: server.send("GET", "Patient").ok)
    assert server.search(f"Patient?identifier={mrn}") == [made]


def test_a_binary_comes_back_as_its_file_and_runs_no_script(server):
    page = b"<script>alert(1)</script>"
    made = server.call("POST", "Binary", data=page, headers={"Content-Type": "text/html"})
    answer = server.send("GET", key(made))
    assert (answer.content, answer.headers["Content-Type"]) == (page, "text/html")
    assert "sandbox" in answer.headers["Content-Security-Policy"]
    assert server.get(key(made), headers={"Accept": "application/fhir+json"}) == made


@pytest.mark.parametrize("path", ["metadata", "Patient/_history", "Patient?_count=2", "Patient?colour=red"])
def test_the_servers_own_answers_are_valid(server, path):
    answer = server.get(path, headers={"Prefer": "handling=lenient"})
    outcome = server.call("POST", f"{answer['resourceType']}/$validate", answer)
    assert [issue["severity"] for issue in outcome["issue"]] == ["information"], outcome


def test_an_equal_update_adds_no_version(server, mrn):
    made = server.post(patient(mrn, active=True))
    again = dict(reversed(patient(mrn, active=True, id=made["id"]).items()))
    assert server.put(again) == server.call("PATCH", key(made), {"active": True}) == made
    entries = [entry("PUT", key(made), again), entry("GET", f"{key(made)}/_history/2")]
    assert server.send("POST", "", bundle(entries)).status_code == 404


def test_a_subset_that_is_written_back_loses_nothing(server, mrn):
    made = server.post(patient(mrn, gender="other", birthDate="1970"))
    person = fhirpy.SyncFHIRClient(server.url).resources("Patient").search(identifier=mrn).elements("gender").first()
    person["gender"] = "male"
    with pytest.raises(fhirpy.base.exceptions.OperationOutcome, match="SUBSETTED"):
        person.save()
    part = server.get(f"{key(made)}?_elements=gender")
    entries = [entry("PUT", url, part) for url in [key(made), f"Patient?identifier={mrn}"]]
    assert statuses(server.call("POST", "", bundle(entries, "batch"))) == [422, 422]
    assert server.get(key(made)) == made
    assert server.call("PATCH", key(made), part) == made
    assert server.send("DELETE", key(made)).status_code == 204
    assert server.send("PUT", key(made), part).status_code == 422


def test_a_write_heeds_if_unmodified_since(server, mrn):
    made = server.post(patient(mrn))
    for method, body, status in [("PUT", made, 200), ("PATCH", {"active": True}, 200), ("DELETE", None, 204)]:
        dates = ["Mon, 01 Jan 2001 00:00:00 GMT", server.send("GET", key(made)).headers["Last-Modified"]]
        answers = [server.send(method, key(made), body, headers={"If-Unmodified-Since": date}) for date in dates]
        assert [answer.status_code for answer in answers] == [412, status]


def test_a_transaction_cannot_patch_what_it_creates(server, mrn):
    create = entry("POST", "Patient", patient(mrn), ifNoneExist=f"identifier={mrn}")
    patch = entry("PATCH", f"Patient?identifier={mrn}", {"resourceType": "Patient", "active": True})
    for entries in [[create, patch], [patch, create]]:
        answer = server.send("POST", "", bundle(entries))
        assert answer.status_code == 400 and "only once" in answer.text


def test_later_words_and_dotted_codes_are_found(server, mrn):
    names = ["St.John", "(Bobby) Smith/Jones", "山田\u3000太郎", "Ann\u00a0Lee\u2013Park"]
    path = key(server.post(patient(mrn, name=[{"text": name} for name in names])))
    for word in ["john", "bobby", "jones", "太郎", "lee-park", "park"]:
        assert len(server.search(f"Patient?identifier={mrn}&name={word}")) == 1, word
    german = "http://fhir.de/CodeSystem/bfarm/icd-10-gm"
    for coding in [{"system": german, "code": "I26.0"}, {"code": "I26.9"}, {"system": "urn:local", "code": "I26.1"}]:
        server.post({"resourceType": "Condition", "subject": {"reference": path}, "code": {"coding": [coding]}})
    assert [len(server.search(f"Condition?patient={path}&code:below={code}")) for code in ["I26", "I26.9"]] == [2, 1]


def test_a_subscription_says_that_it_does_not_fire(server):
    wish = {"resourceType": "Subscription", "reason": "x", "criteria": "Patient", "channel": {"type": "websocket"}}
    made = server.post(wish | {"status": "requested"})
    assert (made["status"], made["error"][:29]) == ("error", "Gantry sends no notifications")
    assert server.call("PATCH", key(made), {"status": "active"}) == made
    assert server.call("PATCH", key(made), {"status": "off"})["status"] == "off"


def test_both_standard_patches_are_validated_and_work_in_bundles(server, mrn):
    def by_path(kind, path, **parts):
        named = [{"name": "type", "valueCode": kind}, {"name": "path", "valueString": path}]
        named += [{"name": name} | value for name, value in parts.items()]
        return {"resourceType": "Parameters", "id": "p", "parameter": [{"name": "operation", "part": named}]}

    def by_pointer(path, value):
        return [{"op": "add", "path": path, "value": value}]

    path, query = key(server.post(patient(mrn))), f"Patient?identifier={mrn}"
    options = {"headers": {"Content-Type": "application/json-patch+json", "If-Match": 'W/"1"'}}
    assert [server.send("PATCH", path, by_pointer("/gender", "male"), **options).status_code for _ in "12"] == [200, 412]
    assert server.call("PATCH", query, by_path("replace", "Patient.gender", value={"valueCode": "other"}))
    for wrong in [by_pointer("/gender", "x"), by_pointer("/id", "x"), by_path("delete", "Patient.id")]:
        assert server.send("PATCH", query, wrong).status_code == 400

    link, other = f"urn:uuid:{mrn}", key(server.post(patient("other")))
    data = base64.b64encode(json.dumps(by_pointer("/managingOrganization", {"reference": link})).encode()).decode()
    entries = [
        entry("PATCH", query, {"resourceType": "Binary", "contentType": "application/json-patch+json", "data": data}),
        entry("PATCH", other, by_path("delete", "Patient.identifier.where(value = 'other')")),
        entry("PUT", f"Organization/{mrn}", {"resourceType": "Organization", "id": mrn, "name": "x"}, link),
    ]
    assert statuses(server.call("POST", "", bundle(entries))) == [200, 200, 201]
    patched = server.get(path)
    assert (patched["gender"], patched["managingOrganization"]) == ("other", {"reference": f"Organization/{mrn}"})
    assert "identifier" not in server.get(other)
    assert statuses(server.call("POST", "", bundle(entries[:2], "batch"))) == [400, 200]


def test_erase_takes_versions_out_of_log_and_index(server, mrn):
    path = key(server.post(patient(mrn, gender="male")))
    server.call("PATCH", path, {"gender": "other"})
    content = [{"attachment": {"contentType": "text/plain", "data": base64.b64encode(b"Pneumothorax.").decode()}}]
    report = {"resourceType": "DocumentReference", "status": "current", "subject": {"reference": path}}
    document = key(server.post(report | {"content": content}))
    code = key(until(lambda: server.search(f"Condition?patient={path}"))[0])
    event = {"resourceType": "AuditEvent", "type": {"code": "x"}, "recorded": "2024-01-01T00:00:00Z"}
    event |= {"agent": [{"requestor": True}], "source": {"observer": {"display": "x"}}}
    event = key(server.post(event | {"entity": [{"what": {"reference": document}}]}))

    refused = [code, "Patient/ris-1", f"{path}/_history/2", f"{path}/_history/3", "Patient/none"]
    assert [server.send("POST", f"{each}/$erase").status_code for each in refused] == [405, 405, 409, 404, 404]
    jobs = [server.call("POST", each) for each in [f"{path}/_history/1/$erase", f"{document}/$erase?deleteAuditEvent=true"]]
    gone = [f"{path}/_history/1", *(f"{each}/_history" for each in [document, code, event])]
    assert {server.send("GET", each).status_code for each in gone} == {404}
    for job in jobs:
        until(lambda job=job: server.get(f"$erase/{job['jobId']}")["status"] == "COMPLETED")
    assert {server.send("GET", f"$erase/{job}").status_code for job in ["x", f"{1:016x}{1:016x}"]} == {404}
    assert [item["resource"]["gender"] for item in server.entries(f"{path}/_history")] == ["other"]


def test_gzip_goes_both_ways(server, mrn):
    packed = {"Content-Type": "application/fhir+json", "Content-Encoding": "gzip"}
    body = gzip.compress(json.dumps(patient(mrn, name=[{"text": "x" * 2_000}])).encode())
    made = server.call("POST", "Patient", data=body, headers=packed)
    for accepted, coding in [("br, gzip;q=0.5", "gzip"), ("*", "gzip"), ("*, gzip;q=0", None), ("identity", None)]:
        answer = server.send("GET", key(made), headers={"Accept-Encoding": accepted})
        assert (answer.headers.get("Content-Encoding"), answer.headers["Vary"]) == (coding, "Accept-Encoding")
        assert (answer.json(), answer.headers["ETag"]) == (made, 'W/"1"')
    for data, status in [(body[:-1], 400), (gzip.compress(bytes(1 << 20)) * 65, 413)]:
        assert server.send("POST", "Patient", data=data, headers=packed).status_code == status


@pytest.mark.parametrize(
    "headers",
    [
        {"X-Forwarded-Proto": "https", "X-Forwarded-Host": "ris.test", "X-Forwarded-Port": "8443"},
        {"Forwarded": 'for=192.0.2.1;proto=https;host="ris.test:8443", host=inner.test'},
    ],
)
def test_links_lead_through_a_proxy(server, mrn, headers):
    headers, base = headers | {"X-Forwarded-Prefix": "/api/fhir/"}, "https://ris.test:8443/api/fhir"
    made = server.send("POST", "Patient", patient(mrn), headers=headers)
    assert made.headers["Location"] == f"{base}/{key(made.json())}/_history/1"
    assert server.get(f"Patient?identifier={mrn}", headers=headers)["link"][0]["url"] == f"{base}/Patient?identifier={mrn}"


def test_a_long_address_is_served_up_to_the_limit_of_a_search(server, mrn):
    made = server.post(patient(mrn))
    assert server.get(f"Patient?identifier={','.join(['x' * 100] * 900)},{mrn}")["entry"][0]["resource"] == made
    answer = server.send("GET", f"Patient?identifier={'x' * 270_000}")
    assert answer.json()["resourceType"] == "OperationOutcome"


def test_fhirpy(server, mrn):
    client = fhirpy.SyncFHIRClient(server.url)
    person = client.resource("Patient", name=[{"family": mrn}])
    assert person.is_valid()
    assert not client.resource("Patient", gender="nonsense").is_valid()
    person.save()
    for _ in range(5):
        client.resource("Observation", status="final", code={"text": "x"}, subject=person).save()
    found = client.resources("Observation").search(patient__Patient__family=mrn).sort("-_lastUpdated").limit(2)
    assert (found.count(), len(found.fetch_all())) == (5, 5)
    assert found.first().subject.to_resource().id == person.id
    assert len(person.execute("$everything", method="get").entry) == 6
    same, is_new = client.resources("Patient").search(family=mrn).get_or_create(client.resource("Patient"))
    assert (same.id, is_new) == (person.id, False)
    person.patch(active=True, gender="other")
    person.patch(gender=None)
    with pytest.raises(fhirpy.base.exceptions.OperationOutcome):
        client.patch("Patient", person.id, gender="nonsense")
    assert server.get(person.reference).keys() == {"resourceType", "id", "meta", "name", "active"}
    person.delete()
    with pytest.raises(fhirpy.base.exceptions.ResourceNotFound):
        person.refresh()


def test_fhirclient(server, mrn):
    client = fhirclient.client.FHIRClient({"app_id": "test", "api_base": server.url})
    model = fhirclient.models.patient.Patient
    assert client.prepare()
    made = [model(patient(mrn)).create(client.server)["id"] for _ in range(3)]
    person = model.read(made[0], client.server)
    person.active = True
    assert person.update()["meta"]["versionId"] == "2"
    found = model.where({"identifier": mrn, "_count": "2"}).perform_resources_iter(client.server)
    assert sorted(person.id for person in found) == sorted(made)

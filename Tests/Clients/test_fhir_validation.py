"""What `gantry fhir` accepts as a resource, and what it says about the rest. FHIRTests has a case for each rule."""

import copy
import json
import random

import pytest

import one_node
from fhir_corpus import Corpus
from fhir_service import bundle, entry, key, serving

cluster = one_node.shared

SECRET = "Zebulon"
NOTE = {"extension": [{"url": "http://example.org/note", "valueString": SECRET}]}
CLINICAL = "http://terminology.hl7.org/CodeSystem/condition-clinical"
CODE = {"coding": [{"system": "http://example.org", "code": SECRET}]}
CLINIC = {"resourceType": "Organization", "id": "o", "name": SECRET}


@pytest.fixture(scope="module")
def server(tmp_path_factory, cluster, environment):
    with serving(tmp_path_factory.mktemp("validation"), cluster, environment) as server:
        yield server


def maker(kind, **required):
    return lambda **members: {"resourceType": kind} | required | members


patient = maker("Patient")
observation = maker("Observation", status="final", code=CODE)
condition = maker("Condition", subject={"reference": "Patient/p"})
questionnaire = maker("Questionnaire", status="draft")
appointment = maker("Appointment", start="2020-01-01T08:00:00Z", end="2020-01-01T09:00:00Z", participant=[{"type": [CODE], "status": "accepted"}])


def typed(kind, value):
    return patient(extension=[{"url": "http://example.org/x", f"value{kind}": value}])


def narrative(markup):
    return {"status": "generated", "div": f'<div xmlns="http://www.w3.org/1999/xhtml">{markup}</div>'}


def faults(server, resource):
    answer = server.send("POST", resource["resourceType"], resource)
    if answer.status_code == 201:
        return []
    assert answer.status_code == 400 and SECRET not in answer.text, answer.text
    return [(issue["expression"][0], issue["diagnostics"]) for issue in answer.json()["issue"]]


RICH = observation(
    text=narrative(SECRET), contained=[CLINIC], performer=[{"reference": "#o"}], subject={"reference": "Patient/p"}, _status=NOTE,
    effectivePeriod={"start": "2020-01-01", "end": "2020-01-02T10:00:00Z"}, valueQuantity={"value": 1.5, "unit": "mm"},
    component=[{"code": {"text": SECRET}, "valueRange": {"low": {"value": 1}}, "referenceRange": [{"text": SECRET}]}],
)
VALID = [
    RICH,
    patient(),
    patient(name=[{"given": ["A", None, "C"], "_given": [None, NOTE, {"id": "c"}]}, {"given": ["A", "B"], "_given": [NOTE]}, {"_given": [NOTE]}]),
    {"resourceType": "Observation", "_status": NOTE, "code": CODE, "_valueString": NOTE},
    observation(subject={"reference": "https://example.org/people/1"}, performer=[{"reference": "Patient/p/_history/2"}]),
    patient(contained=[observation(subject={"reference": "#"})]),
    patient(text=narrative("<img src='#b'/>"), contained=[{"resourceType": "Binary", "id": "b", "contentType": "image/png"}]),
    patient(text=narrative('<!-- a - b --><a href="https://example.org?a=1&amp;b=2">onclick="javascript:"</a><br />')),
    patient(text=narrative("")),
    condition(clinicalStatus={"coding": [*CODE["coding"], {"system": CLINICAL, "code": "relapse"}]}),
    appointment(status="noshow", cancelationReason=CODE),
    questionnaire(item=[{"linkId": "a", "type": "string", "enableWhen": [{"question": "b", "operator": "exists", "answerBoolean": True}]}]),
]
VALUES = {
    "Boolean": [False],
    "Integer": [-(2**31), 2**31 - 1],
    "UnsignedInt": [0],
    "PositiveInt": [1],
    "Decimal": [1e-245, 3],
    "Date": ["0001", "9999-12", "2000-02-29"],
    "DateTime": ["2020", "2016-12-31T23:59:60.123456789-14:00"],
    "Instant": ["2020-01-01T10:00:00Z"],
    "Time": ["23:59:59.5"],
    "String": [" a\tb\r\n語"],
    "Code": ["a b"],
    "Id": ["A-1.b"],
    "Uri": ["Patient?name=A B"],
    "Oid": ["urn:oid:1.0.30"],
    "Uuid": ["urn:uuid:0123abcd-0000-4000-8000-0123456789ab"],
    "Base64Binary": ["YWJj\nYQ=="],
    "Period": [{"start": "2020-01-01T23:00:00-05:00", "end": "2020-01-01"}, {"start": "2020-06", "end": "2020"}],
    "Range": [{"low": {"value": 10, "unit": "mm"}, "high": {"value": 9, "unit": "cm"}}],
}


def test_unusual_valid_resources_read_back_equal(server):
    for resource in VALID + [typed(kind, value) for kind, valid in VALUES.items() for value in valid]:
        stored = server.get(key(server.post(resource)))
        assert stored == resource | {"id": stored["id"], "meta": stored["meta"]}


def test_a_refusal_has_the_path_and_the_rule(server):
    [(path, text)] = faults(server, patient(gender=SECRET))
    assert path == "Patient.gender" and "female, male, other, unknown" in text


def test_a_repeated_member_is_refused(server):
    answer = Corpus(server.url).send("POST", "Patient", '{"resourceType": "Patient", "active": true, "active": false}')
    assert answer.status_code == 400 and "more than once" in answer.text


def test_the_first_twenty_faults_are_listed(server):
    assert [path for path, _ in faults(server, patient(name=[1] * 500))] == [f"Patient.name[{n}]" for n in range(20)]


def test_the_deepest_resource_is_checked(server):
    inner = {"reference": "#o"}
    for _ in range(62):
        inner = {"identifier": {"assigner": inner}}
    [(path, _)] = faults(server, observation(subject=inner))
    assert path == "Observation.subject" + ".identifier.assigner" * 62 + ".reference"


def test_decimals_keep_their_digits(server, tmp_path):
    resource = observation(id="digits", subject={"reference": "urn:uuid:1"}, valueQuantity={"value": 7.25})
    transaction = bundle([entry("POST", "Observation", resource), entry("POST", "Patient", patient(), "urn:uuid:1")])
    corpus, file = Corpus(server.url), tmp_path / "bundle.json"
    for digits in ["1.50", "-0.0", "1.000000000000000000000001E-245"]:
        file.write_text(json.dumps(transaction).replace("7.25", digits))
        corpus.transaction(file)
    assert corpus.counts == {"bundles stored": 3, "resources read back equal": 6}


def test_a_transaction_rewrites_links_and_nothing_else(server):
    def linking(link):
        values = {"valueUri": link, "valueReference": {"reference": link}, "valueString": "urn:uuid:1", "valueCanonical": "urn:uuid:1"}
        extended = {"extension": [{"url": "http://example.org", name: value} for name, value in values.items()]}
        return RICH | {"text": narrative(f"<a href='{link}'>urn:uuid:1</a>"), "_status": extended, "contained": [CLINIC | extended]}

    source, inner = linking("urn:uuid:1") | {"id": "links"}, bundle([{"resource": linking("urn:uuid:1")}], "collection") | {"id": "links"}
    target = entry("PUT", "Patient/linked", patient(id="linked"), "urn:uuid:1")
    server.call("POST", "", bundle([entry("PUT", key(source), source), entry("PUT", key(inner), inner), target]))
    assert server.get(key(source)).items() >= linking("Patient/linked").items()
    assert server.get(key(inner))["entry"] == inner["entry"]


def test_subsets_keep_what_is_required(server):
    path, always = key(server.post(RICH)), {"resourceType", "id", "meta", "status", "_status", "code"}
    for query, more in {
        "_elements=value,Observation.subject": {"valueQuantity", "subject"},
        "_summary=text": {"text"},
        "_summary=data": set(RICH) - {"text"},
        "_summary=true": set(RICH) - {"text", "contained"},
    }.items():
        part = server.get(f"{path}?{query}")
        assert (set(part), part["meta"]["tag"][0]["code"]) == (always | more, "SUBSETTED")
    assert set(part["component"][0]) == {"code", "valueRange"}
    assert server.send("GET", f"{path}?_elements=colour").status_code == 400


def places(value):
    for name in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else []:
        if name != "resourceType":
            yield value, name
            yield from places(value[name])


def mutated(chance):
    """A resource with one value replaced, and whether that must be refused."""
    resource = json.loads(json.dumps(chance.choice([RICH] * 5 + [each for each in VALID if len(each) > 1])))
    parent, name = chance.choice(list(places(resource)))
    donor, donated = chance.choice(list(places(RICH)))
    never = ["", {}, [], "\0", [[parent[name]]]]
    value = chance.choice([*never, None, True, -1e308, "#", "9999", "é" * 3000, str(parent[name])[:-1], donor[donated]])
    parent[name] = copy.deepcopy(value)
    return resource, value in never


def test_mutations_are_stored_or_refused(server):
    chance, stored = random.Random(1), 0
    for _ in range(200):
        resource, is_invalid = mutated(chance)
        if not faults(server, resource):
            stored += 1
            assert not is_invalid, resource
    assert 0 < stored < 100

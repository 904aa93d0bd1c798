"""What `gantry fhir` accepts as a resource, and what it says about the rest."""

import copy
import json
import random

import pytest

from fhir_corpus import Corpus
from fhir_service import bundle, entry, key, serving, small_cluster

SECRET = "Zebulon"
NOTE = {"extension": [{"url": "http://example.org/note", "valueString": SECRET}]}
CLINICAL = "http://terminology.hl7.org/CodeSystem/condition-clinical"
CODE = {"coding": [{"system": "http://example.org", "code": SECRET}]}
CLINIC = {"resourceType": "Organization", "id": "o", "name": SECRET}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from small_cluster(tmp_path_factory)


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
INVALID = [
    (patient(colour=SECRET), "colour", "birthDate"),
    (patient(**{f"{SECRET} 1970": 1}), "", "no such element"),
    (patient(_name=[NOTE]), "_name", "no such element"),
    (patient(deceasedString=SECRET), "deceasedString", "deceasedBoolean, deceasedDateTime"),
    (patient(deceasedBoolean=True, deceasedDateTime="2020"), "deceasedDateTime", "only one"),
    (patient(deceasedBoolean=True, _deceasedDateTime=NOTE), "deceasedDateTime", "only one"),
    ({"resourceType": "Observation", "code": CODE}, "status", "needs"),
    (patient(name={"text": SECRET}), "name", "Use an array"),
    (patient(gender=["male"]), "gender", "without an array"),
    (patient(name=[SECRET]), "name[0]", "HumanName"),
    (patient(name=[]), "name", "empty"),
    (patient(name=[{}]), "name[0]", "ele-1"),
    (patient(_gender={"id": "g"}), "gender", "ele-1"),
    (patient(active=None), "active", "null"),
    (patient(name=[{"given": ["A", None], "_given": [NOTE]}]), "name[0].given[1]", "null"),
    (patient(name=[{"given": ["A"], "_given": [None, NOTE]}]), "name[0].given", "Align"),
    (patient(gender=SECRET), "gender", "female, male, other, unknown"),
    (condition(clinicalStatus={"coding": [{"system": "http://example.org", "code": "active"}]}), "clinicalStatus", CLINICAL),
    *[
        (observation(subject={"reference": link}), "subject.reference", "Patient, Group")
        for link in [f"Claim/{SECRET}", "Claim?identifier=1", "https://example.org/Claim/1/_history/2"]
    ],
    (observation(subject={"type": "Claim"}), "subject.type", "Patient, Group"),
    (observation(subject={"reference": "#o"}, contained=[CLINIC]), "subject.reference", "Patient, Group"),
    (observation(subject={"reference": "#o"}), "subject.reference", "ref-1"),
    (patient(contained=[CLINIC]), "contained[0]", "dom-3"),
    (RICH | {"contained": [CLINIC, CLINIC]}, "contained[1]", "dom-3"),
    (RICH | {"contained": [CLINIC | {"contained": [CLINIC]}]}, "", "dom-2"),
    (patient(contained=[{"resourceType": SECRET}]), "contained[0]", "resourceType"),
    (bundle([{"resource": patient(active=1)}], "collection"), "entry[0].resource.active", "true or false"),
    (bundle([{"fullUrl": "urn:x:1", "resource": patient()}] * 2, "collection"), "", "bdl-7"),
    (questionnaire(item=[{"linkId": "a", "type": "group", "item": [{"linkId": "b", "type": "group"}]}]), "item[0].item[0]", "que-1"),
    (questionnaire(item=[{"linkId": "a", "type": "group", "item": [{"linkId": "a", "type": "text"}]}]), "", "que-2"),
    (patient(extension=[{"url": "http://example.org"}]), "extension[0]", "ext-1"),
    (observation(valueString=SECRET, dataAbsentReason=CODE), "", "obs-6"),
    (observation(valueString=SECRET, component=[{"code": CODE}]), "", "obs-7"),
    (observation(valueRange={"low": {"value": 1, "comparator": "<"}}), "valueRange.low", "sqty-1"),
    (appointment(status="booked", cancelationReason=CODE), "", "app-4"),
    (CLINIC | {"address": [{"use": "work"}, {"use": "home"}]}, "", "org-2"),
    *[
        (patient(text=narrative(markup)), "text.div", "txt-1")
        for markup in [
            "<script>f()</script>", "<SCRIPT/>", "<iframe/>", "<svg/>", "<p OnClick='f()'/>", "<a href=' Java\tScript:f()'/>",
            "<a href='&#106;avascript:f()'/>", "<a href='data:text/html,x'/>", "<p style='background: url(javascript:f())'/>",
        ]
    ],
    *[
        (patient(text=narrative(markup)), "text.div", "well-formed")
        for markup in ["<p>", "</div><div>", "<p id=a/>", "<!--", "<!--><script/>-->", "<!-- --!><script/>-->", "<![CDATA[><script/>]]>"]
    ],
]
# Of each type: valid values, then invalid ones.
VALUES = {
    "Boolean": ([False], ["true", 0]),
    "Integer": ([-(2**31), 2**31 - 1], [2**31, 10**40, 1.0, "1"]),
    "UnsignedInt": ([0], [-1]),
    "PositiveInt": ([1], [0]),
    "Decimal": ([1e-245, 3], ["1.5", 10**100]),
    "Date": (["0001", "9999-12", "2000-02-29"], ["0000", "1900-02-29", "2020-13", "2020-1-1", "2020-01-01T00:00:00Z", 2020]),
    "DateTime": (["2020", "2016-12-31T23:59:60.123456789-14:00"], ["2020-01-01T10:00:00", "2020-01-01T10:00Z", "2020-01T10:00:00Z"]),
    "Instant": (["2020-01-01T10:00:00Z"], ["2020-01-01", "2020-01-01T10:00:00+14:01", "2020-01-01T10:00:00.Z"]),
    "Time": (["23:59:59.5"], ["24:00:00", "10:00", "10:00:00Z"]),
    "String": ([" a\tb\r\n語"], ["", "a\0", "\x1b", "a" * (2**20 + 1), 1]),
    "Code": (["a b"], [" a", "a ", "a  b"]),
    "Id": (["A-1.b"], ["a_b", "é", "a" * 65]),
    "Uri": (["Patient?name=A B"], ["a b"]),
    "Oid": (["urn:oid:1.0.30"], ["1.2", "urn:oid:1", "urn:oid:1.02", "urn:oid:1.2."]),
    "Uuid": (["urn:uuid:0123abcd-0000-4000-8000-0123456789ab"], ["urn:uuid:0123abcd"]),
    "Base64Binary": (["YWJj\nYQ=="], ["YQ", "Y===", "YQ=a", "YW-_"]),
    "Period": (
        [{"start": "2020-01-01T23:00:00-05:00", "end": "2020-01-01"}, {"start": "2020-06", "end": "2020"}],
        [{"start": "2020-01-02", "end": "2020-01-01"}, {"start": "2020-01-01T10:00:00Z", "end": "2020-01-01T10:30:00+01:00"}],
    ),
    "Range": ([{"low": {"value": 10, "unit": "mm"}, "high": {"value": 9, "unit": "cm"}}], [{"low": {"value": 10}, "high": {"value": 9}}]),
}


def test_unusual_valid_resources_read_back_equal(server):
    for resource in VALID + [typed(kind, value) for kind, (valid, _) in VALUES.items() for value in valid]:
        stored = server.get(key(server.post(resource)))
        assert stored == resource | {"id": stored["id"], "meta": stored["meta"]}


def test_a_refusal_has_the_path_and_the_rule(server):
    for resource, path, words in INVALID:
        found = [(place, words in text) for place, text in faults(server, resource)]
        assert found == [(f"{resource['resourceType']}.{path}".rstrip("."), True)], resource


def test_values_have_the_format_of_their_type(server):
    for kind, (_, invalid) in VALUES.items():
        for value in invalid:
            assert [path for path, _ in faults(server, typed(kind, value))] == [f"Patient.extension[0].value{kind}"], value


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

"""Which patient a message reaches, the events that change a patient, and the settings for a sender's dialect."""

import dataclasses
import hashlib
import json
import random
import urllib.request

import pytest
from conftest import running
from hl7_department import Department, message, order, pid, segment
from one_node import ONE_NODE
from stand_ins import serving

UNA, TOM = "Alder^Una||19700102|F", "Birch^Tom||19810304|M"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(ONE_NODE, tmp_path_factory)


@pytest.fixture(scope="module")
def ris(session, environment, tmp_path_factory):
    table = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table("ris-patient-tracking")
    return Department(table, environment, tmp_path_factory.mktemp("identity"))


@pytest.fixture(scope="module", autouse=True)
def gateway(ris):
    with ris.gateway("--create-table") as started:
        yield started


def adt(event, numbers, person=UNA, *segments, **header):
    return message(f"ADT^{event}", pid(numbers, person), *segments, **header)


def placed(numbers, person, placer, **header):
    return message("ORM^O01", pid(numbers, person), f"ORC|NW|{placer}", **header)


def chart(ris, mrn):
    """The given name, then the placer numbers."""
    return [ris.profile(mrn)["firstName"], *sorted(item["placerNumber"] for item in ris.items(mrn, "ORDER"))]


def reviewed(ris, gateway, text):
    """The id under which the message is kept."""
    answer = gateway.send(text)
    assert (answer["MSA.1"], answer["ERR.3"]) == ("AE", "205")
    return ris.kept(answer["MSA.2"])[0]["id"]


def conflicts(ris, mrn):
    rows = json.loads(ris.run("conflicts", "--json").stdout)["conflicts"]
    return [row["id"] for row in rows if ris.profile(mrn)["patientId"] in (row["patient"], row["otherPatient"])]


def test_universal_ids_tell_authorities_apart(ris, gateway):
    hers, his = "120^^^PAS&2.999.1&ISO^MR", "120^^^PAS&2.999.2&ISO^MR"
    gateway.accept(adt("A04", hers), placed(hers, UNA, "U1"), adt("A04", his, TOM), placed(his, "", "T1"))
    gateway.accept(placed("120^^^PAS^MR", UNA, "U2"), placed("120^^^PAS^MR", TOM, "T2"))
    reviewed(ris, gateway, placed("120^^^PAS^MR", "", "WHOSE"))
    assert [chart(ris, "120"), chart(ris, "120@PAS")] == [["Una", "U1", "U2"], ["Tom", "T1", "T2"]]


def test_a_facility_stands_in_with_its_universal_id(ris, gateway):
    for site, person in enumerate([UNA, TOM]):
        gateway.accept(adt("A04", "119^", person).replace("|GENERAL|", f"|GENERAL^2.999.{site}^ISO|"))
    assert chart(ris, "119") + chart(ris, "119@GENERAL") == ["Una", "Tom"]


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("121^^^ELM&2.999.1&ISO^MR", "121^^^&2.999.1&ISO^MR"),
        ("122^^^&2.999.1&ISO^MR", "122^^^ELM&2.999.1&ISO^MR"),
        ("123^^^ELM^MEDREC~999123^^^NHS^NH", "999123^^^NHS^NH~123^^^ELM^MEDREC"),
        ("124^^^ELM^MR~125^^^ELM^MR", "125^^^ELM^MR~124^^^ELM^MR"),
    ],
)
def test_one_person_stays_one_patient(ris, gateway, first, second):
    gateway.accept(adt("A04", first), placed(second, UNA, first[:3]))
    assert chart(ris, first[:3]) == ["Una", first[:3]]


def test_another_person_under_a_known_number_waits_for_a_decision(ris, gateway):
    gateway.accept(adt("A04", "DOUBT"))
    reviewed(ris, gateway, adt("A08", "DOUBT", TOM).replace("|GENERAL|", "|OTHER|"))
    his = reviewed(ris, gateway, placed("DOUBT", TOM, "D1"))
    hers = reviewed(ris, gateway, placed("DOUBT", "Unknown^Female||19000101", "D2"))
    assert b"would overwrite" in ris.run("resend", hers, "--same-patient", "--dry-run").stdout
    assert ris.run("resend", hers).returncode == 1 and chart(ris, "DOUBT") == ["Una"]
    assert ris.run("resend", hers, "--same-patient").returncode == 0
    assert ris.run("resend", his, "--new-patient").returncode == 0
    gateway.accept(placed("DOUBT", TOM, "D3"))
    assert [chart(ris, "DOUBT"), chart(ris, "DOUBT@GENERAL")] == [["Una", "D2"], ["Tom", "D1", "D3"]]


def test_a_shared_identifier_is_listed_and_joins_nobody(ris, gateway):
    twin = adt("A04", "TWIN2^^^B^MR~71^^^INDEX^PI", "Alder^Eva||19700102")
    gateway.accept(adt("A04", "TWIN1^^^A^MR~71^^^INDEX^PI"), twin, adt("A04", "TWIN3^^^A^MR~71^^^INDEX^PI"))
    assert chart(ris, "TWIN1") == ["Una"] and len(conflicts(ris, "TWIN1")) == 2
    assert ris.run("conflicts", "--dismiss", *conflicts(ris, "TWIN2")).returncode == 0
    gateway.accept(twin.replace("A04", "A08"), adt("A40", "TWIN1^^^A^MR", UNA, "MRG|TWIN3"))
    assert conflicts(ris, "TWIN1") == []


def earlier_chart(ris, number, authority, mrn):
    """Writes Una's profile as the release without universal ids did."""

    def digest(*parts):
        return hashlib.sha256(b"".join(part.encode() + b"\xff" for part in parts)).hexdigest()[:24]

    patient = f"p-{digest(authority, number)}"
    for kind, name in [("IDENTIFIER", patient[2:]), ("MRN", digest(mrn))]:
        ris.table.put_item(Item={"PK": f"{kind}#{name}", "SK": kind, "leadsTo": patient, "revision": 1})
    person = {"lastName": "Alder", "firstName": "Una", "dateOfBirth": "1970-01-02"}
    profile = {"PK": f"PATIENT#{patient}", "SK": "PATIENT#PROFILE", "patientId": patient, "revision": 1, "mrn": mrn}
    profile |= {"recordNumber": number, "assigningAuthority": authority, "fieldTimes": dict.fromkeys(person, 1)}
    ris.table.put_item(Item=profile | person | {"identifiers": [{"number": number, "authority": authority}]})


def test_charts_of_the_earlier_release_keep_their_patients(ris, gateway):
    earlier_chart(ris, "E1", "PAS", "E1")
    his = reviewed(ris, gateway, adt("A08", "E1^^^PAS&2.999.2&ISO^MR", TOM))
    reviewed(ris, gateway, adt("A40", "E9^^^PAS&2.999.2&ISO^MR", TOM, "MRG|E1^^^PAS&2.999.2&ISO^MR"))
    gateway.accept(placed("E1^^^PAS&2.999.1&ISO^MR", UNA, "E1"), placed("E1^^^&2.999.1&ISO^MR", UNA, "E2"))
    assert ris.run("resend", his).returncode == 0
    assert [chart(ris, "E1"), chart(ris, "E1@PAS")] == [["Una", "E1", "E2"], ["Tom"]]


def test_two_earlier_charts_of_one_person_are_listed_and_can_be_merged(ris, gateway):
    earlier_chart(ris, "E3", "ELM", "E3")
    earlier_chart(ris, "E3", "2.999.1", "E3@2.999.1")
    whole, bare = "E3^^^ELM&2.999.1&ISO^MR", "E3^^^&2.999.1&ISO^MR"
    gateway.accept(placed(whole, UNA, "E3"), placed(bare, UNA, "E4"))
    assert chart(ris, "E3") == ["Una", "E3"] and conflicts(ris, "E3")
    gateway.accept(adt("A40", whole, UNA, f"MRG|{bare}"))
    assert chart(ris, "E3") == ["Una", "E3", "E4"] and not conflicts(ris, "E3")


def test_a_field_replaces_all_its_components(ris, gateway):
    unknown, insurance = "Unknown^Female||19000101|F", segment("IN1", f4="Oak Mutual", f36="OAK-1")
    gateway.accept(adt("A04", "WHOLE", unknown, "PV1|1|E|ER^1", insurance))
    gateway.accept(adt("A08", "WHOLE", "Wulandari||1985|?", "PV1|1|?|^^^GENERAL", "IN1|1|||Yew Health", at="0900"))
    gateway.accept(placed("WHOLE", unknown, "STALE", at="1000"))
    profile = ris.profile("WHOLE")
    assert (profile["lastName"], profile["firstName"], profile["insuranceProvider"]) == ("Wulandari", "", "Yew Health")
    assert not {"dateOfBirth", "gender", "insuranceId"} & set(profile)
    assert not {"location", "department"} & set(ris.one("WHOLE", "ENCOUNTER"))


def test_a_person_is_added_renamed_and_renumbered(ris, gateway):
    married = "Cedar^Una||19700102"
    gateway.accept(adt("A28", "FIRST", UNA, "PV1|1|N"), adt("A31", "FIRST", married), placed("FIRST", UNA, "R1"))
    before = ris.profile("FIRST")
    assert (before["lastName"], ris.items("FIRST", "ENCOUNTER")) == ("Cedar", [])
    gateway.accept(adt("A47", "SECOND", married, "MRG|FIRST", at="0900"), placed("FIRST", UNA, "R2"))
    gateway.accept(message("ORU^R01", pid("SECOND", married), segment("OBR", f2="R1", f25="F"), "OBX|1|TX|IMP||Fine"))
    assert ris.profile("SECOND")["PK"] == before["PK"] and ris.items("SECOND", "REPORT")
    gateway.accept(adt("A28", "TAKEN", TOM))
    for new, person in [("TAKEN", married), ("TAKEN", TOM), ("FREE", TOM)]:
        reviewed(ris, gateway, adt("A47", new, person, "MRG|SECOND", at="1000"))
    assert [chart(ris, "SECOND"), chart(ris, "TAKEN")] == [["Una", "R1", "R2"], ["Tom"]]


@pytest.mark.parametrize("visit", ["V1", ""])
def test_a_visit_is_planned_and_changes_its_class(ris, gateway, visit):
    steps = {"A05": "PLANNED PREADMISSION", "A04": "OPEN EMERGENCY", "A06": "OPEN INPATIENT", "A07": "OPEN OUTPATIENT"}
    for event, expected in steps.items():
        kind = {"A05": "P", "A04": "E"}.get(event, "")
        gateway.accept(adt(event, f"PLAN{visit}", UNA, segment("PV1", f2=kind, f19=visit)))
        item = ris.one(f"PLAN{visit}", "ENCOUNTER")
        assert (f"{item['encounterStatus']} {item['department']}", "startedAt" in item) == (expected, event != "A05")


def test_a_visit_is_a_number_with_its_authority(ris, gateway):
    gateway.accept(adt("A04", "VISITS", UNA, segment("PV1", f19="1^^^CLINIC")))
    gateway.accept(adt("A06", "VISITS", UNA, segment("MRG", f5="1^^^CLINIC"), segment("PV1", f19="1^^^WARD")))
    visits = {item["visitAuthority"]: item["encounterStatus"] for item in ris.items("VISITS", "ENCOUNTER")}
    assert visits == {"CLINIC": "FINISHED", "WARD": "OPEN"}


def test_a_merge_takes_every_old_number(ris, gateway):
    old = ["M1^^^GENERAL^MR", "M2^^^GENERAL^MR", "M3^^^LAB^MR", "M4^^^FAR^MR"]
    gateway.accept(*(placed(number, TOM if "FAR" in number else UNA, number[:2]) for number in old))
    gateway.accept(adt("A40", "M0", UNA, "MRG|" + "~".join(old)))
    assert [chart(ris, "M0"), chart(ris, "M4")] == [["Una", "M1", "M2", "M3"], ["Tom", "M4"]] and conflicts(ris, "M4")


def test_a_merged_number_of_another_authority_renames_nobody(ris, gateway):
    temporary = ["X7^^^ER^MR", "Unknown^Female||19000101"]
    gateway.accept(adt("A04", *temporary), adt("A40", "KNOWN", UNA, f"MRG|{temporary[0]}"))
    gateway.accept(adt("A08", *temporary, at="0900"))
    assert chart(ris, "KNOWN") == ["Una"]


def test_training_messages_and_other_events_need_a_setting(ris, gateway):
    training = adt("A08", "TRAIN", "Alder^Test", at="0900").replace("|P|", "|T|")
    gateway.accept(adt("A04", "TRAIN"))
    assert gateway.send(training)["MSA.1"] == "AR" and chart(ris, "TRAIN") == ["Una"]
    with ris.gateway("--config", ris.file(b"senders: [{processingIds: [P, T], skip: [others, ADT^A41]}]")) as lenient:
        lenient.accept(training, adt("A41", "TRAIN"), message("BAR^P01"))
        assert "skipped" in lenient.send(adt("A17", "TRAIN", number="skip"))["MSA.3"] and not ris.kept("skip")
        assert [lenient.send(text)["MSA.1"] for text in [adt("A35", "TRAIN"), message("ADT^A08")]] == ["AR", "AE"]
    assert chart(ris, "TRAIN") == ["Test"]


def test_a_sender_has_its_own_words_and_accession_field(ris):
    settings = b"""senders:
      - accessionField: OBR-20
        codes: [{field: OBR-25, word: Final, means: F}, {field: OBR-27.6, word: cito, means: S}]"""
    with ris.gateway("--config", ris.file(settings)) as own:
        for mrn in ["WORD1", "WORD2"]:
            request = segment("OBR", f18="WARD7", f20=f"A{mrn}", f25="Final", f27="^^^^^Cito")
            own.accept(message("ORU^R01", pid(mrn), request, "OBX|1|TX|IMP||Final"))
            assert [ris.one(mrn, "ORDER")[name] for name in ["accessionNumber", "priority"]] == [f"A{mrn}", "STAT"]
            assert [ris.one(mrn, "REPORT#")[name] for name in ["reportStatus", "impressionText"]] == ["FINAL", "Final"]
    for wrong in [b"accessionField: OBR18", b"skip: [A60^]", b"codes: [{field: OBR-0, word: a, means: b}]"]:
        assert b"such as" in ris.run("kept", "--config", ris.file(b"senders: [{%s}]" % wrong)).stderr


def test_text_beside_a_large_document_is_stored(ris, gateway):
    lines = ["OBX|1|ED|PDF||^AP^PDF^Base64^" + "A" * 4_700_000, r"OBX|2|TX|IMP||A bleed\X000d\\X0A\Ward phoned"]
    gateway.accept(message("ORU^R01", pid("LARGE"), segment("OBR", f18="ALARGE", f25="F"), *lines))
    assert ris.one("LARGE", "REPORT#")["impressionText"] == "A bleed\nWard phoned"


def test_a_wrong_guess_of_the_character_set_makes_no_name(gateway):
    assert "set characterSet" in gateway.send(adt("A04", "POLISH", "Nowak^Łucja").encode("cp1250"))["MSA.3"]


def test_content_without_a_place_is_flagged(ris, gateway):
    assert "not stored" in gateway.send(adt("A04", "IODINE", UNA, "AL1|1|DA||SV"))["MSA.3"]
    gateway.accept(adt("A08", "WEIGHED", UNA, "OBX|1|NM|^Weight||70"), adt("A40", "WEIGHED", UNA, "MRG|IODINE"))
    assert ris.profile("WEIGHED")["notStored"] == "allergies, observations"
    assert "death" in gateway.send(adt("A08", "DECEASED", "Example^Ada||19700102|F" + "|" * 21 + "soon"))["MSA.3"]
    assert ris.profile("DECEASED")["notStored"] == "death"


def test_contacts_and_unknown_segments_are_flagged_on_the_chart(ris, gateway):
    gateway.accept(adt("A04", "KIN", UNA + '|||^^^||""', "NK1|1", "ZPI", "IN1|1|||One", "IN1|2"))
    assert "notStored" not in ris.profile("KIN")
    answer = gateway.send(adt("A08", "KIN", UNA + "|||^^Leeds||555", "NK1|1|Alder^Bo"))
    assert "not stored" not in str(answer)
    assert ris.profile("KIN")["notStored"] == "addresses, next of kin, phone numbers"
    assert "medications" in str(gateway.send(adt("A08", "KIN", UNA, "RXO|^Metformin", "ZPI|pacemaker")))
    gateway.accept(adt("A08", "KIN", UNA, "IN1|1|||One", "IN1|2|||Two"))
    listed = "addresses, further insurances, medications, next of kin, other segments, phone numbers"
    assert ris.profile("KIN")["notStored"] == listed


def test_a_merge_keeps_items_that_have_only_a_key(ris, gateway):
    gateway.accept(adt("A04", "TAGGED"), adt("A04", "BARE"))
    for mrn, sort, rest in [("BARE", "TAG#1", {}), ("TAGGED", "TAG#1", {"text": "moved"}), ("TAGGED", "TAG#2", {})]:
        ris.table.put_item(Item={"PK": ris.profile(mrn)["PK"], "SK": sort} | rest)
    gateway.accept(adt("A40", "BARE", UNA, "MRG|TAGGED"), adt("A08", "BARE"))
    assert [tag.get("text") for tag in ris.items("BARE", "TAG")] == [None, "moved", None]


def test_a_dry_run_discards_nothing(ris, gateway):
    gateway.send(message("BAR^P01", number="dry"))
    (kept,) = ris.kept("dry")
    (loss,) = json.loads(ris.run("kept", kept["id"], "--discard", "--dry-run", "--json").stdout)["losses"]
    assert kept["id"] in loss["what"] and ris.kept("dry")


def test_the_synthetic_day_touches_no_real_patient(ris, gateway):
    text = ris.run("day", "--messages", "1").stdout.decode("latin-1")
    number, _, name, _, born = text.split("PID|1||")[1].split("|")[:5]
    gateway.accept(adt("A40", "GENUINE", f"{name}||{born}", f"MRG|{number}"))
    before = ris.items("GENUINE", "")
    assert b"only its own patients" in ris.run("day", "--messages", "1", "--to", gateway.address).stdout
    assert ris.items("GENUINE", "") == before


@pytest.mark.parametrize("batches", ["served", "denied", "put off"])
def test_a_message_reads_in_batches_where_it_can(ris, gateway, batches):
    calls = []

    def relay(operation, request):
        if operation != "Scan" and not any(key in json.dumps(request) for key in ["HL7#MERGES", "REPORTS"]):
            calls.append(operation)
        if operation == "BatchGetItem" and batches == "denied":
            return 400, {}, b'{"__type": "com.amazon.coral.service#AccessDeniedException", "message": "no"}'
        if operation == "BatchGetItem" and batches == "put off":
            return 200, {}, json.dumps({"Responses": {}, "UnprocessedKeys": request["RequestItems"]}).encode()
        headers = {"X-Amz-Target": f"DynamoDB_20120810.{operation}", "Content-Type": "application/x-amz-json-1.0"}
        call = urllib.request.Request(ris.environment["AWS_ENDPOINT_URL"], json.dumps(request).encode(), headers)
        return 200, {}, urllib.request.urlopen(call).read()

    gateway.accept(order(batches, "NW"))
    with serving(relay) as url, ris.gateway("--endpoint", url) as counted:
        counted.accept(order(batches, "SC", "CM"))
    assert ris.one(batches, "ORDER")["orderStatus"] == "COMPLETED"
    assert batches != "served" or calls == ["BatchGetItem", "BatchGetItem", "TransactWriteItems"]


@dataclasses.dataclass
class Human:
    """The model: whatever the messages call a person, the chart has their name, valid number and orders."""

    site: int
    numbers: list
    name: str
    born: str
    orders: set

    def __str__(self):
        return f"{self.name}||{self.born}"


@pytest.mark.parametrize("seed", range(3))
def test_identity_follows_a_simple_model(ris, gateway, seed):
    dice, people, counters = random.Random(seed), [], [0, 0, 0]

    def fresh(site):
        """All sites count alike, and share a namespace."""
        counters[site] += 1
        return f"S{seed}-{counters[site]}"

    def written(who, number, forms=("PAS&{}&ISO", "&{}&ISO", "ALIAS&{}&ISO")):
        return f"{number}^^^{dice.choice(forms).format(f'2.999.{who.site}')}^MR"

    for step in range(70):
        at, placer = f"{10 + step // 60}{step % 60:02}", f"S{seed}-O{step}"
        action = dice.choice(["new", "order", "order", "rename", "renumber", "merge", "slip"]) if step > 3 else "new"
        if action == "new":
            site = dice.randrange(3)
            people.append(who := Human(site, [fresh(site)], f"F{step}^G{step}", f"{1920 + step}0101", set()))
            gateway.accept(adt(dice.choice(["A04", "A28"]), written(who, who.numbers[0]), who, at=at))
            continue
        who, other = dice.sample(people, 2)
        valid, known = written(who, who.numbers[-1]), written(who, dice.choice(who.numbers))
        if action == "order":
            gateway.accept(placed(known, who, placer, at=at))
            who.orders.add(placer)
        elif action == "slip":
            assert gateway.send(placed(known, other, placer, at=at))["MSA.1"] == "AE", step
        elif action == "rename":
            who.name = f"F{step}^{who.name.split('^')[1]}"
            gateway.accept(adt(dice.choice(["A08", "A31"]), valid, who, at=at))
        elif action == "renumber":
            who.numbers.append(fresh(who.site))
            gateway.accept(adt("A47", written(who, who.numbers[-1]), who, f"MRG|{valid}", at=at))
        else:
            who.numbers.insert(0, temporary := fresh(who.site))
            gateway.accept(placed(written(who, temporary), f"Unknown^N{step}||19000101", placer, at=at))
            gateway.accept(adt("A40", valid, who, f"MRG|{written(who, temporary)}", at=at))
            who.orders.add(placer)

    pages = ris.table.meta.client.get_paginator("scan").paginate(TableName=ris.table.name, ConsistentRead=True)
    items = list(pages.search("Items"))
    charts = [
        (
            f"{each['lastName']}^{each['firstName']}",
            each["recordNumber"],
            {item["placerNumber"] for item in items if item["PK"] == each["PK"] and item["SK"].startswith("ORDER#")},
        )
        for each in items
        if each.get("recordNumber", "").startswith(f"S{seed}-") and "mergedInto" not in each
    ]
    assert sorted(charts) == sorted((who.name, who.numbers[-1], who.orders) for who in people)

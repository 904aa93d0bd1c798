"""Messages that are easily misread: each could cut a report short, or reach the wrong patient or order."""

import itertools
import json
import time
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import pytest
import one_node
from hl7_department import Department, Gateway, message, order, pid, segment
from stand_ins import Answer, serving
from waiting import until

cluster = one_node.shared


@pytest.fixture(scope="module")
def ris(session: Any, environment: dict[str, str], tmp_path_factory: pytest.TempPathFactory) -> Department:
    table: Any = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table("hl7-hazards")
    return Department(table, environment, tmp_path_factory.mktemp("hazards"))


@pytest.fixture(scope="module")
def gateway(ris: Department) -> Iterator[Gateway]:
    with ris.gateway("--create-table", "--table", ris.table.name) as started:
        yield started


def report(mrn: str, status: str, *lines: str, at: str = "1000") -> str:
    return message("ORU^R01", pid(mrn), segment("OBR", f18=f"A{mrn}", f25=status), *lines, at=at)


def texts(ris: Department, mrn: str) -> list[str | None]:
    item: dict[str, Any] = ris.one(mrn, "REPORT")
    return [item.get("findingsText"), item.get("impressionText")]


@pytest.mark.parametrize("byte", [0x0B, 0x1C])
def test_a_frame_byte_in_a_text_cuts_nothing(ris: Department, gateway: Gateway, byte: int) -> None:
    text: str = f"Tumour{chr(byte)}MSH2 negative"
    gateway.accept(report(f"MARK{byte}", "F", f"OBX|1|TX|GDT||{text}"))
    assert texts(ris, f"MARK{byte}") == [text, None]


@pytest.mark.parametrize("rest", ["ADD|is ruled out", "DSC|1", "BTS guidelines apply", "MSH2 negative"])
def test_half_a_report_is_not_accepted(ris: Department, gateway: Gateway, rest: str) -> None:
    assert gateway.send(report("HALF", "F", "OBX|1|TX|GDT||Tumour", rest))["MSA.1"] == "AE"
    assert not ris.profile("HALF")


def test_a_shared_number_is_no_record_number(ris: Department, gateway: Gateway) -> None:
    gateway.accept(*(message("ADT^A04", pid(f"0^^^STATE^SS~{own}")) for own in ["OWN1", "OWN2^^^^PI", "OWN3^^^X^SITE"]))
    assert [ris.profile(mrn).get("messageCount") for mrn in ["OWN1", "OWN2", "OWN3"]] == [1, 1, 1]
    assert gateway.send(message("ADT^A04", pid("OWN1^^^GENERAL^VN")))["MSA.1"] == "AE"


def test_a_second_identifier_joins_no_people_of_different_birth(ris: Department, gateway: Gateway) -> None:
    for site, person in [("NORTH", "One^A||19700102"), ("SOUTH", "Two^B||19800304"), ("WEST", "One^A||19700102")]:
        gateway.accept(message("ADT^A04", pid(f"{site}1^^^{site}^MR~NONE^^^INDEX^PI", person)))
    assert [ris.profile(mrn).get("messageCount") for mrn in ["NORTH1", "SOUTH1", "WEST1"]] == [2, 1, None]


def test_a_merged_number_does_not_rename_the_survivor(ris: Department, gateway: Gateway) -> None:
    unknown: str = pid("TEMP", "Unknown^Man||19000101")
    gateway.accept(message("ADT^A04", unknown), message("ADT^A40", pid("REAL"), "MRG|TEMP", at="0900"))
    gateway.accept(message("ADT^A03", unknown, at="1000"))
    assert (ris.profile("REAL")["lastName"], ris.one("REAL", "ENCOUNTER")["encounterStatus"]) == ("Example", "FINISHED")
    gateway.accept(message("ADT^A40", pid("TEMP"), "MRG|REAL", at="1100"))
    gateway.accept(message("ADT^A08", pid("TEMP", "Married"), at="1200"))
    assert [ris.profile("REAL")[name] for name in ["lastName", "recordNumber"]] == ["Married", "TEMP"]


@pytest.mark.parametrize(
    ("mrn", "lines", "expected"),
    [
        ("TEXT", ["OBX|1|TX|GDT||A bleed"], ["A bleed", None]),
        (
            "PDF",
            ["OBX|1|ED|GDT||^AP^PDF^Base64^AAAA"],
            ["[A document is not stored here. Read it in the sending system.]", None],
        ),
        ("SIGNED", [], ["Normal", "No bleed"]),
        ("WRONG", ["OBX|1|TX|GDT||A bleed", "OBX|2|TX|IMP||No bleed||||||W"], ["A bleed", None]),
    ],
)
def test_a_final_report_signs_only_its_own_text(
    ris: Department, gateway: Gateway, mrn: str, lines: list[str], expected: list[str | None]
) -> None:
    gateway.accept(report(mrn, "P", "OBX|1|TX|GDT||Normal", "OBX|2|TX|IMP||No bleed"), report(mrn, "F", *lines))
    assert texts(ris, mrn) == expected


def test_an_addendum_keeps_the_signed_text(ris: Department, gateway: Gateway) -> None:
    gateway.accept(report("MORE", "F", "OBX|1|TX|X1&GDT||A mass", "OBX|2|TX|X1&IMP||Tumour"))
    gateway.accept(*(report("MORE", "C", "OBX|1|TX|X1&ADT||Ward called", at=at) for at in ["1100", "1101"]))
    assert texts(ris, "MORE") == ["A mass\nWard called", "Tumour"]


def test_a_field_of_delimiters_is_empty(ris: Department, gateway: Gateway) -> None:
    control: str = segment("ORC", f1="NW", f2="^", f3="FBLANK", f12="^^^")
    gateway.accept(message("ORM^O01", pid("BLANK"), control, segment("OBR", f2="PBLANK", f16="7^Heron")))
    item: dict[str, Any] = ris.one("BLANK", "ORDER")
    assert (item.get("placerNumber"), item["orderingPhysician"]) == ("PBLANK", "Heron")


def test_an_order_outlives_its_appointments(ris: Department, gateway: Gateway) -> None:
    gateway.accept(order("AGAIN", "NW"))
    for step, (event, day, booked) in enumerate(
        [(12, 16, 16), (26, 16, None), (12, 17, 17), (12, 18, 18), (15, 17, 18)]
    ):
        booking: str = segment("SCH", f2=f"SLOT{day}", f11=f"^^^202407{day}", f26="PAGAIN")
        gateway.accept(message(f"SIU^S{event}", booking, pid("AGAIN"), at=f"090{step}"))
        assert ris.one("AGAIN", "ORDER").get("scheduledDatetime") == (booked and f"2024-07-{booked}T00:00:00Z")
    gateway.accept(report("AGAIN", "F", "OBX|1|TX|GDT||Normal"))
    assert ris.one("AGAIN", "ORDER")["orderStatus"] == "COMPLETED"


def test_an_appointment_without_an_order_is_cancelled(ris: Department, gateway: Gateway) -> None:
    gateway.accept(*(message(f"SIU^{event}", "SCH||ALONE", pid("ALONE")) for event in ["S12", "S15"]))
    assert ris.one("ALONE", "ORDER")["orderStatus"] == "CANCELLED"


def test_a_cut_message_does_not_stop_the_resending_of_others(ris: Department, gateway: Gateway) -> None:
    for text in [message("BAR^P01", "NTE|" + "x" * 390_000), message("BAR^P01", number="behind")]:
        assert gateway.send(text)["MSA.1"] == "AR"
    answers: bytes = ris.run("resend", "--all", "--table", ris.table.name).stdout
    assert b"only the beginning" in answers and b"AR behind" in answers


def filled(mrn: str, control: str, accession: str, at: str, code: str = "X1") -> str:
    request: str = segment("OBR", f4=code, f18=mrn + accession, f23="10")
    return message("ORM^O01", pid(mrn), f"ORC|{control}|P{mrn}|F{mrn}||{'CM' * (control == 'SC')}", request, at=at)


def test_another_accession_number_makes_no_second_bill(ris: Department, gateway: Gateway) -> None:
    gateway.accept(*(filled("ACC", *step) for step in [("SC", "1", "0900"), ("SC", "2", "0910"), ("NW", "0", "0800")]))
    assert [ris.one("ACC", kind).get("accessionNumber") for kind in ["ORDER", "STUDY"]] == ["ACC2", "ACC2"]
    assert len(ris.items("ACC", "BILLING")) == 1
    gateway.accept(filled("ACC", "SC", "3", "0920", code="X2"), filled("ACC", "NW", "4", "0930"))
    assert len(ris.items("ACC", "ORDER")) == 3


@pytest.mark.parametrize("step", [1, -1])
def test_appointments_and_orders_count_apart(ris: Department, gateway: Gateway, step: int) -> None:
    booking: str = message("SIU^S12", f"SCH|7{step}|8{step}", pid(f"BOOKED{step}"))
    gateway.accept(*[booking, message("ORM^O01", pid(f"PLACED{step}"), f"ORC|NW|7{step}|8{step}")][::step])
    assert [ris.one(f"{mrn}{step}", "ORDER")["orderStatus"] for mrn in ["BOOKED", "PLACED"]] == ["SCHEDULED", "PENDING"]


def test_an_appointment_stays_with_its_order(ris: Department, gateway: Gateway) -> None:
    gateway.accept(message("ORM^O01", pid("SLOTS"), "ORC|NW|PSLOTS|S1"))
    for slot, at in [("NEWER", "0900"), ("OLDER", "0830")]:
        gateway.accept(message("SIU^S12", segment("SCH", f2=slot, f26="PSLOTS", f27="S2"), pid("SLOTS"), at=at))
    booked: dict[str, str | None] = {o["fillerNumber"]: o.get("appointmentNumber") for o in ris.items("SLOTS", "ORDER")}
    assert booked == {"S1": None, "S2": "NEWER"}


def test_versions_of_a_report_may_overtake_each_other(ris: Department, gateway: Gateway) -> None:
    versions: list[list[str]] = [
        ["F", "OBX|1|TX|GDT||A mass", "OBX|2|TX|IMP||Left"],
        ["C", "OBX|1|TX|IMP||Right"],
        ["C", "OBX|1|TX|ADT||Ärztin called"],
    ]
    for number, arrival in enumerate(itertools.permutations(range(3))):
        mrn: str = f"OVER{number}"
        gateway.accept(report(mrn, "P", "OBX|1|TX|GDT||Normal", at="0900"))
        gateway.accept(*(report(mrn, *versions[each], at=f"100{each}") for each in arrival))
        assert texts(ris, mrn) == ["A mass\nÄrztin called", "Right"], arrival


@pytest.mark.parametrize(("event", "status"), [("A08", "FINISHED"), ("A04", "FINISHED"), ("A13", "OPEN")])
def test_a_merge_joins_a_shared_visit(ris: Department, gateway: Gateway, event: str, status: str) -> None:
    for kind, mrn, place, at in [("A03", "X", "W1", "0900"), ("A01", "X", "W0", "0800"), (event, "Y", "W2", "1000")]:
        gateway.accept(message(f"ADT^{kind}", pid(mrn + event), segment("PV1", f3=place, f19="V"), at=at))
    gateway.accept(message("ADT^A40", pid(f"Y{event}"), f"MRG|X{event}", at="1100"))
    visit: dict[str, Any] = ris.one(f"Y{event}", "ENCOUNTER")
    assert (visit["encounterStatus"], visit["location"], "endedAt" in visit) == (status, "W2", status == "FINISHED")
    assert visit["startedAt"] == "2024-07-15T08:00:00Z"


def relay(ris, operation, request):
    call = urllib.request.Request(ris.environment["AWS_ENDPOINT_URL"], json.dumps(request).encode())
    family = "Streams" if operation in ["DescribeStream", "GetShardIterator", "GetRecords"] else ""
    call.add_header("X-Amz-Target", f"DynamoDB{family}_20120810.{operation}")
    call.add_header("Content-Type", "application/x-amz-json-1.0")
    try:
        return 200, {}, urllib.request.urlopen(call).read()
    except urllib.error.HTTPError as error:
        return error.code, {}, error.read()


@pytest.mark.parametrize("lacking", ["images", "DescribeStream", "GetRecords"])
def test_a_merge_that_cannot_read_the_stream_warns(ris, gateway, lacking):
    old, new = f"O{lacking}", f"N{lacking}"
    gateway.accept(order(old, "NW"))

    def answer(operation, request):
        if operation == lacking:
            return 400, {}, b'{"__type": "com.amazon.coral.service#AccessDeniedException", "message": "no"}'
        status, headers, body = relay(ris, operation, request)
        return status, headers, body.replace(b"NEW_AND_OLD_IMAGES", b"KEYS_ONLY") if lacking == "images" else body

    gateway.accept(message("ADT^A08", pid(new)))
    with gateway.paused(), serving(answer) as url, ris.gateway("--endpoint", url, "--table", ris.table.name) as blind:
        told = blind.send(message("ADT^A40", pid(new), f"MRG|{old}"))
        assert told["MSA.1"] == "AA" and "may be lost" in told["MSA.3"]
        assert told["MSA.3"].endswith("old images" if lacking == "images" else "read the stream")
        until(lambda: ris.one(new, "ORDER")["patientId"] in blind.log.read_text())


def test_a_merge_keeps_the_writes_of_other_applications(ris: Department, gateway: Gateway) -> None:
    gateway.accept(order("PAYER", "SC", "CM"), message("ADT^A08", pid("HEIR")))
    for mrn in ["PAYER", "HEIR"]:
        odd: dict[str, Any] = {"set": {1, 2}, "null": None, "a.b": [b"\0", {}]}
        ris.table.put_item(Item={"PK": ris.profile(mrn)["PK"], "SK": "NOTE#1", "text": mrn} | odd)
    key: dict[str, str] = {name: ris.one("PAYER", "BILLING")[name] for name in ["PK", "SK"]}
    names: list[str] = ["reminder", "claimNumber", "paymentStatus"]

    def interfere(operation: str, request: dict[str, Any]) -> Answer:
        if names and any("Delete" in part for part in request.get("TransactItems", [])):
            ris.table.update_item(Key=key, AttributeUpdates={names.pop(): {"Value": "NEW"}})
        return relay(ris, operation, request)

    with gateway.paused(), serving(interfere) as url, ris.gateway("--endpoint", url, "--table", ris.table.name) as slow:
        slow.accept(message("ADT^A40", pid("HEIR"), "MRG|PAYER"), message("ADT^A08", pid("HEIR")))
    assert "may have lost" not in slow.log.read_text()
    bill = ris.one("HEIR", "BILLING")
    assert [bill.get(name) for name in ["paymentStatus", "claimNumber", "reminder"]] == ["NEW"] * 3
    assert [note["text"] for note in ris.items("HEIR", "NOTE")] == ["HEIR", "PAYER"]


def test_a_patient_of_another_application_gets_no_second_chart(ris, session):
    table = session.resource("dynamodb", endpoint_url=ris.environment["AWS_ENDPOINT_URL"]).Table("hl7-foreign")
    ris, named = Department(table, ris.environment, ris.folder), ["--table", table.name]

    def register(mrn):
        table.put_item(Item={"PK": f"PATIENT#own-{mrn}", "SK": "PATIENT#PROFILE", "mrn": mrn})

    with ris.gateway("--create-table", *named) as gateway:
        register("SAME")
        register("OTHER")
        for text in [order("OTHER", "NW"), order("SAME", "NW"), message("ADT^A40", pid("KEEPS"), "MRG|SAME")]:
            answer = gateway.send(text)
            assert answer["MSA.1"] == "AE" and "gantry hl7 adopt" in answer["MSA.3"]
            if "OTHER" in text:
                (kept,) = json.loads(ris.run("kept", "--json", *named).stdout)["messages"]
                assert ris.run("resend", kept["id"], "--new-patient", *named).returncode == 0
        assert [len(ris.items(mrn, "ORDER")) for mrn in ["OTHER", "OTHER@GENERAL"]] == [0, 1]
        assert ris.run("adopt", "--authority", "GENERAL", *named).stdout.startswith(b"1 patients")
        assert ris.run("resend", "--all", *named).returncode == 0
        assert ris.profile("SAME")["mergedInto"] == ris.one("KEEPS", "ORDER")["patientId"]
    register("KEEPS")
    with ris.gateway(*named) as gateway:
        gateway.accept(order("NEXT", "NW"))
        assert until(lambda: ris.partition("HL7#CONFLICTS"))[0]["otherPatient"] == "own-KEEPS"


def test_the_scans_for_earlier_reports_end_a_day_after_the_upgrade(ris, gateway):
    key, scans, looks = {"PK": "HL7#SURVEY", "SK": "REPORTS"}, [], []

    def two_pages(operation, request):
        if operation == "GetItem" and request["Key"]["SK"]["S"] == key["SK"]:
            looks.append(request)
        if operation != "Scan":
            return relay(ris, operation, request)
        scans.append(request)
        more = {} if "ExclusiveStartKey" in request else {"LastEvaluatedKey": {"PK": {"S": "a"}, "SK": {"S": "a"}}}
        return 200, {}, json.dumps({"Items": []} | more).encode()

    def mark():
        return ris.table.get_item(Key=key, ConsistentRead=True).get("Item")

    with serving(two_pages) as url:
        arguments = ["--endpoint", url, "--table", ris.table.name]
        with ris.gateway(*arguments):
            yesterday = until(mark)["firstMs"] - 86_400_000
        ris.table.put_item(Item=mark() | {"firstMs": yesterday, "lastMs": yesterday})
        with ris.gateway(*arguments):
            until(lambda: mark()["lastMs"] > yesterday)
        scans.clear()
        looks.clear()
        with ris.gateway(*arguments) as last:
            until(lambda: looks)
            # A scan would follow the look at once. Each refusal takes a further call, which keeps its message.
            for _ in range(5):
                assert last.send(message("BAR^P01"))["MSA.1"] == "AR"
    assert not scans


def test_a_sample_patient_needs_no_adoption(ris: Department, gateway: Gateway) -> None:
    for digits, born in [("000001", "1970-01-02"), ("000002", "1980-01-02")]:
        profile: dict[str, str] = {"mrn": f"SYN-{digits}", "dateOfBirth": born}
        ris.table.put_item(Item={"PK": f"PATIENT#p-{digits}", "SK": "PATIENT#PROFILE"} | profile)
    gateway.accept(order("SYN-000001", "NW"), order("SYN-000001", "SC", "IP"))
    assert ris.one("SYN-000001", "ORDER")["patientId"] == "p-000001"
    assert "another date of birth" in gateway.send(order("SYN-000002", "NW"))["MSA.3"]
    assert [len(ris.items(mrn, "ORDER")) for mrn in ["SYN-000002", "SYN-000002@GENERAL"]] == [0, 1]


def test_late_messages_correct_times(ris: Department, gateway: Gateway) -> None:
    first, moved = (
        message("SIU^S13", segment("SCH", f11=f"^^^20240715{at}", f26="PTIMES"), pid("TIMES"), at=at)
        for at in ["0810", "0820"]
    )
    gateway.accept(first, order("TIMES", "SC", "IP", "0830"), moved)
    assert ris.one("TIMES", "ORDER")["scheduledDatetime"] == "2024-07-15T08:20:00Z"
    for event, at in [("A03", "0900"), ("A03", "1100"), ("A13", "1000")]:
        gateway.accept(message(f"ADT^{event}", pid("TIMES"), at=at))
    assert ris.one("TIMES", "ENCOUNTER")["endedAt"] == "2024-07-15T11:00:00Z"


def test_versions_of_one_minute_count_in_their_order(ris: Department, gateway: Gateway) -> None:
    lines: list[str] = ["GDT||Left", "GDT||Right", "GDT||Both", "ADT||Ward called", "ADT||Ward called back"]
    gateway.accept(*(report("MINUTE", "F", f"OBX|1|TX|{line}") for line in lines))
    assert texts(ris, "MINUTE") == ["Both\nWard called\nWard called back", None]
    gateway.accept(report("AHEAD", "C", "OBX|1|TX|ADT||Ward called"), report("AHEAD", "F", "OBX|1|TX|GDT||A mass"))
    assert texts(ris, "AHEAD") == ["A mass\nWard called", None]


@pytest.mark.parametrize("text", ["3|4 cm", "3|4 cm||||||F", "Left||right||||||F", "a|b|c|d|e|f|more||||||F"])
def test_a_separator_in_a_text_cuts_no_report(ris: Department, gateway: Gateway, text: str) -> None:
    answer: Any = gateway.send(report("BAR", "F", f"OBX|1|TX|GDT||{text}"))
    assert (answer["MSA.1"], answer["MSA.3"][:5], ris.profile("BAR")) == ("AE", "OBX-5", {})


def test_texts_may_have_units_or_a_misplaced_status(ris: Department, gateway: Gateway) -> None:
    gateway.accept(report("UNITS", "F", "OBX|1|ST|GDT||Small|cm|none||||F", "OBX|2|TX|IMP||3\\F\\4|F"))
    assert texts(ris, "UNITS") == ["Small cm (range none)", "3|4"]


def test_a_merged_number_without_authority_has_the_survivors(ris: Department, gateway: Gateway) -> None:
    gateway.accept(order("BARE^^^TRUST^MR", "NW", placer="BARE"))
    gateway.accept(message("ADT^A40", pid("FULL^^^TRUST^MR"), "MRG|BARE", at="0900"))
    assert ris.one("FULL", "ORDER")["placerNumber"] == "PBARE" and "mergedInto" in ris.profile("BARE")


def test_likely_mistakes_of_a_sender_get_a_warning(gateway: Gateway) -> None:
    ahead: str = time.strftime("%Y%m%d%H%M", time.gmtime(time.time() + 7_200))
    behind = time.strftime("%Y%m%d%H%M", time.gmtime(time.time() - 18_000))
    gateway.accept(order("SLIP", "NW"), message("ADT^A04", pid("TWICE^^^TRUST^MR")))
    for text, warning in [
        (order("SLIP", "XO").replace("19700102", "19991231"), "another date of birth"),
        (message("ADT^A08", pid("TWICE^^^^MR")), "set authority"),
        (message("ADT^A08", pid("SLIP")).replace("202407150800", ahead), "set timeZone"),
        (message("ADT^A08", pid("WEST")).replace("202407150800", behind), "set timeZone"),
        (report("SLIP", "F").replace("19700102", ""), "has no text"),
    ]:
        answer: Any = gateway.send(text)
        assert answer["MSA.1"] == "AA" and warning in str(answer)


@pytest.mark.parametrize("born", ["00000000", "19700000", "19700100"])
def test_zeros_in_a_date_of_birth_are_unknown_parts(ris: Department, gateway: Gateway, born: str) -> None:
    gateway.accept(message("ADT^A04", pid(f"ZERO{born}", f"Unknown^Man||{born}")))
    assert "dateOfBirth" not in ris.profile(f"ZERO{born}")


def test_a_modality_has_one_worklist_in_any_case(ris: Department, gateway: Gateway) -> None:
    gateway.accept(order("SMALL", "NW").replace("|CT\r", "|nmr\r"))
    assert ris.one("SMALL", "ORDER")["modality"] == "MR"


def test_only_its_own_correction_replaces_a_kept_message(ris: Department, gateway: Gateway) -> None:
    def resend(born: str, number: str) -> Any:
        text: str = message("ADT^A08", pid("KEPT", f"Example||{born}"), number=number)
        return ris.run("resend", kept, "--file", ris.file(text.encode()), "--table", ris.table.name)

    def listed() -> list[str]:
        rows: Any = json.loads(ris.run("kept", "--json", "--table", ris.table.name).stdout)["messages"]
        return [row["id"] for row in rows if row["controlId"] == "own"]

    gateway.send(message("ADT^A08", pid("KEPT", "Example||1970-01-02"), number="own"))
    (kept,) = listed()
    assert resend("02.01.1970", "own").returncode == 1 and listed() == [kept]
    assert b"still kept" in resend("19700102", "other").stderr and listed() == [kept]
    assert resend("19700102", "own").returncode == 0 and listed() == []


@pytest.mark.parametrize("step", [1, -1])
def test_the_later_of_two_unsigned_versions_counts(ris: Department, gateway: Gateway, step: int) -> None:
    mrn: str = f"UNSIGNED{step}"
    versions: list[str] = [report(mrn, "P", "OBX|1|TX|GDT||Left"), report(mrn, "R", "OBX|1|TX|GDT||Right", at="1005")]
    gateway.accept(*versions[::step])
    assert (ris.one(mrn, "REPORT")["reportStatus"], texts(ris, mrn)) == ("DRAFT", ["Right", None])


def test_a_file_that_ends_within_a_line_is_noticed(ris: Department, gateway: Gateway) -> None:
    def send(text: str) -> Any:
        return ris.run("send", "--to", gateway.address, ris.file(text.encode()))

    whole: str = report("CUTFILE", "F", "OBX|1|TX|GDT||A mass is ruled out||||||F")
    cut: Any = send(whole[: whole.index(" is ruled")])
    assert cut.returncode == 1 and b"is the file complete" in cut.stderr and not ris.profile("CUTFILE")
    assert send(whole[:-1]).returncode == 0 and b"may be cut short" in send(whole[:-1]).stderr
    assert send(whole).stderr == send(whole + "# the end").stderr == b""

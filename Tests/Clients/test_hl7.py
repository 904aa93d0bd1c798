"""The HL7 gateway, as senders and operators use it. `hl7` and `hl7apy` are other people's libraries."""

import concurrent.futures
import contextlib
import gzip
import http.client
import http.server
import json
import pathlib
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from typing import Any

import hl7
import hl7apy.core
import hl7apy.parser
import pytest
from clusters import gantry
from hl7_department import Department, Gateway, message, order, pid, segment
from stand_ins import serving
from waiting import until


@pytest.fixture(scope="module")
def ris(session: Any, environment: dict[str, str], tmp_path_factory: pytest.TempPathFactory) -> Department:
    table: Any = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"]).Table(
        "ris-patient-tracking"
    )
    return Department(table, environment, tmp_path_factory.mktemp("hl7"))


@pytest.fixture(scope="module", autouse=True)
def gateway(ris: Department) -> Iterator[Gateway]:
    with ris.gateway("--create-table") as started:
        yield started
    ris.table.delete()


def values(item: dict[str, Any], names: str) -> list[Any]:
    return [item.get(name) for name in names.split()]


def history(item: dict[str, Any]) -> list[str]:
    return [entry["status"] for entry in item["statusHistory"]]


def frame(text: str) -> bytes:
    return b"\x0b" + text.encode() + b"\x1c\r"


def report(mrn: str, status: str, text: str, at: str) -> str:
    request: str = segment("OBR", f18=f"A{mrn}", f25=status, f32="rad-1&Finch")
    return message("ORU^R01", pid(mrn), request, f"OBX|1|FT|X1&GDT||{text}", "OBX|2|TX|X1&IMP||Normal", at=at)


@contextlib.contextmanager
def failing_endpoint(ris: Department, writes: int) -> Iterator[tuple[str, threading.Event]]:
    """Passes so many transactions on, loses the answer of the last, and fails later ones until the event is set."""
    healed: threading.Event = threading.Event()

    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            nonlocal writes
            request: bytes = self.rfile.read(int(self.headers["Content-Length"]))
            counts: bool = "Transact" in self.headers["X-Amz-Target"] and not healed.is_set()
            writes -= counts
            if counts and writes < 0:
                return self.send_error(500)
            with contextlib.closing(http.client.HTTPConnection(ris.environment["AWS_ENDPOINT_URL"][7:])) as upstream:
                upstream.request("POST", "/", request, dict(self.headers))
                answer: http.client.HTTPResponse = upstream.getresponse()
                body: bytes = answer.read()
            self.send_response(500 if counts and writes == 0 else answer.status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}", healed
        server.shutdown()


def test_mllp_send_delivers_what_hl7apy_builds(ris: Department, gateway: Gateway) -> None:
    built: Any = hl7apy.core.Message("ADT_A01", version="2.5")
    built.msh.msh_9, built.msh.msh_10, built.msh.msh_11 = "ADT^A01^ADT_A01", "built", "P"
    built.pid.pid_3, built.pid.pid_5, built.pid.pid_7 = "BUILT^^^GENERAL^MR", "Example^Bo", "19600708"
    sender: pathlib.Path = pathlib.Path(sys.executable).with_name("mllp_send")
    file: str = ris.file(built.to_er7().encode())
    assert b"MSA|AA|built" in subprocess.check_output(
        [sender, "--loose", "-f", file, "-p", str(gateway.port), "127.0.0.1"]
    )
    assert values(ris.profile("BUILT"), "firstName dateOfBirth") == ["Bo", "1960-07-08"]


@pytest.mark.parametrize("version", ["2.3", "2.4", "2.5.1"])
def test_hl7apy_finds_the_answers_valid(gateway: Gateway, version: str) -> None:
    for kind, patient, code in [("ADT^A08", pid("ACK"), "AA"), ("ADT^A08", "PID|1", "AE"), ("BAR^P01", "", "AR")]:
        answer: Any = hl7apy.parser.parse_message(str(gateway.send(message(kind, patient).replace("2.5.1", version))))
        # hl7apy finds an answer's structure by the third component of MSH-9, which 2.3 does not have.
        assert all(part.validate() for part in (answer.children if version == "2.3" else [answer]))
        assert (answer.msa.msa_1.value, answer.msh.msh_5.value) == (code, "HIS")


def test_the_synthetic_day_is_valid_and_accepted(ris: Department, gateway: Gateway) -> None:
    day: bytes = ris.run("day", "--messages", "70").stdout
    assert day == ris.run("day", "--messages", "70").stdout != ris.run("day", "--messages", "70", "--seed", "2").stdout
    kinds: dict[str, str] = {text.split("|")[8]: text for text in day.decode("latin-1").split("MSH")[1:]}
    assert {kind[:3] for kind in kinds} == {"ADT", "ORM", "SIU", "ORU"}
    for text in kinds.values():
        parsed: Any = hl7apy.parser.parse_message("MSH" + text.replace("\n", ""), find_groups=False)
        assert all(child.validate() for child in parsed.children)
    answers: Any = json.loads(ris.run("send", "--to", gateway.address, "--json", ris.file(day)).stdout)["messages"]
    assert [values(answer, "answer text") for answer in answers] == [["AA", ""]] * 70


def test_an_order_goes_from_request_to_report_and_bill(ris: Department, gateway: Gateway) -> None:
    booking: str = message("SIU^S12", segment("SCH", f11="^^^202407151100+0200", f26="PWAY"), pid("WAY"), at="0810")
    begun: str = message("OMI^O23", pid("WAY"), "ORC|SC|PWAY|F7||IP", "IPC|AWAY||2.25.7", at="0900", sender="CT")
    gateway.accept(message("ADT^A04", pid("WAY")), order("WAY", "NW"), booking, begun, order("WAY", "SC", "CM", "0920"))
    item: dict[str, Any] = ris.one("WAY", "ORDER")
    assert history(item) == ["PENDING", "SCHEDULED", "IN_PROGRESS", "COMPLETED"]
    assert values(item["statusHistory"][2], "at source") == ["2024-07-15T09:00:00Z", "CT@GENERAL"]
    assert values(item, "placerNumber fillerNumber accessionNumber") == ["PWAY", "F7", "AWAY"]
    assert values(item, "GSI1PK GSI2PK scheduledDatetime") == [
        "STATUS#COMPLETED",
        "MODALITY#CT",
        "2024-07-15T09:00:00Z",
    ]
    assert item["encounterId"] == ris.one("WAY", "ENCOUNTER")["encounterId"]
    gateway.accept(report("WAY", "F", r"a\.br\b~c", "1000"), report("WAY", "P", "late", "0950"))
    assert values(ris.one("WAY", "REPORT"), "reportStatus findingsText impressionText") == [
        "FINAL",
        "a\nb\nc",
        "Normal",
    ]
    gateway.accept(report("WAY", "F", "changed", "1100"))
    assert history(ris.one("WAY", "REPORT")) == ["FINAL", "AMENDED"]
    assert (ris.one("WAY", "STUDY")["dicomStudyUid"], ris.one("WAY", "BILLING")["chargeAmount"]) == ("2.25.7", 120.5)


def test_late_and_illegal_steps_leave_the_status(ris: Department, gateway: Gateway) -> None:
    gateway.accept(message("ORM^O01", pid("LATE"), "ORC|SC|PLATE|||CM", at="0900"))
    gateway.accept(order("LATE", "NW"), order("LATE", "SC", "IP", "0930"))
    assert "COMPLETED order cannot become CANCELLED" in gateway.send(order("LATE", "CA", at="1000"))["MSA.3"]
    item: dict[str, Any] = ris.one("LATE", "ORDER")
    assert (history(item), item["procedureCode"]) == (["COMPLETED"], "X1")
    assert "another patient" in gateway.send(order("WRONG", "SC", "CM", placer="LATE"))["MSA.3"]
    assert not ris.profile("WRONG")


def test_one_request_may_become_two_orders(ris: Department, gateway: Gateway) -> None:
    gateway.accept(message("ORM^O01", pid("TWO"), "ORC|NW|PTWO|F1", "ORC|NW|PTWO|F2"))
    assert "several orders" in gateway.send(message("ORM^O01", pid("TWO"), "ORC|CA|PTWO"))["MSA.3"]
    gateway.accept(message("SIU^S12", segment("SCH", f2="SLOT", f27="F2"), pid("TWO")))
    gateway.accept(message("SIU^S15", "SCH||SLOT", pid("TWO")))
    statuses: list[Any] = sorted(values(item, "fillerNumber orderStatus") for item in ris.items("TWO", "ORDER"))
    assert statuses == [["F1", "PENDING"], ["F2", "SCHEDULED"]]
    gateway.accept(order("PAIR", "NW"), order("PAIR", "NW").replace("APAIR", "SECOND"))
    assert {item["accessionNumber"] for item in ris.items("PAIR", "ORDER")} == {"APAIR", "SECOND"}


@pytest.mark.parametrize("visit", ["V1", ""])
def test_visits_and_their_cancellations(ris: Department, gateway: Gateway, visit: str) -> None:
    for event, at, place, expected in [
        ("A01", "0800", "W^1", ["OPEN", "W 1", None]),
        ("A02", "0810", "W^2", ["OPEN", "W 2", None]),
        ("A12", "0820", "", ["OPEN", "W 1", None]),
        ("A03", "0830", "", ["FINISHED", "W 1", "2024-07-15T08:30:00Z"]),
        ("A13", "0840", "", ["OPEN", "W 1", None]),
        ("A03", "0835", "", ["OPEN", "W 1", None]),
        ("A11", "0850", "", ["CANCELLED", "W 1", None]),
        ("A01", "0805", "W^9", ["CANCELLED", "W 1", None]),
    ]:
        stay: str = segment("PV1", f3=place, f19=visit, f45=f"20240715{at}" if event == "A03" else "")
        gateway.accept(message(f"ADT^{event}", pid(f"STAY{visit}"), stay, at=at))
        assert values(ris.one(f"STAY{visit}", "ENCOUNTER"), "encounterStatus location endedAt") == expected, event


def test_an_empty_field_keeps_and_two_quotes_delete(ris: Department, gateway: Gateway) -> None:
    gateway.accept(message("ADT^A08", pid("NULL")), message("ADT^A08", pid("NULL", 'Other|||""'), "ZXY|1", at="0900"))
    gateway.accept(message("ADT^A08", pid("NULL"), at="0830"), order("NULL", "NW", at="1000"))
    assert values(ris.profile("NULL"), "lastName firstName dateOfBirth gender") == ["Other", "", "1970-01-02", None]


def test_a_patient_is_a_number_with_its_authority(ris: Department, gateway: Gateway) -> None:
    for numbers in [
        "0^^^STATE^SS~77^^^NORTH^MR~5^^^LAB^PI",
        "0^^^STATE^SS~77^^^SOUTH^MR",
        "5^^^LAB",
        "78^^^NORTH~5^^^LAB",
    ]:
        gateway.accept(message("ADT^A08", pid(numbers)))
    assert [ris.profile(mrn)["messageCount"] for mrn in ["77", "77@SOUTH", "78"]] == [2, 1, 1]


def test_patients_of_other_applications_can_be_adopted(ris: Department, gateway: Gateway) -> None:
    ris.table.put_item(Item={"PK": "PATIENT#own", "SK": "PATIENT#PROFILE", "mrn": "OWN", "note": "stays"})
    assert json.loads(ris.run("adopt", "--authority", "GENERAL", "--json").stdout) == {"adopted": 1, "conflicts": 0}
    gateway.accept(order("OWN", "NW"))
    assert (ris.one("OWN", "ORDER")["patientId"], ris.profile("OWN")["note"]) == ("own", "stays")


def test_a_reused_number_is_a_new_message_and_reported(ris: Department, gateway: Gateway) -> None:
    first, second = (message("ADT^A08", pid("REUSE", f"{name}^A||19700102"), number="same") for name in ["One", "Two"])
    gateway.accept(first)
    assert "used before" in gateway.send(second)["MSA.3"] and "used before" in gateway.log.read_text()
    gateway.accept(second.replace("\r", "\n"), first.replace("\r", "\r\n"))
    assert values(ris.profile("REUSE"), "lastName messageCount") == ["Two", 2]


def test_two_gateways_apply_each_message_once_around_a_merge(ris: Department, gateway: Gateway) -> None:
    texts: list[str] = [order(["RACE1", "RACE2"][n % 2], "NW", placer=f"RACE-{n}") for n in range(12)]
    texts.insert(8, message("ADT^A40", pid("RACE2"), "MRG|RACE1^^^GENERAL"))
    gateway.accept(texts[0])
    with ris.gateway() as other, concurrent.futures.ThreadPoolExecutor(6) as pool:
        for sent in [pool.submit(each.accept, text) for text in texts for each in [gateway, other]]:
            sent.result()
    assert ris.profile("RACE1")["messageCount"] + ris.profile("RACE2")["messageCount"] == 13
    assert [len(ris.items(mrn, "ORDER")) for mrn in ["RACE1", "RACE2"]] == [0, 12]


def test_a_merge_of_500_items_continues_after_a_crash(ris: Department, gateway: Gateway) -> None:
    gateway.accept(order("OLD", "NW"))
    old: str = ris.profile("OLD")["PK"]
    with ris.table.batch_writer() as batch:
        for number in range(500):
            batch.put_item({"PK": old, "SK": f"NOTE#{number}"})
    with gateway.paused(), failing_endpoint(ris, writes=4) as (url, _), ris.gateway("--endpoint", url) as doomed:
        doomed.accept(message("ADT^A40", pid("NEW"), "MRG|OLD^^^GENERAL^MR"))
        assert 0 < len(ris.items("NEW", "NOTE")) < 500
    until(lambda: not ris.partition("HL7#MERGES"))
    assert "another gateway began the merge" in gateway.log.read_text()
    assert (len(ris.items("NEW", "NOTE")), len(ris.partition(old))) == (500, 1)
    gateway.accept(order("OLD", "SC", "IP"), message("ADT^A40", pid("OLD"), "MRG|NEW^^^GENERAL^MR"))
    assert values(ris.one("NEW", "ORDER"), "orderStatus patientId") == ["IN_PROGRESS", ris.profile("OLD")["mergedInto"]]


def test_the_answer_waits_for_the_write(ris: Department) -> None:
    with failing_endpoint(ris, writes=1) as (url, healed), ris.gateway("--endpoint", url) as waiting:
        waiting.accept(message("ADT^A08", pid("WAIT")))
        with socket.create_connection(("127.0.0.1", waiting.port), timeout=1) as connection:
            connection.sendall(frame(message("ADT^A08", pid("WAIT"))))
            with pytest.raises(TimeoutError):
                connection.recv(1)
            healed.set()
            connection.settimeout(90)
            assert b"MSA|AA" in connection.recv(4096)
    assert ris.profile("WAIT")["messageCount"] == 2


def test_frames_and_batches_in_any_reads(ris: Department, gateway: Gateway) -> None:
    texts: list[str] = [message("ADT^A08", pid("WIRE"), number=f"w{n}") for n in range(4)]
    batch: str = f"FHS|^~\\&|HIS\rBHS|^~\\&|HIS\r{texts[2]}{texts[3]}BTS|2\rFTS|1\r"
    with socket.create_connection(("127.0.0.1", gateway.port), timeout=90) as connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for byte in frame(texts[0]):
            connection.send(bytes([byte]))
        connection.sendall(frame(texts[1]) + frame(batch))
        connection.shutdown(socket.SHUT_WR)
        answers: list[bytes] = connection.makefile("rb").read().replace(b"\x0b", b"").split(b"\x1c\r")
    parsed: list[hl7.Message] = [hl7.parse(answers[0]), hl7.parse(answers[1]), *hl7.parse_file(answers[2])[0]]
    assert [str(answer.segment("MSA")) for answer in parsed] == [f"MSA|AA|w{n}" for n in range(4)]
    assert ris.profile("WIRE")["messageCount"] == 4


def test_a_refusal_names_its_place_and_changes_nothing(ris: Department, gateway: Gateway) -> None:
    for text, code, place in [
        (message("ADT^A17", pid("BAD")), "AR", "MSH^1^9"),
        (message("ADT^A01", pid("BAD")).replace("2.5.1", "3.0"), "AR", "MSH^1^12"),
        (message("ADT^A01"), "AE", "PID^1"),
        (message("ADT^A01", pid("BAD", "x" * 101)), "AE", "PID^1^5"),
        (message("ADT^A40", pid("BAD")), "AE", "MRG^1^1"),
        (message("ORM^O01", pid("BAD"), "ORC|NW|B1", "ORC|??|B2"), "AE", "ORC^2^1"),
        (message("ORM^O01", pid("BAD"), *(f"ORC|NW|B{n}" for n in range(60))), "AE", "MSH^1"),
        (message("ADT^A01", pid("BAD"), "PV1|1|I|" + "x" * 420_000), "AE", "MSH^1"),
        ("hello", "AE", "MSH^1"),
    ]:
        answer: hl7.Message = gateway.send(text)
        assert (answer["MSA.1"], str(answer.segment("ERR")[2])) == (code, place)
    assert not ris.profile("BAD")


def test_a_kept_message_is_corrected_and_sent_again(ris: Department, gateway: Gateway) -> None:
    for _ in range(2):
        assert gateway.send(message("ADT^A08", pid("FIX", "Secret^A||19701302"), number="fix"))["MSA.1"] == "AE"
    (kept,) = ris.kept("fix")
    assert kept["fault"].startswith("PID-7") and ris.run("resend", kept["id"]).returncode == 1
    corrected: bytes = ris.run("kept", kept["id"]).stdout.replace(b"19701302", b"19701202")
    assert ris.run("resend", kept["id"], "--file", ris.file(corrected)).stdout == b"AA fix\n"
    assert (ris.profile("FIX")["dateOfBirth"], ris.kept("fix")) == ("1970-12-02", [])
    assert not any(value in gateway.log.read_text() for value in ["Secret", "19701302", "FIX"])


def test_kept_messages_are_discarded_or_read_with_new_settings(ris: Department) -> None:
    own: list[str] = ["--table", "kept-messages"]
    with ris.gateway("--create-table", *own) as other:
        other.send("hello")
        other.send(message("ADT^A08", pid("1", "Jörg||19700102"), number="set", tail="||||||UTF-8").encode("latin-1"))
    junk, _ = json.loads(ris.run("kept", "--json", *own).stdout)["messages"]
    ris.run("kept", junk["id"], "--discard", *own)
    settings: str = ris.file(b"senders: [{characterSet: 8859/1}]")
    assert ris.run("resend", "--all", "--config", settings, *own).stdout == b"AA set\n"
    assert ris.run("kept", *own).stdout == b"no message is kept\n"
    ris.table.meta.client.delete_table(TableName=own[1])


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "latin-1", "utf-16", "utf-32"])
def test_files_as_they_are_saved(ris: Department, gateway: Gateway, encoding: str) -> None:
    texts: list[str] = [
        message("ADT^A08", pid(encoding, name), tail=tail).replace("\r", end)
        for name, tail, end in [("Müller", "", "\n"), ("Müller^Jörg", "||||||8859/1", " \r\n")]
    ]
    done: Any = ris.run("send", "--to", gateway.address, ris.file("\n".join(["# two", *texts]).encode(encoding)))
    assert done.returncode == 0, done.stderr
    assert values(ris.profile(encoding), "lastName firstName") == ["Müller", "Jörg"]


def test_other_files_are_refused_with_the_cause(ris: Department, gateway: Gateway) -> None:
    good: bytes = message("ADT^A08", pid("FILE")).encode()
    for content, cause in [
        (b"\n", b"no message"),
        (gzip.compress(good), b"gunzip"),
        (good.decode().encode("utf-16-be"), b"without a byte-order mark"),
        (b"Export\n" + good, b"other text"),
        (b"BHS|^~\\&\r" + good + b"BTS|2", b"1 messages, not 2"),
    ]:
        assert cause in ris.run("send", "--to", gateway.address, ris.file(content)).stderr
    assert not ris.profile("FILE")


def test_each_sender_has_its_settings(ris: Department) -> None:
    settings: bytes = b"""senders:
      - {application: EAST, characterSet: 8859/2, timeZone: Europe/Warsaw, authority: B, addresses: [127.0.0.0/8]}
      - {application: FAR, addresses: [192.0.2.1]}"""
    text: str = message("ADT^A01", pid("S1^^^A^MR~S2^^^B^PI", "Łoś"), sender="EAST", tail="||||||UNICODE UTF-8")
    with ris.gateway("--config", ris.file(settings)) as strict:
        strict.accept(text.encode("iso8859-2"))
        assert [strict.send(text.replace("EAST", name))["MSA.1"] for name in ["FAR", "HIS"]] == ["AR", "AR"]
    assert values(ris.profile("S2"), "lastName createdAt messageCount") == ["Łoś", "2024-07-15T06:00:00Z", 1]


def test_tls_and_client_certificates(ris: Department, tmp_path: pathlib.Path) -> None:
    gantry("certificates", "init", "--dir", str(tmp_path))
    gantry("certificates", "issue", "web", "--edge", "--dir", str(tmp_path))
    gantry("certificates", "issue", "his", "--dir", str(tmp_path))
    authority, settings = f"{tmp_path}/authority.pem", f"certificate: {tmp_path}/web.pem\n"
    file: str = ris.file(message("ADT^A08", pid("TLS")).encode())
    with ris.gateway("--config", ris.file(settings.encode())) as secure:
        assert ris.run("send", file, "--to", secure.address).returncode == 1
        until(lambda: "TLS handshake failed" in secure.log.read_text())
        assert ris.run("send", file, "--to", secure.address, "--authorities", authority).returncode == 0
    context: ssl.SSLContext = ssl.create_default_context(cafile=authority)
    context.load_cert_chain(tmp_path / "his.pem")
    with ris.gateway("--config", ris.file(f"{settings}clientAuthorities: {authority}".encode())) as mutual:
        assert ris.run("send", file, "--to", mutual.address, "--authorities", authority).returncode == 1
        plain: socket.socket = socket.create_connection(("127.0.0.1", mutual.port), timeout=90)
        with context.wrap_socket(plain, server_hostname="localhost") as connection:
            connection.sendall(frame(message("ADT^A08", pid("TLS"))))
            assert b"MSA|AA" in connection.recv(4096)


def test_a_gateway_that_cannot_start_says_what_to_do(ris: Department, gateway: Gateway, table: str) -> None:
    for arguments, advice in [
        (["--table", "absent"], b"--create-table"),
        (["--table", table], b"string keys PK and SK"),
        (["--listen", gateway.address], b"another process has that port; choose another address"),
        (["--config", ris.file(b"")], b"write {} for the defaults"),
        (["--config", ris.file(b"{awaitsTable: false, table: absent, senders: [{characterSet: Latin-1}]}")], b"absent"),
        (["--listen", "0.0.0.0:0"], b"--insecure-listen"),
        (["--config", ris.file(b"senders: [{timeZone: Berlin}]")], b"tzdata"),
    ]:
        done: Any = ris.run("--listen", "127.0.0.1:0", *arguments)
        assert done.returncode == 1 and advice in done.stderr
    with serving(lambda *_: (404, {}, None)) as url:
        assert b"does not serve the DynamoDB API" in ris.run("kept", "--endpoint", url).stderr

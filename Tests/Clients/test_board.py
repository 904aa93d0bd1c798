"""The board in Chromium, fed through the gateway of a cluster."""

import contextlib
import datetime
import http.client
import json
import pathlib
import socket
import ssl
import time
import uuid
from collections.abc import Iterator
from typing import Any

import pytest
from background import started
from browser import DOWN, ENTER, ESCAPE, LEFT, RIGHT, TAB, UP, Window, chromium
from clusters import ROOT, gantry, running_cluster
from conftest import environment_of
from stand_ins import SplittingStream, serving
from waiting import eventually, until

LOGINS: str = "logins: [{name: anna, password: a long password}, {name: hall, password: another long one, wall: true}]"


def segment(name: str, fields: dict[int, str]) -> str:
    return "|".join([name] + [fields.get(number, "") for number in range(1, max(fields) + 1)])


class Department:
    def __init__(self, data: str, report: str) -> None:
        self.data: str = data
        self.report: str = report
        self.cluster: dict[str, Any] = json.loads(pathlib.Path(data, "cluster.json").read_text())
        self.url: str = f"http://{self.cluster['regions'][0]['board']['address']}"
        self.start: datetime.datetime = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=3)

    def command(self, *words: str) -> str:
        return gantry("cluster", *words, "--data", self.data)

    def time(self, minute: int) -> str:
        return f"{self.start + datetime.timedelta(minutes=minute):%Y%m%d%H%M%S%z}"

    def send(
        self, kind: str, patient: str, name: str, *more: str, minute: int = 0, encoding: str = "utf-8", ward: str = "", state: str = ""
    ) -> None:
        declared = {"utf-8": "UNICODE UTF-8", "latin-1": "8859/1"}[encoding]
        head = (
            f"MSH|^~\\&|HIS|NORTH|RIS|NORTH|{self.time(minute)}||{kind}|{uuid.uuid4().hex[:20]}|P|2.5||||||{declared}"
        )
        person = segment("PID", {3: f"{patient}^^^NORTH^MR", 5: name, 7: "19700101"})
        visit = [] if kind == "ADT^A40" else [segment("PV1", {2: "I", 3: ward, 15: state, 19: f"V-{patient}"})]
        host, port = self.cluster["regions"][0]["gateway"]["address"].split(":")
        with (
            socket.create_connection((host, int(port)), timeout=90) as link,
            link.makefile(encoding="latin-1") as lines,
        ):
            link.sendall(("\x0b" + "\r".join([head, person, *visit, *more]) + "\r\x1c\r").encode(encoding))
            assert next(line for line in lines if line.startswith("MSA")).startswith("MSA|AA")

    def order(self, patient: str, name: str, status: str = "", modality: str = "CT", **how: Any) -> None:
        """Places the patient's one order, or gives it a status of HL7's table 38."""
        control = segment("ORC", {1: "SC" if status else "NW", 2: f"O-{patient}", 5: status})
        request = segment("OBR", {2: f"O-{patient}", 4: "X1^Head <i>plain</i>", 24: modality})
        self.send("ORM^O01", patient, name, control, request, **how)

    @contextlib.contextmanager
    def another_board(self, folder: pathlib.Path, *words: str) -> Iterator[str]:
        with started(
            folder, environment_of(self.cluster), "board", "--listen", "127.0.0.1:0", "--json", *words
        ) as board:
            assert board.stdout
            yield json.loads(board.stdout.readline())["url"]


def ask(url: str, path: str, body: Any = None, **headers: str) -> tuple[int, http.client.HTTPMessage, str]:
    with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"), timeout=90)) as connection:
        method, data = ("GET", None) if body is None else ("POST", json.dumps(body))
        connection.request(method, path, data, {"Content-Type": "application/json"} | headers)
        response = connection.getresponse()
        return response.status, response.headers, response.read().decode()


@pytest.fixture(scope="module")
def department(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Department]:
    """The ports that its topology names for gateway and board are taken."""
    folder = tmp_path_factory.mktemp("board")
    file, data = folder / "topology.yaml", str(folder / "data")
    with socket.create_server(("127.0.0.1", 0)) as other:
        text, taken = (ROOT / "Cluster/topologies/department-ha.yaml").read_text(), other.getsockname()[1]
        for port, instead in {8000: 0, 8001: 0, 2575: taken, 8575: taken}.items():
            text = text.replace(f"port: {port}\n", f"port: {instead}\n")
        file.write_text(text)
        try:
            yield Department(
                data, gantry("cluster", "up", "--topology", str(file), "--data", data, "--no-sink", "--detach")
            )
        finally:
            gantry("cluster", "down", "--wipe", "--data", data)


@pytest.fixture(scope="module")
def window() -> Iterator[Window]:
    with chromium() as opened:
        yield opened


@pytest.fixture
def page(department: Department, window: Window) -> Iterator[Window]:
    """Tests share the table. Each searches for its own record numbers."""
    window.open(department.url)
    window.expect("#pulse", "Live")
    yield window
    assert window.errors() == []


@pytest.fixture
def logins(tmp_path: pathlib.Path) -> str:
    (tmp_path / "logins.yaml").touch(0o600)
    (tmp_path / "logins.yaml").write_text(LOGINS)
    return "--logins=logins.yaml"


def test_up_prints_the_board_first_and_the_supervisor_knows_it(department: Department) -> None:
    assert department.report.splitlines()[0] == f"The department's board: {department.url}"
    assert department.url in department.command("logs", "board")
    states = {each["role"]: each["state"] for each in json.loads(department.command("status", "--json"))["processes"]}
    assert (states["gateway"], states["board"]) == ("up", "up")


def test_umlauts_come_out_right(department: Department, page: Window) -> None:
    page.press("/uml")
    department.order("UML1", "Müller^Jörg", encoding="latin-1", minute=1)
    department.order("UML2", "Größe^Łucja", minute=2)
    department.order("UML3", "B\\XE4\\r^\\XD6\\mer", encoding="latin-1", minute=3)
    department.order("UML4", "K\\XC3BC\\hn^Ute", minute=4)
    page.expect("#PENDING .name", "Müller, Jörg", "Größe, Łucja", "Bär, Ömer", "Kühn, Ute")
    page.press(" muller")
    page.expect(".name", "Müller, Jörg")
    page.open(department.url)
    page.expect("#pulse", "Live")
    page.press("/uml grosse")
    page.expect(".name", "Größe, Łucja")


def test_badges_cut_no_record_number_and_a_credit_is_no_charge(department: Department, page: Window) -> None:
    patient = "CREDIT-0123456789"
    page.press(f"/{patient}")
    request = {2: f"O-{patient}", 4: "X1^Head", 5: "S", 23: "100", 24: "CT", 27: "^^^^^S"}
    department.send("ORM^O01", patient, "Gut^Ida", segment("ORC", {1: "NW", 5: "CM"}), segment("OBR", request), ward="Ward 7")
    department.send("ORU^R01", patient, "Gut^Ida", segment("OBR", request | {25: "P"}), "OBX|1|TX|IMP||Clear.", minute=1)
    page.expect(".foot .badge", "STAT", "Preliminary")
    fits = "const [own, card] = ['.record', '.card'].map((each) => document.querySelector(each));"
    fits += "return own.scrollWidth <= own.clientWidth && own.getBoundingClientRect().right < card.getBoundingClientRect().right"
    assert page.run(fits)
    credit = segment("FT1", {2: "1", 4: "20240714", 6: "CD", 7: "X1", 11: "100"})
    department.send("DFT^P03", patient, "Gut^Ida", f"ORC|RE|O-{patient}", credit, minute=2)
    page.press(ENTER + ENTER)
    eventually(lambda: sorted(title for title in page.texts(".event h3") if "pending" in title), ["charge pending", "credit pending"])


def test_an_appointment_of_another_year_shows_the_year(department: Department, page: Window) -> None:
    page.press("/longago")
    request = segment("OBR", {2: "O-LONGAGO", 36: "202403151200"})
    department.send("ORM^O01", "LONGAGO", "Alt^Ida", segment("ORC", {1: "NW", 5: "SC"}), request)
    page.expect(".card .time", "Mar 2024")


def test_an_admission_does_not_name_the_ward_of_a_later_transfer(department: Department, page: Window) -> None:
    page.press("/moved")
    for minute, (kind, ward) in enumerate([("A01", "W1"), ("A02", "ICU"), ("A03", "")]):
        department.send(f"ADT^{kind}", "MOVED", "Zug^Eva", minute=minute, ward=ward)
    department.order("MOVED", "Zug^Eva", minute=-1)
    page.expect(".name", "Zug, Eva")
    page.press(DOWN + ENTER)
    subjects = ["INPATIENT · last location ICU", "INPATIENT", "Head <i>plain</i>"]
    page.expect(".event p", *(f"{subject} · from HIS@NORTH" for subject in subjects))


def test_a_day_is_the_same_in_every_zone_and_a_hold_shows(department: Department, page: Window) -> None:
    day = department.start + datetime.timedelta(days=7)
    request = segment("OBR", {2: "O-DAY", 36: f"{day:%Y%m%d}"})
    department.send("ORM^O01", "DAY", "Søgård^Łucja", segment("ORC", {1: "NW", 5: "SC"}), request)
    department.send("ORM^O01", "DAY", "Søgård^Łucja", "ORC|XO|O-DAY|||HD")
    for zone in ["America/Chicago", ""]:
        page.send("/goog/cdp/execute", cmd="Emulation.setTimezoneOverride", params={"timezoneId": zone})
        page.open(department.url)
        page.expect("#pulse", "Live")
        page.press("/sogard lucja")
        page.expect(".card :is(.time, .badge)", f"{day:%b} {day.day}", "On hold")


def test_the_timeline_shows_the_current_report_and_versions_on_request(department: Department, page: Window) -> None:
    def report(minute: int, *lines: str) -> None:
        request = segment("OBR", {2: "O-BLEED", 4: "X1^Head CT", 25: "C" if minute else "F"})
        department.send("ORU^R01", "BLEED", "Falk^Una", request, *lines, minute=minute)

    page.press("/bleed")
    report(0, "OBX|1|TX|&GDT||Größe normal.", "OBX|2|TX|&IMP||No bleed.")
    report(1, "OBX|1|TX|&ADT||Small <b>bleed</b> ≤ 3 mm.")
    page.expect(".badge", "Amended")
    page.press(DOWN + ENTER)
    page.expect("blockquote", "Small <b>bleed</b> ≤ 3 mm.", "No bleed.", "Größe normal.")
    page.expect("h4", "Addendum", "Impression (see the addendum)", "Findings")
    report(2, "OBX|1|ED|PDF||^AP^PDF^Base64^AAAA")
    page.expect(".badge", "Amended", "Document not stored")
    page.expect(".caution", "Document not stored. Read it in the sending system.")
    assert "No bleed" not in page.texts("#events")[0]
    page.run("document.querySelector('.versions').click()")
    page.expect(".past:last-child blockquote", "Größe normal.\nImpression: No bleed.")


def test_allergies_and_a_death_are_plain_to_see(department: Department, page: Window) -> None:
    page.press("/hives")
    department.order("HIVES1", "Falk^Ida")
    reason = [segment("ORC", {1: "XO", 2: "O-HIVES1"}), "DG1|1||R51^Headache^I10"]
    department.send("ORM^O01", "HIVES1", "Falk^Ida", "AL1|1||NKDA", *reason, minute=1)
    page.expect(".name", "Falk, Ida")
    page.press(DOWN + ENTER)
    page.expect(".allergies bdi", "NKDA")
    page.expect("blockquote", "Headache (R51)")
    allergies = ["AL1|1||^Latex|MI", "AL1|2||^<b>Iohexol</b>|SV|Shock", "DG1|1||J45^Asthma^I10|||F"]
    department.send("ADT^A08", "HIVES2", "Falk^Ida||19700101" + "|" * 23 + "Y", *allergies, minute=2)
    department.send("ADT^A40", "HIVES1", "Falk^Ida", "MRG|HIVES2^^^NORTH^MR", minute=3)
    is_alive = "Check whether the patient is alive"
    page.expect(".card .alert", is_alive, "Deceased", "Allergy: <b>Iohexol</b>, Latex")
    page.expect("#clinical bdi", "<b>Iohexol</b>", "Latex", "Asthma (J45)")
    page.expect("#clinical .death", "Deceased · from HIS@NORTH")
    wall = ask(department.url, "/changes", {"wall": True})[2]
    assert "Fal., I." in wall and "Latex" not in wall and "death" not in wall
    department.send("ADT^A60", "HIVES1", "Falk^Ida", "IAM|1||^Latex|||D", "IAM|2|DA||SV", minute=4)
    doubts = ["Allergies or diagnoses missing", is_alive]
    page.expect(".card .alert", *doubts, "Deceased", "Allergy: <b>Iohexol</b>", "Allergies sent but not stored")
    page.expect(".ended bdi", "Latex")
    page.expect("li.caution", "Sent but not stored here: allergies.")


def test_a_card_shows_side_alerts_and_pregnancy(department: Department, page: Window) -> None:
    page.press("/pacer")
    request = segment("OBR", {4: "K1^Knee", 13: "<b>Pacemaker</b>", 31: "^Pain", 46: "L"})
    department.send("ORM^O01", "PACER", "Takt^Ida", "ORC|NW|O-PACER", request, state="B6")
    page.expect(".card .alert", "Left", "Pregnant", "Alert: <b>Pacemaker</b>")
    page.press(DOWN + ENTER)
    page.expect("blockquote", "Pain", "<b>Pacemaker</b>")
    wall = ask(department.url, "/changes", {"wall": True})[2]
    assert "Tak., I." in wall and not any(word in wall for word in ["Pacemaker", "Pregnant", "laterality"])


def test_an_unread_examination_never_ages_off(department: Department, page: Window, tmp_path: pathlib.Path) -> None:
    department.order("UNREAD", "Spät^Ida", "CM", "NM", minute=-9 * 24 * 60)
    with department.another_board(tmp_path) as url:
        page.open(f"{url}/?modality=NM")
        page.expect("#COMPLETED .time", "9 days")
        department.send("ORU^R01", "UNREAD", "Spät^Ida", segment("OBR", {2: "O-UNREAD", 25: "F"}), "OBX|1|TX|IMP||Ok")
        page.expect("#REPORTED .name", "Spät, Ida")


def test_markup_stays_text(department: Department, page: Window) -> None:
    page.press("/markup")
    department.order("MARKUP", '<img src=x onerror=alert(1)>^"</script><b>\\T\\amp;')
    name = '<img src=x onerror=alert(1)>, "</script><b>&amp;'
    page.expect(".name", name)
    page.expect(".procedure", "Head <i>plain</i>")
    page.press(DOWN + ENTER)
    eventually(lambda: "Ordered" in page.texts(".event h3"))
    page.expect("#patient", name)
    assert page.run("return document.querySelectorAll(':is(main, dialog) :is(img, b, i, script)').length") == 0


def test_a_merge_moves_the_orders_and_the_open_timeline(department: Department, page: Window) -> None:
    page.press("/merge")
    department.order("MERGE1", "Unknown^Man", minute=1)
    department.order("MERGE2", "Weber^Karl", minute=2)
    page.expect(".name", "Unknown, Man", "Weber, Karl")
    page.press(DOWN + ENTER)
    page.expect("#patient", "Unknown, Man")
    department.send("ADT^A40", "MERGE2", "Weber^Karl", "MRG|MERGE1^^^NORTH^MR", minute=3)
    page.expect("#patient", "Weber, Karl")
    eventually(lambda: page.texts(".event h3").count("Ordered"), 2)
    page.expect(".name", "Weber, Karl", "Weber, Karl")
    page.expect(".record", "MERGE2", "MERGE2")


def test_a_cancelled_admission_shows_on_card_and_timeline(department: Department, page: Window) -> None:
    page.press("/undone")
    department.send("ADT^A01", "UNDONE", "Roth^Eva")
    department.order("UNDONE", "Roth^Eva", minute=1)
    page.expect(".name", "Roth, Eva")
    page.expect(".badge")
    department.send("ADT^A11", "UNDONE", "Roth^Eva", minute=2)
    page.expect(".badge", "Admission cancelled")
    page.press(DOWN + ENTER)
    page.expect(".event h3", "Admission cancelled", "Ordered", "Admitted")


def test_an_order_crosses_the_lists_and_gives_turnaround_times(department: Department, page: Window) -> None:
    page.open(f"{department.url}/?modality=US")
    for minute, status, column in [(0, "", "PENDING"), (20, "IP", "IN_PROGRESS"), (35, "CM", "COMPLETED")]:
        department.order("COURSE", "Lang^Ida", status, "US", minute=minute)
        page.expect(f"#{column} .name", "Lang, Ida")
    report = segment("OBR", {2: "O-COURSE", 22: department.time(65), 25: "F"})
    department.send("ORU^R01", "COURSE", "Lang^Ida", report, "OBX|1|TX|IMP||Normal.||||||F", minute=65)
    page.expect(".count", "0", "0", "0", "0", "1")
    page.expect(".tile strong", "20 min", "15 min", "30 min", "1 h 05")


def test_the_keyboard_reaches_cards_and_the_focus_follows_one(department: Department, page: Window) -> None:
    page.press("/keys")
    for minute, name in enumerate("ABC"):
        department.order(f"KEYS{name}", name, minute=minute)
    department.order("KEYSC", "C", "IP", minute=5)
    page.expect(".count", "2", "0", "1", "0", "0")
    page.press(TAB + LEFT + UP)
    for key, name in [(RIGHT, "C"), (LEFT, "A"), (DOWN, "B")]:
        page.press(key)
        page.expect(":focus > .name", name)
    department.order("KEYSB", "B", "IP", minute=6)
    page.expect("#IN_PROGRESS :focus > .name", "B")
    page.press(ENTER)
    page.expect("#patient", "B")
    page.press(ESCAPE)
    page.expect(":focus > .name", "B")


def test_the_page_works_through_a_failover(department: Department, page: Window) -> None:
    page.press("/failover")
    leader = until(lambda: json.loads(department.command("status", "--json"))["shards"][-1]["leader"])
    for name in (leader, "c1"):
        department.command("kill", name)
    for minute, name in enumerate("ABCDEF"):
        department.order(f"FAILOVER{name}", name, minute=minute)
    page.expect(".name", *"ABCDEF")
    page.expect("#pulse", "Live")
    for name in (leader, "c1"):
        department.command("start", name)


@pytest.mark.parametrize(("names", "cause"), [(["c1", "c2"], "database"), (["board"], "server does not answer")])
def test_the_page_says_when_it_is_behind(department: Department, page: Window, names: list[str], cause: str) -> None:
    patient = f"late{names[0]}"
    page.press(f"/{patient}")
    department.order(patient, "Late")
    page.expect(".name", "Late")
    for name in names:
        department.command("kill", name)
    eventually(lambda: ["is behind" in text and cause in text for text in page.texts("#notice")], [True])
    page.expect("#PENDING .name", "Late")
    for name in names:
        department.command("start", name)
    department.order(patient, "Late", "IP", minute=1)
    page.expect("#IN_PROGRESS .name", "Late")
    page.expect("#notice")


def test_new_shards_are_followed_and_a_gap_reloads(
    department: Department, page: Window, tmp_path: pathlib.Path
) -> None:
    stream = SplittingStream()
    department.order("SHARDS", "Split")
    with serving(stream) as streams, department.another_board(tmp_path, "--streams-endpoint", streams) as url:
        page.open(url)
        page.expect("#pulse", "Live")
        page.press("/shards")
        page.expect("#PENDING .name", "Split")
        patient = page.run("return document.querySelector('.card').order.patient.id")
        department.order("SHARDS", "Split", "IP", minute=1)
        stream.errors.append("TrimmedDataAccessException")
        page.expect("#IN_PROGRESS .name", "Split")
        department.order("SHARDS", "Split", "CM", minute=2)
        stream.split("first", "second")
        stream.add("second", {"PK": {"S": f"PATIENT#{patient}"}})
        page.expect("#COMPLETED .name", "Split")


def test_empty_pages_after_a_backlog_do_not_make_the_board_current(department, page, tmp_path):
    stream, slow = SplittingStream(), []

    def answer(operation, request):
        if operation == "GetRecords" and slow:
            time.sleep(0.5)
        return stream(operation, request)

    with serving(answer) as streams, department.another_board(tmp_path, "--streams-endpoint", streams) as url:
        page.open(url)
        page.expect("#pulse", "Live")
        slow.append(True)
        stream.add("first", {"PK": {"S": "PATIENT#long-ago"}})
        page.expect("#pulse", "Behind")
        slow.clear()
        page.expect("#pulse", "Live")


def test_a_chart_that_is_too_long_says_so(department, page, tmp_path):
    keys = [{"AttributeName": name} for name in ["GSI1PK", "GSI1SK"]]
    table = {"LatestStreamArn": "stream", "GlobalSecondaryIndexes": [{"IndexName": "status", "KeySchema": keys}]}
    table |= {"KeySchema": [{"AttributeName": "PK", "KeyType": "HASH"}], "TableName": "long", "TableStatus": "ACTIVE"}
    table["StreamSpecification"] = {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"}
    stream, item = SplittingStream(), {"PK": {"S": "PATIENT#long"}}

    def answer(operation, request):
        if operation == "Query":
            return 200, {}, {"Items": [item] * (1 if "IndexName" in request else 5000)}
        return (200, {}, {"Table": table}) if operation == "DescribeTable" else stream(operation, request)

    with serving(answer) as service, department.another_board(tmp_path, "--endpoint", service) as url:
        page.open(url)
        page.expect("#notice", "There is more than the board can hold. Some orders may be missing.")


def test_a_wall_login_gets_no_full_name(
    department: Department, page: Window, tmp_path: pathlib.Path, logins: str
) -> None:
    department.order("HALL1", "Schönberg^Änne", modality="MG")
    with department.another_board(tmp_path, logins) as url:
        page.open(f"{url}/?modality=MG")
        page.expect("#login button", "Log in")
        page.press(f"hall{TAB}another long on{ENTER}")
        page.expect("#refusal", "The name or the password is wrong.")
        page.press(f"e{ENTER}")
        page.expect(".name", "Sch., Ä.")
        cookie = "gantry-board=" + page.send("/cookie/gantry-board", "GET")["value"]
        sent = ask(url, "/changes", {"wall": False}, Cookie=cookie)[2]
        assert [text for text in ("Sch., Ä.", "berg", "HALL1", "1970-", "Head") if text in sent] == ["Sch., Ä."]
        assert '"p-' not in sent and "ORDER#" not in sent
        assert ask(url, "/timeline", {"id": "x"}, Cookie=cookie)[0] == 403
        assert ask(url, "/changes", {}, Cookie=cookie.replace("hall", "anna"))[0] == 403
        assert ask(url, "/changes", {})[0] == 403
    with department.another_board(tmp_path, logins) as url:
        assert json.loads(ask(url, "/viewer", {}, Cookie=cookie)[2]) == {"name": "hall", "wall": True}
        answers = [ask(url, "/login", {"name": "anna", "password": "mistyped"})[2] for _ in range(6)]
        assert ["Too many" in answer for answer in answers] == [False] * 5 + [True]


def test_other_sites_get_nothing(department: Department) -> None:
    policy = ask(department.url, "/")[1]["Content-Security-Policy"]
    assert "default-src 'none'" in policy and "unsafe" not in policy
    assert ask(department.url, "/changes", {}, Host="other.example")[0] == 403
    assert ask(department.url, "/changes", {}, **{"Content-Type": "text/plain"})[0] == 400
    assert ask(department.url, "/changes")[0] == 404


def test_off_loopback_it_needs_logins_and_tls(department: Department, tmp_path: pathlib.Path, logins: str) -> None:
    (tmp_path / "logins.yaml").chmod(0o644)
    for words, status, message in [
        ("--listen 0.0.0.0:0 --insecure-listen", 2, "needs --logins"),
        ("--listen 127.0.0.1:0 --allowed-host board.example", 2, "needs --logins"),
        (f"--listen 0.0.0.0:0 {logins}", 2, "needs --certificate"),
        (f"--listen 127.0.0.1:0 {logins}", 1, "chmod 600"),
    ]:
        with started(tmp_path, environment_of(department.cluster), "board", *words.split()) as board:
            assert board.wait(60) == status and message in (tmp_path / "log").read_text()


def test_over_tls_the_cookie_is_secure(department: Department, tmp_path: pathlib.Path, logins: str) -> None:
    gantry("certificates", "init", "--dir", str(tmp_path / "tls"))
    gantry("certificates", "issue", "web", "--edge", "--dir", str(tmp_path / "tls"))
    trust = ssl.create_default_context(cafile=tmp_path / "tls/authority.pem")
    with department.another_board(tmp_path, logins, "--certificate", "tls/web.pem") as url:
        connection = http.client.HTTPSConnection(url.removeprefix("https://"), context=trust, timeout=90)
        body = json.dumps({"name": "anna", "password": "a long password"})
        connection.request("POST", "/login", body, {"Content-Type": "application/json", "Origin": url})
        assert connection.getresponse().headers["Set-Cookie"].endswith("; HttpOnly; SameSite=Strict; Secure")
        connection.close()


def test_a_folder_of_the_topology_local_gets_a_department_at_work(window: Window, tmp_path: pathlib.Path) -> None:
    with running_cluster(tmp_path, "local", "--no-sink", as_text=True) as cluster:
        assert cluster.printed.startswith("Gantry is up")
        cluster.text("cluster", "down")
        cluster.start("department", "--no-sink", as_text=True)
        grown = Department(str(cluster.data), cluster.printed)
        window.open(grown.url)
        eventually(lambda: bool(window.texts(".card.fresh")))
        grown.command("stop", "day")
        eventually(lambda: json.loads(grown.command("status", "--json"))["healthy"])

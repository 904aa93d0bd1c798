"""`gantry doubts` and `gantry prices`, beside a gateway. Each test has a table of its own."""

import contextlib
import decimal
import json
import os
import pwd
import shlex
import subprocess
import uuid

import pytest
from clusters import BINARY
from conftest import running
from hl7_department import Department, message, order, pid, segment
from one_node import ONE_NODE
from waiting import until

TWIN = "Example^Eva||19700102|F"


class Site(Department):
    def attempt(self, *words):
        command = [BINARY, *words, "--table", self.table.name, "--endpoint", self.environment["AWS_ENDPOINT_URL"]]
        return subprocess.run(command, env=self.environment, capture_output=True, text=True, timeout=120)

    def output(self, *words):
        done = self.attempt(*words)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def refusal(self, *words, status=1):
        done = self.attempt(*words)
        assert done.returncode == status, done.stderr
        return done.stderr

    def json(self, *words):
        return json.loads(self.output(*words, "--json"))

    def paste(self, line):
        subprocess.run([BINARY, *shlex.split(line)[1:]], env=self.environment, check=True, timeout=120)

    def doubts(self, count):
        """Waits for the index to show so many."""
        until(lambda: len(self.json("doubts")["doubts"]) == count)
        return self.json("doubts")["doubts"]

    def decisions(self):
        return [(row["decidedBy"], row["action"], row["subject"]) for row in self.json("doubts", "log")["decisions"]]

    def load(self, text, *words):
        return self.output("prices", "load", self.file(text.encode()), *words)

    def bill(self, mrn):
        return [item["chargeAmount"] for item in self.items(mrn, "BILLING")]

    @contextlib.contextmanager
    def served(self):
        place = ["--table", self.table.name, "--endpoint", self.environment["AWS_ENDPOINT_URL"]]
        with self.gateway("--create-table", *place) as started:
            self.send, self.accept = started.send, started.accept
            yield self
        self.table.delete()


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from running(ONE_NODE, tmp_path_factory)


@pytest.fixture
def unserved(session, environment, tmp_path):
    tables = session.resource("dynamodb", endpoint_url=environment["AWS_ENDPOINT_URL"])
    return Site(tables.Table(uuid.uuid4().hex), environment, tmp_path)


@pytest.fixture
def site(unserved):
    with unserved.served() as served:
        yield served


def twins_order(mrn):
    return message("ORM^O01", pid(mrn, TWIN), f"ORC|NW|T{mrn}^HIS", segment("OBR", f4="X1^Head CT", f18=f"AT{mrn}"))


def completed(mrn, code):
    request = segment("OBR", f4=f"{code}^Examination", f18=f"A{mrn}", f24="CT")
    return message("ORM^O01", pid(mrn), f"ORC|NW|P{mrn}^HIS|||CM", request)


def test_one_list_has_charts_messages_and_conflicts(site):
    site.accept(order("1", "NW"), twins_order("1"))
    site.send(message("ADT^A08", pid("2", "Birch^Tom||19701302")))
    site.accept(*(message("ADT^A04", pid(f"{mrn}^^^GENERAL^MR~71^^^INDEX^PI")) for mrn in "34"))
    doubts = {doubt["source"]: doubt for doubt in site.doubts(3)}
    assert {
        source: [doubt[name] for name in ("kind", "patient", "name", "order")] for source, doubt in doubts.items()
    } == {
        "chart": ["OTHER_PERSON", "1", "Example, Ada", "AT1"],
        "message": ["KEPT_MESSAGE", "2", "Birch, Tom", None],
        "conflict": ["IDENTITY_CONFLICT", "4", "Example, Ada", None],
    }
    assert "Check the patient" in site.output("doubts").splitlines()[1]
    assert "Eva" in site.output("doubts", "show", doubts["chart"]["id"])
    assert "gantry hl7 resend" in site.refusal("doubts", "apply", doubts["message"]["id"])

    ids = [doubt["id"] for doubt in doubts.values()]
    assert "no doubt 'q-0' is open" in site.refusal("doubts", "dismiss", *ids, "q-0")
    assert "delete" in [loss["action"] for loss in site.json("doubts", "dismiss", *ids, "--dry-run")["losses"]]
    assert site.decisions() == []
    assert site.json("doubts", "dismiss", *ids, "--by", "Bo Heron") == {"settled": ids, "failed": []}
    assert site.output("doubts") == "no doubt is open\n"
    assert sorted(site.decisions()) == [("Bo Heron", "dismiss", each) for each in sorted(ids)]


def test_the_commands_of_hl7_log_their_decisions(site):
    site.accept(order("1", "NW"))
    site.send(message("ORM^O01", pid("1", "Birch^Tom||19810304|M"), "ORC|NW|P2^HIS"))
    site.send("hello")
    site.accept(*(message("ADT^A04", pid(f"{mrn}^^^GENERAL^MR~71^^^INDEX^PI")) for mrn in "34"))
    doubts = site.doubts(3)
    stranger, junk = (doubt["id"] for doubt in doubts if doubt["source"] == "message")
    (conflict,) = (doubt["id"] for doubt in doubts if doubt["source"] == "conflict")
    commands = [way["command"] for way in site.json("doubts", "show", stranger)["commands"]]
    site.paste(next(command for command in commands if "--new-patient" in command))
    site.output("hl7", "kept", junk, "--discard", "--by", "bo")
    for _ in range(2):
        site.output("hl7", "conflicts", "--dismiss", conflict, "--by", "bo")
    user = pwd.getpwuid(os.getuid()).pw_name
    assert site.decisions() == [
        (user, "resend-new-patient", stranger),
        ("bo", "dismiss", junk),
        ("bo", "dismiss", conflict),
    ]


def test_missing_prices_are_billed_by_a_new_list_or_by_hand(site):
    site.load("code,price\nX1,100\n")
    site.accept(completed("1", "X1"), completed("2", "X2"), completed("3", "X3"))
    ids = {doubt["patient"]: doubt["id"] for doubt in site.doubts(2)}
    assert "Open NO_PRICE doubts: 2. To bill" in site.load("code,price\nX1,100\nX3,300\n")
    done = site.attempt("doubts", "apply", "--kind", "NO_PRICE", "--json")
    outcome = json.loads(done.stdout)
    assert (done.returncode, outcome["settled"], [each["id"] for each in outcome["failed"]]) == (
        1,
        [ids["3"]],
        [ids["2"]],
    )
    site.output("doubts", "apply", ids["2"], "--amount", "200,50")
    assert "is open" in site.refusal("doubts", "apply", ids["2"], "--amount", "200,50")
    assert [site.bill(mrn) for mrn in "123"] == [[100], [decimal.Decimal("200.50")], [300]]
    assert [subject for _, _, subject in site.decisions()] == [ids["3"], ids["2"]]


def test_a_held_charge_is_billed_by_the_command_that_show_prints(site):
    charge = segment("FT1", f2="T1", f4="20240715", f6="CG", f7="DYE", f11="30")
    site.accept(order("1", "NW"), order("1", "CA", at="0900"), message("DFT^P03", pid("1"), "ORC|RE|P1^HIS", charge))
    (doubt,) = site.doubts(1)
    assert (doubt["kind"], site.bill("1")) == ("HELD_CHARGE", [])
    site.paste(next(line for line in site.output("doubts", "show", doubt["id"]).splitlines() if "doubts apply" in line))
    assert site.bill("1") == [30]


def test_a_doubt_that_the_index_lacks_is_found_by_its_id(site):
    site.accept(order("1", "NW"), twins_order("1"))
    item = site.one("1", "DOUBT")
    site.table.update_item(Key={"PK": item["PK"], "SK": item["SK"]}, UpdateExpression="REMOVE GSI1PK, GSI1SK")
    site.doubts(0)
    assert site.json("doubts", "dismiss", item["doubtId"])["settled"] == [item["doubtId"]]


@pytest.mark.parametrize("projection", ["KEYS_ONLY", None])
def test_a_table_needs_no_full_index(unserved, projection):
    def keys(prefix):
        return [
            {"AttributeName": f"{prefix}PK", "KeyType": "HASH"},
            {"AttributeName": f"{prefix}SK", "KeyType": "RANGE"},
        ]

    index = {"IndexName": "own", "KeySchema": keys("GSI1"), "Projection": {"ProjectionType": projection}}
    names = ["PK", "SK", "GSI1PK", "GSI1SK"] if projection else ["PK", "SK"]
    unserved.table.meta.client.create_table(
        TableName=unserved.table.name,
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in names],
        KeySchema=keys(""),
        **({"GlobalSecondaryIndexes": [index]} if projection else {}),
    )
    with unserved.served() as site:
        site.accept(order("1", "NW"), twins_order("1"), order("2", "NW"), twins_order("2"))
        assert [doubt["patient"] for doubt in site.doubts(2)] == ["1", "2"]
        assert len(site.json("doubts", "dismiss", "--kind", "other_person")["settled"]) == 2
        site.doubts(0)


def test_wrong_usage_says_what_to_give(site):
    for words, advice in [
        ("doubts dismiss", "either ids or --kind"),
        ("doubts dismiss --kind NO_PRIZE", "no kind 'NO_PRIZE'"),
        ("doubts apply --kind NO_PRICE --amount 5", "for one id"),
        ("doubts apply q-0 --amount 1,200", "looks like 1200.50"),
        ("doubts dismiss q-0 --by ' '", "--by takes a name"),
        ("prices --csv --json", "either --csv or --json"),
    ]:
        assert advice in site.refusal(*shlex.split(words), status=2)


def test_a_spreadsheet_becomes_the_list_and_comes_back(site):
    sheet = "Code;Description;Price;Agent;Unit\r\n0070;Schädel;120,5;;\r\n=1+1;;3;;\r\nQ9967;;0,42;Iomépròl;ML\r\n"
    prices = [["0070", "120.50", "", "exam"], ["=1+1", "3.00", "", "exam"], ["Q9967", "0.42", "Iomépròl", "ml"]]
    legacy = site.file(sheet.encode("windows-1252"))
    assert "--encoding" in site.refusal("prices", "load", legacy)
    site.output("prices", "load", legacy, "--encoding", "windows-1252")
    assert [list(price.values()) for price in site.json("prices")["prices"]] == prices
    saved = site.output("prices", "--csv")
    assert '"\'=1+1"' in saved
    for text in [saved, "\ufeff" + sheet]:
        assert "3 prices: 0 added, 0 changed, 0 removed" in site.load(text)


def test_only_a_sound_file_replaces_the_list(site):
    site.load("code,price\n" + "".join(f"X{number},10\n" for number in range(250)))
    before = site.output("prices", "--csv")
    assert "line 2 has the same code" in site.refusal("prices", "load", site.file(b"code,price\nX1,11\nX1,12\n"))
    assert "gantry prices clear" in site.refusal("prices", "load", site.file(b"code,price\n"))
    planned = site.load("code,price\nX1,11\n", "--dry-run")
    assert planned == "would delete 249 of the list's 250 prices\nwould overwrite 1 of the list's 250 prices\n"
    assert site.output("prices", "--csv") == before
    assert site.json("prices", "clear")["removed"] == 250
    assert site.json("prices") == {"prices": []}

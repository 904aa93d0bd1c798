"""`gantry copy` between two clusters and moto. Relays in front of a cluster throttle, fail and write at chosen moments."""

import contextlib
import json
import os
import pathlib
import pty
import subprocess
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from background import started
from clusters import BINARY
from conftest import running
from copying import Json, Service, Writer, item_of, key_of, moto_service
from stand_ins import Answer, SplittingStream, serving
from waiting import eventually

Hook = Callable[[str, Json], Answer | None]
TOPOLOGY: str = """
regions: [{name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
nodeSettings: {streamBytesMax: 65536}
"""
KEYS: dict[str, str] = {"AWS_ACCESS_KEY_ID": "local", "AWS_SECRET_ACCESS_KEY": "local"}


@pytest.fixture(scope="module")
def one(cluster: Json) -> Service:
    return Service(cluster["regions"][0]["endpoint"])


@pytest.fixture(scope="module")
def two(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Service]:
    """A second cluster, with short streams."""
    for description in running(TOPOLOGY, tmp_path_factory):
        yield Service(description["regions"][0]["endpoint"])


@pytest.fixture(scope="module")
def moto() -> Iterator[Service]:
    with moto_service() as service:
        yield service


@contextlib.contextmanager
def relay(service: Service, hook: Hook) -> Iterator[Service]:
    """Passes on each call that `hook` does not answer."""

    def answer(operation: str, request: Json) -> Answer:
        if answered := hook(operation, request):
            return answered
        status, body = service.send(operation, request)
        return status, {}, body

    with serving(answer) as url:
        yield Service(url)


class Copy:
    def __init__(self, folder: pathlib.Path) -> None:
        self.folder: pathlib.Path = folder
        self.state: pathlib.Path = folder / ".gantry-copy"
        self.table: str = f"copy-{uuid.uuid4().hex[:8]}"

    def source(self, service: Service, items: int = 30, view: str | None = "NEW_IMAGE") -> Writer:
        service.create(self.table, view)
        service.fill(self.table, [item_of(number, 0) for number in range(items)])
        return Writer(service, self.table, items)

    def words(self, source: Service, target: Service, *more: str) -> list[str]:
        return ["copy", "--from", source.url, "--to", target.url, "--table", self.table, "--settle=0", *more]

    def run(self, source: Service, target: Service, *more: str, status: int = 0, keys: Json = KEYS) -> Any:
        done: Any = subprocess.run(
            [BINARY, *self.words(source, target, *more)],
            cwd=self.folder,
            env=keys,
            capture_output=True,
            text=True,
            timeout=200,
        )
        assert done.returncode == status, done.stdout + done.stderr
        return json.loads(done.stdout)["tables"][0] if "--json" in more else done.stdout + done.stderr

    def start(self, source: Service, target: Service, *more: str) -> Any:
        return started(self.folder, KEYS, *self.words(source, target, "--json", *more))

    def catch_up(self, process: Any) -> None:
        eventually(lambda: process.poll() is not None or (self.state / "caught-up").exists())
        assert process.poll() is None

    def finish(self, process: Any) -> Json:
        (self.state / "writes-stopped").touch()
        output: str = process.communicate(timeout=200)[0]
        assert process.returncode == 0, output
        return json.loads(output)["tables"][0]

    def checkpoint(self) -> Json:
        file: pathlib.Path = self.state / "checkpoints.json"
        return json.loads(file.read_text())["tables"][self.table] if file.exists() else {}


@pytest.fixture
def copy(tmp_path: pathlib.Path) -> Copy:
    return Copy(tmp_path)


@pytest.mark.parametrize(
    ("source", "target", "view"),
    [("one", "two", "KEYS_ONLY"), ("one", "moto", "NEW_IMAGE"), ("moto", "one", "NEW_AND_OLD_IMAGES")],
)
def test_a_table_under_load_arrives_whole(copy: Copy, request: Any, source: str, target: str, view: str) -> None:
    origin, destination = request.getfixturevalue(source), request.getfixturevalue(target)
    writer: Writer = copy.source(origin, 300, view)
    with copy.start(origin, destination) as process:
        with writer.running():
            copy.catch_up(process)
        for _ in range(20):
            writer.write()
        report: Json = copy.finish(process)
    assert (report["verdict"], report["compared"]) == ("equal", len(writer.model))
    assert report["changes"] >= 10
    assert writer.differences(destination.scan(copy.table)) == 0


def test_settings_and_every_type_survive_a_round_trip(copy: Copy, one: Service, moto: Service) -> None:
    def schema(*names: str) -> list[Json]:
        return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ["HASH", "RANGE"])]

    units: Json = {"ProvisionedThroughput": {"ReadCapacityUnits": 70_000, "WriteCapacityUnits": 9}}
    included: Json = {"ProjectionType": "INCLUDE", "NonKeyAttributes": ["sets"]}
    moto.create(
        copy.table,
        BillingMode="PROVISIONED",
        KeySchema=schema("k", "b"),
        AttributeDefinitions=[{"AttributeName": n, "AttributeType": t} for n, t in ["kS", "bN", "gB"]],
        GlobalSecondaryIndexes=[{"IndexName": "global", "KeySchema": schema("g"), "Projection": included} | units],
        LocalSecondaryIndexes=[
            {"IndexName": "local", "KeySchema": schema("k", "g"), "Projection": {"ProjectionType": "ALL"}}
        ],
        Tags=[{"Key": "ward", "Value": "3"}],
        DeletionProtectionEnabled=True,
        **units,
    )
    moto("UpdateTimeToLive", TableName=copy.table, TimeToLiveSpecification={"Enabled": True, "AttributeName": "until"})
    sets: list[Json] = [{"NS": ["10", "2.50", "-1e2"]}, {"SS": ["z", 'ä\0"', "a"]}, {"BS": ["/w==", "AA=="]}]
    rest: Json = {"m": {"M": {"z": {"NULL": True}, "a": {"BOOL": False}, "e": {"S": ""}}}, "n": {"N": "9" * 38}}
    moto.fill(copy.table, [{"k": {"S": "😀"}, "b": {"N": "1.50"}, "g": {"B": "AAE="}, "sets": {"L": sets}} | rest])
    lost: list[str] = copy.run(moto, one, "--writes-stopped", "--json")["notCarriedOver"]
    assert lost == ["deletion protection", "throughput above 40000 units"]
    original, copy.table = copy.table, f"{copy.table}={copy.table}-back"
    copy.run(one, moto, "--writes-stopped", "--state=back")
    for service, name in [(one, original), (moto, f"{original}-back")]:
        assert service.content(name) == moto.content(original)
        table: Json = service("DescribeTable", TableName=name)["Table"]
        assert table["GlobalSecondaryIndexes"][0]["Projection"] == included
        assert table["LocalSecondaryIndexes"][0]["KeySchema"] == schema("k", "g")
        assert table["ProvisionedThroughput"]["ReadCapacityUnits"] == 40_000
        assert table["ProvisionedThroughput"]["WriteCapacityUnits"] == 9
        assert table["StreamSpecification"]["StreamViewType"] == "NEW_IMAGE"
        assert service("ListTagsOfResource", ResourceArn=table["TableArn"])["Tags"] == [{"Key": "ward", "Value": "3"}]
        assert service("DescribeTimeToLive", TableName=name)["TimeToLiveDescription"]["AttributeName"] == "until"


def test_differences_are_named_without_values_and_a_finished_copy_writes_nothing(
    copy: Copy, one: Service, two: Service
) -> None:
    writer: Writer = copy.source(one, view=None)
    assert "has no stream" in copy.run(one, two, status=1)
    copy.run(one, two, "--writes-stopped")
    # The two tables have as many items as before.
    two("DeleteItem", TableName=copy.table, Key=key_of(1))
    two.fill(copy.table, [item_of(2, 0) | {"name": {"S": "Secret"}}, item_of(99, 0)])
    text: str = copy.run(one, two, "--writes-stopped", "--overwrite", status=99)
    assert "1 missing, 1 different, 1 extra" in text and "Secret" not in text
    found: list[Json] = copy.run(one, two, "--compare-only", "--json", status=99)["differences"]
    assert sorted(found, key=lambda difference: difference["kind"]) == [
        {"kind": "different", "key": key_of(2), "attributes": ["name"]},
        {"kind": "extra", "key": key_of(99), "attributes": []},
        {"kind": "missing", "key": key_of(1), "attributes": []},
    ]
    assert "is not empty" in copy.run(one, two, "--writes-stopped", "--state=new", status=1)
    assert writer.differences(two.scan(copy.table)) == 3
    copy.run(one, two, "--writes-stopped", "--state=new", "--overwrite")
    assert writer.differences(two.scan(copy.table)) == 0


def test_wrong_tables_and_credentials_are_refused(copy: Copy, one: Service, two: Service) -> None:
    assert "has no table" in copy.run(one, two, status=1)
    copy.source(one)
    with relay(one, lambda *_: None) as alias:
        assert "the same table" in copy.run(one, alias, "--overwrite", status=1)
    two.create(copy.table, AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "N"}])
    assert "has the keys" in copy.run(one, two, status=1)
    assert "GANTRY_TO_SECRET_ACCESS_KEY is not" in copy.run(one, two, status=1, keys={"GANTRY_TO_ACCESS_KEY_ID": "a"})


def test_each_side_signs_with_its_own_key(copy: Copy, tmp_path_factory: pytest.TempPathFactory) -> None:
    topology: pathlib.Path = copy.folder / "separate.yaml"
    topology.write_text(TOPOLOGY + "accessKeys: separate\n")
    (copy.folder / "profiles").write_text("[new]\naws_access_key_id = second\naws_secret_access_key = s\n")
    keys: Json = {"GANTRY_FROM_ACCESS_KEY_ID": "local", "GANTRY_FROM_SECRET_ACCESS_KEY": "s"}
    keys |= {"AWS_ACCESS_KEY_ID": "third", "AWS_SECRET_ACCESS_KEY": "s", "AWS_SHARED_CREDENTIALS_FILE": "profiles"}
    for description in running(str(topology), tmp_path_factory):
        # Each key has its own tables here.
        service: Service = Service(description["regions"][0]["endpoint"])
        copy.source(service, view=None)
        assert copy.run(service, service, "--to-profile=new", "--writes-stopped", "--json", keys=keys)["compared"] == 30
        assert "target has no table" in copy.run(service, service, "--compare-only", status=1, keys=keys)


def test_a_write_behind_the_comparison_is_never_equal(copy: Copy, one: Service, two: Service) -> None:
    writer: Writer = copy.source(one)
    late: list[Json] = [item_of(0, 1)]

    def write_late(operation: str, request: Json) -> None:
        if request.get("Select") == "COUNT" and late:
            one.fill(copy.table, [late.pop()])
            writer.model[0] = 1

    with relay(two, write_late) as target:
        assert copy.run(one, target, "--writes-stopped", "--segments=1", "--json", status=99)["verdict"] == "changing"
    copy.run(one, two, "--writes-stopped")
    assert writer.differences(two.scan(copy.table)) == 0


def test_throttling_unprocessed_items_and_a_write_that_lands_late(copy: Copy, one: Service, two: Service) -> None:
    writer: Writer = copy.source(one, 20)
    held: list[Json] = []
    calls: dict[str, int] = {}

    def misbehave(operation: str, request: Json) -> Answer | None:
        if not operation.startswith("Batch"):
            return None
        turn = calls[operation] = calls.get(operation, 0) + 1
        part: Any = request["RequestItems"][copy.table]
        if turn == 1:
            return 400, {}, {"__type": "ProvisionedThroughputExceededException"}
        if turn == 2 and operation == "BatchGetItem":
            answer: Json = two(operation, RequestItems={copy.table: part | {"Keys": part["Keys"][:5]}})
            return 200, {}, answer | {"UnprocessedKeys": {copy.table: {"Keys": part["Keys"][5:]}}}
        if turn == 2:
            two(operation, RequestItems={copy.table: part[:5]})
            return 200, {}, {"UnprocessedItems": {copy.table: part[5:]}}
        if turn == 3 and operation == "BatchWriteItem":
            held.append(request)
            return 500, {}, {"__type": "InternalServerError"}
        return None

    with relay(two, misbehave) as target, copy.start(one, target, "--segments=1") as process:
        copy.catch_up(process)
        writer.model = dict.fromkeys(range(20), 1)
        one.fill(copy.table, [item_of(number, 1) for number in range(20)])
        eventually(lambda: writer.differences(two.scan(copy.table)), 0)
        two("BatchWriteItem", **held[0])
        assert writer.differences(two.scan(copy.table)) == 15
        copy.finish(process)
    assert writer.differences(two.scan(copy.table)) == 0


def test_a_killed_copy_goes_on_in_the_scan_and_in_the_stream(copy: Copy, one: Service, two: Service) -> None:
    writer: Writer = copy.source(one, 100)
    starts: list[Any] = []
    killed: threading.Event = threading.Event()

    def short_pages(operation: str, request: Json) -> None:
        if operation == "Scan":
            request["Limit"] = 40
            starts.append(request.get("ExclusiveStartKey"))
            if len(starts) == 2:
                killed.wait(200)

    with relay(one, short_pages) as source:
        with copy.start(source, two, "--segments=1") as process:
            eventually(lambda: (len(starts), copy.checkpoint().get("items")), (2, 40))
            assert "another copy uses" in copy.run(source, two, status=1)
            process.kill()
        killed.set()
        for _ in range(30):
            writer.write()
        with copy.start(source, two) as process:
            copy.catch_up(process)
            process.kill()
        for _ in range(30):
            writer.write()
        assert starts[2] == starts[1] and starts.count(None) == 1
        copy.run(source, two, "--writes-stopped", "--segments=1")
    assert starts.count(None) == 2, "only the comparison scans again"
    assert writer.differences(two.scan(copy.table)) == 0


def test_a_trimmed_stream_leads_to_a_new_scan_that_also_deletes(copy: Copy, one: Service, two: Service) -> None:
    copy.source(two)
    with copy.start(two, one) as process:
        copy.catch_up(process)
    arn: str = two("DescribeTable", TableName=copy.table)["Table"]["LatestStreamArn"]
    before: Json = two("DescribeStream", StreamArn=arn)["StreamDescription"]
    two("DeleteItem", TableName=copy.table, Key=key_of(1))
    two.fill(copy.table, [item_of(number, 1) | {"text": {"S": "x" * 100_000}} for number in range(2, 10)])
    eventually(lambda: two("DescribeStream", StreamArn=arn)["StreamDescription"] != before)
    assert "copied again" in copy.run(two, one, "--writes-stopped")
    assert one.content(copy.table) == two.content(copy.table)


def test_children_wait_for_their_parents_and_iterators_expire(copy: Copy, one: Service, two: Service) -> None:
    copy.source(one, 1)
    stream: SplittingStream = SplittingStream()
    lock: threading.Lock = threading.Lock()

    def record(shard: str, version: int) -> None:
        one.fill(copy.table, [item_of(0, version)])
        stream.add(shard, key_of(0), eventName="MODIFY")
        stream.records[shard][-1]["dynamodb"]["NewImage"] = item_of(0, version)

    def answer(operation: str, request: Json) -> Answer:
        with lock:
            return stream(operation, request)

    record("first", 1)
    stream.split("first", "second")
    record("second", 2)
    with serving(answer) as url, copy.start(one, two, "--streams-endpoint", url) as process:
        copy.catch_up(process)
        with lock:
            for version in range(3, 12):
                record("second", version)
            stream.split("second", "third")
            record("third", 12)
            stream.errors = ["ExpiredIteratorException", "LimitExceededException"]
        assert copy.finish(process)["changes"] == 10
    assert list(two.scan(copy.table)) == [item_of(0, 12)]


def test_an_item_that_expires_during_the_comparison_is_no_difference(copy: Copy, one: Service, two: Service) -> None:
    copy.source(one, 5)
    one.fill(copy.table, [item_of(9, 0) | {"until": {"N": str(int(time.time()) - 60)}}])
    setting: Json = {"Enabled": True, "AttributeName": "until"}
    scans: list[Json] = []

    def expire(operation: str, request: Json) -> Answer | None:
        if operation == "DescribeTimeToLive":
            return 200, {}, {"TimeToLiveDescription": {"TimeToLiveStatus": "ENABLED", "AttributeName": "until"}}
        if operation == "Scan":
            scans.append(request)
            if len(scans) == 2:
                assert "00009" in two.content(copy.table)
                one("UpdateTimeToLive", TableName=copy.table, TimeToLiveSpecification=setting)
                eventually(lambda: len(one.content(copy.table)), 5)
        return None

    with relay(one, expire) as source:
        report: Json = copy.run(source, two, "--writes-stopped", "--segments=1", "--json")
    assert (report["verdict"], report["expired"]) == ("equal", 1)
    assert two.content(copy.table) == one.content(copy.table)


def test_settings_that_change_during_the_copy_are_followed_or_named(copy: Copy, one: Service, two: Service) -> None:
    copy.source(one)
    keys: list[Json] = [{"AttributeName": "g", "KeyType": "HASH"}]
    index: Json = {"IndexName": "late", "KeySchema": keys, "Projection": {"ProjectionType": "ALL"}}
    with copy.start(one, two) as process:
        copy.catch_up(process)
        one("UpdateTimeToLive", TableName=copy.table, TimeToLiveSpecification={"Enabled": True, "AttributeName": "end"})
        types: list[Json] = [{"AttributeName": "g", "AttributeType": "S"}]
        changes: list[Json] = [{"Create": index}]
        one("UpdateTable", TableName=copy.table, AttributeDefinitions=types, GlobalSecondaryIndexUpdates=changes)
        assert copy.finish(process)["notCarriedOver"] == ["the index late"]
    status: str = two("DescribeTimeToLive", TableName=copy.table)["TimeToLiveDescription"]["TimeToLiveStatus"]
    assert status == "ENABLED"


def test_a_copy_of_all_tables_is_not_equal_while_it_lacks_a_new_one(copy: Copy, one: Service, two: Service) -> None:
    names: list[str] = [copy.table]
    copy.source(two)

    def own_tables(operation: str, _: Json) -> Answer | None:
        return (200, {}, {"TableNames": names}) if operation == "ListTables" else None

    with relay(two, own_tables) as source:
        words: list[str] = ["copy", "--from", source.url, "--to", one.url, "--settle=0", "--json"]
        with started(copy.folder, KEYS, *words) as process:
            copy.catch_up(process)
            names.append(copy.table + "-late")
            two.create(names[1])
            two.fill(names[1], [item_of(1, 1)])
            (copy.state / "writes-stopped").touch()
            process.communicate(timeout=200)
            assert process.returncode == 1
        with started(copy.folder, KEYS, *words) as process:
            copy.finish(process)
    assert list(one.scan(names[1])) == [item_of(1, 1)]


def test_a_person_says_that_writes_have_stopped(copy: Copy, one: Service, two: Service) -> None:
    copy.source(one)
    keyboard, terminal = pty.openpty()
    pipes: Json = {"stdin": terminal, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen([BINARY, *copy.words(one, two)], cwd=copy.folder, env=KEYS, **pipes) as process:
        try:
            assert any("type 'stopped' and Enter" in line for line in process.stderr)
            os.write(keyboard, b"\n")
            assert any("type 'stopped' when" in line for line in process.stderr)
            os.write(keyboard, b"stopped\n")
            assert "The last change has arrived" in process.communicate(timeout=200)[0]
        finally:
            process.kill()
            os.close(keyboard)
            os.close(terminal)


def test_a_dry_run_names_both_tables_and_the_loss_and_changes_nothing(copy, one, moto):
    copy.source(one, 3)
    assert "nothing would be lost" in copy.run(one, moto, "--dry-run")
    moto.create(copy.table)
    moto.fill(copy.table, [item_of(99, 0)])
    arns = [side("DescribeTable", TableName=copy.table)["Table"]["TableArn"] for side in (one, moto)]
    assert "would refuse to overwrite" in copy.run(one, moto, "--dry-run", status=1)
    text = copy.run(one, moto, "--dry-run", "--overwrite")
    assert f"from {arns[0]} at {one.url}" in text and f"would overwrite the table {arns[1]} at {moto.url}" in text
    assert list(moto.scan(copy.table)) == [item_of(99, 0)] and not copy.state.exists()
    report = copy.run(one, moto, "--overwrite", "--writes-stopped", "--json")
    assert [report["sourceArn"], report["targetArn"]] == arns
    assert "nothing would be lost" in copy.run(one, moto, "--dry-run", "--overwrite"), "a finished copy only compares"


def test_only_tables_that_are_named_are_overwritten(copy, one, two):
    copy.source(one, 1)
    copy.source(two, 2)
    with relay(one, lambda call, _: call == "ListTables" and (200, {}, {"TableNames": [copy.table]})) as source:
        words = ["copy", "--from", source.url, "--to", two.url, "--settle=0", "--overwrite", "--writes-stopped"]
        with started(copy.folder, KEYS, *words) as process:
            assert process.wait(200) == 1
    assert f"--table {copy.table}" in (copy.folder / "log").read_text()
    assert len(two.content(copy.table)) == 2


@pytest.mark.long
def test_batches_are_split_by_their_size_as_json(copy, one, two):
    copy.source(one, 0, "KEYS_ONLY")
    stream = SplittingStream()
    with serving(stream) as url, copy.start(one, two, "--streams-endpoint", url) as process:
        copy.catch_up(process)
    # JSON takes six bytes for each of these. The 25 items fit neither one request nor one answer.
    for number in range(25):
        one.fill(copy.table, [key_of(number) | {"text": {"S": "\x01" * 230_000}}])
        stream.add("first", key_of(number), eventName="INSERT")
    stream.page_records = 25
    with serving(stream) as url:
        report = copy.run(one, two, "--streams-endpoint", url, "--writes-stopped", "--json")
    assert (report["verdict"], report["changes"], report["compared"]) == ("equal", 25, 25)


def test_empty_pages_before_records_do_not_count_as_caught_up(copy, one, two):
    copy.source(two, 1)
    with copy.start(two, one) as process:
        copy.catch_up(process)
    (copy.state / "caught-up").unlink()
    two.fill(copy.table, [item_of(number, 0) for number in range(1, 51)])
    looks = {}

    def sparse(operation, request):
        if operation == "GetRecords":
            place = request["ShardIterator"]
            looks[place] = looks.get(place, 0) + 1
            return looks[place] <= 50 and (200, {}, {"Records": [], "NextShardIterator": place})

    with relay(two, sparse) as source, copy.start(source, one) as process:
        copy.catch_up(process)
        assert len(one.content(copy.table)) == 51


def test_a_conflict_with_another_region_is_retried(copy, one, two):
    copy.source(one, 3, view=None)
    conflicts = [(409, {}, {"__type": "ReplicatedWriteConflictException"})]
    with relay(two, lambda call, _: call == "BatchWriteItem" and conflicts and conflicts.pop()) as target:
        copy.run(one, target, "--writes-stopped", "--segments=1")
    assert not conflicts

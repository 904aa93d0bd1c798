"""`gantry audit verify` finds tampering, and takes no crash or full disk for it."""

import contextlib
import json
import resource
import shutil
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from audited import Audited, audited, item, key
from botocore.exceptions import BotoCoreError, ClientError
from clusters import gantry
from waiting import until


def metric(cluster: Audited, name: str) -> int:
    with urllib.request.urlopen(f"http://{cluster.coordinator()['admin']}/metrics") as page:
        return int(page.read().decode().split(f"\ngantry_audit_{name} ")[1].split()[0])


def anchors(cluster: Audited) -> list[int]:
    headers = {"X-Amz-Target": "Gantry_1.ListRecords", "Content-Type": "application/x-amz-json-1.0"}
    request = urllib.request.Request(f"http://{cluster.coordinator()['address']}", b'{"Prefix":"audit/c1@"}', headers)
    with urllib.request.urlopen(request) as answer:
        return [int(record["version"]) for record in json.load(answer)["records"]]


def look(cluster: Audited, times: int = 4) -> None:
    client = cluster.client()
    for number in range(times):
        client.get_item(TableName="ward", Key=key("key-marker", number))


def await_anchor(cluster: Audited) -> None:
    newest = int(cluster.files()[-1].read_bytes().splitlines()[-1].split()[1])
    until(lambda: max(anchors(cluster), default=0) >= newest)


def edit(path: Path, change: Callable[[list[bytes]], list[bytes]]) -> None:
    path.write_bytes(b"".join(change(path.read_bytes().splitlines(keepends=True))))


@pytest.fixture(scope="module")
def three_files(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Audited]:
    """The chain of c1 stands still. Another coordinator answers for the anchors."""
    with audited(tmp_path_factory.mktemp("audit"), coordinators=2) as cluster:
        assert anchors(cluster), "a new chain is anchored before its coordinator is ready"
        for ending in ("stop", "kill"):
            look(cluster)
            cluster.text("cluster", ending, "c1")
            cluster.text("cluster", "start", "c1")
        look(cluster)
        await_anchor(cluster)
        # The anchors of earlier runs go.
        until(lambda: len(anchors(cluster)) == 1)
        cluster.text("cluster", "stop", "c1")
        yield cluster


@pytest.fixture
def trail(three_files: Audited, tmp_path: Path) -> Iterator[Audited]:
    shutil.copytree(three_files.trail, tmp_path / "kept")
    yield three_files
    shutil.rmtree(three_files.trail, ignore_errors=True)
    shutil.copytree(tmp_path / "kept", three_files.trail)


@pytest.fixture
def fresh(tmp_path: Path) -> Iterator[Audited]:
    with audited(tmp_path) as cluster:
        yield cluster


@pytest.mark.parametrize(
    ("file", "change", "kinds"),
    [
        (1, lambda lines: lines, set()),
        (1, lambda lines: [*lines, lines[-1][:150]], set()),
        (1, lambda lines: [line.replace(b"key-marker", b"other") for line in lines], {"changedEntry"}),
        (1, lambda lines: [b"2" + lines[0][1:], b"\n", b"1 0 \xff  \n", *lines[1:]], {"changedEntry"}),
        (0, lambda lines: lines[1:], {"missingEntries"}),
        (1, lambda lines: lines[:-1], {"missingEntries"}),
        (1, lambda lines: lines[:2] + lines[1:], {"brokenLink"}),
        (2, lambda lines: lines[:2], {"missingEnd"}),
    ],
)
def test_changed_lines(
    trail: Audited, file: int, change: Callable[[list[bytes]], list[bytes]], kinds: set[str]
) -> None:
    edit(trail.files()[file], change)
    assert trail.findings() == kinds


@pytest.mark.parametrize(("file", "kind"), [(0, "missingFile"), (1, "missingFile"), (2, "missingEnd")])
def test_a_missing_file(trail: Audited, tmp_path: Path, file: int, kind: str) -> None:
    shutil.move(trail.files()[file], tmp_path)
    assert trail.findings() == {kind}
    assert trail.attempt("audit", "who", "key-marker").returncode == 99
    assert not trail.findings("--archive", tmp_path)


def test_files_deleted_on_purpose(trail: Audited) -> None:
    trail.files()[0].unlink()
    assert not trail.findings("--kept-since", trail.newest()["time"])
    assert trail.findings("--kept-since", "2001-01-01") == {"missingFile"}


def test_a_missing_chain(trail: Audited) -> None:
    shutil.rmtree(trail.trail)
    assert trail.findings() == {"missingChain"}
    assert not trail.findings("--chain", "c2@us-east-1")


def test_the_chain_of_another_cluster(trail: Audited, fresh: Audited) -> None:
    assert fresh.findings("--folder", trail.data / "c2" / "audit", "--chain", "c2@us-east-1") == {"missingAnchor"}


@pytest.mark.parametrize("keeps_key", [True, False])
def test_restarts_do_not_hide_a_rebuilt_chain(fresh: Audited, keeps_key: bool) -> None:
    look(fresh)
    await_anchor(fresh)
    fresh.text("cluster", "kill", "c1")
    length = len(fresh.files()[0].read_bytes().splitlines())
    if keeps_key:
        edit(fresh.files()[0], lambda lines: lines[:2])
    else:
        shutil.rmtree(fresh.trail)
    fresh.text("cluster", "start", "c1")
    look(fresh, length)
    until(lambda: fresh.holders("lacks entries"))
    fresh.text("cluster", "stop", "c1")
    fresh.text("cluster", "start", "c1")
    await_anchor(fresh)
    assert not fresh.findings("--offline")
    assert fresh.findings() == {"rebuiltChain"}


def test_a_kill_loses_no_answered_request(fresh: Audited) -> None:
    client = fresh.client()
    answered = []

    def read(first: int) -> None:
        with contextlib.suppress(BotoCoreError):
            for number in range(first, 4000, 4):
                client.get_item(TableName="ward", Key=key("ann", number))
                answered.append(str(number))

    with ThreadPoolExecutor(4) as pool:
        readers = pool.map(read, range(4))
        until(lambda: len(answered) > 40)
        fresh.text("cluster", "kill", "c1")
        list(readers)
    edit(fresh.files()[-1], lambda lines: [*lines, lines[-1][:50]])
    fresh.text("cluster", "start", "c1")
    assert set(answered) <= {entry["accesses"][0]["keys"][0]["SK"]["N"] for entry in fresh.entries("who", "ann")}


def test_a_full_disk_stops_requests_until_there_is_room(fresh: Audited) -> None:
    client, pid = fresh.client(), fresh.coordinator()["pid"]
    limits = resource.prlimit(pid, resource.RLIMIT_FSIZE)
    resource.prlimit(pid, resource.RLIMIT_FSIZE, (fresh.files()[-1].stat().st_size + 30, limits[1]))
    for patient, error in (("under-way", "InternalServerError"), ("later", "ServiceUnavailable")):
        with pytest.raises(ClientError, match=error):
            client.put_item(TableName="ward", Item=item(patient))
    assert (metric(fresh, "failing"), metric(fresh, "refused_total")) == (1, 1)
    assert not fresh.findings("--offline")
    resource.prlimit(pid, resource.RLIMIT_FSIZE, limits)
    until(lambda: metric(fresh, "failing") == 0)
    assert client.scan(TableName="ward", ConsistentRead=True)["Items"] == [item("under-way")]
    assert [entry["operation"] for entry in fresh.entries("who", "under-way")] == ["PutItem", "Scan"]
    assert sum(entry.get("refusedRequests", 0) for entry in fresh.entries("list")) == 1


def test_a_large_or_deleted_file_is_continued_in_the_next(fresh: Audited) -> None:
    client = fresh.client()
    keys = [key("x" * 2000, number) for number in range(100)]
    for _ in range(43):
        client.batch_get_item(RequestItems={"ward": {"Keys": keys}})
    assert len(fresh.files()) == 2
    assert not fresh.findings()
    fresh.files()[-1].unlink()
    look(fresh)
    assert fresh.newest()["operation"] == "GetItem"


def test_conversion_seals_old_entries(fresh: Audited, tmp_path: Path) -> None:
    look(fresh)
    await_anchor(fresh)
    assert fresh.holders("key-marker") == fresh.files()
    for name in ("master.key", "wrong.key"):
        gantry("encryption", "new-key", str(tmp_path / name))
    fresh.text("encryption", "convert", "--master-key-file", tmp_path / "master.key")
    fresh.text("encryption", "rotate")
    fresh.text("encryption", "rotate", "--forget")
    look(fresh)
    assert not fresh.holders("key-marker")
    assert len(fresh.entries("who", "key-marker")) == 8
    assert fresh.attempt("audit", "verify", "--master-key-file", tmp_path / "wrong.key").returncode == 1
    edit(fresh.files()[0], lambda lines: [lines[0][:-40] + lines[0][-40:].swapcase(), *lines[1:]])
    assert fresh.findings() == {"changedEntry"}
    fresh.text("cluster", "down")
    assert fresh.attempt("audit", "verify").returncode == 1
    assert fresh.findings("--offline") == {"changedEntry"}

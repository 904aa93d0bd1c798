"""Requests beyond the limits of size, nesting and rate, to a coordinator that dies if it takes too much memory."""

import contextlib
import gzip
import http.client
import json
import pathlib
import resource
import select
import socket
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from clusters import gantry, running_cluster
from waiting import until

MB = 1 << 20
# Processor time of the coordinator, so that a busy machine does not matter.
REFUSAL_SECONDS_MAX = 10
# A coordinator that gives nothing back keeps about 200 MB after ten large answers.
RESTING_BYTES_MAX: int = 128 * MB
TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1, loops: 1}]}
tables:
  - TableName: items
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
"""
PACKED = "Content-Encoding: gzip\r\n"


class CappedCoordinator:
    """The kernel ends it once it takes 256 MB more than at its start, or too much processor time."""

    def __init__(self, data: str, region: dict, sockets: contextlib.ExitStack) -> None:
        self.data, self.sockets = data, sockets
        self.port = int(region["endpoint"].rpartition(":")[2])
        pid = region["coordinators"][0]["pid"]
        pages = int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[5])
        resource.prlimit(pid, resource.RLIMIT_DATA, (pages * resource.getpagesize() + 256 * MB,) * 2)
        resource.prlimit(pid, resource.RLIMIT_CPU, (REFUSAL_SECONDS_MAX,) * 2)

    def send(self, data: bytes) -> socket.socket:
        connection = self.sockets.enter_context(socket.create_connection(("127.0.0.1", self.port), timeout=120))
        # A refusal may come before the end of the request.
        with contextlib.suppress(ConnectionError):
            connection.sendall(data)
        return connection

    def serves(self) -> bool:
        return answer(self.send(request("DescribeLimits", b"{}")))[0] == 200


def request(operation: str, body: bytes, headers: str = "", length: int | None = None) -> bytes:
    head = f"POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.{operation}\r\n{headers}"
    return f"{head}Content-Length: {length or len(body)}\r\n\r\n".encode() + body


def answer(connection: socket.socket) -> tuple[int, str]:
    with http.client.HTTPResponse(connection) as response:
        response.begin()
        return response.status, response.read(500).decode()


def many(element: bytes, size: int = 15 * MB) -> bytes:
    return (element + b",") * (size // (len(element) + 1)) + element


def scan(**members: object) -> bytes:
    return request("Scan", json.dumps({"TableName": "items"} | members).encode())


def put(value: bytes) -> bytes:
    return request("PutItem", b'{"TableName":"items","Item":{"id":{"S":"a"},"v":%s}}' % value)


def batch(operation: str, tables: bytes) -> bytes:
    return request(operation, b'{"RequestItems":{%s}}' % tables)


@pytest.fixture
def capped(tmp_path) -> Iterator[CappedCoordinator]:
    with running_cluster(tmp_path, TOPOLOGY) as cluster, contextlib.ExitStack() as stack:
        # A graceful stop would wait for the requests that are under way.
        stack.callback(cluster.run, "cluster", "kill", "c1")
        yield CappedCoordinator(str(cluster.data), cluster.description["regions"][0], stack)


PARTS = "members and list elements"
EXCESSES: dict[str, tuple[int, str, Callable[[], bytes]]] = {
    "announced body": (413, "16 MB", lambda: request("Scan", b"", length=1 << 40)),
    "packed body": (413, "16 MB", lambda: request("Scan", gzip.compress(b" " * MB) * 2_000, PACKED)),
    "header": (400, "header", lambda: request("Scan", b"{}", f"X: {'x' * 40_000}\r\n")),
    "item": (400, "Item size", lambda: put(b'{"S":"%s"}' % (b"x" * 15 * MB))),
    "set": (400, "Item size", lambda: put(b'{"SS":[%s]}' % many(b'"a"', 2 * MB))),
    "keys": (400, PARTS, lambda: batch("BatchGetItem", b'"items":{"Keys":[%s]}' % many(b"{}"))),
    "tables": (400, PARTS, lambda: batch("BatchGetItem", many(b'"items":{}'))),
    "parts of an ARN": (400, "Value 'arn:::", lambda: batch(
        "BatchGetItem", b'"arn%s":{"Keys":[{}]}' % (b":" * 10 * MB))),
    "fields of a form": (400, "", lambda: request(
        "", b"a&" * 7 * MB, "Content-Type: application/x-www-form-urlencoded\r\n").replace(b"X-Amz-Target", b"X")),
    "indexes": (400, PARTS, lambda: request("CreateTable", b'{"GlobalSecondaryIndexes":[%s]}' % many(b"{}"))),
    "faults that quote a name": (400, "validation errors", lambda: batch(
        "BatchWriteItem", b'"%s":[%s]' % (b"x" * 50_000, many(b'{"PutRequest":{}}', 500_000)))),
    "placeholders": (400, "unused", lambda: scan(
        FilterExpression="a = b", ExpressionAttributeValues={f":{n}": {"S": ""} for n in range(99_999, 9_999, -1)})),
    "values of a filter": (400, "exceeds max size", lambda: scan(
        FilterExpression=" OR ".join(f"contains(a, :v{n})" for n in range(8)),
        ExpressionAttributeValues={f":v{n}": {"S": str(n) * 300_000} for n in range(8)})),
    "uses of a name": (400, "exceed 16 MB", lambda: scan(
        FilterExpression=f"a IN ({','.join(['.'.join(['#n'] * 13)] * 100)})",
        ExpressionAttributeNames={"#n": "x" * 65_000})),
    "nested JSON": (400, "Serialization", lambda: request("Scan", b'{"x":' + b"[" * MB)),
    "nested item": (400, "Nesting", lambda: put(b'{"L":[' * 100_000 + b"]}" * 100_000)),
    "nested expression": (400, "FilterExpression", lambda: scan(FilterExpression="(" * 2_000 + "a=b" + ")" * 2_000)),
    "nested statement": (400, "Validation", lambda: request(
        "ExecuteStatement", b'{"Statement":"SELECT * FROM items WHERE a=%s"}' % (b"[" * 4_000 + b"]" * 4_000))),
}


@pytest.mark.parametrize("name", EXCESSES)
def test_an_excess_is_refused(capped, name: str) -> None:
    expected, words, make = EXCESSES[name]
    status, text = answer(capped.send(make()))
    assert status == expected and words in text
    assert capped.serves()


def test_an_announced_length_reserves_no_memory(capped) -> None:
    for _ in range(40):
        capped.send(request("Scan", b" " * 100_000, length=16 * MB))
        assert capped.serves()


def test_requests_that_come_faster_than_answers_are_throttled(capped) -> None:
    flood = [request("GetItem", b'{"TableName":"items","Key":{"id":{"S":"a"}},"ConsistentRead":true}') * 64] * 300
    gantry("cluster", "pause", "n1", "--data", capped.data)
    answered, _, _ = select.select([capped.send(each) for each in flood], [], [], 120)
    assert any("ThrottlingException" in answer(connection)[1] for connection in answered)


def test_elements_within_items_are_not_counted_as_parts(capped) -> None:
    item = b'{"PutRequest":{"Item":{"id":{"S":"%d"},"v":{"L":[%s]}}}}'
    puts = b",".join(item % (number, b",".join([b'{"S":""}'] * 50_000)) for number in range(25))
    assert answer(capped.send(batch("BatchWriteItem", b'"items":[%s]' % puts)))[0] == 200


def test_memory_is_given_back_after_large_answers(cluster: dict[str, Any], client: Any, table: str) -> None:
    status: pathlib.Path = pathlib.Path(f"/proc/{cluster['regions'][0]['coordinators'][0]['pid']}/status")

    def memory(field: str) -> int:
        return int(status.read_text().partition(f"{field}:")[2].split()[0]) * 1024

    keys: list[dict[str, Any]] = [{"PK": {"S": str(number)}, "SK": {"N": "0"}} for number in range(40)]
    for key in keys:
        client.put_item(TableName=table, Item=key | {"v": {"S": "x" * 400_000}})
    # A busy coordinator may refuse some of the reads. Its peak shows that it did enough of them.
    with ThreadPoolExecutor(10) as pool:
        for _ in range(10):
            pool.submit(client.batch_get_item, RequestItems={table: {"Keys": keys}})
    assert memory("VmHWM") > RESTING_BYTES_MAX
    until(lambda: memory("RssAnon") < RESTING_BYTES_MAX)

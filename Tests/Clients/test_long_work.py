"""A node serves other clients between the steps of a large transaction, and one item takes little work."""

import contextlib
import json
import pathlib
import select
import socket
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
from urllib.parse import urlsplit

import pytest
from emulation import Cluster, Json, started

TOPOLOGY: str = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
"""


@pytest.fixture
def one_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, TOPOLOGY)


def processor_ticks(pid: int) -> int:
    fields: list[str] = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return int(fields[11]) + int(fields[12])


def costly_check(key: Json) -> Json:
    """It takes longer than the time between two ticks of a node. More terms would share one pass, and be quicker."""
    values: Json = {f":{number}": {"S": f"aa{number}aaa"} for number in range(10)}
    condition: str = " AND ".join(f"NOT contains(v, {name})" for name in values)
    check: Json = {"TableName": "large", "Key": key, "ConditionExpression": condition}
    return {"ConditionCheck": check | {"ExpressionAttributeValues": values}}


def create_table(client: Any, name: str = "large") -> None:
    client.create_table(
        TableName=name,
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}],
    )


def node_pid(cluster: Cluster) -> int:
    return int(json.loads((cluster.data / "cluster.json").read_text())["regions"][0]["nodes"][0]["pid"])


def test_many_searches_in_an_item_take_no_more_work_than_a_few(one_node: Cluster) -> None:
    client: Any = one_node.client()
    create_table(client)
    client.put_item(TableName="large", Item={"k": {"S": "1"}, "v": {"S": "a" * 400_000}})

    def ticks(terms: int) -> int:
        values: Json = {f":{number}": {"S": f"{'a' * 30}{number}b"} for number in range(terms)}
        condition: str = " OR ".join(f"contains(v, {name})" for name in values)
        start: int = processor_ticks(node_pid(one_node))
        for _ in range(8):
            page: Json = client.scan(TableName="large", FilterExpression=condition, ExpressionAttributeValues=values)
            assert (page["ScannedCount"], page["Count"]) == (1, 0)
        return processor_ticks(node_pid(one_node)) - start

    few: int = ticks(10)
    assert ticks(140) < 3 * few + 10


def test_a_read_is_answered_in_the_middle_of_a_large_transaction(one_node: Cluster) -> None:
    client: Any = one_node.client()
    create_table(client)
    keys: list[Json] = [{"k": {"S": str(number)}} for number in range(10)]
    for key in keys:
        client.put_item(TableName="large", Item=key | {"v": {"S": "a" * 390_000}})
    pid: int = node_pid(one_node)
    # The node's processor time shows how far the transaction is, however busy the machine is.
    start: int = processor_ticks(pid)
    reads: list[tuple[int, int]] = []
    with ThreadPoolExecutor() as pool:
        transaction: Future[Any] = pool.submit(client.transact_write_items, TransactItems=list(map(costly_check, keys)))
        while not transaction.done():
            sent: int = processor_ticks(pid) - start
            client.get_item(TableName="large", Key={"k": {"S": "small"}})
            reads.append((sent, processor_ticks(pid) - start))
            time.sleep(0.01)
    transaction.result()
    total: int = processor_ticks(pid) - start
    assert any(sent < answered and 0.3 * total < answered < 0.8 * total for sent, answered in reads), (total, reads)


def test_a_slow_page_of_few_items_ends_early_and_the_next_goes_on(one_node: Cluster) -> None:
    client: Any = one_node.client()
    create_table(client)
    items: list[Json] = [{"k": {"S": str(number)}, "v": {"S": f"aa{number}aaa"}} for number in range(500)]
    for start in range(0, len(items), 25):
        client.batch_write_item(RequestItems={"large": [{"PutRequest": {"Item": i}} for i in items[start : start + 25]]})
    scan: Json = {
        "TableName": "large",
        "FilterExpression": " OR ".join(["contains(:text, v)"] * 4),
        "ExpressionAttributeValues": {":text": {"S": "a" * 1_500_000 + "7aaa"}},
    }
    first: Json = client.scan(**scan)
    assert 0 < first["ScannedCount"] < len(items)
    second: Json = client.scan(**scan, ExclusiveStartKey=first["LastEvaluatedKey"], Limit=3)
    examined: list[Json] = client.scan(TableName="large", Limit=first["ScannedCount"] + second["ScannedCount"])["Items"]
    assert second["LastEvaluatedKey"] == {"k": examined[-1]["k"]}
    assert first["Items"] + second["Items"] == [item for item in examined if item == items[7]]


def test_many_uses_of_a_large_literal_take_no_more_work_than_a_few(one_node: Cluster) -> None:
    client: Any = one_node.client()
    create_table(client)
    for number in range(20):
        client.put_item(TableName="large", Item={"k": {"S": str(number)}})

    def ticks(terms: int) -> int:
        start: int = processor_ticks(node_pid(one_node))
        pages: Any = client.get_paginator("scan").paginate(
            TableName="large",
            FilterExpression=" OR ".join(["contains(:list, k)"] * terms),
            ExpressionAttributeValues={":list": {"L": [{"NULL": True}] * 10_000}},
        )
        assert sum(page["ScannedCount"] for page in pages) == 20
        return processor_ticks(node_pid(one_node)) - start

    few: int = ticks(5)
    assert ticks(140) < 3 * few + 10


def test_clients_that_read_no_answer_neither_stop_others_nor_fill_the_memory(one_node: Cluster) -> None:
    client: Any = one_node.client()
    create_table(client)
    create_table(client, "quiet")
    keys: list[Json] = [{"k": {"S": str(number)}} for number in range(3)]
    for key in keys:
        client.put_item(TableName="large", Item=key | {"v": {"S": "a" * 400_000}})
    body: str = json.dumps({"RequestItems": {"large": {"Keys": keys}}})
    request: str = (
        "POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Amz-Target: DynamoDB_20120810.BatchGetItem\r\n"
        "Authorization: AWS4-HMAC-SHA256 Credential=local/20260101/us-east-1/dynamodb/aws4_request, "
        "SignedHeaders=host, Signature=0\r\nX-Amz-Date: 20260101T000000Z\r\n"
        f"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    )
    address: tuple[str, int] = ("127.0.0.1", int(urlsplit(client.meta.endpoint_url).port or 0))
    with contextlib.ExitStack() as stack:
        connections: list[socket.socket] = [stack.enter_context(socket.create_connection(address)) for _ in range(100)]
        for connection in connections:
            connection.sendall(request.encode() * 20)
        assert select.select(connections, [], [], 60)[0][0].recv(12, socket.MSG_PEEK) == b"HTTP/1.1 200"
        for number in range(50):
            client.put_item(TableName="quiet", Item={"k": {"S": "small"}, "v": {"N": str(number)}})
            assert client.get_item(TableName="quiet", Key={"k": {"S": "small"}})["Item"]["v"] == {"N": str(number)}
        region: Json = json.loads((one_node.data / "cluster.json").read_text())["regions"][0]
        for process in region["nodes"] + region["coordinators"]:
            status: str = pathlib.Path(f"/proc/{process['pid']}/status").read_text()
            # All answers together have 2,400 MB.
            assert int(status.split("VmHWM:")[1].split()[0]) < 1_000_000

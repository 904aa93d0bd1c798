"""Many clients that repeat large requests. They use plain HTTP, because boto3 would be slower than the cluster."""

import collections
import contextlib
import http.client
import json
import threading
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

OK, THROTTLED = "ok", "ThrottlingException"
ITEM_BYTES = 390_000
LARGE_VALUE = {"S": "x" * ITEM_BYTES}
BACK_OFF_SECONDS = 0.1
TABLES = "tables:\n" + "".join(
    f"  - {{TableName: {name}, AttributeDefinitions: [{{AttributeName: id, AttributeType: S}}],"
    " KeySchema: [{AttributeName: id, KeyType: HASH}]}\n"
    for name in ["large", "small"]
)

Request = tuple[str, bytes]


def request(operation: str, **members: Any) -> Request:
    return operation, json.dumps(members).encode()


def key(name: object) -> dict[str, Any]:
    return {"id": {"S": str(name)}}


def large_put(number: int) -> Request:
    return request("PutItem", TableName="large", Item=key(number) | {"v": LARGE_VALUE})


def large_batch(count: int, **more: Any) -> Request:
    return request("BatchGetItem", RequestItems={"large": {"Keys": [key(number) for number in range(count)], **more}})


class Caller(contextlib.closing):
    """One connection to a coordinator. It never retries."""

    def __init__(self, address: str) -> None:
        self.connection = http.client.HTTPConnection(address, timeout=60)
        super().__init__(self)

    def close(self) -> None:
        self.connection.close()

    def call(self, request: Request) -> tuple[str, bytes]:
        """Returns OK or the name of the error, and the beginning of the answer."""
        operation, body = request
        try:
            self.connection.request("POST", "/", body, {"X-Amz-Target": f"DynamoDB_20120810.{operation}"})
            response = self.connection.getresponse()
            beginning = response.read(4096)
            while response.read(1 << 18):
                pass
        except (OSError, http.client.HTTPException) as error:
            self.close()
            return type(error).__name__, b""
        return OK if response.status == 200 else json.loads(beginning)["__type"].rpartition("#")[2], beginning


def fill(address: str, count: int) -> None:
    with Caller(address) as caller:
        for number in range(count):
            assert caller.call(large_put(number))[0] == OK


class Flood:
    """The outcome and the seconds of each call that has ended."""

    def __init__(self) -> None:
        self.calls: list[tuple[str, float]] = []
        self.clients: list[Future[None]] = []
        self.is_over = threading.Event()

    def repeat(self, address: str, request: Request, pause: float) -> None:
        with Caller(address) as caller:
            while not self.is_over.is_set():
                began = time.monotonic()
                outcome, _ = caller.call(request)
                self.calls.append((outcome, time.monotonic() - began))
                self.is_over.wait(pause if outcome == OK else BACK_OFF_SECONDS)

    def is_running(self) -> bool:
        return not all(client.done() for client in self.clients)

    def outcomes(self) -> collections.Counter[str]:
        return collections.Counter(outcome for outcome, _ in self.calls)

    def __str__(self) -> str:
        times = sorted(seconds for _, seconds in self.calls)
        return f"{dict(self.outcomes())}, p99 {times[len(times) * 99 // 100] * 1000:.0f} ms"


@contextlib.contextmanager
def flooding(address: str, requests: list[Request], pause: float = 0) -> Iterator[Flood]:
    """One client repeats each request. The end of the block waits for their last answers."""
    flood = Flood()
    with ThreadPoolExecutor(len(requests)) as pool:
        try:
            flood.clients = [pool.submit(flood.repeat, address, each, pause) for each in requests]
            yield flood
        finally:
            flood.is_over.set()
    for client in flood.clients:
        client.result()

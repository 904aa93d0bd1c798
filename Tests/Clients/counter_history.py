"""Clients that add to a counter and read it strongly, and their history for `gantry load check`."""

import contextlib
import json
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from floods import OK, THROTTLED, Caller, key, request

NO_EFFECT = {THROTTLED, "ServiceUnavailable", "ReplicatedWriteConflictException"}
PAUSE_SECONDS = 0.005


class CounterHistory:
    def __init__(self, name: str) -> None:
        self.name = name
        self.calls: list[tuple[str, dict[str, Any]]] = []
        self.is_over = threading.Event()

    def repeat(self, address: str, operation: str) -> None:
        item = {"TableName": "small", "Key": key(self.name)}
        addition = {"UpdateExpression": "ADD n :one", "ExpressionAttributeValues": {":one": {"N": "1"}}}
        sent, member, given = {
            "get": (request("GetItem", **item, ConsistentRead=True), "Item", {}),
            "add": (request("UpdateItem", **item, **addition, ReturnValues="ALL_NEW"), "Attributes", {"input": {"amount": 1}}),
        }[operation]
        with Caller(address) as caller:
            while not self.is_over.wait(PAUSE_SECONDS):
                # A client needs a new name after an unknown outcome, so each call has its own.
                call = {"client": uuid.uuid4().hex, "operation": operation, "keys": [self.name], **given}
                call["invoked"] = time.monotonic_ns()
                outcome, answer = caller.call(sent)
                call["returned"] = time.monotonic_ns()
                if outcome == OK:
                    found = json.loads(answer).get(member)
                    call |= {"outcome": "ok", "output": {"value": found and int(found["n"]["N"])}}
                else:
                    call["outcome"] = "fail" if outcome in NO_EFFECT else "unknown"
                self.calls.append((address, call))

    def successes(self, address: str, operation: str, since: int = 0) -> int:
        """Counts the calls that began after `since`, in nanoseconds of the monotonic clock."""
        return sum(
            (at, call["operation"], call["outcome"]) == (address, operation, "ok") and call["invoked"] > since
            for at, call in self.calls
        )

    def lines(self) -> str:
        return "".join(json.dumps(call) + "\n" for _, call in self.calls)


@contextlib.contextmanager
def counting(name: str, clients: list[tuple[str, str]]) -> Iterator[CounterHistory]:
    """Each client is a coordinator's address, and "add" or "get". The end of the block waits for their last answers."""
    history = CounterHistory(name)
    with ThreadPoolExecutor(len(clients)) as pool:
        try:
            running = [pool.submit(history.repeat, *client) for client in clients]
            yield history
        finally:
            history.is_over.set()
    for client in running:
        client.result()

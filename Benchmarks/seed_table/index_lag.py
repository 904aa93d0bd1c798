"""Probes the lag of the indexes through the API: writes an item, and polls until both indexes show it."""

import http.client
import json
import random
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, contextmanager
from typing import Any
from urllib.parse import urlsplit

from .processes import Failure, wait_until
from .workload import BATCH_SIZE, MODALITIES, STATUSES

PROBE_PAUSE_SECONDS = 0.05
POLL_SECONDS = 0.005
DRAIN_MARKERS = 2 * BATCH_SIZE


def call(connection: http.client.HTTPConnection, operation: str, request: object) -> Any:
    headers = {"X-Amz-Target": f"DynamoDB_20120810.{operation}", "Content-Type": "application/x-amz-json-1.0"}
    connection.request("POST", "/", json.dumps(request).encode(), headers)
    response = connection.getresponse()
    body = response.read().decode()
    if response.status != 200:
        raise Failure(f"{operation} of the probe for index lag failed: {body}")
    return json.loads(body)


def probe(endpoint: str, names: list[str]) -> float:
    """Puts an item for each name. Returns the milliseconds from the last answer until both indexes show them all."""
    mark = f"{random.randrange(10**20):020}"
    items = [
        {
            "PK": f"PROBE#{name}",
            "SK": "0",
            "GSI1PK": f"STATUS#{random.choice(STATUSES)}",
            "GSI1SK": mark,
            "GSI2PK": f"MODALITY#{random.choice(MODALITIES)}",
            "GSI2SK": mark,
        }
        for name in names
    ]
    with closing(http.client.HTTPConnection(urlsplit(endpoint).netloc, timeout=30)) as connection:

        def wait_for(index: str, prefix: str, key: str, count: int) -> None:
            query = {
                "TableName": "tracking",
                "IndexName": index,
                "KeyConditionExpression": f"{prefix}PK = :p AND {prefix}SK = :s",
                "ExpressionAttributeValues": {":p": {"S": key}, ":s": {"S": mark}},
            }
            wait_until(f"the index {index}", lambda: call(connection, "Query", query)["Count"] == count, POLL_SECONDS)

        puts = [{"PutRequest": {"Item": {name: {"S": value} for name, value in item.items()}}} for item in items]
        for first in range(0, len(puts), BATCH_SIZE):
            left = {"tracking": puts[first : first + BATCH_SIZE]}
            while left:
                left = call(connection, "BatchWriteItem", {"RequestItems": left}).get("UnprocessedItems")
        written = time.monotonic()
        for index, prefix in [("by-status", "GSI1"), ("by-modality", "GSI2")]:
            for key, count in Counter(item[prefix + "PK"] for item in items).items():
                wait_for(index, prefix, key, count)
        return (time.monotonic() - written) * 1000


def drain(endpoint: str) -> float:
    """Waits until the indexes have all changes, and returns that time."""
    # The metric of the backlog is up to a second old. These items queue behind the backlog of every shard.
    probe(endpoint, [str(number) for number in range(DRAIN_MARKERS)])
    return time.time()


@contextmanager
def draining(endpoint: str, at: float) -> Iterator[Future[float]]:
    """Calls `drain` at a time since 1970, or when the block ends before that."""
    done = threading.Event()

    def wait_and_drain() -> float:
        done.wait(at - time.time())
        return drain(endpoint)

    with ThreadPoolExecutor(1) as pool:
        try:
            yield pool.submit(wait_and_drain)
        finally:
            done.set()


@contextmanager
def probing(endpoint: str) -> Iterator[list[float]]:
    """Probes on a fixed schedule, so that a stall shows in all its probes. Afterwards the list has the sorted lags."""
    lags: list[float] = []
    probes: list[Future[float]] = []
    done = threading.Event()
    with ThreadPoolExecutor(64) as pool:

        def schedule() -> None:
            while not done.wait(PROBE_PAUSE_SECONDS):
                probes.append(pool.submit(probe, endpoint, [str(len(probes))]))

        scheduler = pool.submit(schedule)
        try:
            yield lags
        finally:
            done.set()
            scheduler.result()
    lags += sorted(found.result() for found in probes)

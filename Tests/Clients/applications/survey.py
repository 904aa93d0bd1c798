"""Runs PynamoDB and each retry mode of boto3 under each kind of error, and prints a Markdown table of what they did.

Benchmarks/clients starts it. It starts itself again inside a drill, with the file for the outcomes as its argument.
"""

import dataclasses
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError
from botocore.handlers import BUILTIN_HANDLERS
from libraries import BATCH_ITEMS, Boto3, PynamoDB
from pynamodb.exceptions import PynamoDBException
from stage import connect, errors, key, orders, stored

CLIENTS: tuple[str, ...] = ("legacy", "standard", "adaptive", "PynamoDB")
# The operation of each attempt in the current case.
SENT: list[str] = []
OPERATIONS: dict[str, str] = {
    "add": "UpdateItem",
    "transact": "TransactWriteItems",
    "write_batch": "BatchWriteItem",
    "read_batch": "BatchGetItem",
    "read": "GetItem",
    "read_index": "Query",
    "read_stream": "GetRecords",
}


@dataclasses.dataclass(frozen=True)
class Case:
    error: str
    task: str = "add"
    when: str = "once"
    rule: dict[str, Any] = dataclasses.field(default_factory=lambda: {"calls": 1})
    timeout: int = 30


CASES: list[Case] = [
    Case("ProvisionedThroughputExceededException"),
    Case("ProvisionedThroughputExceededException", when="always", rule={}),
    Case("ThrottlingException"),
    Case("RequestLimitExceeded"),
    Case("LimitExceededException"),
    Case("ReplicatedWriteConflictException"),
    Case("ItemCollectionSizeLimitExceededException"),
    Case("ConditionalCheckFailedException"),
    Case("ResourceNotFoundException"),
    Case("InternalServerError"),
    Case("ServiceUnavailable"),
    Case("delay", when="once, within the time-out", rule={"calls": 1, "delayMs": 200}),
    Case("delay", when="once, beyond the time-out", rule={"calls": 1, "delayMs": 3000}, timeout=2),
    Case("disconnect-before"),
    Case("disconnect-after"),
    Case("error-after"),
    Case("transaction-conflict"),
    Case("transaction-conflict", "transact"),
    Case("TransactionInProgressException", "transact"),
    Case("disconnect-after", "transact"),
    Case("partial-batch", "write_batch", "always", {"itemShare": 0.9}),
    Case("partial-batch", "read_batch", "always", {"itemShare": 0.9}),
    Case("stale-read", "read", "always", {"delayMs": 30_000}),
    Case("index-lag", "read_index", "always", {"delayMs": 30_000}),
    Case("expired-iterator", "read_stream"),
]


def perform(db: Any, task: Any, case: Case, table: str) -> list[str]:
    """What the caller got, and what the table holds."""
    items = {"read_batch": BATCH_ITEMS, "read": 1, "read_index": 1}.get(case.task, 0)
    for number in range(items):
        db.put_item(TableName=table, Item=key("a", number) | {"city": {"S": "Oslo"}})
    try:
        count = task()
        words = [] if count is None else [f"reads {count} of {items}"]
    except (BotoCoreError, ClientError, PynamoDBException):
        words = ["raises"]
    if case.error == "delay":
        time.sleep(case.rule["delayMs"] / 1000)
    if case.task in ("add", "transact"):
        words.append("n = " + stored(db, "a", table).get("n", {"N": "0"})["N"])
    if case.task == "write_batch":
        words.append(f"writes {db.scan(TableName=table, ConsistentRead=True)['Count']} of {BATCH_ITEMS}")
    return words


def outcome(db: Any, client: str, case: Case, table: str) -> str:
    library = PynamoDB(table, case.timeout) if client == "PynamoDB" else Boto3(client, table, case.timeout)
    if not hasattr(library, case.task):
        return "has no such call"
    operation = OPERATIONS[case.task]
    SENT.clear()
    with orders(db, table), errors(case.error, table, operation=operation, **case.rule):
        words = perform(db, getattr(library, case.task), case, table)
    return ", ".join([f"{SENT.count(operation)}x", *words])


def note_attempt(event_name: str, **_: Any) -> None:
    SENT.append(event_name.rpartition(".")[2])


def run_cases(file: pathlib.Path) -> None:
    # PynamoDB makes sessions of its own.
    BUILTIN_HANDLERS.append(("before-send", note_attempt))
    db = connect()
    tables = {f"{client}-{place}": (client, case) for place, case in enumerate(CASES) for client in CLIENTS}
    file.write_text(json.dumps({table: outcome(db, client, case, table) for table, (client, case) in tables.items()}))


def print_table(cells: dict[str, str], report: dict[str, Any]) -> None:
    for member, word in (("findings", ""), ("doubts", "doubt ")):
        for found in report[member]:
            cells[found["table"]] += f"; {word}`{found['kind']}`"
    print("| error | call | " + " | ".join(CLIENTS) + " |\n" + "| --- " * (len(CLIENTS) + 2) + "|")
    for place, case in enumerate(CASES):
        row = [cells[f"{client}-{place}"] for client in CLIENTS]
        shown = [row[0]] + ["same" if cell == row[0] else cell for cell in row[1:]]
        print(f"| `{case.error}`, {case.when} | {OPERATIONS[case.task]} | " + " | ".join(shown) + " |")


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        cells, report = pathlib.Path(folder, "cells.json"), pathlib.Path(folder, "report.json")
        drill = [os.environ["GANTRY_BINARY"], "drill", "--observe", "--json", str(report)]
        done = subprocess.run([*drill, "--", sys.executable, __file__, str(cells)], stdout=sys.stderr, check=False)
        # Some cases count twice, which misses the drill.
        if done.returncode != 99 or not cells.exists():
            done.check_returncode()
        print_table(json.loads(cells.read_text()), json.loads(report.read_text())["application"])


if sys.argv[1:]:
    run_cases(pathlib.Path(sys.argv[1]))
else:
    main()

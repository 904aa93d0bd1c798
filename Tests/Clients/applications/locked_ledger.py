"""Workers that add to one balance under a lock of python-dynamodb-lock, or under a lease with an expiry.

    locked_ledger.py create
    locked_ledger.py LOCK WRITE [ROUNDS]

LOCK is one of LOCKS, and WRITE is one of WRITES. Without ROUNDS it is a service.
"""

import datetime
import functools
import itertools
import os
import sys
import time
import uuid
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import boto3
from botocore.exceptions import ClientError
from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient

LEASE_SECONDS = 3
LOCK_KEY = {"lock_key": "ledger", "sort_key": "-"}
OWNER = f"worker-{os.environ.get('GANTRY_INSTANCE')}-{uuid.uuid4()}"

db: Any = boto3.resource("dynamodb")
locks, ledger = db.Table("Locks"), db.Table("Ledger")


def create() -> None:
    for name, keys in {"Locks": list(LOCK_KEY), "Ledger": ["id"]}.items():
        db.create_table(
            TableName=name,
            KeySchema=[
                {"AttributeName": key, "KeyType": kind} for key, kind in zip(keys, ["HASH", "RANGE"], strict=False)
            ],
            AttributeDefinitions=[{"AttributeName": key, "AttributeType": "S"} for key in keys],
            BillingMode="PAY_PER_REQUEST",
        ).wait_until_exists()
    ledger.put_item(Item={"id": "balance", "cents": 0})


def passes(write: Any, **request: Any) -> bool:
    """False if the write's condition failed."""
    try:
        write(**request)
    except ClientError as error:
        if error.response["Error"]["Code"] not in {"ConditionalCheckFailedException", "TransactionCanceledException"}:
            raise
        return False
    return True


def library_locks(rounds: Iterable[int]) -> Iterator[None]:
    def seconds(count: float) -> datetime.timedelta:
        return datetime.timedelta(seconds=count)

    client = DynamoDBLockClient(
        db,
        table_name="Locks",
        owner_name=OWNER,
        lease_duration=seconds(LEASE_SECONDS),
        safe_period=seconds(LEASE_SECONDS - 1),
        heartbeat_period=seconds(0.3),
    )
    for _ in rounds:
        lock = client.acquire_lock("ledger", retry_period=seconds(0.1), retry_timeout=seconds(600), app_callback=print)
        yield
        lock.release()
        time.sleep(0.15)


def expiring_leases(rounds: Iterable[int], seconds: int = LEASE_SECONDS) -> Iterator[None]:
    """The holder renews its lease before each piece of work, and never releases it."""

    def take() -> bool:
        now = int(time.time())
        return passes(
            locks.put_item,
            Item={**LOCK_KEY, "owner_name": OWNER, "expires": now + seconds},
            ConditionExpression="attribute_not_exists(lock_key) OR owner_name = :me OR expires < :now",
            ExpressionAttributeValues={":me": OWNER, ":now": now},
        )

    for _ in rounds:
        while not take():
            time.sleep(0.1)
        yield


def add(is_fenced: bool) -> None:
    cents = ledger.get_item(Key={"id": "balance"}, ConsistentRead=True)["Item"]["cents"]
    time.sleep(0.2)
    item = {"id": "balance", "cents": cents + 100}
    if not is_fenced:
        ledger.put_item(Item=item)
        return
    check = {
        "TableName": "Locks",
        "Key": LOCK_KEY,
        "ConditionExpression": "owner_name = :me",
        "ExpressionAttributeValues": {":me": OWNER},
    }
    writes = [{"ConditionCheck": check}, {"Put": {"TableName": "Ledger", "Item": item}}]
    passes(db.meta.client.transact_write_items, TransactItems=writes)


def add_with_mark() -> None:
    """The first holder leaves a mark that keeps every later one out."""
    time.sleep(0.2)
    passes(
        ledger.update_item,
        Key={"id": "balance"},
        UpdateExpression="SET busy = :me ADD cents :cents",
        ConditionExpression="attribute_not_exists(busy) OR busy = :me",
        ExpressionAttributeValues={":me": OWNER, ":cents": 100},
    )


WRITES: dict[str, Callable[[], None]] = {
    "unfenced": functools.partial(add, is_fenced=False),
    "fenced": functools.partial(add, is_fenced=True),
    "marked": add_with_mark,
}
LOCKS = {"library": library_locks, "expiring": expiring_leases, "long": functools.partial(expiring_leases, seconds=30)}


def work(lock: str, write: str, rounds: str | None = None) -> None:
    for _ in LOCKS[lock](range(int(rounds)) if rounds else itertools.count()):
        WRITES[write]()


if sys.argv[1] == "create":
    create()
else:
    work(*sys.argv[1:])

"""The shop of careless.py, under the same kinds of errors, without its mistakes."""

import concurrent.futures
import contextlib
import os
import random
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any

import boto3
from stage import Item, change, connect, errors, fill, key, newest, of_customer, order, orders, stored

db = connect()
without_retries = connect(total_max_attempts=1)


def attempts() -> Iterator[int]:
    """Exponential back-off with jitter."""
    for attempt in range(12):
        yield attempt
        time.sleep(random.uniform(0.25, 1) * min(1, 0.025 * 2**attempt))
    raise TimeoutError("the table stays unavailable")


def patiently(call: Callable[..., Any], **request: Any) -> None:
    known = without_retries.exceptions
    for _ in attempts():
        with contextlib.suppress(known.ProvisionedThroughputExceededException, known.InternalServerError):
            call(**request)
            return


def drain(call: Callable[..., Any], items: Item, rest: str) -> None:
    for _ in attempts():
        items = call(RequestItems=items)[rest]
        if not items:
            return


def place_order() -> None:
    with errors("ProvisionedThroughputExceededException", calls=7):
        patiently(without_retries.put_item, TableName="Orders", Item=order("new"))


def read_in_threads() -> None:
    def read(_: int) -> None:
        patiently(without_retries.get_item, TableName="Orders", Key=key("new"))

    with errors("ProvisionedThroughputExceededException", calls=24), concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(read, range(8)))


def import_orders() -> None:
    puts = [{"PutRequest": {"Item": order("import", n)}} for n in range(8)]
    with errors("partial-batch"):
        drain(db.batch_write_item, {"Orders": puts}, "UnprocessedItems")
        drain(db.batch_get_item, {"Orders": {"Keys": [key("import", n) for n in range(8)]}}, "UnprocessedKeys")
    assert db.query(**of_customer("import"))["Count"] == 8


def rely_on_defaults() -> None:
    with errors("InternalServerError", calls=2):
        db.put_item(TableName="Orders", Item=order("default"))
    table = boto3.resource("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL"]).Table("Orders")
    with errors("partial-batch", itemShare=0.9), table.batch_writer() as writer:
        for number in range(25):
            writer.put_item({"customer": "private-key-writer", "number": number})


def pay() -> None:
    update = change("1", "ADD paid :sum, payments :ids", sum={"N": "5"}, ids={"SS": ["p1"]}, id={"S": "p1"})
    with errors("disconnect-after", calls=1), contextlib.suppress(db.exceptions.ConditionalCheckFailedException):
        db.update_item(**update, ConditionExpression="NOT contains(payments, :id)")
    assert stored(db, "1")["paid"] == {"N": "5"}


def log_delivery() -> None:
    with errors("error-after", calls=1):
        patiently(without_retries.update_item, **change("2", "ADD events :new", new={"SS": ["private-value"]}))
    assert len(stored(db, "2")["events"]["SS"]) == 1


def refund() -> None:
    update = change("3", "SET owed = if_not_exists(owed, :zero) + :sum", zero={"N": "0"}, sum={"N": "5"})
    token = str(uuid.uuid4())
    with errors("error-after", calls=1):
        patiently(without_retries.transact_write_items, TransactItems=[{"Update": update}], ClientRequestToken=token)
    assert stored(db, "3")["owed"] == {"N": "5"}


def list_orders() -> None:
    assert sum(page["Count"] for page in db.get_paginator("query").paginate(**of_customer("large"))) == 6
    assert db.query(**of_customer("large"), Limit=1)["Count"] == 1
    assert sum(page["Count"] for page in db.get_paginator("scan").paginate(TableName="Orders", Select="COUNT")) > 20


def select_orders() -> None:
    select = {"Statement": "SELECT * FROM Orders WHERE customer = ?", "Parameters": [key("large")["customer"]]}
    first = db.execute_statement(**select, ConsistentRead=True)
    second = db.execute_statement(**select, ConsistentRead=True, NextToken=first["NextToken"])
    assert len(first["Items"] + second["Items"]) == 6


def count_visits() -> None:
    def count(visit: int) -> None:
        db.update_item(**change(f"visits-{visit % 10}", "ADD visits :one", one={"N": "1"}))

    with concurrent.futures.ThreadPoolExecutor(10) as pool:
        list(pool.map(count, range(300)))


def follow(arn: str) -> None:
    streams = connect("dynamodbstreams")
    iterator = newest(streams, arn)
    for _ in range(4):
        iterator = streams.get_records(ShardIterator=iterator)["NextShardIterator"]
        time.sleep(0.25)


with orders(db) as stream:
    fill(db)
    for task in (place_order, read_in_threads, import_orders, rely_on_defaults, pay, log_delivery, refund, list_orders):
        task()
    select_orders()
    count_visits()
    follow(stream)

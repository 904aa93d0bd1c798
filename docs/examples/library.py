"""A lending library. Each task has a wrong and a right form: python3 library.py TASK wrong|right"""

import os
import random
import sys
import time
import uuid
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import boto3
from boto3.dynamodb.conditions import Attr, Key
from botocore.config import Config

# Without the variable the program fails, and does not call Amazon.
ENDPOINT = os.environ["AWS_ENDPOINT_URL"]
library = boto3.resource("dynamodb", endpoint_url=ENDPOINT).Table("library")
client = library.meta.client

EMMA = {"kind": "book", "id": "emma"}
ULYSSES = {"kind": "book", "id": "ulysses"}
LOAN = {"kind": "loan", "id": "ann-emma"}
NEW_BOOKS = [{"PutRequest": {"Item": {"kind": "book", "id": name}}} for name in ("dracula", "kim", "walden")]
ONE_MORE_COPY = {"Key": EMMA, "UpdateExpression": "ADD copies :n", "ExpressionAttributeValues": {":n": 1}}


def attempts() -> Iterator[int]:
    for attempt in range(8):
        yield attempt
        time.sleep(random.uniform(0.02, 0.04) * 2**attempt)
    sys.exit("The database is busy. Try again later.")


def every(kind: str, is_consistent: bool = True) -> list[dict[str, Any]]:
    pages = client.get_paginator("query").paginate(
        TableName="library", KeyConditionExpression=Key("kind").eq(kind), ConsistentRead=is_consistent
    )
    return [item for page in pages for item in page["Items"]]


def delete_and(key: dict[str, str], write: dict[str, Any]) -> None:
    """Does both, or nothing if the item is gone."""
    delete = {"TableName": "library", "Key": key, "ConditionExpression": "attribute_exists(id)"}
    try:
        client.transact_write_items(TransactItems=[{"Delete": delete}, write])
    except client.exceptions.TransactionCanceledException as error:
        if error.response["CancellationReasons"][0]["Code"] != "ConditionalCheckFailed":
            raise


def acquire_wrong() -> None:
    """A batch succeeds even if it wrote only some of its items."""
    client.batch_write_item(RequestItems={"library": NEW_BOOKS})


def acquire_right() -> None:
    rest = {"library": NEW_BOOKS}
    for _ in attempts():
        if not (rest := client.batch_write_item(RequestItems=rest)["UnprocessedItems"]):
            return


def value_wrong() -> None:
    """The answer may lack some of the books."""
    answer = client.batch_get_item(RequestItems={"library": {"Keys": [EMMA, ULYSSES], "ConsistentRead": True}})
    print(sum(book["cents"] for book in answer["Responses"]["library"]))


def value_right() -> None:
    rest, books = {"library": {"Keys": [EMMA, ULYSSES], "ConsistentRead": True}}, []
    for _ in attempts():
        answer = client.batch_get_item(RequestItems=rest)
        books += answer["Responses"].get("library", [])
        if not (rest := answer["UnprocessedKeys"]):
            break
    print(sum(book["cents"] for book in books))


def loans_wrong() -> None:
    """It reads the whole table to find one partition."""
    pages = client.get_paginator("scan").paginate(TableName="library", FilterExpression=Attr("kind").eq("loan"))
    print([item for page in pages for item in page["Items"]])


def loans_right() -> None:
    print(every("loan"))


def retire_wrong() -> None:
    """Between the two writes, the book exists only in memory."""
    if book := library.get_item(Key=ULYSSES, ConsistentRead=True).get("Item"):
        library.delete_item(Key=ULYSSES)
        library.put_item(Item=book | {"kind": "retired"})


def retire_right() -> None:
    if book := library.get_item(Key=ULYSSES, ConsistentRead=True).get("Item"):
        delete_and(ULYSSES, {"Put": {"TableName": "library", "Item": book | {"kind": "retired"}}})


def lend_wrong() -> None:
    """The query may not show the new loan yet."""
    library.put_item(Item={"kind": "loan", "id": "bob-emma", "book": "emma"})
    library.put_item(Item={"kind": "report", "id": "loans", "open": len(every("loan", is_consistent=False))})


def lend_right() -> None:
    library.put_item(Item={"kind": "loan", "id": "bob-emma", "book": "emma"})
    library.put_item(Item={"kind": "report", "id": "loans", "open": len(every("loan"))})


def enrol_wrong() -> None:
    """Each run enrols a new reader. Two can get the same card number."""
    library.put_item(Item={"kind": "card", "id": str(len(every("card")) + 1), "reader": str(uuid.uuid4())})


def enrol_right() -> None:
    reader = str(uuid.uuid4())
    for _ in attempts():
        card = {"kind": "card", "id": str(len(every("card")) + 1), "reader": reader}
        with suppress(client.exceptions.ConditionalCheckFailedException):
            library.put_item(Item=card, ConditionExpression=Attr("id").not_exists() | Attr("reader").eq(reader))
            return


def return_wrong() -> None:
    """If the SDK repeats the delete, it finds no loan, and the copy never comes back."""
    if "Attributes" in library.delete_item(Key=LOAN, ReturnValues="ALL_OLD"):
        client.transact_write_items(TransactItems=[{"Update": {"TableName": "library", **ONE_MORE_COPY}}])


def return_right() -> None:
    delete_and(LOAN, {"Update": {"TableName": "library", **ONE_MORE_COPY}})


def show(tries: Iterator[int]) -> None:
    plain = boto3.resource("dynamodb", endpoint_url=ENDPOINT, config=Config(retries={"total_max_attempts": 1}))
    for _ in tries:
        with suppress(client.exceptions.ClientError):
            print(plain.Table("library").get_item(Key=EMMA).get("Item"))
            return
    sys.exit("The database is busy. Try again later.")


def show_wrong() -> None:
    """It replaces the SDK's retries with a loop that never pauses."""
    show(iter(range(20)))


def show_right() -> None:
    show(attempts())


if __name__ == "__main__":
    globals().get("_".join(sys.argv[1:]), lambda: sys.exit(__doc__))()

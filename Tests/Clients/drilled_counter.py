"""A small application for drills: it counts in one item. Its client is configured by the environment alone."""

import contextlib
import gzip
import http.server
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError

CLIENT = boto3.client("dynamodb")
ITEM: dict[str, object] = {"TableName": "counter", "Key": {"id": {"S": "visits"}}}


def create() -> None:
    CLIENT.create_table(
        TableName="counter",
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
    )


def add(client: Any = CLIENT) -> None:
    client.update_item(**ITEM, UpdateExpression="ADD n :one", ExpressionAttributeValues={":one": {"N": "1"}})


def count() -> None:
    for _ in range(20):
        add()
        time.sleep(0.05)


def overwrite() -> None:
    """Is safe to repeat."""
    for number in range(100):
        CLIENT.put_item(TableName="counter", Item={"id": {"S": "visits"}, "n": {"N": str(number)}})
        time.sleep(0.05)


def crowd() -> None:
    """Threads share one retry quota. Half of their writes fail a condition, which gives no tokens back."""
    # botocore makes these classes at their first use, and threads would each make their own.
    refusal = CLIENT.exceptions.ConditionalCheckFailedException

    def put_twice(number: int) -> None:
        item = {"id": {"S": str(number)}}
        CLIENT.put_item(TableName="counter", Item=item)
        with contextlib.suppress(refusal):
            CLIENT.put_item(TableName="counter", Item=item, ConditionExpression="attribute_not_exists(id)")

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(put_twice, range(500)))


def hammer() -> None:
    """Retries by itself, without a pause."""
    client = boto3.client("dynamodb", config=Config(retries={"total_max_attempts": 1}))
    for number in range(50):
        while True:
            with contextlib.suppress(client.exceptions.ProvisionedThroughputExceededException):
                client.put_item(TableName="counter", Item={"id": {"S": str(number)}})
                break
        time.sleep(0.1)


def packed() -> None:
    """Adds once, with the `Content-Encoding` of its argument."""

    def pack(params: dict[str, Any], **_: object) -> None:
        params["headers"]["Content-Encoding"] = sys.argv[2]
        if "gzip" in sys.argv[2]:
            params["body"] = gzip.compress(params["body"])

    CLIENT.meta.events.register("before-call.dynamodb", pack)
    add()


def persist() -> None:
    """Adds without the SDK's retries. After an error it sleeps for the seconds of its argument."""
    client = boto3.client("dynamodb", config=Config(retries={"total_max_attempts": 1}))
    while True:
        try:
            add(client)
            time.sleep(0.1)
        except ClientError:
            time.sleep(float(sys.argv[2]))


def hurry() -> None:
    """Gives an attempt up after a second."""
    client = boto3.client("dynamodb", config=Config(read_timeout=1))
    for _ in range(20):
        client.get_item(**ITEM)
        time.sleep(0.05)


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        add()
        self.send_response(204)
        self.end_headers()


def serve() -> None:
    http.server.HTTPServer(("127.0.0.1", int(sys.argv[2])), Page).serve_forever()


if __name__ == "__main__":
    {job.__name__: job for job in (create, add, count, overwrite, crowd, hammer, packed, persist, hurry, serve)}[sys.argv[1]]()

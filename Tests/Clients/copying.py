"""What the tests and the proof of `gantry copy` share: services, a writer with a model, and a comparison of their own."""

import contextlib
import decimal
import http.client
import json
import logging
import random
import threading
from collections.abc import Callable, Iterator
from typing import Any

from moto.server import create_backend_app
from werkzeug.serving import make_server

Json = dict[str, Any]
STREAM_CALLS: tuple[str, ...] = ("DescribeStream", "GetShardIterator", "GetRecords", "ListStreams")
SCOPE: str = (
    "AWS4-HMAC-SHA256 Credential=local/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
)


class Service:
    """Plain JSON calls, which cost a tenth of boto3's."""

    def __init__(self, url: str) -> None:
        self.url: str = url

    def send(self, operation: str, request: Json) -> tuple[int, Json]:
        family: str = "DynamoDBStreams" if operation in STREAM_CALLS else "DynamoDB"
        headers: dict[str, str] = {
            "X-Amz-Target": f"{family}_20120810.{operation}",
            "Content-Type": "application/x-amz-json-1.0",
            "Authorization": SCOPE,
        }
        with contextlib.closing(http.client.HTTPConnection(self.url.removeprefix("http://"))) as connection:
            connection.request("POST", "/", json.dumps(request), headers)
            response: http.client.HTTPResponse = connection.getresponse()
            return response.status, json.loads(response.read() or "{}")

    def __call__(self, operation: str, **request: Any) -> Json:
        status, answer = self.send(operation, request)
        assert status == 200, f"{operation}: {answer}"
        return answer

    def create(self, table: str, view: str | None = "NEW_IMAGE", **more: Any) -> None:
        request: Json = {
            "BillingMode": "PAY_PER_REQUEST",
            "KeySchema": [{"AttributeName": "k", "KeyType": "HASH"}],
            "AttributeDefinitions": [{"AttributeName": "k", "AttributeType": "S"}],
        }
        if view:
            request["StreamSpecification"] = {"StreamEnabled": True, "StreamViewType": view}
        self("CreateTable", TableName=table, **request | more)

    def fill(self, table: str, items: list[Json]) -> None:
        for start in range(0, len(items), 25):
            rest: Json = {table: [{"PutRequest": {"Item": item}} for item in items[start : start + 25]]}
            while rest:
                rest = self("BatchWriteItem", RequestItems=rest)["UnprocessedItems"]

    def scan(self, table: str) -> Iterator[Json]:
        start: Json = {}
        while True:
            page: Json = self("Scan", TableName=table, ConsistentRead=True, **start)
            yield from page["Items"]
            if "LastEvaluatedKey" not in page:
                return
            start = {"ExclusiveStartKey": page["LastEvaluatedKey"]}

    def content(self, table: str) -> Json:
        return {item["k"]["S"]: plain({"M": item}) for item in self.scan(table)}


def plain(value: Json) -> Any:
    """A value whose equality is DynamoDB's."""
    ((kind, content),) = value.items()
    forms: dict[str, Callable[[], Any]] = {
        "N": lambda: decimal.Decimal(content),
        "NS": lambda: sorted(map(decimal.Decimal, content)),
        "SS": lambda: sorted(content),
        "BS": lambda: sorted(content),
        "L": lambda: [plain(element) for element in content],
        "M": lambda: {name: plain(element) for name, element in content.items()},
    }
    return kind, forms[kind]() if kind in forms else content


@contextlib.contextmanager
def moto_service() -> Iterator[Service]:
    """Moto's DynamoDB in this process. It takes one call at a time, because its tables have no locks."""
    tables, streams = create_backend_app("dynamodb"), create_backend_app("dynamodbstreams")
    lock: threading.Lock = threading.Lock()

    def application(environ: Json, start: Any) -> Any:
        with lock:
            return (streams if "Streams" in environ["HTTP_X_AMZ_TARGET"] else tables)(environ, start)

    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server: Any = make_server("127.0.0.1", 0, application, threaded=True)
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    try:
        yield Service(f"http://127.0.0.1:{server.port}")
    finally:
        server.shutdown()


def key_of(number: int) -> Json:
    return {"k": {"S": f"{number:05x}"}}


def item_of(number: int, version: int) -> Json:
    return key_of(number) | {"v": {"N": str(version)}}


class Writer:
    """Puts, updates and deletes items. `model` has the version of each item after the acknowledged writes."""

    def __init__(self, service: Service, table: str, items: int) -> None:
        self.service: Service = service
        self.table: str = table
        self.items: int = items
        self.model: dict[int, int] = dict.fromkeys(range(items), 0)
        self.writes: int = 0
        self.random: random.Random = random.Random(1)

    def write(self) -> None:
        # A third of the writes go to ten items, so that their order matters. Some make new items.
        number: int = self.random.randrange(self.random.choice([10, self.items, self.items + self.items // 10]))
        self.writes += 1
        version: int = self.writes
        kind: float = self.random.random()
        if kind < 0.2:
            self.service("DeleteItem", TableName=self.table, Key=key_of(number))
            self.model.pop(number, None)
            return
        if kind < 0.6:
            self.service("PutItem", TableName=self.table, Item=item_of(number, version))
        else:
            change: Json = {"UpdateExpression": "SET v = :v", "ExpressionAttributeValues": {":v": {"N": str(version)}}}
            self.service("UpdateItem", TableName=self.table, Key=key_of(number), **change)
        self.model[number] = version

    @contextlib.contextmanager
    def running(self, pause: float = 0.005) -> Iterator[None]:
        stop: threading.Event = threading.Event()
        failures: list[Exception] = []

        def run() -> None:
            try:
                while not stop.wait(pause):
                    self.write()
            except Exception as error:
                failures.append(error)

        thread: threading.Thread = threading.Thread(target=run)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
        assert not failures, failures

    def differences(self, items: Iterator[Json]) -> int:
        """How many items are missing, different or extra."""
        expected: dict[int, int] = dict(self.model)
        wrong: int = 0
        for item in items:
            number: int = int(item["k"]["S"], 16)
            wrong += number not in expected or item != item_of(number, expected.pop(number))
        return wrong + len(expected)

"""Local HTTP servers that play a Lambda function, and a stream whose shards close and split as Amazon's do."""

import contextlib
import http.server
import json
import threading
from collections.abc import Callable, Iterator
from typing import Any

Json = dict[str, Any]
Answer = tuple[int, dict[str, str], Any]


@contextlib.contextmanager
def serving(answer: Callable[[str, Json], Answer], clock: int | None = None) -> Iterator[str]:
    """Yields the URL. `answer` gets the request's operation, or else its path, and its body.

    Other methods than POST are refused, with the time `clock` in the header `Date`.
    """

    class Handler(http.server.BaseHTTPRequestHandler):
        def date_time_string(self, timestamp: float | None = None) -> str:
            return super().date_time_string(clock)

        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            status, headers, body = answer(self.headers.get("X-Amz-Target", self.path).split(".")[-1], request)
            data = body if isinstance(body, bytes) else json.dumps(body).encode()
            self.send_response_only(status)
            for name, value in (headers | {"Content-Length": str(len(data)), "Connection": "close"}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(data)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class SplittingStream:
    """Lists one shard a page, children first. A shard with a child is closed."""

    def __init__(self) -> None:
        self.parents: dict[str, str] = {}
        self.page_records = 2
        self.records: dict[str, list[Json]] = {"first": []}
        # By shard: how many of its records are gone.
        self.trimmed: dict[str, int] = {}
        # Errors for the next calls of GetRecords.
        self.errors: list[str] = []

    def split(self, parent: str, child: str) -> None:
        self.records[child] = []
        self.parents[child] = parent

    def add(self, shard: str, keys: Json, seconds: int = 1_700_000_000, **more: Any) -> None:
        sequence = f"{len(self.records[shard]) + 1:021}"
        change = {"Keys": keys, "SequenceNumber": sequence, "ApproximateCreationDateTime": seconds}
        self.records[shard].append({"eventName": "REMOVE", "dynamodb": change} | more)

    def __call__(self, operation: str, request: Json) -> Answer:
        calls = {"DescribeStream": self.shards, "GetShardIterator": self.iterator, "GetRecords": self.page}
        body = calls[operation](request)
        return 400 if "__type" in body else 200, {}, body

    def shards(self, request: Json) -> Json:
        names = [None, *reversed(self.records)]
        name = names[names.index(request.get("ExclusiveStartShardId")) + 1]
        shard = {"ShardId": name} | ({"ParentShardId": self.parents[name]} if name in self.parents else {})
        return {
            "StreamDescription": {"Shards": [shard]} | ({} if name == names[-1] else {"LastEvaluatedShardId": name})
        }

    def iterator(self, request: Json) -> Json:
        shard, sequence = request["ShardId"], request.get("SequenceNumber", "0" * 21)
        if len(sequence) < 21:
            return {"__type": "ValidationException"}
        places = {"TRIM_HORIZON": self.trimmed.get(shard, 0), "LATEST": len(self.records[shard])}
        return {"ShardIterator": json.dumps([shard, places.get(request["ShardIteratorType"], int(sequence))])}

    def page(self, request: Json) -> Json:
        shard, place = json.loads(request["ShardIterator"])
        if self.errors:
            return {"__type": self.errors.pop(0)}
        if place < self.trimmed.get(shard, 0):
            return {"__type": "TrimmedDataAccessException"}
        is_closed = shard in self.parents.values()
        records = self.records[shard][place : place + self.page_records]
        if is_closed and place + self.page_records >= len(self.records[shard]):
            return {"Records": records}
        return {"Records": records, "NextShardIterator": json.dumps([shard, place + len(records)])}

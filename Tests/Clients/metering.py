"""A proxy that measures calls without any code of Gantry's."""

import contextlib
import http.client
import json
import re
import threading
from collections import Counter, defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def size(message):
    return len(json.dumps({k: v for k, v in message.items() if "ConsumedCapacity" not in k}, separators=(",", ":")))


class Meter(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.closing(http.client.HTTPConnection(self.server.upstream)) as self.upstream:
            super().handle()

    def log_message(self, *_):
        pass

    def do_POST(self):
        operation = self.headers["x-amz-target"].split(".")[1]
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        is_data = any(word in operation for word in ("Item", "Query", "Scan", "Execute"))
        headers = {k: v for k, v in self.headers.items() if k.lower() not in ("content-length", "accept-encoding")}
        asked = {"ReturnConsumedCapacity": "TOTAL"} if is_data else {}
        self.upstream.request("POST", "/", json.dumps(asked | request).encode(), headers)
        response = self.upstream.getresponse()
        body = response.read()
        if is_data and self.server.counts(self.headers):
            answer = json.loads(body)
            consumed = answer.get("ConsumedCapacity", [])
            units = sum(part["CapacityUnits"] for part in (consumed if isinstance(consumed, list) else [consumed]))
            figures = {"calls": 1, "requestBytes": size(request), "answerBytes": size(answer), "capacityUnits": units}
            self.server.calls.append((operation, figures, request, answer))
        self.send_response(response.status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@contextlib.contextmanager
def metered(endpoint, counts=lambda headers: True):
    """Gives its URL, and the list of calls."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Meter) as server:
        server.upstream, server.counts, server.calls = endpoint.removeprefix("http://"), counts, []
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", server.calls
        finally:
            server.shutdown()


def totals(calls):
    sums = defaultdict(Counter)
    for operation, figures, *_ in calls:
        sums[operation].update(figures)
    return sums


def members(message, *names):
    """The values of these members, at any depth."""
    if isinstance(message, (dict, list)):
        for name, inner in message.items() if isinstance(message, dict) else enumerate(message):
            yield from [inner] if name in names else members(inner, *names)


def item_bytes(calls):
    """The mean size of the items that each operation puts or returns, as JSON."""
    sizes = defaultdict(list)
    for operation, _, *messages in calls:
        for found in members(messages, "Item", "Items", "Attributes"):
            sizes[operation] += map(size, found if isinstance(found, list) else [found])
    return {operation: sum(each) / len(each) for operation, each in sizes.items() if each}


def hottest_share(calls, attribute, operation):
    """Of the values that requests give a key attribute. The operation "" stands for all."""
    values = Counter()
    for request in (request for name, _, request, _ in calls if operation in ("", name)):
        values.update(map(str, members(list(members(request, "Key", "Keys", "Item")), attribute)))
        term = re.search(r"(#?\w+) ?= ?(:\w+)", request.get("KeyConditionExpression", ""))
        if term and request.get("ExpressionAttributeNames", {}).get(term[1], term[1]) == attribute:
            values[str(request["ExpressionAttributeValues"][term[2]])] += 1
    return max(values.values()) / values.total()

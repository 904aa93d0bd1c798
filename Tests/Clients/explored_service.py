"""A service to explore: `explored_service.py PORT STARTS`. It creates its table, and notes each start in the file STARTS."""

import contextlib
import functools
import json
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import explored
from explored import call, item


def cart():
    key = explored.new_id()
    call("PutItem", Item=item(key))
    return {"id": key}


def replace(key, name):
    call("PutItem", Item=call("GetItem", Key=item(key), ConsistentRead=True)["Item"] | item(key, **{name: 1}))


def update(key, name):
    call("GetItem", Key=item(key), ConsistentRead=True)
    call("UpdateItem", Key=item(key), UpdateExpression=f"SET {name} = :n", ExpressionAttributeValues={":n": {"N": "1"}})


def show(key):
    return "found" if "Item" in call("GetItem", Key=item(key)) else "unknown"


ROUTES = {route.__name__: route for route in (cart, replace, update, show, explored.new_id, explored.transfer, functools.cache(explored.add))}


is_ready = threading.Event()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        _, name, *arguments = self.path.split("/")
        if name not in ROUTES:
            return self.send_error(404)
        if not is_ready.is_set():
            return self.send_error(503)
        try:
            body = json.dumps(ROUTES[name](*arguments))
        except OSError:
            return self.send_error(503)
        self.send_response(200)
        self.end_headers()
        return self.wfile.write(body.encode())


if __name__ == "__main__":
    with open(sys.argv[2], "a") as starts:
        starts.write("start\n")
    if "READY_LATE" in os.environ:
        threading.Timer(0.3, is_ready.set).start()
    else:
        is_ready.set()
    if "CREATES_LATE" in os.environ:
        threading.Timer(0.3, explored.create).start()
    else:
        with contextlib.suppress(OSError):
            explored.create()
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()

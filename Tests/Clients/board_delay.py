"""Measures how long changes of orders take to show in two Chromium windows while the drill `department` runs.

A delay begins at the order's `updatedAt`, which the gateway sets before it writes. It ends with the first frame that was
drawn from this or a later state of the order. The changes are taken from the stream, so a missed one counts too.
"""

import argparse
import collections
import datetime
import json
import math
import os
import subprocess
import sys
import tempfile
import time
from typing import Any

import boto3
from browser import Window, chromium

MARK_MS: int = 1_000
WATCH: str = """
    window.sightings = [];
    document.addEventListener("drawn", ({ detail }) => requestAnimationFrame(() => setTimeout(() => {
      for (const { orders } of detail) for (const o of orders) sightings.push([o.createdAt, o.updatedAt, Date.now()]);
    })));"""


def changes(region: dict[str, Any]) -> set[tuple[str, ...]]:
    """The sort key, `createdAt` and `updatedAt` of every state that an order has had."""
    session = boto3.session.Session("local", "local", region_name=region["name"])
    streams = session.client("dynamodbstreams", endpoint_url=region["endpoint"])
    arn = streams.list_streams(TableName="ris-patient-tracking")["Streams"][0]["StreamArn"]
    found: set[tuple[str, ...]] = set()
    for shard in streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]:
        first = streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
        iterator, empty_pages = first["ShardIterator"], 0
        while empty_pages < 4:
            page = streams.get_records(ShardIterator=iterator)
            iterator, empty_pages = page["NextShardIterator"], 0 if page["Records"] else empty_pages + 1
            images = [record["dynamodb"].get("NewImage", {}) for record in page["Records"]]
            orders = [image for image in images if "orderStatus" in image]
            found |= {(order["SK"]["S"], order["createdAt"]["S"], order["updatedAt"]["S"]) for order in orders}
    return found


def figures(window: Window, written: set[tuple[str, ...]]) -> dict[str, int]:
    sightings = collections.defaultdict(list)
    # The wall gets no keys, so the times tell which order it has drawn.
    keys = {(created, updated): key for key, created, updated in written}
    for created, updated, drawn_ms in window.run("return sightings"):
        sightings[keys.get((created, updated))].append((updated, drawn_ms))
    delays: list[float] = []
    for key, _, updated in written:
        if drawn := [drawn_ms for seen, drawn_ms in sightings[key] if seen >= updated]:
            delays.append(min(drawn) - datetime.datetime.fromisoformat(updated).timestamp() * 1_000)
    if not delays:
        sys.exit("a window showed no change")
    ranks = {"p50Ms": 0.5, "p90Ms": 0.9, "p99Ms": 0.99, "maxMs": 1}
    percentiles = {name: round(sorted(delays)[math.ceil(len(delays) * share) - 1]) for name, share in ranks.items()}
    return {"changes": len(written), "neverShown": len(written) - len(delays)} | percentiles


def measure(gantry: str, drill: str, data: str) -> dict[str, Any]:
    up = [gantry, "cluster", "up", "--topology", "department-ha", "--port", "0", "--data", data, "--detach", "--json"]
    region = json.loads(subprocess.check_output(up))["regions"][0]
    with chromium() as desk, chromium() as wall:
        for window, path in [(desk, "/"), (wall, "/wall")]:
            window.open(f"http://{region['board']['address']}{path}")
            window.expect("#pulse", "Live")
            window.run(WATCH)
        command = [gantry, "drill", drill, "--data", data, "--write-to", "ris-patient-tracking"]
        status = subprocess.call(command, stdout=sys.stderr)
        time.sleep(3 * MARK_MS / 1_000)
        written = changes(region)
        windows = {"desk": figures(desk, written), "wall": figures(wall, written)}
    is_fast = all(each["p99Ms"] <= MARK_MS and each["neverShown"] == 0 for each in windows.values())
    return {"held": is_fast and status == 0, "drillStatus": status, "markMs": MARK_MS} | windows


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--gantry", default=os.environ.get("GANTRY_BINARY", ".build/release/gantry"))
    parser.add_argument("--drill", default="department", help="a built-in drill or a file")
    options = parser.parse_args()
    data = tempfile.mkdtemp(prefix="gantry-board-")
    try:
        report = measure(options.gantry, options.drill, data)
    finally:
        subprocess.call([options.gantry, "cluster", "down", "--wipe", "--data", data], stdout=sys.stderr)
    print(json.dumps(report, indent=2))
    return 0 if report["held"] else 99


if __name__ == "__main__":
    sys.exit(main())

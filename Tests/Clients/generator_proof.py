"""The measurements of Benchmarks/generator."""

import asyncio
import json
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROUNDS = 5
CAPACITY = 1300
# The requests of the built-in workload `put`, whose keys have about 19 digits.
TEMPLATED_PUT = """
kind: requests
values: [{name: key, range: 0..999999}]
patterns:
  - name: put
    PutItem: {TableName: values, Item: {id: "user{key+1000000000000000000}", field0: "{letters:512}"}}
"""


def gantry(*arguments):
    return json.loads(subprocess.run([sys.argv[1], *arguments], capture_output=True, check=True).stdout)


def load(endpoint, workload, *options):
    return gantry("load", "--endpoint", endpoint, "--workload", workload, *options, "--json", "-")


async def find_rates():
    """The server is one queue, in which each request takes 1 / CAPACITY seconds."""
    clock = asyncio.get_running_loop().time
    free_at = 0

    async def serve(reader, writer):
        nonlocal free_at
        try:
            while head := await reader.readuntil(b"\r\n\r\n"):
                await reader.readexactly(int(re.search(rb"(?i)content-length: (\d+)", head)[1]))
                free_at = max(free_at, clock()) + 1 / CAPACITY
                await asyncio.sleep(free_at - clock())
                writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")
        except (asyncio.IncompleteReadError, ConnectionError):
            writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
        endpoint = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        options = ["--no-prepare", "--find-rate", "--assert", "p99<10ms"]
        for _ in range(ROUNDS):
            found = (await asyncio.to_thread(load, endpoint, "get", *options))["rateSearch"]
            print(f"capacity {CAPACITY}: found {found['ratePerSecond']} in {len(found['trials'])} trials", flush=True)
            print(" ", *found["notes"])


def compare_puts(folder):
    (folder / "put.yaml").write_text(TEMPLATED_PUT)
    data = ["--data", folder / "data", "--json"]
    cluster = gantry("cluster", "up", "--topology", "single", "--port", "0", "--detach", *data)
    times = {"put": [], folder / "put.yaml": []}
    try:
        for workload in [*times] * ROUNDS:
            report = load(cluster["regions"][0]["endpoint"], workload, "--clients", "64", "--duration", "4s")
            times[workload].append(report["cpuMicrosecondsPerOperation"])
    finally:
        gantry("cluster", "down", *data)
    built_in, templated = map(statistics.median, times.values())
    print(f"a put costs {built_in:.1f} µs built in, and {templated:.1f} µs templated: {templated / built_in:.2f} times")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        compare_puts(Path(name))
    asyncio.run(find_rates())

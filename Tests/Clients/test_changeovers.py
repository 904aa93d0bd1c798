"""Upgrades and moves of replicas, while the old and the new exist side by side."""

import contextlib
import json
import re
import select
import socket
import socketserver
import subprocess
import threading
import urllib.request
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any

from clusters import BINARY, gantry
from test_encryption import Site, site  # noqa: F401
from waiting import until

SINGLE_COPIES: str = """
nodeSettings: {electionMinMs: 1200, electionMaxMs: 1800}
regions:
  - {name: us-east-1, shards: 2, replication: 1, nodes: [{name: n1}, {name: n2}], coordinators: [{name: c1}]}
"""


@contextlib.contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[None]:
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    try:
        yield
    finally:
        server.shutdown()
        server.server_close()


def old_protocol_relay(port: int) -> socketserver.ThreadingTCPServer:
    """Leads to a node, and tells it that the caller speaks the protocols 2 to 17."""

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            # The header gantry-protocol as HPACK writes it, and the oldest version after it. The frame must keep its length.
            header: bytes = bytes.fromhex("987526cf4b5761d2721e8f02")
            versions = re.compile(b"(?s)(" + re.escape(header) + rb")\d\d(.{1,24}?\x02)\d\d")
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as node:
                while data := (source := select.select([node, self.request], [], [])[0][0]).recv(65536):
                    if source is node:
                        self.request.sendall(data)
                    else:
                        node.sendall(versions.sub(rb"\g<1>17\g<2>02", data))

    server: socketserver.ThreadingTCPServer = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay)
    server.daemon_threads = True
    return server


def test_both_ends_name_the_ways_out_when_a_peer_is_too_old(site: Site, tmp_path: Path) -> None:
    site.up(1)
    site.run("cluster", "stop", "c1")
    address: str = json.loads((site.data / "cluster.json").read_text())["regions"][0]["nodes"][0]["address"]
    relay: socketserver.ThreadingTCPServer = old_protocol_relay(int(address.split(":")[1]))
    settings, log = tmp_path / "old.yaml", tmp_path / "old.log"
    settings.write_text((site.data / "c1/settings.yaml").read_text().replace(address, f"127.0.0.1:{relay.server_address[1]}"))
    ways = "stop the whole cluster and start it with this release, or first upgrade it node by node to 0.4.0"
    command = [BINARY, "coordinator", "--config", settings]
    with serving(relay), log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output) as old:
        try:
            until(lambda: ways in log.read_text())
        finally:
            old.terminate()
    assert ways in gantry("cluster", "logs", "n1", "--data", site.data)


def test_a_move_ends_although_only_the_new_node_knows_the_leader(site: Site) -> None:
    def replicas_on(node: str) -> list[dict[str, Any]]:
        return [one for one in site.run("cluster", "status")["shards"][0]["replicas"] if one["node"] == node]

    def leader_known_to(node: dict[str, Any]) -> int | None:
        with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{node['admin']}/status", timeout=30) as page:
            return next((shard["leader"] for shard in json.load(page)["groups"] if shard["id"] == moving), None)

    site.topology.write_text(SINGLE_COPIES)
    old, new = site.start(site.topology)["regions"][0]["nodes"]
    moving = site.run("cluster", "status")["shards"][0]["id"]
    site.run("cluster", "delay", "n1", "n2", "--ms", 120)
    with ThreadPoolExecutor() as pool:
        drain: Future[Any] = pool.submit(site.run, "cluster", "drain", "n1")
        until(lambda: any(one["logIndex"] for one in replicas_on("n2")))
        # Each answer about the move now comes too late to count. A slow test may find n1 gone.
        subprocess.run([BINARY, "cluster", "delay", "n1", "n2", "--ms", "350", "--data", site.data], check=False)
        until(lambda: not any(one["healthy"] for one in replicas_on("n1")))
        until(lambda: drain.done() or (leader_known_to(old) is None and leader_known_to(new) == 2))
        site.run("cluster", "heal")
        assert drain.result()["moved"] == 2

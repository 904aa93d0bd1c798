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

import botocore.exceptions
import pytest
from clusters import BINARY, refusal
from signed_cluster import allowing, outcome
from test_encryption import Site, site  # noqa: F401
from waiting import until

ARN: str = "arn:aws:dynamodb:us-east-1:000000000000:table/people"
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


def protocol_7_relay(port: int) -> socketserver.ThreadingTCPServer:
    """Leads to a node, and tells it that the caller speaks protocol 7."""

    class Relay(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            # The header gantry-protocol as HPACK writes it, with a value of two digits. The frame must keep its length.
            header: bytes = bytes.fromhex("987526cf4b5761d2721e8f02")
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as node:
                while data := (source := select.select([node, self.request], [], [])[0][0]).recv(65536):
                    if source is node:
                        self.request.sendall(data)
                    else:
                        node.sendall(re.sub(re.escape(header) + rb"\d\d", lambda _: header + b"07", data))

    server: socketserver.ThreadingTCPServer = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay)
    server.daemon_threads = True
    return server


def restart_coordinator(site: Site, settings: str) -> None:
    site.run("cluster", "stop", "c1")
    (site.data / "c1/settings.yaml").write_text(settings)
    site.run("cluster", "start", "c1")


def test_an_earlier_coordinator_neither_gets_nor_removes_policies(site: Site) -> None:
    site.up(1)
    policy: str = json.dumps(allowing("dynamodb:GetItem", Principal={"AWS": "000000000000"}, Resource=ARN))
    revision: str = site.client.put_resource_policy(ResourceArn=ARN, Policy=policy)["RevisionId"]
    settings: str = (site.data / "c1/settings.yaml").read_text()
    address: str = json.loads((site.data / "cluster.json").read_text())["regions"][0]["nodes"][0]["address"]
    relay: socketserver.ThreadingTCPServer = protocol_7_relay(int(address.split(":")[1]))
    with serving(relay):
        restart_coordinator(site, settings.replace(address, f"127.0.0.1:{relay.server_address[1]}"))
        site.put()
        assert outcome(site.client.get_resource_policy, ResourceArn=ARN) == "PolicyNotFoundException"
        with pytest.raises(botocore.exceptions.ClientError, match="Upgrade this coordinator"):
            site.client.tag_resource(ResourceArn=ARN, Tags=[{"Key": "ward", "Value": "A"}])
    restart_coordinator(site, settings)
    assert site.client.get_resource_policy(ResourceArn=ARN)["RevisionId"] == revision


class EarlierSupervisor(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.rfile.readline()
        self.wfile.write(b'{"ok":false,"error":"the supervisor is of another version"}\n')


def test_no_conversion_begins_under_an_earlier_supervisor(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    site.up(1)
    monkeypatch.chdir(site.data)
    real: Path = Path("supervisor.sock").rename("real.sock")
    try:
        with serving(socketserver.UnixStreamServer("supervisor.sock", EarlierSupervisor)):
            said: str = refusal("encryption", "convert", "--master-key-file", site.key, "--data", site.data)
    finally:
        real.rename("supervisor.sock")
    assert "earlier release" in said
    assert str(site.key) not in (site.data / "n1/settings.yaml").read_text()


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

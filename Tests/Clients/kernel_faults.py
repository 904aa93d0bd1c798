"""Faults that the kernel puts between the processes of a local cluster, in a network namespace of the test's own."""

import collections
import contextlib
import os
import re
import subprocess
from collections.abc import Iterator
from typing import Any, NamedTuple

from privileges import need, network_namespace
from waiting import eventually

SOCKET = re.compile(r":(\d+) +\S+:(\d+) +users:.*?pid=(\d+)")


class Link(NamedTuple):
    """A connection from the process `dialer`, at its `port`, to a node."""

    dialer: str
    node: str
    port: int


class Network:
    """The loopback device of a namespace. Make it with `own_network`.

    All processes have one address, so a rule tells them apart by the ports that they have when it is made.
    """

    def __init__(self) -> None:
        self.namespace = current_namespace()
        self.names: dict[int, str] = {}
        self.nodes: dict[int, str] = {}

    def run(self, *words: str, text: str = "") -> str:
        assert current_namespace() == self.namespace, "this thread is in another network"
        done = subprocess.run(words, input=text, capture_output=True, text=True, timeout=60)
        assert done.returncode == 0, f"{' '.join(words)}: {done.stderr}"
        return done.stdout

    def attach(self, description: dict[str, Any]) -> None:
        """Learns the names of a cluster's processes by their ids, and those of its nodes by their ports."""
        for region in filter(None, [*description["regions"], description["strongTables"]]):
            self.names |= {each["pid"]: each["name"] for each in region["nodes"] + region["coordinators"]}
            self.nodes |= {int(node["address"].rpartition(":")[2]): node["name"] for node in region["nodes"]}

    def links(self) -> list[Link]:
        sockets = [map(int, found) for found in SOCKET.findall(self.run("ss", "-Htnp", "state", "established"))]
        return [
            Link(self.names[pid], self.nodes[peer], port)
            for port, peer, pid in sockets if pid in self.names and peer in self.nodes
        ]

    def pairs(self) -> collections.Counter[tuple[str, str]]:
        return collections.Counter((link.dialer, link.node) for link in self.links())

    @contextlib.contextmanager
    def rules(self, *lines: str) -> Iterator[None]:
        chain = "\n".join(["type filter hook output priority 0", *lines])
        self.run("nft", "-f", "-", text=f"table ip faults {{\nchain output {{\n{chain}\n}}\n}}\n")
        try:
            yield
        finally:
            self.run("nft", "delete table ip faults")

    @contextlib.contextmanager
    def rejecting(self, side: set[str]) -> Iterator[None]:
        """Resets the links between `side` and the others. All nodes refuse new links, so only those within a side last."""
        def crossing() -> list[Link]:
            return [link for link in self.links() if (link.dialer in side) != (link.node in side)]

        with self.rules(f"tcp dport {listed(self.nodes)} tcp flags == syn reject with tcp reset"):
            ports = {name: port for port, name in self.nodes.items()}
            chosen = [f"( sport = :{link.port} and dport = :{ports[link.node]} )" for link in crossing()]
            assert chosen, "no link crosses the cut"
            self.run("ss", "--kill", "-tn", " or ".join(chosen))
            assert crossing() == [], "this kernel cannot reset connections: it needs CONFIG_INET_DIAG_DESTROY"
            yield

    def await_links(self, pairs: collections.Counter[tuple[str, str]]) -> None:
        eventually(lambda: pairs - self.pairs(), collections.Counter())

    @contextlib.contextmanager
    def narrowed(self, bytes_per_second: int) -> Iterator[None]:
        """Each node sends at this rate. Links that are dialed later, by any process, share one more such rate."""
        links = self.links()
        senders = [
            f"tcp sport {listed([port, *(link.port for link in links if link.dialer == name)])}"
            for port, name in self.nodes.items()
        ]
        senders.append(f"tcp dport {listed(self.nodes)} tcp sport != {listed(link.port for link in links)}")
        # The queue lets a packet without a class pass at once.
        self.run("tc", *"qdisc add dev lo root handle 1: htb".split())
        try:
            for number in range(1, len(senders) + 1):
                self.run("tc", *f"class add dev lo parent 1: classid 1:{number} htb rate {bytes_per_second}bps".split())
            with self.rules(*(f"{sender} meta priority set 1:{number}" for number, sender in enumerate(senders, 1))):
                yield
        finally:
            self.run("tc", *"qdisc delete dev lo root".split())

    def narrowed_bytes(self) -> int:
        """What has passed the narrow links so far."""
        return sum(map(int, re.findall(r"Sent (\d+) bytes", self.run("tc", *"-s class show dev lo".split()))))


def listed(ports: Any) -> str:
    return "{ " + ", ".join(map(str, ports)) + " }"


def current_namespace() -> str:
    return os.readlink("/proc/thread-self/ns/net")


@contextlib.contextmanager
def own_network() -> Iterator[Network]:
    with network_namespace() as is_made:
        need("to make a network namespace", is_made)
        network = Network()
        # Packets have the size that they have on Ethernet.
        network.run("ip", *"link set lo mtu 1500".split())
        yield network

"""Clusters without a supervisor, which grow by `gantry cluster join`, and drills whose nodes run on other hosts."""

import json
import os
import shlex
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from clusters import BINARY, ROOT, gantry
from ports import free_port
from privileges import can_run, need
from waiting import until

CLUSTER: str = "0d66484f66ae102eb79a4ff69c4b2dd0"


class Hosts:
    """Nodes with TLS that run from their settings alone."""

    def __init__(self, folder: Path) -> None:
        self.folder: Path = folder
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        addresses = [f"127.0.0.1:{free_port()}" for _ in range(10)]
        self.listen: dict[str, str] = {f"n{number + 1}": addresses[number] for number in range(5)}
        self.admin: dict[str, str] = {f"n{number + 1}": addresses[number + 5] for number in range(5)}
        gantry("certificates", "init", "--dir", str(folder / "tls"))
        for name in self.listen:
            gantry("certificates", "issue", name, "--dir", str(folder / "tls"))

    def found(self, zones: str, **more: Any) -> None:
        peers: list[dict[str, Any]] = [
            {"name": f"n{number}", "node": number, "address": self.listen[f"n{number}"], "zone": zone}
            for number, zone in enumerate(zones, 1)
        ]
        for peer in peers:
            name: str = peer["name"]
            settings: dict[str, Any] = {
                "cluster": CLUSTER, "region": "us-east-1", "name": name, "node": peer["node"], "shards": 2,
                "listen": peer["address"], "admin": self.admin[name], "data": str(self.folder / name), "peers": peers,
                "tls": {"certificate": self.certificate(name), "authority": self.certificate("authority")},
            }  # fmt: skip
            self.config(name).write_text(json.dumps(settings | more))
            self.start(name)
        until(lambda: (members := self.members()).get("version") and not members["plan"])

    def certificate(self, name: str) -> str:
        return str(self.folder / "tls" / f"{name}.pem")

    def config(self, name: str) -> Path:
        return self.folder / f"{name}.yaml"

    def start(self, name: str) -> None:
        self.processes[name] = subprocess.Popen([BINARY, "node", "--config", self.config(name)])

    def ask(self, method: str, path: str, caller: str = "n1") -> str:
        tls: list[str] = ["--cacert", self.certificate("authority"), "--cert", self.certificate(caller)]
        url: str = f"https://{self.admin['n1']}{path}"
        return subprocess.run(["curl", "-s", "-X", method, *tls, url], capture_output=True, text=True).stdout

    def members(self) -> Any:
        return json.loads(self.ask("GET", "/members") or "{}")

    def join(self, name: str, *more: str, via: str = "n1") -> subprocess.Popen[str]:
        words: list[Any] = [
            BINARY, "cluster", "join", "--via", self.admin[via], "--name", name, "--address", self.listen[name],
            "--admin", self.admin[name], "--config", self.config(name), "--data", name,
            "--certificate", f"tls/{name}.pem", "--json", *more,
        ]  # fmt: skip
        # The node starts in another folder, so `join` must write these paths in full.
        return subprocess.Popen(words, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


@pytest.fixture
def hosts(tmp_path: Path) -> Iterator[Hosts]:
    made = Hosts(tmp_path)
    yield made
    for process in made.processes.values():
        process.kill()
        process.wait()


def ending(command: subprocess.Popen[str], status: int = 0) -> Any:
    output, errors = command.communicate(timeout=120)
    assert command.returncode == status, errors
    return errors if status else json.loads(output)


def test_hosts_join_replace_and_leave(hosts: Hosts) -> None:
    hosts.found("aab")
    assert hosts.members()["criticalZones"] == ["a"]
    assert "name that of n4 with --zone" in ending(hosts.join("n4"), 2)
    assert "'n9' is not a member" in ending(hosts.join("n4", "--replace", "n9"), 2)

    hosts.config("n4").write_text("# as a package leaves it\n")
    assert "--start exited with code 3" in ending(hosts.join("n4", "--zone", "c", "--start", "exit 3"), 1)
    assert hosts.members()["nodeMax"] == 3, "a node that does not run is not made a member"
    assert f'data: "{hosts.folder.resolve() / "n4"}"' in hosts.config("n4").read_text()
    hosts.start("n4")
    assert ending(hosts.join("n4"))["node"] == "n4"
    assert hosts.members()["criticalZones"] == []
    assert ending(hosts.join("n4"))["moved"] == 0

    hosts.processes["n3"].kill()
    joining = hosts.join("n5", "--replace", "n3", via="n4")
    until(lambda: hosts.config("n5").exists() or joining.poll() is not None)
    hosts.start("n5")
    assert ending(joining)["change"] == "replace"
    assert "n3" not in [line.split('"')[1] for line in hosts.config("n5").read_text().splitlines() if "{name:" in line]

    drain = ["cluster", "drain", "n2", "--via", hosts.admin["n1"], "--certificate", hosts.certificate("n1")]
    assert "n2 has left" in gantry(*drain)
    assert "n2 is drained already" in gantry(*drain)
    left = [(each["name"], each["zone"], each["replicas"]) for each in hosts.members()["members"]]
    assert left == [("n1", "a", 3), ("n4", "c", 3), ("n5", "b", 3)]

    hosts.processes["n5"].kill()
    hosts.processes["n5"].wait()
    former, hosts.listen["n5"] = hosts.listen["n5"], hosts.listen["n3"]
    joining = hosts.join("n5")
    until(lambda: former not in hosts.config("n5").read_text() or joining.poll() is not None)
    hosts.start("n5")
    assert f"settings name {former} do not reach n5" in joining.communicate(timeout=120)[1]
    assert joining.returncode == 0


@pytest.mark.long
def test_an_old_list_of_members_proves_no_departure(hosts: Hosts) -> None:
    def drain(name: str, *via: str) -> subprocess.Popen[str]:
        addresses: str = ",".join(hosts.admin[each] for each in via)
        words: list[str] = ["drain", name, "--via", addresses, "--certificate", hosts.certificate("n1"), "--json"]
        return subprocess.Popen([BINARY, "cluster", *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    hosts.found("aaa", replication=1)
    ending(drain("n3", "n1"))
    hosts.processes["n3"].kill()
    hosts.processes["n3"].wait()
    hosts.config("n3").unlink()
    shutil.rmtree(hosts.folder / "n3")
    # n2 keeps running, and never hears of the second n3.
    ending(drain("n2", "n1"))
    joining = hosts.join("n3", "--zone", "a")
    until(lambda: hosts.config("n3").exists() or joining.poll() is not None)
    hosts.start("n3")
    ending(joining)

    hosts.processes["n3"].send_signal(signal.SIGSTOP)
    draining = drain("n3", "n2", "n1")
    assert draining.stderr and "about to delete the replicas of n3" in draining.stderr.readline()
    assert "n3 is being drained" in draining.stderr.readline()
    hosts.processes["n1"].kill()
    with pytest.raises(subprocess.TimeoutExpired):
        draining.wait(timeout=2)
    assert "name another node with --via" in ending(drain("n3", "n2"), 1)
    hosts.start("n1")
    hosts.processes["n3"].send_signal(signal.SIGCONT)
    ending(draining)
    assert [each["name"] for each in json.loads(hosts.ask("GET", "/members/confirmed"))["members"]] == ["n1"]


def test_settings_are_for_members_and_show_no_secret(hosts: Hosts) -> None:
    key: dict[str, str] = {"masterKeyCommand": f"echo {'5a' * 32} # hunter2"}
    hosts.found("a", replication=1, encryption=key, archive={"folder": str(hosts.folder / "archive")})
    gantry("certificates", "issue", "watcher", "--monitor", "--dir", str(hosts.folder / "tls"))
    shown: str = hosts.ask("POST", "/settings")
    assert CLUSTER in shown and "masterKeyFile" in shown and "hunter2" not in shown and "5a5a" not in shown
    assert "may only read" in hosts.ask("POST", "/settings", "watcher")
    assert "not allowed" in hosts.ask("GET", "/settings", "watcher")


DRILL: str = """
title: A zone is cut off, a host stands still, and a node dies
topology: zones
load: {set: [keys=8], rate: 40, duration: 7s}
timeline:
  - {at: 1s, fault: partition, groups: [leader-zone, others], duration: 2s}
  - {at: 3500ms, fault: pause, target: n3, duration: 1s}
  - {at: 5s, fault: kill, target: n4, duration: 1s}
expect: {lost_acknowledged_writes: 0, linearizable: true, converged_within_s: 60}
"""

# Like ssh, the prefix joins its words for another shell. A host's rules are noted after each call of nft.
SESSION: str = r"""
printf '%s\n' 'host=$1; shift; ip netns exec $host sh -c "$*"; exit $?' >like-ssh
sed "s|prefix: ip netns exec|folder: \"$2\", prefix: sh like-ssh|" /run/hosts.yaml >hosts.yaml
mkdir bin
printf '%s\n' '#!/bin/sh' '"$NFT" "$@" && "$NFT" list ruleset >>"$NOTES"' >bin/nft
chmod +x bin/nft
NFT=$(command -v nft) NOTES=$PWD/during PATH=$PWD/bin:$PATH "$1" drill drill.yaml --hosts hosts.yaml --json report.json
for number in 1 2 3 4 5; do ip netns exec h$number nft list ruleset; ip netns pids h$number; done >after
"""


@pytest.mark.long
def test_a_drill_acts_on_hosts_and_leaves_nothing(tmp_path: Path) -> None:
    network: list[Any] = [ROOT / "Cluster/hosts", "--delay-ms", "0"]
    user = ["--map-root-user"] if os.geteuid() else []
    need("to make namespaces", can_run("unshare", *user, "--net", "--pid", "--fork", "--mount-proc"))
    (tmp_path / "drill.yaml").write_text(DRILL)
    folder: Path = tmp_path / "it's $HOME; `x`"
    folder.mkdir()
    command: list[Any] = [*network, "bash", "-c", SESSION, "bash", os.path.abspath(BINARY), folder]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=300)
    assert (tmp_path / "report.json").exists(), done.stderr
    report: Any = json.loads((tmp_path / "report.json").read_text())
    # On a busy machine a fault may begin late, which makes a drill invalid.
    assert report["verdict"] != "missed" and all(each["held"] for each in report["expectations"]), done.stdout
    assert " drop" in (tmp_path / "during").read_text()
    assert (tmp_path / "after").read_text() == "" and list(folder.iterdir()) == []


@pytest.mark.long
def test_what_hosts_cannot_do_is_refused(tmp_path: Path) -> None:
    def refusal(drill: str, count: int, prefix: str = "env") -> str:
        hosts = [{"name": f"h{n}", "address": f"192.0.2.{n}", "prefix": shlex.split(prefix)} for n in range(count)]
        (tmp_path / "hosts.yaml").write_text(json.dumps({"hosts": hosts}))
        done = subprocess.run([BINARY, "drill", drill, "--hosts", tmp_path / "hosts.yaml"], capture_output=True, text=True)
        assert done.returncode != 0 and "starting" not in done.stderr
        return done.stderr

    assert "changes the files of nodes" in refusal("node-wiped", 3)
    assert "has 5 nodes, and each needs a host" in refusal("zone-cut", 3)
    assert "host h0 cannot start a shell" in refusal("leader-kill", 3, "sh -c 'echo no route; exit 255'")

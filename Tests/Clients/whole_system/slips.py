"""An operator's slips. Each must be refused or do no harm, which the comparison after it shows."""

import contextlib
import json
import re
import shlex
import shutil
import subprocess
import time

from clusters import BINARY, gantry
from waiting import until

from .stores import Stores

SLIPS = "unmount foreign_archive silent_archive drop_protection interrupt_restore start_before_restore".split()
UP = ["cluster", "up", "--detach"]


def run_printed(message):
    commands = re.findall(r"^ +gantry (.*)", message, re.MULTILINE)
    for command in commands:
        gantry(*shlex.split(command))
    return commands


class Slips:
    """A part of `Run`."""

    def refusal(self, *words):
        done = self.machine.attempt(*words)
        assert done.returncode == 1, done.stdout + done.stderr
        return done.stdout + done.stderr

    def stop(self):
        self.machine.text("cluster", "down")
        self.model.backed_up()

    def start(self):
        self.machine.text(*UP)
        self.stores = Stores(self.machine)

    @contextlib.contextmanager
    def archive_away(self):
        away = self.machine.archive.rename(self.machine.folder / "away")
        yield away
        away.rename(self.machine.archive)

    def refuse_all(self, cause, *flags):
        for words in UP, ["cluster", "restore", "--discard-nodes"], ["backup", "verify"]:
            assert cause in self.refusal(*words, *flags)

    def unmount(self):
        """The disk leaves a serving cluster, or is missing at a start."""
        if self.random.random() < 0.5:
            self.stop()
            with self.archive_away():
                self.refuse_all("is not at")
            self.start()
            return
        with self.archive_away():
            number = next(self.numbers)
            self.put("item", number, number)
            until(lambda: "is not at" in str(self.machine.run("cluster", "status")["problems"]))
            assert "is not at" in self.refusal("backup", "verify")
            assert not self.machine.archive.exists()

    def foreign_archive(self):
        self.stop()
        with self.archive_away() as own:
            shutil.copytree(own, self.machine.archive, symlinks=True)
            identity = self.machine.archive / "us-east-1/owner/identity"
            identity.write_text(json.dumps(json.loads(identity.read_text()) | {"id": "0" * 32, "replaces": []}))
            self.refuse_all("another archive")
            shutil.rmtree(self.machine.archive)
        self.start()

    def silent_archive(self):
        """A link that leads to itself fails every call, even for root."""
        self.stop()
        with self.archive_away():
            self.machine.archive.symlink_to(self.machine.archive)
            self.refuse_all("symbolic links")
            self.machine.archive.unlink()
        self.start()

    def drop_protection(self):
        topology = json.loads(self.machine.topology.read_text())
        name = self.random.choice([each for each in ("authentication", "tls", "audit", "backup") if each in topology])
        del topology[name]
        topology["tables"][0]["PointInTimeRecoverySpecification"] = {"PointInTimeRecoveryEnabled": True}
        changed = self.machine.file("changed.yaml", topology)
        self.stop()
        for words in UP, ["cluster", "restore", "--discard-nodes"]:
            assert f"--without {name}" in self.refusal(*words, "--topology", changed)
        self.start()

    def interrupt_restore(self):
        """The operator then tries a start, and does what it prints."""
        self.stop()
        marks = self.machine.archive / "us-east-1/cluster/restore"
        step, delay = self.random.choice(["emptying", "filling"]), self.random.random()
        with subprocess.Popen([BINARY, "cluster", "restore", "--discard-nodes", "--data", self.machine.data]) as restore:
            until(lambda: restore.poll() is not None or (marks / step).exists())
            time.sleep(delay)
            restore.kill()
        self.machine.text("cluster", "down")
        self.start_as_advised()

    def start_before_restore(self):
        self.stop()
        for node in self.machine.folder.glob("data/n[0-9]/data"):
            shutil.rmtree(node)
        assert "restore" in self.refusal(*UP)
        self.start_as_advised()

    def start_as_advised(self):
        started = self.machine.attempt(*UP)
        if started.returncode != 0:
            [command] = re.findall(r"^ +gantry (.*)", started.stderr, re.MULTILINE)
            started = subprocess.run([BINARY, *shlex.split(command)], capture_output=True, text=True, timeout=180)
        assert started.returncode == 0, started.stdout + started.stderr
        run_printed(started.stderr)
        self.stores = Stores(self.machine)

"""The events of a seed, and the comparison with the model after each one."""

import itertools
import secrets
import shutil
import time

from power_cut import cut_power

from .machine import Machine
from .model import Model
from .slips import SLIPS, Slips, run_printed
from .stores import Stores

EVENTS = "merge erase go_back rotate_key lose_tier lose_archive lose_node lose_majority practise grow kill lose_machine".split()
BORN = "1970-01-02"
SHAPE = ("shape", None)


def draw_events(random, count, protections):
    """Every run ends with the loss of its machine."""
    possible = [event for event in EVENTS + SLIPS if protections.key or event != "rotate_key"]
    events = ["write", "verify"]
    for event in [*random.choices(possible, k=count), "lose_machine"]:
        events += random.choice([[], ["write"], ["write", "verify"]]) + [event]
    return events


class Run(Slips):
    def __init__(self, machine, random):
        self.machine = machine
        self.random = random
        self.stores = Stores(machine)
        self.model = Model()
        self.model.wrote(SHAPE, (1, 1))
        self.numbers = itertools.count(1000)
        self.losses = []
        self.kinds = ["item", "document", "image", "resource", "row", "report", "payment"]
        self.kinds += ["user"] * machine.protections.authentication + ["audit"] * machine.protections.audit

    def play(self, event):
        print(time.strftime("%X"), event, flush=True)
        getattr(self, event)()
        if event not in ("write", "verify"):
            self.machine.insist("cluster", "status", "--expect-healthy")
            self.compare(self.stores, self.model.newest(), event)

    def compare(self, stores, allowed, event):
        """Some values follow others after a moment. A lost key leaves the model, so that it hides no later loss."""
        for key, values in allowed.items():
            # After one loss the run has failed, so the others get less patience.
            deadline = time.monotonic() + (1 if self.losses else 60)
            while (found := attempt_read(stores, key)) not in values and time.monotonic() < deadline:
                time.sleep(0.3)
            if found not in values:
                self.losses.append(f"after {event}, {key} is {found!r} and not in {values}")
                print(self.losses[-1], flush=True)
                self.model.values.pop(key, None)

    def put(self, kind, name, value):
        getattr(self.stores, f"write_{kind}")(name, value)
        self.model.wrote((kind, name), value)

    def write(self):
        for kind in ("item", "document", "resource"):
            if keys := self.model.keys_with(kind):
                deletes = kind != "resource" and self.random.random() < 0.5
                self.put(*self.random.choice(keys), None if deletes else next(self.numbers))
        for kind in self.random.sample(self.kinds, len(self.kinds)):
            number = next(self.numbers)
            self.put(kind, number, number)

    def verify(self):
        self.machine.text("backup", "verify")
        self.model.backed_up()

    def merge(self):
        if keys := self.model.keys_with("payment"):
            self.stores.merge(self.random.choice(keys)[1], next(self.numbers))

    def erase(self):
        """The patient was backed up before. No later restore may bring it back."""
        number = next(self.numbers)
        self.stores.write_report(number, number)
        self.compare(self.stores, {("report", number): [number]}, "a report")
        self.verify()
        self.erase_patient(number)

    def erase_patient(self, number):
        self.machine.text("patient", "erase", number, "--born", BORN)
        self.model.erased(("report", number), ("patient", number))

    def go_back(self):
        """All stores return to a moment before further writes and an erasure."""
        number = next(self.numbers)
        self.stores.write_report(number, number)
        self.compare(self.stores, {("report", number): [number]}, "a report")
        self.verify()
        moment, earlier = self.stores.restorable_moment(), self.model.newest()
        self.write()
        self.erase_patient(number)
        self.machine.text("cluster", "restore", "--discard-nodes", "--time", moment)
        self.stores = Stores(self.machine)
        self.model.went_back(earlier, except_kinds=("user", "audit", "shape"))

    def rotate_key(self):
        """Only the new key is left afterwards."""
        if self.machine.protections.key == "file":
            self.machine.text("encryption", "rotate")
            self.machine.text("encryption", "rotate", "--forget")
            return
        new = secrets.token_hex(32) + "\n"
        self.machine.master_key.write_text(new + self.machine.master_key.read_text())
        self.machine.text("encryption", "rotate")
        self.machine.master_key.write_text(new)

    def lose_tier(self):
        for tier in list(self.machine.tiers.iterdir()):
            self.machine.replace_disk(tier)
        self.machine.text("documents", "repair")

    def lose_archive(self):
        self.machine.replace_disk(self.machine.archive)
        self.machine.text("backup", "adopt")
        self.model.backed_up()

    def grow(self):
        count, copies = self.stores.read(SHAPE)
        if copies == 3:
            return
        for number in range(count + 1, 4):
            self.machine.text("cluster", "add", f"n{number}")
            self.model.wrote(SHAPE, (number, 1))
        self.machine.text("cluster", "replication", 3)
        self.model.wrote(SHAPE, (3, 3))

    def kill(self):
        others = ["c1", "postgres", "sink", "gateway", "documents", "imaging", "filing", "fhir"]
        names = self.machine.nodes[:1] + others
        victims = sorted(self.random.sample(names, 3), key=names.index)
        for verb in ("kill", "start"):
            for name in victims:
                self.machine.text("cluster", verb, name)

    def lose_node(self):
        self.grow()
        node = self.random.choice(self.machine.nodes)
        self.machine.text("cluster", "kill", node)
        shutil.rmtree(self.machine.data / node / "data")
        self.machine.text("cluster", "start", node)

    def lose_majority(self):
        """The survivor may have missed writes. The operator does what the commands advise."""
        self.grow()
        survivor, *lost = self.random.sample(self.machine.nodes, 3)
        if self.random.random() < 0.7:
            self.machine.text("cluster", "kill", survivor)
        self.write()
        self.machine.text("cluster", "down")
        self.model.backed_up()
        for node in lost:
            shutil.rmtree(self.machine.data / node / "data")
        advice = self.machine.attempt("cluster", "restore").stderr
        print(advice)
        if "run `gantry cluster salvage " in advice:
            self.machine.text("cluster", "salvage")
            done = self.machine.attempt("cluster", "up", "--topology", self.machine.topology, "--port", 0, "--detach")
        else:
            done = self.machine.attempt("cluster", "restore", "--discard-nodes")
        assert done.returncode == 0, done.stdout + done.stderr
        run_printed(done.stderr)
        self.stores = Stores(self.machine)

    def practise(self):
        """The trial must have what is backed up. Its own writes, which come last, must never show in the real cluster."""
        with Machine(self.machine.folder, self.machine.protections, "trial") as trial:
            trial.restore("--trial")
            stores = Stores(trial)
            self.compare(stores, dict(self.model.values), "a trial restore")
            self.write()
            self.verify()
            for kind in ("item", "document", "row"):
                number = next(self.numbers)
                getattr(stores, f"write_{kind}")(number, number)
                self.model.values[kind, number] = [None]
            trial.text("cluster", "down")
            trial.text("cluster", "down", "--wipe")

    def lose_machine(self):
        cut_power(self.machine.data)
        shutil.rmtree(self.machine.data)
        self.machine.replace_disk(self.machine.tiers)
        self.machine.restore()
        self.stores = Stores(self.machine)
        self.compare(self.stores, self.model.crashed(), "the restore")
        self.model.values[SHAPE] = [self.stores.read(SHAPE)]


def attempt_read(stores, key):
    try:
        return stores.read(key)
    except Exception as error:
        return error

"""A machine with every store. Its archive, its tiers and its master key lie on disks of their own."""

import dataclasses
import json
import shutil

import yaml
from clusters import ROOT, LocalCluster, gantry
from on_disk import matches
from ports import free_port
from waiting import until

# A cluster without encryption makes this key for its users and its audit trail.
GENERATED_KEY = "keys.d/master.key"


@dataclasses.dataclass
class Protections:
    authentication: bool
    tls: bool
    audit: bool
    key: str | None

    @classmethod
    def draw(cls, random):
        return cls(*(random.random() < 0.5 for _ in range(3)), key=random.choice([None, "file", "command"]))


class Machine(LocalCluster):
    def __init__(self, folder, protections, name="data"):
        super().__init__(folder)
        self.data = folder / name
        self.protections = protections
        self.archive = folder / "archive"
        self.tiers = folder / "tiers"
        self.master_key = folder / "master.key"
        self.topology = folder / "topology.yaml"

    def __exit__(self, *_):
        """The files stay, because a failure needs their logs."""
        self.attempt("cluster", "down")

    @property
    def region(self):
        return json.loads((self.data / "cluster.json").read_text())["regions"][0]

    @property
    def nodes(self):
        return [node["name"] for node in self.region["nodes"]]

    def install(self):
        topology = yaml.safe_load((ROOT / "Cluster/topologies/journeys.yaml").read_text())
        topology["regions"][0] |= {"shards": 1, "replication": 1, "nodes": [{"name": "n1"}]}
        topology["nodeSettings"] = {"journalSegmentBytes": 4 << 20}
        topology["archive"] = {"folder": str(self.archive)}
        topology["documents"] = {"tiers": [{"folder": str(self.tiers)}]}
        # While the cluster is down, another test could take a port that is not reserved. The status would report that.
        topology["regions"][0]["coordinators"][0]["port"] = 0
        topology["imaging"]["dicomPort"] = free_port()
        for service in "gateway", "documents", "imaging", "fhir":
            topology[service]["port"] = free_port()
        topology |= {name: "required" for name in ("authentication", "tls", "audit") if getattr(self.protections, name)}
        topology["backup"] = True
        if self.protections.key:
            gantry("encryption", "new-key", self.master_key)
            sources = {"file": {"masterKeyFile": str(self.master_key)}, "command": {"masterKeyCommand": f"cat {self.master_key}"}}
            topology["encryption"] = sources[self.protections.key]
        self.topology.write_text(json.dumps(topology))
        self.run("cluster", "up", "--topology", self.topology, "--detach")
        if (self.data / GENERATED_KEY).exists():
            shutil.copy(self.data / GENERATED_KEY, self.master_key)

    def restore(self, *flags):
        if self.master_key.exists() and not self.protections.key:
            (self.data / GENERATED_KEY).parent.mkdir(parents=True)
            shutil.copy(self.master_key, self.data / GENERATED_KEY)
        print(self.text("cluster", "restore", "--topology", self.topology, *flags))

    def insist(self, *arguments):
        """Repeats a command until it succeeds."""
        until(lambda: self.attempt(*arguments), accepts=lambda done: done.returncode == 0)

    def replace_disk(self, path):
        lost = path.rename(self.folder / "lost")
        path.mkdir(exist_ok=True)
        # The marks guard a disk that is only unmounted. This one is given up.
        for mark in matches(lost, "**/*.mark"):
            for copy in matches(self.data, f"**/{mark.name}"):
                copy.unlink()
        # A process may still finish a file there.
        until(lambda: shutil.rmtree(lost, ignore_errors=True) or not lost.exists())

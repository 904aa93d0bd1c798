"""The alerts of each drill. All of `must` have to fire, those of `may` can, and any other one is wrong."""

from typing import NamedTuple


class Expected(NamedTuple):
    must: set[str]
    may: set[str] = set()

    def faults(self, fired: set[str]) -> list[str]:
        missing = [f"{name} is missing" for name in sorted(self.must - fired)]
        allowed = self.must | self.may
        # A sink or gateway also reports the outage of a process that it needs.
        if allowed & {"ProcessRestarted", "MirrorBehind"}:
            allowed |= {"ServiceNotReady", "CheckFailing"}
        return missing + [f"{name} is wrong" for name in sorted(fired - allowed)]


DOWN: set[str] = {"ProcessDown"}
RESTARTED: set[str] = {"ProcessRestarted"}
KILLED: set[str] = DOWN | RESTARTED
CUT_OFF: set[str] = {"LinksFailing", "ReplicaBehind"}
REGION_DOWN: set[str] = KILLED | {"MajorityDown", "ShardWithoutLeader"}
# Balancing adds elections of its own to those of several deaths.
ELECTIONS: set[str] = {"LeadersUnstable"}
# A new node is behind until it has its copies, which may take longer than the alert waits.
COPYING: set[str] = {"ReplicaBehind"}
# The writes of a strong table cross regions, and fail in a region that is lost.
DISTANT: set[str] = CUT_OFF | ELECTIONS | {"RegionBehind", "RequestsSlow", "RequestsFailing"}

# DOWN is optional where a process is away for about the 2 s of a drill that the alert waits.
DRILLS: dict[str, Expected] = {
    "leader-kill": Expected(KILLED),
    "leader-stop": Expected(KILLED),
    "leader-pause": Expected(DOWN),
    "leader-flap": Expected(KILLED, may=ELECTIONS),
    "follower-kill": Expected(KILLED),
    "coordinator-kill": Expected(KILLED),
    "rolling-restart": Expected(RESTARTED, may=DOWN | ELECTIONS),
    "power-cut": Expected(RESTARTED | {"MajorityDown"}, may=REGION_DOWN),
    "leader-partition": Expected(CUT_OFF),
    "minority-partition": Expected(CUT_OFF),
    "one-way-link": Expected(CUT_OFF),
    "host-cut": Expected(CUT_OFF),
    "zone-cut": Expected(CUT_OFF),
    # The loss of 1 % of the messages harms no client, and should wake nobody.
    "lossy-network": Expected(set()),
    "slow-network": Expected({"RequestsSlow"}),
    # Each reject lasts about as long as the alerts wait.
    "leader-reject": Expected(set(), may=CUT_OFF | ELECTIONS | {"RequestsSlow", "RequestsFailing"}),
    "narrow-network": Expected(set(), may={"RequestsSlow"}),
    "large-messages-lost": Expected(set(), may={"RequestsSlow"}),
    "full-disk": Expected({"DiskFull", "ReplicaBehind"}),
    # Requests are slow only until the leaders have left the bad node.
    "slow-disk": Expected({"DiskSlow"}, may={"RequestsSlow"}),
    "one-disk-slow": Expected({"DiskSlow"}, may={"RequestsSlow", "ReplicaBehind"}),
    "lossy-node": Expected(set(), may=CUT_OFF | {"RequestsSlow"}),
    "all-disks-slow": Expected({"DiskSlow", "RequestsSlow"}),
    "all-disks-very-slow": Expected({"DiskSlow", "RequestsSlow"}, may={"ReplicaBehind"}),
    "coordinator-link-cut": Expected({"LinksFailing"}),
    "node-stays-dead": Expected(KILLED, may=COPYING),
    "log-corruption": Expected(RESTARTED | {"ReplicaLost"}, may=DOWN),
    "database-corruption": Expected(RESTARTED | {"ReplicaLost"}, may=DOWN),
    "sorted-file-corruption": Expected(RESTARTED, may=DOWN | {"ReplicaLost", "ReplicaBehind"}),
    "node-wiped": Expected(RESTARTED | {"ReplicaLost"}, may=DOWN),
    "clock-skew": Expected(KILLED | {"ClockWrong"}),
    "clock-jump": Expected({"ClockWrong"}),
    "node-added": Expected(RESTARTED, may=DOWN | COPYING),
    # Prometheus scrapes a node that has left for some more seconds.
    "node-drained": Expected(set(), may=DOWN | COPYING),
    "node-replaced": Expected(KILLED, may=COPYING),
    "shard-split": Expected(set()),
    "cluster-growth": Expected(RESTARTED, may=DOWN | COPYING | ELECTIONS),
    # A deletion by a client is no fault of the cluster.
    "restore": Expected(set()),
    "all-disks-lost": Expected(REGION_DOWN, may={"RequestsSlow", "RequestsFailing"}),
    "machine-lost": Expected(REGION_DOWN, may={"RequestsSlow", "RequestsFailing", "MirrorBehind"}),
    "secrets-rotation": Expected(RESTARTED, may=DOWN),
    "sink-kill": Expected(KILLED),
    "postgres-kill": Expected({"MirrorBehind"}),
    "postgres-failover": Expected({"MirrorRewound"}, may={"MirrorBehind"}),
    "region-cut": Expected({"LinksFailing", "RegionBehind"}),
    "region-kill": Expected(REGION_DOWN | {"RegionBehind"}),
    "region-leader-kill": Expected(KILLED),
    "strong-region-cut": Expected({"LinksFailing"}, may=DISTANT),
    "strong-region-kill": Expected(KILLED, may=DISTANT | REGION_DOWN),
    "transaction-leader-kill": Expected(RESTARTED, may=DOWN | ELECTIONS),
    "transaction-coordinator-kill": Expected(RESTARTED, may=DOWN),
    "department": Expected(KILLED),
    "documents-kill": Expected(RESTARTED, may=REGION_DOWN | ELECTIONS | {"RequestsSlow", "RequestsFailing"}),
    "imaging-kill": Expected(
        RESTARTED, may=REGION_DOWN | ELECTIONS | {"RequestsSlow", "RequestsFailing", "MirrorBehind"}
    ),
    "patient-journey": Expected(
        RESTARTED, may=REGION_DOWN | ELECTIONS | {"RequestsSlow", "RequestsFailing", "MirrorBehind"}
    ),
    "primary-loss": Expected({"MirrorBehind"}),
    "redis-kill": Expected(set(), may=KILLED),
    "release-upgrade": Expected(RESTARTED, may=DOWN | ELECTIONS),
    "heavy-scan": Expected(set()),
    "overload": Expected(set(), may={"RequestsSlow", "ClientsRefused", "DiskSlow", "ReplicaBehind"}),
    # Errors that were ordered are no faults of the cluster.
    "throttling": Expected(set()),
    "lost-answers": Expected(set()),
}

QUIET: Expected = Expected(set())

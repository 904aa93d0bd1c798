"""A flood of large reads does not fill the coordinator's memory."""

import time
from pathlib import Path

import pytest

from cluster_measures import peak_bytes
from clusters import ROOT, running_cluster
from floods import OK, TABLES, fill, flooding, large_batch

COORDINATOR_BYTES_MAX = 1 << 30
CLIENTS = 100
BATCH_ITEMS = 100
FLOOD_SECONDS = 20


@pytest.mark.long
@pytest.mark.parametrize("projection", [{}, {"ProjectionExpression": "id"}], ids=["whole", "keys"])
def test_large_batches_leave_the_coordinator_small(tmp_path: Path, projection: dict[str, str]) -> None:
    with running_cluster(tmp_path, (ROOT / "Cluster/topologies/bare.yaml").read_text() + TABLES) as cluster:
        [coordinator] = cluster.description["regions"][0]["coordinators"]
        fill(coordinator["address"], BATCH_ITEMS)
        end = time.monotonic() + FLOOD_SECONDS
        with flooding(coordinator["address"], [large_batch(BATCH_ITEMS, **projection)] * CLIENTS) as flood:
            while (peak := peak_bytes(coordinator["pid"])) < COORDINATOR_BYTES_MAX and flood.is_running():
                if time.monotonic() > end:
                    flood.is_over.set()
                time.sleep(0.02)
            if peak >= COORDINATOR_BYTES_MAX:
                # The requests under way could take all memory of the machine.
                cluster.text("cluster", "kill", coordinator["name"])
    print(f"\npeak {peak >> 20} MiB; {flood}")
    assert peak < COORDINATOR_BYTES_MAX
    assert OK in flood.outcomes()

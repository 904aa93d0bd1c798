"""What `cluster up` does to the tables of a topology."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from backed_up import attempt, recovery
from emulation import code, item, outcome, started
from waiting import until

TOPOLOGY = """
regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: k, AttributeType: S}]
    KeySchema: [{AttributeName: k, KeyType: HASH}]
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, TOPOLOGY)


def up(cluster, topology):
    (cluster.data.parent / "topology.yaml").write_text(topology)
    return attempt(cluster, "cluster", "up", "--detach")


def test_recovery_is_switched_on_and_never_shortened(cluster):
    def period(days):
        return TOPOLOGY + f"    PointInTimeRecoverySpecification: {{RecoveryPeriodInDays: {days}}}\n"

    for topology, days, is_left in (period(7), 7, False), (period(9), 9, False), (period(3), 9, True), (TOPOLOGY, 9, True):
        done = up(cluster, topology)
        assert done.returncode == 0 and ("left as it is" in done.stderr) == is_left, done.stderr
        assert recovery(cluster.client(), "orders")["RecoveryPeriodInDays"] == days
    assert "needs the archive" in up(cluster, period(7) + "archive: off\n").stderr


def test_rows_spare_an_item_that_a_client_writes_while_they_are_loaded(cluster, tmp_path):
    (tmp_path / "rows.csv").write_text("k,by\n" + "".join(f"{number},file\n" for number in range(3000)))
    topology = TOPOLOGY.replace("orders", "loaded") + f"sampleData: {{table: loaded, file: '{tmp_path}/rows.csv'}}"
    client, own = cluster.client(), item("2999", by="client")
    with ThreadPoolExecutor() as pool:
        start = pool.submit(up, cluster, topology)
        until(lambda: not code(outcome(client.put_item, TableName="loaded", Item=own)))
    assert start.result().returncode == 0
    assert client.get_item(TableName="loaded", Key=item("2999"), ConsistentRead=True)["Item"] == own
    assert client.scan(TableName="loaded", Select="COUNT", ConsistentRead=True)["Count"] == 3000

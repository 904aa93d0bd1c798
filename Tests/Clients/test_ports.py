"""Clusters on one machine keep out of each other's ports."""


import pytest
from clusters import LocalCluster
from ports import reserve


def test_a_port_is_reserved_while_its_node_is_down(tmp_path):
    def up():
        region = cluster.start("bare")["regions"][0]
        return [int(node["address"].split(":")[1]) for node in region["nodes"]]

    with LocalCluster(tmp_path) as cluster:
        before = up()
        cluster.run("cluster", "stop", "n1")
        with pytest.raises(OSError, match="in use"):
            reserve(before[0])
        cluster.run("cluster", "down")
        reserve(before[0])
        after = up()
        assert before[0] not in after and set(before) & set(after)

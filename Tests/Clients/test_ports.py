"""Clusters on one machine keep out of each other's ports."""

import json

import pytest
from conftest import gantry
from ports import reserve


def test_a_port_is_reserved_while_its_node_is_down(tmp_path):
    def run(*words):
        return gantry("cluster", *words, "--json", "--data", str(tmp_path / "data"))

    def up():
        region = json.loads(run("up", "--topology", "bare", "--port", "0", "--detach"))["regions"][0]
        return [int(node["address"].split(":")[1]) for node in region["nodes"]]

    try:
        before = up()
        run("stop", "n1")
        with pytest.raises(OSError, match="in use"):
            reserve(before[0])
        run("down")
        reserve(before[0])
        after = up()
        assert before[0] not in after and set(before) & set(after)
    finally:
        run("down", "--wipe")

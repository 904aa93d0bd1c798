"""Loads and drills print their cost on Amazon as one line, and its table with --cost."""

import json

import pytest
from clusters import BINARY, attempt, running_cluster

LOAD = ["load", "--workload", "put", "--operations", "5", "--clients", "1"]
DRILL = """
title: Slightly late answers
load: {workload: put, rate: 50, duration: 1s}
timeline: [{at: 0s, fault: errors, rule: {error: delay, delayMs: 1}, duration: 500ms}]
expect: {errors_max: 100%}
"""


@pytest.fixture(scope="module")
def commands(tmp_path_factory):
    with running_cluster(tmp_path_factory.mktemp("cost"), "single") as cluster:
        drill = cluster.file("drill.yaml", DRILL)
        yield {
            "load": [*LOAD, "--endpoint", cluster.description["regions"][0]["endpoint"]],
            "drill": ["drill", drill, "--data", cluster.data],
            # The drill gives its command the endpoint.
            "application": ["drill", "--observe", "--data", cluster.data, "--", BINARY, *LOAD],
        }


@pytest.mark.parametrize("kind", ["load", "drill", "application"])
@pytest.mark.parametrize("flags", [[], ["--cost"]], ids=["line", "table"])
def test_the_table_comes_on_request_and_json_is_always_whole(commands, kind, flags, tmp_path):
    command, *arguments = commands[kind]
    done = attempt(command, *flags, "--json", tmp_path / "report.json", *arguments)
    assert "Cost on Amazon DynamoDB: " in done.stdout, done.stderr
    line, *details = done.stdout.rpartition("Cost on Amazon DynamoDB: ")[2].strip().splitlines()
    if flags:
        assert "USD/million" in details[0] and details[-1].startswith("Not counted: ")
    else:
        assert "--cost" in line and not details
    cost = json.loads((tmp_path / "report.json").read_text())["cost"]
    assert cost["units"]["writes"] > 0 and cost["prices"]["perMillion"] and cost["notCounted"]

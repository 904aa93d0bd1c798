"""The rules by which Benchmarks/bugs counts."""

import importlib
import json
from pathlib import Path

import pytest

THE_BUG = {"kind": "unprocessed-dropped", "cases": ["partial-batch@BatchGetItem.1"]}


@pytest.mark.parametrize(
    ("members", "of_bug", "of_fix"),
    [
        ({"findings": [THE_BUG]}, "FOUND", "BLAMED"),
        ({"doubts": [THE_BUG]}, "MISSED", "CLEAR"),
        ({"findings": [THE_BUG | {"kind": "lost-update"}]}, "MISSED", "CLEAR"),
        ({"findings": [THE_BUG | {"cases": ["throttled@BatchGetItem.1"]}]}, "MISSED", "CLEAR"),
        ({"findings": [THE_BUG | {"cases": ["throttled@BatchGetItem.1", *THE_BUG["cases"]]}]}, "FOUND", "BLAMED"),
        ({"invalid": "the command exited with 1"}, "INVALID", "INVALID"),
        ({"cases": [{"result": "not tried"}]}, "INVALID", "INVALID"),
    ],
)
def test_only_a_finding_that_describes_the_bug_counts(members, of_bug, of_fix, monkeypatch, tmp_path):
    pytest.importorskip("tomllib")
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "Benchmarks/bugs")
    score = importlib.import_module("score")
    bug = next(bug for bug in score.all_bugs() if bug.name == "boto-2214")
    report = tmp_path / "report.json"
    report.write_text(json.dumps({"findings": [], "doubts": [], "cases": []} | members))
    exploration = importlib.import_module("exploration").read(report)
    assert score.judge(bug, bug.broken, exploration).name == of_bug
    assert score.judge(bug, bug.fixed, exploration).name == of_fix


def test_a_bug_needs_no_public_report(monkeypatch, capsys):
    pytest.importorskip("tomllib")
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "Benchmarks/bugs")
    monkeypatch.setattr("sys.argv", ["run", "--list", "pyiceberg-rename", "pynamodb-44"])
    importlib.import_module("score").main()
    lines = [line.strip() for line in capsys.readouterr().out.splitlines()]
    assert lines[2::3] == ["no public report", "https://github.com/pynamodb/PynamoDB/issues/44"]

"""`gantry load` and `gantry load check` as a script uses them: files, exit statuses and the tables that remain."""

import contextlib
import json
import os
import pty
import shlex
import signal
import subprocess
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from clusters import BINARY
from stand_ins import serving

pytestmark = pytest.mark.shared_cluster

BRIEFLY: list[str] = ["--rate", "100", "--operations", "20", "--duration", "60s"]


def run(*arguments: str | Path, **options: Any) -> subprocess.CompletedProcess[str]:
    streams: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    return subprocess.run([BINARY, *arguments], text=True, timeout=120, **streams | options)


def report(*arguments: str | Path) -> dict[str, Any]:
    done = run(*arguments, "--json", "-")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.fixture
def name(client: Any) -> Iterator[str]:
    table: str = f"load-{uuid.uuid4().hex[:12]}"
    yield table
    if table in client.list_tables()["TableNames"]:
        client.delete_table(TableName=table)


@pytest.fixture
def load(environment: dict[str, str], name: str) -> list[str]:
    """The arguments up to the workload's name."""
    return [
        "load",
        "--endpoint",
        environment["AWS_ENDPOINT_URL"],
        "--clients",
        "2",
        "--set",
        f"table={name}",
        "--workload",
    ]


def test_prepare_only_fills_a_table_that_later_loads_leave(load: list[str], name: str, client: Any) -> None:
    command: list[str] = [*load, "ycsb-c", "--set", "records=30"]
    for is_new in (True, False):
        tables: list[dict[str, Any]] = [{"name": name, "isNew": is_new}]
        assert report(*command, "--prepare-only") == {"workload": "ycsb-c", "seed": 1, "tables": tables, "rows": 30}
    assert report(*command, *BRIEFLY, "--clean-up")["total"]["count"] == 20
    assert client.scan(TableName=name, Select="COUNT", ConsistentRead=True)["Count"] == 30


def test_a_load_says_what_it_leaves(load: list[str], name: str) -> None:
    assert f"the table {name} was created by this load and remains" in run(*load, "put", *BRIEFLY).stderr
    assert f"remains in the existing table {name}" in run(*load, "put", *BRIEFLY).stderr


def test_an_endpoint_can_neither_colour_a_terminal_nor_begin_a_line() -> None:
    refusal: dict[str, str] = {"__type": "AccessDeniedException", "message": "no\nforged \x1b[31mred"}
    variables: dict[str, str] = {"AWS_ACCESS_KEY_ID": "local", "AWS_SECRET_ACCESS_KEY": "local"}
    screen, terminal = pty.openpty()
    with serving(lambda *_: (400, {}, refusal)) as url, open(terminal, "wb") as errors:
        done = run("load", "--endpoint", url, "--workload", "put", *BRIEFLY, stderr=errors, env=variables)
    shown: bytes = b""
    # Reading a closed terminal ends with an error.
    with open(screen, "rb", buffering=0) as output, contextlib.suppress(OSError):
        while piece := output.read(4096):
            shown += piece
    assert done.returncode == 1 and b"\x1b[31mgantry:\x1b[0m " in shown, shown
    assert rb"no\nforged \u001b[31mred" in shown and shown.count(b"\x1b") == 2, shown


def test_a_history_of_used_items_comes_with_a_warning(load: list[str], tmp_path: Path) -> None:
    command: list[str] = [*load, "registers", *BRIEFLY, "--history", str(tmp_path / "h.jsonl")]
    assert "false violation" not in run(*command).stderr
    assert "false violation" in run(*command, "--no-prepare").stderr


@pytest.mark.parametrize("option", ["--no-prepare", "--clean-up", "--assert count>1"])
def test_prepare_only_refuses_its_opposites(load: list[str], option: str) -> None:
    done = run(*load, "put", "--prepare-only", *option.split())
    assert done.returncode == 2 and option.split()[0] in done.stderr.splitlines()[0]


def test_a_report_shows_its_interruption_and_its_overrides(load: list[str], tmp_path: Path) -> None:
    whole, cut = tmp_path / "whole.json", tmp_path / "cut.json"
    assert run(*load, "put", *BRIEFLY, "--json", whole).returncode == 0
    options: list[str] = ["--set", "records=4", "--rate", "20", "--duration", "100s", "--json", str(cut)]
    with subprocess.Popen([BINARY, *load, "put", *options], stderr=subprocess.PIPE, text=True) as process:
        try:
            assert any("open loop" in line for line in process.stderr)
            process.send_signal(signal.SIGTERM)
            assert process.wait(timeout=120) == 143
        finally:
            process.kill()
    assert json.loads(cut.read_text())["interrupted"] and "interrupted" not in json.loads(whole.read_text())
    warnings: str = run("load", "compare", whole, cut).stdout
    assert "B was interrupted after" in warnings and "A was" not in warnings and "records=4" in warnings


@pytest.mark.parametrize(("stream", "status"), [("stdout", 1), ("stderr", 130)])
def test_clean_up_needs_no_reader(load: list[str], name: str, client: Any, stream: str, status: int) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with os.fdopen(writer, "w") as closed:
        assert run(*load, "put", *BRIEFLY, "--clean-up", **{stream: closed}).returncode == status
    assert name not in client.list_tables()["TableNames"]


@pytest.mark.parametrize("is_signal", [True, False])
def test_clean_up_follows_an_interrupted_preparation(load: list[str], name: str, client: Any, is_signal: bool) -> None:
    command: list[str] = [BINARY, *load, "get", "--set", "records=1000000", *BRIEFLY, "--clean-up"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
        try:
            assert any("putting rows" in line for line in process.stderr)
            if is_signal:
                process.send_signal(signal.SIGTERM)
            else:
                process.stderr.close()
            assert process.wait(timeout=120) == (143 if is_signal else 130)
        finally:
            process.kill()
    assert name not in client.list_tables()["TableNames"]


@pytest.mark.parametrize(
    "outputs", ["--json new --html new", "--json new --history ./new", "--json old --html link", "--json - --html -"]
)
def test_two_outputs_cannot_share_a_file(load: list[str], tmp_path: Path, outputs: str) -> None:
    (tmp_path / "old").write_text("kept")
    (tmp_path / "link").symlink_to("old")
    done = run(*load, "registers", *BRIEFLY, *outputs.split(), cwd=tmp_path)
    assert done.returncode == 2 and "give each its own file" in done.stderr
    assert (tmp_path / "old").read_text() == "kept" and not (tmp_path / "new").exists()


def test_a_result_cannot_replace_its_workload(load: list[str], tmp_path: Path) -> None:
    text: str = "kind: key-value\nmix: {read: 1}\n"
    (tmp_path / "own.yaml").write_text(text)
    done = run(*load, "own.yaml", *BRIEFLY, "--json", "./own.yaml", cwd=tmp_path)
    assert done.returncode == 2 and "give each its own file" in done.stderr
    assert (tmp_path / "own.yaml").read_text() == text


@pytest.mark.parametrize(
    ("workload", "reads", "writes"),
    [
        ("put --set fieldBytes=2500", 0, 60),
        ("put --set fieldBytes=2500 --capacity", 0, 60),
        ("transact-put", 0, 160),
        (
            "ycsb-f --set records=5 --set fieldBytes=500 --set consistentRead=true --set 'mix={readModifyWrite: 1}'",
            40,
            100,
        ),
    ],
)
def test_cost_follows_sizes_and_prices(load: list[str], tmp_path: Path, workload: str, reads: int, writes: int) -> None:
    prices: Path = tmp_path / "prices.yaml"
    prices.write_text(
        "{date: 2026-01-02, region: eu-west-1, currency: EUR, reads: 1, writes: 5, replicatedWrites: 7, streamReads: 2}"
    )
    cost: dict[str, Any] = report(*load, *shlex.split(workload), *BRIEFLY, "--prices", prices)["cost"]
    assert cost["units"] == {"reads": reads, "writes": writes, "replicatedWrites": 0, "streamReads": 0}
    assert cost["total"] == pytest.approx((reads + 5 * writes) / 1e6)
    assert (cost["prices"]["date"], cost["prices"]["currency"]) == ("2026-01-02", "EUR")


def test_check_accepts_a_recorded_history(load: list[str], tmp_path: Path) -> None:
    units: dict[str, float] = report(*load, "registers", *BRIEFLY, "--history", tmp_path / "h")["cost"]["units"]
    assert units["reads"] + units["writes"] == 20, "failed conditions are billed too"
    done = run("load", "check", tmp_path / "h")
    assert done.returncode == 0 and ": linearizable" in done.stdout


def history(path: Path, read: int) -> Path:
    """Writes a history in which a client puts 1, puts 2, and then reads."""
    calls: list[dict[str, Any]] = [{"operation": "put", "input": {"value": value}} for value in (1, 2)]
    calls.append({"operation": "get", "output": {"value": read}})
    for number, call in enumerate(calls):
        call.update(client="c", keys=["k"], invoked=number * 10, returned=number * 10 + 5, outcome="ok")
    path.write_text("".join(json.dumps(call) + "\n" for call in calls))
    return path


def test_check_judges_each_file(tmp_path: Path) -> None:
    (tmp_path / "empty").touch()
    done = run(
        "load", "check", "--json", history(tmp_path / "stale", 1), history(tmp_path / "good", 2), tmp_path / "empty"
    )
    assert done.returncode == 99, done.stderr
    assert [json.loads(line)["verdict"] for line in done.stdout.splitlines()] == [
        "violation",
        "linearizable",
        "tooLittle",
    ]
    assert run("load", "check", tmp_path / "empty").returncode == 99


def test_check_without_budget_proves_nothing(tmp_path: Path) -> None:
    done = run("load", "check", "--json", "--budget", "1", history(tmp_path / "good", 2))
    assert (done.returncode, json.loads(done.stdout)["verdict"]) == (99, "exhausted")


@pytest.mark.parametrize("file", ["missing", "broken"])
def test_check_names_a_file_that_it_cannot_read(tmp_path: Path, file: str) -> None:
    (tmp_path / "broken").write_text('{"client":\n')
    done = run("load", "check", tmp_path / file)
    assert (done.returncode, done.stdout) == (1, "") and str(tmp_path / file) in done.stderr


def test_an_error_does_not_repeat_the_password_of_an_endpoint() -> None:
    command: list[str] = [BINARY, "load", "--workload", "ycsb-c", "--endpoint", "http://user:hidden@127.0.0.1:1"]
    message: str = subprocess.run(command, capture_output=True, text=True, timeout=60).stderr
    assert "is not an endpoint" in message and "hidden" not in message

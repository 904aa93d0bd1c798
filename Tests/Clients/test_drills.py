"""Drills around a command, and faults that a test holds."""

import json
import os
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from clusters import BINARY, gantry, running_cluster
from ports import free_port
from waiting import until

COUNTER: list[str] = [sys.executable, str(Path(__file__).with_name("drilled_counter.py"))]


def drill(*arguments: str, **options: Any) -> tuple[int, dict[str, Any], str]:
    done = subprocess.run(
        [BINARY, "drill", "--json", "-", *arguments], capture_output=True, text=True, timeout=180, **options
    )
    return done.returncode, json.loads(done.stdout or "{}"), done.stderr


def written(folder: Path, **keys: Any) -> str:
    path = folder / "drill.yaml"
    path.write_text(json.dumps({"title": "A drill", **keys}))
    return str(path)


@pytest.fixture(scope="module")
def data(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with running_cluster(tmp_path_factory.mktemp("drilled"), "ha") as cluster:
        folder = str(cluster.data)
        gantry(
            "drill", "--observe", "--data", folder, "--before", shlex.join([*COUNTER, "create"]), "--", *COUNTER, "add"
        )
        yield folder


def test_a_short_command_is_repeated_and_loses_its_leader(data: str, tmp_path: Path) -> None:
    file = written(tmp_path, timeline=[{"at": "0s", "fault": "kill", "duration": "6s"}], afterwards="true")
    users = os.environ | {"AWS_PROFILE": "production", "AWS_ENDPOINT_URL_DYNAMODB": "no URL"}
    # The first run makes one call, so a slow election cannot let it outlast the drill.
    script = '[ $GANTRY_DRILL_RUN = 1 ] && exec "$@" add; exec "$@" count'
    status, report, said = drill(file, "--data", data, "--", "sh", "-c", script, "sh", *COUNTER, env=users)
    assert (status, report["verdict"]) == (0, "held"), said
    assert len(report["runs"]) > 1 and report["faults"][0]["use"].startswith("met by")
    assert "Your application" in said and report["cost"]
    assert "cause" not in report and 0 <= report["machine"]["during"]["othersShare"] <= 1


@pytest.mark.long
def test_a_service_survives_its_coordinator_and_counts_twice(data: str, tmp_path: Path) -> None:
    port = free_port()
    file = written(
        tmp_path,
        service=True,
        probes=[{"url": f"http://127.0.0.1:{port}/", "every": "100ms", "timeout": "30s", "gap_max": "30s"}],
        timeline=[
            {"at": "0s", "fault": "errors", "rule": {"error": "error-after", "calls": 1}, "duration": "2s"},
            {"at": "3s", "fault": "kill", "target": "c2", "duration": "2s"},
        ],
        expect={"findings_max": 0},
    )
    status, report, said = drill(file, "--data", data, "--", *COUNTER, "serve", str(port))
    assert status == 99 and [row.get("held") for row in report["expectations"]] == [True, True, True, False], said


@pytest.mark.parametrize("service", [False, True])
@pytest.mark.long
def test_a_killed_application_gets_no_warning_and_starts_again(data, tmp_path, service):
    file = written(tmp_path, service=service, timeline=[{"at": "0s", "fault": "kill-application"}])
    first, later = shlex.join([*COUNTER, "persist", "0"]), shlex.join([*COUNTER, "add"])
    script = f"[ $GANTRY_DRILL_RUN = 1 ] || exec {first if service else later}; trap 'touch warned' TERM EXIT; {first}"
    status, report, said = drill(file, "--data", data, "--", "sh", "-c", script, cwd=tmp_path)
    assert (status, report["faults"][0]["proven"]) == (0, True), said
    assert "run 1 was killed" in said and len(report["runs"]) > 1 and not (tmp_path / "warned").exists()
    ended = len(report["runs"]) - 1
    assert [run.get("killed") for run in report["runs"]] == [True] + [None] * ended
    assert report["expectations"][0]["measured"] == ("true" if service else f"{ended} of {ended} runs")
    assert report["faults"][0]["use"].startswith("at ")


@pytest.mark.parametrize(("command", "verdict"), [("true", "invalid"), ("false", "missed")])
def test_a_command_without_calls_is_never_green(data: str, command: str, verdict: str) -> None:
    status, report, said = drill("leader-kill", "--data", data, "--", command)
    assert (status, report["verdict"], report["faults"]) == (99, verdict, []), said
    assert report["cause"] == {"invalid": "unproven", "missed": "failure"}[verdict]


@pytest.mark.parametrize(("pause", "reason"), [("0", "may be mistakes"), ("600", "nothing after the last step")])
@pytest.mark.long
def test_a_service_that_may_count_twice_or_hangs_is_not_green(
    data: str, tmp_path: Path, pause: str, reason: str
) -> None:
    step = {"at": "0s", "fault": "errors", "rule": {"error": "error-after", "calls": 1}, "duration": "2s"}
    file = written(tmp_path, service=True, timeline=[step], expect={"findings_max": 0})
    status, report, said = drill(file, "--data", data, "--", *COUNTER, "persist", pause)
    assert (status, report["verdict"]) == (99, "invalid") and reason in said, said


@pytest.mark.long
def test_a_call_that_timed_out_meets_its_delay_and_is_judged(data: str, tmp_path: Path) -> None:
    step = {"at": "0s", "fault": "errors", "rule": {"error": "delay", "delayMs": 20_000, "calls": 1}, "duration": "3s"}
    file = written(tmp_path, timeline=[step], expect={"unavailable_ms_max": 500, "errors_max": 0})
    status, report, said = drill(file, "--data", data, "--", *COUNTER, "hurry")
    assert status == 99 and [row["held"] for row in report["expectations"]] == [True, False, True], said
    assert report["faults"][0]["proven"], said


def test_failed_traffic_counts_and_every_report_keeps_its_output(data: str, tmp_path: Path) -> None:
    port = free_port()
    step = {"at": "0s", "fault": "errors", "rule": {"error": "delay", "delayMs": 1}, "duration": "1s"}
    probe = {"url": f"http://127.0.0.1:{port}/", "every": "100ms", "timeout": "30s", "gap_max": "30s"}
    traffic = r"[ $GANTRY_DRILL_RUN != 1 ] || { seq 20000; printf '\033[31m<lost> order\0\377'; exit 99; }"
    file = written(tmp_path, timeline=[step], probes=[probe], traffic=traffic)
    options = ["--data", data, "--junit", "r.xml", "--markdown", "r.md", "--html", "r.html"]
    status, report, said = drill(file, *options, "--", *COUNTER, "serve", str(port), cwd=tmp_path, errors="replace")
    assert (status, report["verdict"]) == (99, "missed"), said
    failure = ElementTree.parse(tmp_path / "r.xml").findtext(".//failure", "")
    for text in (said, failure, report["expectations"][1]["output"], (tmp_path / "r.md").read_text()):
        assert "<lost> order" in text
    assert len(failure) < 20_000 and "&lt;lost&gt; order" in (tmp_path / "r.html").read_text()


def test_a_load_writes_its_assertions_as_junit(data: str) -> None:
    load = f"{shlex.quote(str(BINARY))} load --endpoint $AWS_ENDPOINT_URL --workload put --set table=summed --clean-up"
    line = f"{load} --operations 5 --clients 1 --assert 'count>0' --assert 'count>9' --junit - 2>/dev/null"
    _, report, said = drill("--observe", "--data", data, "--", "sh", "-c", line)
    suites = ElementTree.fromstring(report["expectations"][0]["output"].partition("\n")[2])
    assert [case[0].tag for case in suites.iter("testcase")] == ["system-out", "system-out", "failure"], said


@pytest.mark.long
def test_a_rule_that_was_not_used_up_is_reported(data: str, tmp_path: Path) -> None:
    rule = {"error": "delay", "delayMs": 1, "calls": 1_000_000}
    file = written(tmp_path, timeline=[{"at": "0s", "fault": "errors", "rule": rule, "duration": "2s"}])
    _, report, said = drill(file, "--data", data, "--", *COUNTER, "count")
    assert report["faults"][0]["use"].endswith("of its 1000000 calls"), said


def test_a_rule_that_fits_only_the_ledger_proves_nothing(data: str, tmp_path: Path) -> None:
    load = {"workload": "ycsb-a", "set": ["records=10"], "rate": 50, "duration": "3s"}
    rule = {"error": "ThrottlingException", "operation": "PutItem"}
    step = {"at": "0s", "fault": "errors", "rule": rule, "duration": "1s"}
    file = written(tmp_path, load=load, timeline=[step], expect={"errors_max": "100%"})
    status, report, said = drill(file, "--data", data)
    assert (status, report["verdict"], report["faults"][0]["proven"]) == (99, "invalid", False), said


@pytest.mark.parametrize("error", ["ThrottlingException", "ARCHIVED"])
def test_a_rule_for_a_mistyped_table_proves_nothing(data: str, tmp_path: Path, error: str) -> None:
    step = {"at": "0s", "fault": "errors", "rule": {"error": error, "table": "Counter"}, "duration": "1s"}
    status, report, said = drill(written(tmp_path, timeline=[step]), "--data", data, "--", *COUNTER, "count")
    assert (status, report["verdict"]) == (99, "invalid"), said
    assert "has no table 'Counter'; did you mean 'counter'?" in said


@pytest.mark.parametrize("coding", ["amz-1.0", "gzip"])
def test_an_encoded_request_is_served_and_judged(data: str, coding: str) -> None:
    rule = [BINARY, "cluster", "errors", "add", "error-after", "--operation=UpdateItem", "--calls=1", "--data", data]
    line = f"{shlex.join(rule)} && {shlex.join([*COUNTER, 'packed', coding])}"
    _, report, said = drill("--observe", "--data", data, "--", "sh", "-c", line)
    assert "failure" not in report["runs"][0], said
    assert "applied-twice" in {found["kind"] for found in report["application"]["findings"]}, said


def test_a_node_that_is_added_again_is_named(data: str, tmp_path: Path) -> None:
    file = written(tmp_path, timeline=[{"at": "0s", "fault": "add", "target": "n1"}])
    words = [BINARY, "drill", file, "--data", data, "--hold"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        assert process.stderr and "had n1 already" in process.stderr.read()


def test_calls_to_a_missing_table_are_not_green() -> None:
    status, _, said = drill("--observe", "--", "sh", "-c", shlex.join([*COUNTER, "add"]) + "; true")
    assert status == 99 and "named a missing table" in said, said


def test_a_command_that_hangs_fails(data: str, tmp_path: Path) -> None:
    file = written(tmp_path, timeline=[{"at": "0s", "fault": "kill"}], command_timeout="200ms")
    status, report, said = drill(file, "--data", data, "--", "sleep", "600")
    assert (status, report["runs"][0]["failure"]) == (99, "timed out"), said


def test_nothing_runs_if_before_fails(data: str, tmp_path: Path) -> None:
    options = ["--data", data, "--before", "exit 3", "--junit", "r.xml"]
    status, _, said = drill("leader-kill", *options, "--", "touch", "ran", cwd=tmp_path)
    assert "'before' exited with 3" in ElementTree.parse(tmp_path / "r.xml").findtext(".//error", "")
    assert status == 1 and "'before' exited with 3" in said and not (tmp_path / "ran").exists()


@pytest.mark.parametrize(("end", "status"), [
    (signal.SIGINT, 130), (signal.SIGQUIT, 131), (signal.SIGTERM, 143), (signal.SIGKILL, -9)])
def test_not_even_a_daemon_outlives_the_drill(data: str, end: signal.Signals, status: int) -> None:
    stubborn = 'trap "" TERM;' if end == signal.SIGKILL else ""
    line = f"(setsid sh -c '{stubborn} echo daemon $$; exec sleep 600' &); sleep 600"
    words = ["env", "--default-signal", BINARY, "drill", "leader-kill", "--data", data, "--", "sh", "-c", line]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        assert process.stdout
        daemon = next(said for said in process.stdout if said.startswith("daemon")).split()[1]
        process.send_signal(end)
        # The pipe ends when the last process that inherited it has ended.
        process.communicate(timeout=60)
    assert process.returncode == status and not Path("/proc", daemon).exists()


@pytest.mark.parametrize("command", [[], ["--", *COUNTER, "count"]], ids=["own load", "command"])
def test_sigterm_undoes_faults_and_rules(data: str, tmp_path: Path, command: list[str]) -> None:
    timeline = [
        {"at": "0s", "fault": "errors", "rule": {"operation": "Scan"}, "duration": "100s"},
        {"at": "1s", "fault": "kill", "target": "n1"},
    ]
    file = written(tmp_path, load={"duration": "120s", "rate": 10}, timeline=timeline, expect={"errors_max": 0})
    words = [BINARY, "drill", file, "--data", data, "--json", "-", *command]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        assert process.stderr and any("kill n1" in said for said in process.stderr)
        process.terminate()
        report, said = process.communicate(timeout=120)
    assert (process.returncode, json.loads(report)["verdict"]) == (143, "invalid")
    assert "undone: start n1" in said and "Scan" not in gantry("cluster", "errors", "list", "--data", data)


def test_a_cancelled_drill_finishes_its_change_of_members(data: str, tmp_path: Path) -> None:
    timeline = [{"at": "0s", "fault": "replace", "target": "n3"}]
    file = written(tmp_path, load={"duration": "120s", "rate": 10}, timeline=timeline, expect={"errors_max": 0})
    with subprocess.Popen([BINARY, "drill", file, "--data", data], stderr=subprocess.PIPE, text=True) as process:
        until(lambda: Path(data, "n4").exists())
        process.terminate()
        _, said = process.communicate(timeout=120)
    assert process.returncode == 143 and "n4 is in the place of n3" in said, said
    assert not Path(data, "n3").exists()


@pytest.mark.long
def test_a_node_that_a_drill_fails_to_add_does_not_stay(data: str, tmp_path: Path) -> None:
    timeline = [{"at": "0s", "fault": "kill", "target": "nodes"}, {"at": "1s", "fault": "add", "target": "n7"}]
    file = written(tmp_path, load={"duration": "120s", "rate": 1}, timeline=timeline, expect={"errors_max": 0})
    status, _, said = drill(file, "--data", data)
    assert status == 1 and "'add n7' failed" in said and "n7 never joined" in said, said
    assert "n7" not in gantry("cluster", "status", "--data", data)


@pytest.mark.parametrize(("name", "meanwhile"), [("leader-kill", ["replace"]), ("leader-pause", ["kill", "start"])])
def test_a_fault_ends_well_whatever_became_of_its_node(data: str, name: str, meanwhile: list[str]) -> None:
    words = [BINARY, "drill", name, "--data", data, "--hold"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        node = json.loads(process.stdout.readline())["fault"].split()[1]
        gantry("cluster", meanwhile[0], node, "--data", data)
    for command in meanwhile[1:]:
        gantry("cluster", command, node, "--data", data)
    assert process.returncode == 0


def test_a_held_fault_ends_with_standard_input(data: str) -> None:
    def down() -> list[str]:
        status = subprocess.run([BINARY, "cluster", "status", "--json", "--data", data], capture_output=True)
        return [process["name"] for process in json.loads(status.stdout)["processes"] if process["state"] == "down"]

    words = [BINARY, "drill", "leader-kill", "--data", data, "--hold"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        assert json.loads(process.stdout.readline())["fault"].split() == ["kill", *down()]
    assert process.returncode == 0 and down() == []


@pytest.mark.parametrize("name", ["restore", "all-disks-lost"])
def test_a_loss_of_data_cannot_be_held(name: str, data: str) -> None:
    words = [BINARY, "drill", name, "--data", data, "--hold"]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 1 and "cannot be held" in done.stderr, done.stderr


@pytest.mark.parametrize(
    "line",
    [
        "leader-kill --",
        "leader-kill --before true",
        "leader-kill --selftest -- true",
        "leader-kill --hold",
        "leader-kill --time-factor nan",
        "leader-kill --busy-retries 1 --keep",
        "leader-kill --json r --html ./r",
        "leader-kill leader-stop --json r-leader-stop --html r",
        "own.yaml --json ./own.yaml",
        "--random 1 --minutes nan",
        "--random 1 --shrink-minutes nan",
        "leader-kill --junit r --markdown ./r",
        "--random 1 --json random-1.yaml",
    ],
)
def test_wrong_usage_is_refused_before_anything_is_written(line: str, tmp_path: Path) -> None:
    status, _, said = drill(*line.split(), cwd=tmp_path)
    assert status == 2 and not list(tmp_path.iterdir()), said


@pytest.mark.parametrize(
    "line",
    [
        "--json topology.yaml",
        "--junit topology.yaml",
        "--html ./workload.yaml",
        "--json program --earlier-release program",
        "--json program -- ./program",
        "--html program --before ./program -- true",
    ],
)
def test_a_report_never_replaces_an_input(line: str, tmp_path: Path) -> None:
    inputs = [tmp_path / name for name in ("topology.yaml", "workload.yaml", "program")]
    for path in inputs:
        path.write_text("# Mine.")
    load, step = {"workload": "workload.yaml", "duration": "2s"}, {"at": "0s", "fault": "kill"}
    file = written(
        tmp_path, topology="topology.yaml", upgrade=True, load=load, timeline=[step], expect={"errors_max": 0}
    )
    status, _, said = drill(file, *line.split(), cwd=tmp_path)
    assert status == 2 and "both name" in said, said
    assert all(path.read_text() == "# Mine." for path in inputs)


def test_a_mistyped_target_is_refused_before_anything_starts(tmp_path: Path) -> None:
    timeline = [{"at": "0s", "fault": "kill", "target": "leadr"}]
    file = written(tmp_path, load={"duration": "2s"}, timeline=timeline, expect={"errors_max": 0})
    status, report, said = drill(file)
    assert (status, report) == (1, {}), said
    assert len(said.splitlines()) == 1 and f"{file}:1: 'target' names 'leadr'" in said, said


def test_a_drill_that_cannot_be_read_leaves_no_earlier_verdict(data: str, tmp_path: Path) -> None:
    verdict, page, notes = (tmp_path / name for name in ("verdict.json", "verdict.html", "notes.txt"))
    outputs = ["--json", str(verdict), "--html", str(page)]
    cleaning: str = shlex.join(["rm", "-f", str(verdict), str(page)])
    gantry("drill", *outputs, "--observe", "--data", data, "--before", cleaning, "--", *COUNTER, "add")
    assert json.loads(verdict.read_text())["verdict"] and page.read_text()
    broken = written(tmp_path, no_such_key=1)
    assert drill(*outputs, broken)[0] != 0
    assert verdict.read_text() == page.read_text() == ""
    notes.write_text("Not a report.")
    assert drill("--json", str(notes), broken)[0] != 0 and notes.read_text() == "Not a report."


@pytest.mark.long
def test_a_drill_says_how_far_a_slow_gateway_has_come(tmp_path: Path) -> None:
    load, step = {"messages": 10_000, "rate": 5, "duration": "2s"}, {"at": "0s", "fault": "kill", "target": "c2"}
    file = written(tmp_path, load=load, timeline=[step | {"duration": "1s"}], expect={"messages_applied_once": True})
    with running_cluster(tmp_path, "department-ha") as cluster:
        gateway = cluster.description["regions"][0]["gateway"]["pid"]
        words = [BINARY, "drill", file, "--data", cluster.data, "--write-to", "ris-patient-tracking"]
        with subprocess.Popen(words, stderr=subprocess.PIPE, text=True) as run:
            assert run.stderr
            assert any("kill c2" in line for line in run.stderr)
            os.kill(gateway, signal.SIGSTOP)
            has_said = any("the gateway is behind" in line for line in run.stderr)
            os.kill(gateway, signal.SIGCONT)
            run.terminate()
        assert has_said

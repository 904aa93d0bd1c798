"""`gantry explore` on services and stream handlers."""

import shlex
import socket
import sys
from pathlib import Path

import explored_handlers
import explored_service
import pytest
import test_billing_audit
from clusters import BINARY, attempt
from ports import free_port
from test_explore import kinds, line, run

HANDLERS = [sys.executable, "-B", explored_handlers.__file__]
TRIGGER = [str(BINARY), "trigger", "--table", "feed"]
postgres = test_billing_audit.data


def results(report):
    return {case["case"]: case["result"] for case in report["cases"]}


@pytest.fixture
def serve(tmp_path):
    def explore(paths, *options):
        port = str(free_port())
        requests = [f"--request=POST {path}" for path in paths]
        command = [sys.executable, "-BS", explored_service.__file__, port, tmp_path / "starts"]
        return run("--service", port, *requests, "--depth", "1", "--lease", "0s", *options, "--", *command)

    return explore


def handle(name, *options):
    return run("--before", line("create_feed"), "--depth", "1", "--lease", "0s", *options, "--", *TRIGGER, "--", *HANDLERS, name)


@pytest.mark.long
@pytest.mark.parametrize(("route", "found"), [("replace", ["lost-update"]), ("update", [])])
def test_different_requests_meet_in_a_service_that_starts_once(serve, tmp_path, route, found):
    paths = ["/cart", "/" + route + "/{{1.id}}/pen", "/" + route + "/{{1.id}}/ink"]
    report = serve(paths, "--failures", "interleaved")
    assert sorted(set(kinds(report))) == found
    mixed = [result for case, result in results(report).items() if case.count("request") == 2]
    assert mixed == ["found" if found else "held"] * 2
    assert (tmp_path / "starts").read_text() == "start\n"


@pytest.mark.long
def test_a_killed_service_starts_again_and_gets_the_request_again(serve):
    (finding,) = serve(["/transfer"], "--replay", "request.1,killed@UpdateItem.1", "--before", line("order"))["findings"]
    assert finding["kind"] == "half-done" and "run 2 got status 200" in finding["output"]
    assert "--request 'POST /transfer'" in finding["replay"]


@pytest.mark.long
def test_a_restart_that_is_not_ready_yet_is_not_blamed(serve, monkeypatch):
    monkeypatch.setenv("READY_LATE", "1")
    assert serve(["/cart"], "--replay", "request.1,killed@PutItem.1")["verdict"] == "held"


@pytest.mark.long
def test_a_response_that_misses_an_earlier_request_is_wrong(serve):
    report = serve(["/cart", "/show/{{1.id}}"], "--failures", "stale-read", "--before", line("create"))
    assert kinds(report) + kinds(report, "doubts") == ["wrong-answer"]


@pytest.mark.long
def test_a_service_with_a_cache_starts_anew_for_each_case(serve):
    report = serve(["/add"], "--failures", "lost-answer")
    assert kinds(report) == ["applied-twice"]
    assert any("remembers earlier requests" in note for note in report["notes"])


@pytest.mark.long
def test_a_service_may_listen_before_it_has_its_table(serve, monkeypatch):
    monkeypatch.setenv("CREATES_LATE", "1")
    assert serve(["/cart"], "--failures", "throttled")["verdict"] == "held"


@pytest.mark.long
def test_a_check_must_pass_even_if_the_last_request_uses_no_item(serve):
    assert serve(["/cart", "/new_id"], "--afterwards", "false")["invalid"] == "'afterwards' fails without any failure"


@pytest.mark.long
def test_a_report_holds_no_response_and_no_header_of_a_file(serve, tmp_path):
    (tmp_path / "headers").write_text("Authorization: open-sesame\n")
    options = ["--replay", "request.1,lost-answer@UpdateItem.1", "--header", f"@{tmp_path}/headers"]
    (finding,) = serve(["/transfer"], *options)["findings"]
    assert "open-sesame" not in str(finding) and "null" not in finding["output"]
    assert "null" in serve(["/transfer"], *options, "--show-values")["findings"][0]["output"]


@pytest.mark.long
def test_a_request_with_a_wrong_path_does_not_hold(serve):
    assert serve(["/cart", "/crat"])["invalid"] == "request 2 got status 404 without any failure"


@pytest.mark.long
def test_a_service_that_runs_already_gets_no_request():
    with socket.create_server(("127.0.0.1", 0)) as other:
        done = attempt("explore", "--service", other.getsockname()[1], "--request", "POST /", "--", "true")
        assert done.returncode == 1 and "is in use" in done.stderr
        other.setblocking(False)
        with pytest.raises(BlockingIOError):
            other.accept()


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "case", "kind"),
    [
        ("count", "interrupted@Deliver.1", "applied-twice"),
        ("insert", "redelivered@Deliver.1", "never-ended"),
        ("mark_first", "killed@PutItem.1", "skipped-records"),
    ],
)
def test_the_mistake_of_a_handler_is_found(name, case, kind):
    assert kinds(handle(name, "--replay", case)) == [kind]


@pytest.mark.long
def test_an_idempotent_handler_holds(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    report = handle("count_once", "--late", "50ms")
    assert set(results(report).values()) == {"held"}
    assert {"redelivered@Deliver.1", "killed@TransactWriteItems.2", "throttled@TransactWriteItems.3"} <= set(results(report))
    assert not list(tmp_path.iterdir())


@pytest.mark.long
def test_a_handler_whose_work_nobody_sees_does_not_hold():
    assert "--afterwards" in handle("keys")["invalid"]


@pytest.mark.long
@pytest.mark.parametrize("has_script", [False, True])
def test_duplicates_in_postgres_are_found(postgres, tmp_path, monkeypatch, has_script):
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parent))
    monkeypatch.chdir(tmp_path)
    helper = shlex.join(HANDLERS)
    options = ["--before", f"rm -rf .gantry-triggers; {helper} create_audit", "--afterwards", f"{helper} has_each_once"]
    for name, result in [("audit", "found"), ("audit_once", "held")]:
        command = [*TRIGGER, "--runtime-api", "--", sys.executable, "-Bm", "awslambdaric", f"explored_handlers.{name}"]
        if has_script:
            command = ["sh", "-c", f"{shlex.join(command)} & until {helper} has_all; do sleep 0.2; done; kill $!; wait"]
        report = run(*options, "--failures", "redelivered,interrupted", "--depth", "1", "--", *command)
        assert results(report) == {"redelivered@Deliver.1": result, "interrupted@Deliver.1": result}

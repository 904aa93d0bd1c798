"""`pytest --gantry-explore`, and what the marker shares with it."""

import json
import re
import shlex
import shutil
import signal
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from clusters import BINARY, ROOT
from test_plugin import PYTEST, project  # noqa: F401

EXPLORE = [*PYTEST, "-Werror", "-rA", "--gantry-explore"]
TABLE = "import pytest, shop, threading, wallet\n@pytest.fixture(autouse=True)\ndef table(): shop.create(); wallet.assign('ann', 30); yield; wallet.table.delete()\n"


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """Packing a wheel takes longer than these tests, and test_plugin.py covers it."""
    target = tmp_path_factory.mktemp("installed")
    package = shutil.copytree(ROOT / "deploy/python/gantry_dynamodb", target / "gantry_dynamodb")
    (package / "bin").mkdir()
    (package / "bin/gantry").symlink_to(Path(BINARY).resolve())
    description = target / "gantry_dynamodb-0.dist-info"
    description.mkdir()
    (description / "METADATA").write_text("Name: gantry-dynamodb\nVersion: 0\n")
    (description / "entry_points.txt").write_text("[pytest11]\ngantry = gantry_dynamodb.plugin\n")
    return target


def findings(output):
    return sorted(re.findall(r"^(\S+:\d+): (\S+) at (\S+)$", output, re.MULTILINE))


def test_an_unchanged_suite_is_explored(project):
    options = ["--gantry-failures=lost-answer", "--gantry-jobs=1", "-k", "deposit or other", "--junitxml=all.xml"]
    output = project.run(*EXPLORE, *options, "unchanged.py", status=1)
    assert findings(output) == [("wallet.py:16", "applied-twice", "lost-answer@UpdateItem.1")], output
    assert "the same calls as an explored test (unchanged.py::test_deposit[7])" in output
    assert "give --gantry-accept a file" in output
    assert "failed or skipped (2 tests)" in output
    assert "no item through botocore (unchanged.py::test_other_without_calls)" in output
    assert "2 failed, 3 passed, 1 skipped" in output
    assert "applied-twice" in (project.folder / "all.xml").read_text()


@pytest.mark.long
def test_only_the_application_is_blamed_also_with_xdist(project):
    output = project.run(*EXPLORE, "-n2", "-k", "assign or total", "--gantry-reports=out", "unchanged.py", status=1)
    assert "PASSED unchanged.py::test_assign[explored]" in output, output
    assert [(source, case) for source, _, case in findings(output)] == [("wallet.py:47", "short-page@Scan.1")], output
    assert "afterwards" not in output
    assert sorted(json.loads(path.read_text())["verdict"] for path in project.folder.glob("out/*.json")) == ["held", "missed"]


@pytest.mark.long
def test_the_last_piece_of_work_is_killed_and_interleaved_and_can_be_replayed(project):
    output = project.run(*EXPLORE, "--gantry-failures=killed,interleaved", "unchanged.py::Restarts", status=1)
    expected = [("wallet.py:16", "half-done", "killed@UpdateItem.1"), ("wallet.py:26", "lost-update", "interleaved@PutItem.1")]
    assert findings(output) == expected, output
    assert "PASSED unchanged.py::Restarts::test_safely[explored]" in output
    replay = re.search(r"lost-update at \S+\n(.*)", output)[1]
    assert findings(project.run(*shlex.split(replay), status=1)) == expected[1:]


@pytest.mark.long
def test_a_later_write_does_not_hide_a_lost_update(project):
    project.write(f"{TABLE}def test():\n wallet.double('ann')\n wallet.assign('bob', 1)\n wallet.double_safely('bob')\n wallet.table.delete_item(Key={{'id': 'ann'}})")
    output = project.run(*EXPLORE, "--gantry-failures=interleaved,killed", "test_it.py", status=1)
    expected = [("wallet.py:26", "lost-update", "interleaved@PutItem.1")]
    assert findings(output) == expected and "from line 7 of the test" in output, output
    replay = re.search(r"lost-update at \S+\n(.*)", output)[1]
    assert findings(project.run(*shlex.split(replay), status=1)) == expected


@pytest.mark.long
def test_a_test_that_cannot_restart_holds_only_by_choice(project):
    project.write(f"{TABLE}def test():\n threading.Thread(target=threading.Event().wait, daemon=True).start()\n wallet.double('ann')")
    command = [*EXPLORE, "--gantry-failures=lost-answer,stale-read", "--gantry-jobs=1", "test_it.py"]
    assert "INVALID  No restarts or second copies: the test's set-up leaves threads" in project.run(*command, status=1)
    assert "No restarts or second copies" in project.run(*command, "--gantry-allow-gaps")


def test_the_threads_of_another_plugin_hide_no_lost_update(project):
    plugins = project.folder / "site-packages"
    plugins.mkdir()
    (plugins / "watcher.py").write_text(
        "import threading\ndef start(work): threading.Thread(target=work, daemon=True).start()\n"
        "def serve(): start(threading.Event().wait); threading.Event().wait()\nstart(serve)\n"
        "def pytest_configure(): start(serve)\ndef pytest_runtest_setup(): start(serve)"
    )
    project.environment["PYTHONPATH"] += f":{plugins}"
    project.write(f"{TABLE}def test():\n wallet.double('ann')")
    output = project.run(*EXPLORE, "-pwatcher", "--gantry-failures=interleaved", "test_it.py", status=1)
    assert findings(output) == [("wallet.py:26", "lost-update", "interleaved@PutItem.1")], output
    assert "Slow" not in output


@pytest.mark.long
def test_the_marker_interleaves_unless_a_fork_would_lack_a_thread(project):
    marker = "@pytest.mark.gantry_explore(failures='interleaved')\n"
    project.write(
        f"{TABLE}{marker}def test_plain():\n wallet.double('ann')\n{marker}def test_threaded():\n"
        " threading.Thread(target=threading.Event().wait, daemon=True).start()\n wallet.double('ann')"
    )
    output = project.run(*PYTEST, "test_it.py", status=1)
    assert findings(output) == [("wallet.py:26", "lost-update", "interleaved@PutItem.1")], output
    assert "leaves threads running" in output
    assert "2 failed" in output


@pytest.mark.long
def test_findings_of_one_line_are_summed_up_and_can_be_accepted(project):
    command = [*EXPLORE, "--gantry-failures=lost-answer", "--gantry-jobs=1", "unchanged.py::Restarts::test_transfer"]
    output = project.run(*command, status=1)
    assert re.findall(r"^wallet.py:.*", output, re.MULTILINE) == ["wallet.py:16: applied-twice at lost-answer@UpdateItem.1, and 1 more"]
    project.write("accept:\n" + "\n".join(re.findall(r"- \{kind.*", output)).replace("WHY", "known"), "accept.yaml")
    output = project.run(*command, "--gantry-accept=accept.yaml", status=1)
    assert "Accepted: known" in output
    # The assertion may have noticed more than the accepted damage.
    assert findings(output) == [("wallet.py:16", "check-failed", "lost-answer@UpdateItem.2")], output


@pytest.mark.long
def test_an_error_that_the_test_expects_excuses_no_crash(project):
    project.write(
        f"{TABLE}def test():\n with pytest.raises(wallet.ClientError): wallet.balance('')\n"
        " wallet.assign('bob', 1)\n assert wallet.balance('bob') > 0"
    )
    output = project.run(*EXPLORE, "--gantry-failures=stale-read", "--gantry-jobs=1", "test_it.py", status=1)
    assert findings(output) == [("wallet.py:12", "crashed", "stale-read@GetItem.2")], output
    assert "| TypeError" in output


@pytest.mark.long
def test_tables_that_an_import_creates_are_there_in_each_case(project):
    project.write("import shop\nshop.create()\ndef test(): shop.order('1')")
    output = project.run(*EXPLORE, "--gantry-failures=lost-answer", "--gantry-jobs=1", "test_it.py")
    assert "Explored 1 test in 1 case: 0 findings." in output
    assert "each run repeats them" in output


@pytest.mark.long
def test_gantry_takes_the_place_of_moto_for_dynamodb_alone(project):
    del project.environment["AWS_ENDPOINT_URL"]
    project.write(
        "import boto3, moto, pytest, shop, wallet\n@pytest.mark.parametrize('cents', [5, 7])\n@moto.mock_aws\n"
        "def test(cents):\n shop.create()\n boto3.client('sqs').create_queue(QueueName='q')\n wallet.deposit('ann', cents)"
    )
    output = project.run(*EXPLORE, "--gantry-failures=lost-answer", "--gantry-jobs=1", "test_it.py", status=1)
    assert findings(output) == [("wallet.py:16", "applied-twice", "lost-answer@UpdateItem.1")], output
    assert "1 failed, 2 passed" in output


@pytest.mark.long
def test_a_run_that_could_not_explore_fails(project):
    project.write("import shop\ndef test_first(): shop.create()\ndef test_second(): shop.order('1')")
    assert "must pass by itself" in project.run(*EXPLORE, "test_it.py", status=1)
    assert "Nothing is proven" in project.run(*EXPLORE, "test_it.py::test_first", status=1)


@pytest.mark.long
def test_a_long_loop_fails_at_every_call_if_all_are_required(project):
    project.write(f"{TABLE}def test():\n for cents in range(9): wallet.assign('bob', cents)")
    command = [*EXPLORE, "--gantry-failures=lost-answer", "--gantry-jobs=1", "test_it.py"]
    output = project.run(*command)
    assert "in 3 cases" in output and "--gantry-require-all tries them" in output, output
    assert "in 9 cases" in project.run(*command, "--gantry-require-all")


@pytest.mark.long
@pytest.mark.parametrize("allows_gaps", [False, True])
def test_a_spent_budget_fails_a_test_unless_gaps_are_allowed(project, allows_gaps):
    project.write(f"{TABLE}import time\ndef test():\n for cents in range(8): wallet.assign('bob', cents); time.sleep(0.25)")
    options = ["--gantry-budget=25s", "--gantry-jobs=1", *["--gantry-allow-gaps"] * allows_gaps]
    assert "Incomplete" in project.run(*EXPLORE, *options, "test_it.py", status=int(not allows_gaps))


@pytest.mark.long
def test_work_that_an_error_leaves_unfinished_is_judged_by_a_restart(project):
    options = ["--gantry-failures=throttled", "--gantry-jobs=1", "unchanged.py::Restarts::test_transfer"]
    output = project.run(*EXPLORE, *options, status=1)
    assert "at throttled@UpdateItem.2 the test ended with an error" in output
    assert findings(output) == [("wallet.py:16", "half-done", "throttled@UpdateItem.2")], output
    replay = re.search(r"16: half-done at \S+\n(.*)", output)[1]
    assert findings(project.run(*shlex.split(replay), status=1)) == findings(output)
    assert "not judged" in project.run(*EXPLORE, *options, "--gantry-replay=throttled@UpdateItem.2")


@pytest.mark.long
@pytest.mark.skipif(not list(Path("/usr/lib").glob("*/faketime")), reason="needs libfaketime")
@pytest.mark.parametrize("is_wrong", [False, True])
def test_time_passes_before_a_blocked_restart(project, is_wrong):
    project.write(f"{TABLE}import checkout\ndef test():\n checkout.locked({is_wrong})")
    output = project.run(*EXPLORE, "--gantry-replay=killed@PutItem.1", "test_it.py", status=int(is_wrong))
    assert f"in 1 case: {'1 finding' if is_wrong else '0 findings'}." in output, output


class Payments(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        self.send_response(200 if self.path == "/v1/charges" else 404)
        self.send_header("content-length", "0")
        self.end_headers()


@pytest.mark.long
def test_a_double_charge_is_found_although_an_import_reads_the_address(project, request):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Payments)
    threading.Thread(target=server.serve_forever).start()
    request.addfinalizer(server.server_close)
    request.addfinalizer(server.shutdown)
    project.write(f"{TABLE}import checkout\ndef test_plain():\n checkout.buy()\ndef test_key():\n checkout.buy_with_key()")
    mock = f"--gantry-mock=PAY_URL=http://127.0.0.1:{server.server_port}/v1"
    output = project.run(*EXPLORE, mock, "--gantry-failures=lost-answer", "test_it.py", status=1)
    assert findings(output) == [("checkout.py:16", "applied-twice", "lost-answer@PAY_URL:POST.1")], output
    assert "PASSED test_it.py::test_key[explored]" in output
    assert "no counted call" not in output
    assert "--gantry-at-least-once" in output


@pytest.mark.long
def test_a_lost_message_is_found_under_moto_and_a_second_one_is_allowed(project, request):
    from moto.server import ThreadedMotoServer

    server = ThreadedMotoServer("127.0.0.1", 0)
    server.start()
    request.addfinalizer(server.stop)
    project.write(
        "import checkout, moto, pytest, shop\n@pytest.fixture\ndef queue():\n with moto.mock_aws():\n  shop.create()\n"
        "  assert 'QueueUrls' not in shop.queue.list_queues()\n  yield shop.queue.create_queue(QueueName='q')['QueueUrl']\n"
        "def test(queue):\n checkout.announce(queue)\n"
        " assert len(shop.queue.receive_message(QueueUrl=queue, MaxNumberOfMessages=9).get('Messages', [])) == 1"
    )
    mock = "--gantry-mock=sqs=http://{}:{}".format(*server.get_host_and_port())
    output = project.run(*EXPLORE, mock, "--gantry-failures=throttled,lost-answer", "test_it.py", status=1)
    assert {(source, case) for source, _, case in findings(output)} == {("checkout.py:28", "throttled@sqs:SendMessage.1")}, output


@pytest.mark.long
def test_a_fixture_that_fails_in_a_case_fails_the_exploration(project):
    project.write(
        f"{TABLE}@pytest.fixture\ndef worn():\n with open('runs', 'a') as runs:\n  runs.write('x')\n"
        "  assert runs.tell() < 8\ndef test(worn):\n" + "".join(f" shop.order('{name}')\n" for name in "abc")
    )
    output = project.run(*EXPLORE, "--gantry-failures=lost-answer,throttled", "--gantry-jobs=1", "test_it.py", status=1)
    assert "A fixture failed, so a case was not tried" in output, output


@pytest.mark.long
def test_cases_take_turns_at_a_fixed_port(project):
    project.write(
        f"{TABLE}import socket\ndef test():\n with socket.create_server(('127.0.0.1', 0)) as free: address = free.getsockname()\n"
        " with socket.create_server(address): shop.order('1')"
    )
    assert "One case at a time" in project.run(*EXPLORE, "--gantry-failures=lost-answer", "test_it.py")


@pytest.mark.long
def test_a_line_for_the_shell_creates_the_tables(project):
    project.write("import shop\ndef test(): shop.order('1')")
    command = [*EXPLORE, "--gantry-failures=lost-answer", "--gantry-jobs=1", "test_it.py"]
    assert "or with --gantry-before" in project.run(*command, status=1)
    line = f"PRODUCTION=$AWS_ENDPOINT_URL {shlex.quote(PYTEST[0])} -c 'import shop; shop.create()'"
    assert "Explored 1 test in 1 case: 0 findings." in project.run(*command, f"--gantry-before={line}")


def test_the_line_for_the_shell_gets_the_mocks_and_no_inherited_address(project):
    project.write("def test(): pass")
    project.environment["PAY_URL"] = "inherited"
    mocks = ["--gantry-mock=PAY_URL=http://127.0.0.1:1", "--gantry-mock=sqs=http://127.0.0.1:2"]
    project.run(*EXPLORE, *mocks, "--gantry-before=echo $PAY_URL $AWS_ENDPOINT_URL_SQS >seen", "test_it.py", status=1)
    assert (project.folder / "seen").read_text() == "http://127.0.0.1:1 http://127.0.0.1:2\n"


@pytest.mark.long
def test_an_assertion_counts_after_the_applications_own_retry(project):
    project.write(
        "import wallet\ndef both():\n found = []\n while True:\n  try:\n"
        "   for name in 'ann', 'bob': found.append(wallet.balance(name))\n   return found\n"
        "  except wallet.ClientError: pass",
        "listing.py",
    )
    project.write(f"{TABLE}import listing\ndef test():\n assert listing.both() == [30, None]")
    output = project.run(*EXPLORE, "--gantry-failures=throttled", "--gantry-jobs=1", "test_it.py", status=1)
    assert [(kind, case) for _, kind, case in findings(output)] == [("check-failed", "throttled@GetItem.2")], output


def test_a_teardown_that_blocks_ends_when_nobody_waits_for_it(installed):
    script = (
        "import socket, threading; from gantry_dynamodb.exploring.forks import end_when_abandoned\n"
        "ours, theirs = socket.socketpair(); end_when_abandoned(ours, grace_seconds=0)\n"
        "theirs.shutdown(socket.SHUT_WR); threading.Event().wait()"
    )
    done = subprocess.run([PYTEST[0], "-c", script], cwd=installed, start_new_session=True, timeout=120)
    assert done.returncode == -signal.SIGKILL

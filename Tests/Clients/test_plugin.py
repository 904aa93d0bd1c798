"""The Python package: its wheel is built and installed, and users' suites run with it."""

import os
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from clusters import BINARY, ROOT, gantry
from waiting import eventually

PYTEST: list[str] = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--basetemp=base"]
SECONDS_MAX: int = 600


class Project:
    """A user's folder and environment. A socket that never answers stands in for Amazon."""

    def __init__(self, folder: Path, installed: Path, production: socket.socket) -> None:
        self.folder: Path = folder
        self.temporary: Path = folder / "tmp"
        self.temporary.mkdir()
        url: str = "http://{}:{}".format(*production.getsockname())
        self.environment: dict[str, str] = {
            **dict.fromkeys(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"], "REAL"),
            **dict.fromkeys(["PRODUCTION", "AWS_ENDPOINT_URL"], url),
            "AWS_DEFAULT_REGION": "us-east-1",
            "AWS_EC2_METADATA_DISABLED": "true",
            "HOME": str(folder),
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(installed),
            "TMPDIR": str(self.temporary),
        }

    def write(self, text: str, name: str = "test_it.py") -> None:
        (self.folder / name).write_text(text)

    def run(self, *command: str, status: int = 0) -> str:
        done: subprocess.CompletedProcess[str] = subprocess.run(
            command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=SECONDS_MAX
        )
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout

    def remains(self) -> list[str]:
        """The files and processes of its clusters."""
        found: list[str] = os.listdir(self.temporary)
        for path in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):
                if str(self.temporary) in (line := (path / "cmdline").read_text(errors="replace")):
                    found.append(line)
        return found


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    target: Path = tmp_path_factory.mktemp("installed")
    options: list[str] = ["-q", "--no-index", "--no-deps", "--no-build-isolation", f"--target={target}"]
    subprocess.run(
        [sys.executable, "-m", "pip", "install", *options, ROOT / "deploy/python"],
        env=os.environ | {"GANTRY_WHEEL_BINARY": BINARY, "PYTHONDONTWRITEBYTECODE": "1"},
        check=True,
    )
    yield target
    shutil.rmtree(target)


@pytest.fixture
def project(installed: Path) -> Iterator[Project]:
    with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.2", 0)) as production:
        shutil.copytree(Path(__file__).parent / "plugin_suite", folder, dirs_exist_ok=True)
        project: Project = Project(Path(folder), installed, production)
        yield project
        assert select.select([production], [], [], 0)[0] == [], "a call went to production"
        assert os.listdir(project.temporary) == []
        # The watcher of a cluster ends a moment after it.
        eventually(project.remains, [])


def test_the_command_is_the_binary(project: Project, installed: Path) -> None:
    assert project.run(str(installed / "bin/gantry"), "--version") == gantry("--version")
    assert project.run(str(installed / "bin/gantry"), "--no-such-option", status=2) == ""


def test_a_suite_and_the_examples_of_the_manual_pass(project: Project) -> None:
    for page, name in [("README.md", "test_readme.py"), ("docs/testing/pytest.md", "test_manual.py")]:
        examples: list[str] = re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)
        assert examples
        project.write("\n".join(examples), name)
    assert "passed, 1 xfailed" in project.run(*PYTEST, "-Werror", "test_readme.py", "test_manual.py", "checks.py")


@pytest.mark.long
def test_the_marker_explores_single_tests(project):
    output = project.run(*PYTEST, "-Werror", "-rA", "explored.py", status=1)
    assert "2 failed, 1 passed" in output, output
    assert "PASSED explored.py::test_visit[SET hits = :n]" in output
    assert "--gantry-replay=lost-answer@UpdateItem.1" in output
    assert "AssertionError: the page is missing" in output
    assert "takes only these keyword arguments" in output


def test_each_worker_has_a_cluster_of_the_chosen_topology(project: Project) -> None:
    project.write(
        "regions: [{name: eu-west-1, shards: 1, replication: 1, nodes: [{name: n}], coordinators: [{name: c}]}]",
        "my.yaml",
    )
    project.write("[pytest]\ngantry_topology = my.yaml", "pytest.ini")
    project.write("def test(gantry): open(f'{gantry.data.parent.name}.{gantry.region}', 'w').close()")
    project.run(*PYTEST, "-n2", "--dist=each")
    assert len(list(project.folder.glob("*.eu-west-1"))) == 2


def test_a_global_table_goes_with_its_test(project: Project) -> None:
    project.write(
        "import shop, checks\nkeys = []\ndef test(gantry):\n keys.append(gantry.access_key)\n shop.create()\n"
        " shop.client.update_table(TableName='orders', ReplicaUpdates=[{'Create': {'RegionName': 'eu-west-1'}}])\n"
        "def test_later(gantry): assert checks.tables_of(keys[0], gantry.endpoint) == []"
    )
    project.run(*PYTEST, "--gantry-topology=global-small", "test_it.py")


def test_authentication_is_refused_with_advice(project: Project) -> None:
    project.write(
        "authentication: required\n"
        "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n}], coordinators: [{name: c}]}]",
        "my.yaml",
    )
    project.write("title: Signed\ntopology: my.yaml\ntimeline: [{at: 1s, fault: kill, duration: 1s}]", "d.yaml")
    project.write("def test(gantry): pass")
    assert "take authentication" in project.run(*PYTEST, "--gantry-topology=my.yaml", status=1)
    project.run(BINARY, "drill", "d.yaml", "--", *PYTEST, "--junitxml=result.xml", status=99)
    assert "cannot use a cluster that requires" in (project.folder / "result.xml").read_text()


def test_a_failed_test_shows_that_the_machine_was_busy(project: Project) -> None:
    project.write(
        "#!/bin/sh\ntrap '' TERM; echo '{\"fault\": \"kill n1\"}'; cat; echo 'the machine was busy' >&2", "holder"
    )
    (project.folder / "holder").chmod(0o755)
    project.write(
        "from types import SimpleNamespace\nfrom gantry_dynamodb.faults import Fault\ndef test():\n"
        " with Fault(SimpleNamespace(binary='./holder', data='.'), 'leader-kill', list): assert False"
    )
    assert "gantry: kill n1: the machine was busy" in project.run(*PYTEST, "test_it.py", status=1)


def test_a_rule_that_never_fires_fails_its_test(project: Project) -> None:
    project.write(
        "import shop\ndef test_typo(gantry):\n shop.create()\n with gantry.errors(table='Orders'): shop.order('1')\n"
        "def test_idle(gantry): gantry.errors(operation='Query')\n"
        "def test_state(gantry): gantry.errors('ARCHIVED', table='absent')\n"
        "def test_later_table(gantry):\n gantry.errors(table='orders', calls=1)\n shop.create()\n"
        "def test_optional(gantry): gantry.errors(required=False)"
    )
    output: str = project.run(*PYTEST, "-Werror", "test_it.py", status=1)
    assert "changed no call: us-east-1 has no table 'Orders'; did you mean 'orders'?" in output, output
    assert re.findall(r"FAILED \S+::(\w+)", output) == ["test_typo", "test_idle", "test_state"]
    assert "3 failed, 2 passed" in output


def test_a_wrong_topology_is_explained(project: Project) -> None:
    project.write("def test(gantry): pass")
    output: str = project.run(*PYTEST, "--gantry-topology=absent.yaml", status=1)
    assert re.search("the cluster did not start: .*absent.yaml", output)


@pytest.mark.parametrize("always, key", [("false", "REAL"), ("true", "gantry")])
def test_a_suite_without_the_fixtures_is_guarded_only_on_request(project: Project, always: str, key: str) -> None:
    project.write("import os\nprint('import', os.environ['AWS_ACCESS_KEY_ID'])", "conftest.py")
    project.write("import os\ndef test(): print('test', os.environ['AWS_ACCESS_KEY_ID'])")
    assert f"import {key}\ntest {key}\n" in project.run(*PYTEST, "-s", "-o", f"gantry_always_guard={always}")


@pytest.mark.long
def test_a_drill_sees_the_calls_of_a_suite(project: Project) -> None:
    project.write("import shop\ndef test(gantry):\n shop.create()\n shop.order('1')")
    assert "PutItem" in project.run(BINARY, "drill", "--observe", "--", *PYTEST)


def test_restored_and_imported_tables_are_deleted_in_a_drill(project: Project) -> None:
    project.write(
        """
import pathlib, time, boto3

def test_create(gantry):
    client = boto3.client("dynamodb")
    settings = {
        "BillingMode": "PAY_PER_REQUEST",
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
    }
    client.create_table(TableName="source", **settings)
    client.put_item(TableName="source", Item={"id": {"S": "1"}})
    arn = client.create_backup(TableName="source", BackupName="first")["BackupDetails"]["BackupArn"]
    while client.describe_backup(BackupArn=arn)["BackupDescription"]["BackupDetails"]["BackupStatus"] == "CREATING":
        time.sleep(0.1)
    client.restore_table_from_backup(TargetTableName="restored", BackupArn=arn)
    bucket = pathlib.Path(gantry.data, "buckets.d", gantry.region, "files")
    bucket.mkdir(parents=True)
    (bucket / "rows.csv").write_text("id\\n1\\n")
    table = {"TableName": "imported", **settings}
    client.import_table(S3BucketSource={"S3Bucket": "files"}, InputFormat="CSV", TableCreationParameters=table)
    for name in ("restored", "imported"):
        client.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 0.1, "MaxAttempts": 600})

def test_none_is_left(gantry):
    assert boto3.client("dynamodb").list_tables()["TableNames"] == []
"""
    )
    assert "ImportTable" in project.run(BINARY, "drill", "--observe", "--", *PYTEST)


@pytest.mark.long
def test_parallel_workers_in_a_drill_need_separate_access_keys(project: Project) -> None:
    project.write("import shop\ndef test(gantry):\n shop.create()\n shop.order('1')")
    command: list[str] = ["--", *PYTEST, "-n2", "--dist=each", "--junitxml=result.xml"]
    project.run(BINARY, "drill", "--observe", *command, status=99)
    assert "add --separate-access-keys" in (project.folder / "result.xml").read_text()
    assert "PutItem" in project.run(BINARY, "drill", "--observe", "--separate-access-keys", *command)


@pytest.mark.long
def test_a_fault_between_two_runs_lasts_until_the_next_call(project: Project) -> None:
    project.write(
        "title: Gap\ntopology: bare\ntimeline: [{at: 1s, fault: pause, target: nodes, duration: 1s}]", "d.yaml"
    )
    # The second order begins the fault, and is the last call of its run.
    project.write(
        "import os, time\nos.environ['PRODUCTION'] = os.environ['AWS_ENDPOINT_URL']\nimport shop\n"
        "if os.environ['GANTRY_DRILL_RUN'] == '1': shop.create()\n"
        "for number in '12': shop.order(number); time.sleep(2)",
        "orders.py",
    )
    assert "HELD" in project.run(BINARY, "drill", "d.yaml", "--", sys.executable, "orders.py")


def test_nothing_remains_of_a_pytest_that_is_killed_during_a_fault(project: Project) -> None:
    """Its whole process group dies. A fork in another group lives on until its input ends."""
    project.write(
        "import os\ndef test(gantry):\n gantry.fault('leader-pause')\n"
        " if fork := os.fork(): os.setpgid(fork, fork); os.killpg(0, 9)\n"
        " os.read(0, 1); os._exit(0)"
    )
    with subprocess.Popen(
        [*PYTEST, "-s"], stdin=subprocess.PIPE, cwd=project.folder, env=project.environment, start_new_session=True
    ) as process:
        assert process.wait(SECONDS_MAX) == -signal.SIGKILL
        eventually(project.remains, [], SECONDS_MAX)


def test_no_process_remains_of_a_killed_process_tree(project: Project) -> None:
    """Some runners find the processes of a job by their parents."""
    project.write(
        "import contextlib, glob, os\n"
        "def test(gantry):\n"
        " parents, tree = {}, [os.getpid()]\n"
        " for path in glob.glob('/proc/[0-9]*/stat'):\n"
        "  with contextlib.suppress(OSError), open(path, errors='replace') as file:\n"
        "   parents[int(path.split('/')[2])] = int(file.read().rsplit(')', 1)[1].split()[1])\n"
        " for pid in tree: tree += [child for child in parents if parents[child] == pid]\n"
        " for pid in tree[1:] + tree[:1]:\n"
        "  with contextlib.suppress(OSError): os.kill(pid, 9)"
    )
    project.run(*PYTEST, status=-signal.SIGKILL)
    folders: list[str] = os.listdir(project.temporary)
    eventually(project.remains, folders, SECONDS_MAX)
    for folder in folders:
        shutil.rmtree(project.temporary / folder)


STOCK_TEMPLATE: str = """
Resources:
  Stock:
    Type: AWS::DynamoDB::Table
    Properties:
      TableName: stock
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
      KeySchema: [{AttributeName: id, KeyType: HASH}]
"""
STOCK_APPLICATION: str = """
import boto3

def sell():
    table = boto3.resource("dynamodb").Table("stock")
    count = table.get_item(Key={"id": "pen"}, ConsistentRead=True)["Item"]["count"]
    table.put_item(Item={"id": "pen", "count": count - 1})
    return count
"""
STOCK_TESTS: str = """
from stock import sell

def test_first(FIXTURE):
    assert sell() == 5

def test_second(FIXTURE):
    assert sell() == 5
"""


@pytest.mark.parametrize(
    ("fixture", "options", "result"),
    [("gantry", [], "2 passed"), ("", ["--gantry-explore", "--gantry-failures=lost-answer"], "3 passed")],
)
def test_each_test_starts_with_the_tables_of_a_template(project: Project, fixture: str, options: list[str], result: str) -> None:
    project.write(STOCK_TEMPLATE, "template.yaml")
    project.write('{"id": "pen", "count": 5}', "pen.json")
    project.write("[pytest]\ngantry_tables = template.yaml\n", "pytest.ini")
    project.write(STOCK_APPLICATION, "stock.py")
    project.write(STOCK_TESTS.replace("FIXTURE", fixture))
    assert result in project.run(*PYTEST, "test_it.py", "--gantry-items=stock=pen.json", *options)
    project.run(*PYTEST, "test_it.py", "--gantry-items=stock=missing.json", *options, status=4)

"""Three nodes with the usual settings fill one small file system. `-s` shows the sizes."""

import itertools
import json
import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError
from clusters import BINARY
from privileges import can_run, need
from waiting import until

DISK_MIB = 768
TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 2, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]}
"""
BODY = {"B": os.urandom(200_000)}


class SmallDisk:
    """A cluster on a tmpfs. The file system lives in the mount namespace of a process that waits for its input to end."""

    def __init__(self, folder: Path, holder: int) -> None:
        self.folder = folder
        self.enter = ["nsenter", f"--target={holder}", "--user", "--mount", "--preserve-credentials"]
        self.seen = Path(f"/proc/{holder}/root{folder}/disk")

    def cluster(self, *arguments: object) -> str:
        command = [*self.enter, BINARY, "cluster", *map(str, arguments), "--data", self.folder / "disk/data"]
        done = subprocess.run(command, capture_output=True, text=True, timeout=180)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def up(self):
        started = self.cluster("up", "--topology", self.folder / "topology.yaml", "--port", 0, "--detach", "--json")
        endpoint = json.loads(started)["regions"][0]["endpoint"]
        session = boto3.Session("local", "local", region_name="us-east-1")
        return session.client("dynamodb", endpoint_url=endpoint, config=Config(retries={"total_max_attempts": 1}))

    def free_mib(self) -> int:
        return shutil.disk_usage(self.seen).free >> 20


@pytest.fixture
def disk(tmp_path):
    (tmp_path / "disk").mkdir()
    (tmp_path / "topology.yaml").write_text(TOPOLOGY)
    script = f'mount -t tmpfs -o size={DISK_MIB}m none "$0" && "$@"'
    mounted = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, str(tmp_path / "disk")]
    need("to mount a file system", can_run(*mounted))
    with subprocess.Popen([*mounted, "sh", "-c", "echo; cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        holder.stdout.readline()
        made = SmallDisk(tmp_path, holder.pid)
        try:
            yield made
        finally:
            if (made.seen / "data/state.json").exists():
                made.cluster("down", "--wipe")


def error_of(call, table, number, **more):
    """The code and text of the error, or None."""
    key = {"id": {"S": str(number)}}
    try:
        call(TableName=table, **({"Item": key | more} if more else {"Key": key}))
    except ClientError as error:
        return error.response["Error"]["Code"], error.response["Error"]["Message"]


def is_full(error) -> bool:
    return error is not None and error[0] == "ThrottlingException" and error[1].startswith("The disk is full on n")


def fill(client, numbers):
    """Writes until the disk is named as full ten times in a row."""

    def write(_):
        refusals = 0
        while refusals < 10:
            error = until(put, accepts=lambda found: found is None or is_full(found))
            refusals = refusals + 1 if error else 0

    def put():
        return error_of(client.put_item, "large", next(numbers), body=BODY)

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(write, range(8)))


@pytest.mark.long
def test_a_full_cluster_starts_deletes_and_gets_its_space_back(disk):
    client = disk.up()
    for name in ("kept", "large"):
        client.create_table(
            TableName=name,
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        )
        until(lambda name=name: client.describe_table(TableName=name)["Table"]["TableStatus"] == "ACTIVE")
    assert error_of(client.put_item, "kept", 0, body=BODY) is None
    numbers = itertools.count()
    fill(client, numbers)
    print(f"full: {disk.free_mib()} of {DISK_MIB} MiB are free")
    assert DISK_MIB / 8 < disk.free_mib() < DISK_MIB / 2

    disk.cluster("down")
    client = disk.up()
    fill(client, numbers)
    print(f"full after a restart: {disk.free_mib()} MiB are free")
    for number in range(200):
        until(lambda number=number: error_of(client.delete_item, "large", number) is None)
    until(lambda: error_of(client.put_item, "kept", 1, body=BODY) is None)

    fill(client, numbers)
    client.delete_table(TableName="large")
    until(lambda: disk.free_mib() > DISK_MIB / 2)
    until(lambda: error_of(client.put_item, "kept", 2, body=BODY) is None)
    print(f"after DeleteTable: {disk.free_mib()} MiB are free")
    disk.cluster("compact")
    assert [item["body"] for item in client.scan(TableName="kept", ConsistentRead=True)["Items"]] == [BODY] * 3

"""What the tests of backups share."""

import json
import subprocess
import time
from typing import Any

import clusters
from emulation import Cluster, Json
from waiting import until


def attempt(cluster: Cluster, *arguments: str) -> subprocess.CompletedProcess[str]:
    return clusters.attempt(*arguments, "--data", cluster.data)


def report(cluster: Cluster, *arguments: str) -> Json:
    done: subprocess.CompletedProcess[str] = attempt(cluster, *arguments, "--json")
    assert done.returncode == 0, done.stdout + done.stderr
    return dict(json.loads(done.stdout))


def put(client: Any, table: str, *keys: str, **attributes: Json) -> None:
    for key in keys:
        client.put_item(TableName=table, Item={"k": {"S": key}, "g": {"S": "all"}, **attributes})


def items(client: Any, table: str) -> list[Json]:
    pages: Any = client.get_paginator("scan").paginate(TableName=table, ConsistentRead=True)
    return sorted((item for page in pages for item in page["Items"]), key=lambda item: item["k"]["S"])


def keys(client: Any, table: str) -> list[str]:
    return [item["k"]["S"] for item in items(client, table)]


def active(client: Any, table: str) -> Json:
    until(lambda: client.describe_table(TableName=table)["Table"]["TableStatus"] == "ACTIVE")
    return dict(client.describe_table(TableName=table)["Table"])


def backup(client: Any, table: str, name: str = "nightly") -> str:
    arn: str = client.create_backup(TableName=table, BackupName=name)["BackupDetails"]["BackupArn"]
    until(lambda: described(client, arn)["BackupDetails"]["BackupStatus"] == "AVAILABLE")
    return arn


def described(client: Any, arn: str) -> Json:
    return dict(client.describe_backup(BackupArn=arn)["BackupDescription"])


def recovery(client: Any, table: str) -> Json:
    answer: Json = client.describe_continuous_backups(TableName=table)
    return dict(answer["ContinuousBackupsDescription"]["PointInTimeRecoveryDescription"])


def protect(client: Any, table: str) -> None:
    client.update_continuous_backups(
        TableName=table, PointInTimeRecoverySpecification={"PointInTimeRecoveryEnabled": True}
    )
    until(lambda: "EarliestRestorableDateTime" in recovery(client, table))


def store(client: Any, table: str) -> None:
    """Returns when the archive has every write so far, also for clients that cut a time down to its second."""
    now: int = int(time.time()) + 1
    until(lambda: protect(client, table) or recovery(client, table)["LatestRestorableDateTime"].timestamp() > now)

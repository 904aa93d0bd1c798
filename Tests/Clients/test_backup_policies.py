"""Who may make and restore backups, and what the audit trail keeps of it."""

from collections.abc import Iterator
from typing import Any

import pytest
from backed_up import attempt, backup
from emulation import Cluster, started
from test_policies import CHARTS, DENIED, TABLES, TOPOLOGY, Clinic, error, rule

ITEMS: list[str] = [f"dynamodb:{name}" for name in ("Query", "Scan", "*Item")]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    yield from started(tmp_path_factory, TOPOLOGY + "audit: required\n")


def test_a_restore_needs_the_backup_and_every_item_of_the_new_table(cluster: Cluster) -> None:
    clinic: Clinic = Clinic(cluster)
    arn: str = backup(clinic.ann, "charts")
    restore: tuple[str, dict[str, Any]] = ("restore_table_from_backup", {"BackupArn": arn, "TargetTableName": "copy"})
    source, target = (rule("dynamodb:RestoreTableFromBackup", TABLES + name) for name in ("charts/backup/*", "copy"))
    use: dict[str, Any] = rule(ITEMS, TABLES + "copy")
    for rules in (source, target), (source, use), (target, use):
        assert error(clinic.limited(*rules), restore) == DENIED
    assert error(clinic.limited(source, target, use), restore) is None

    reader: Any = clinic.limited(rule(ITEMS))
    latest: dict[str, Any] = {"SourceTableName": "charts", "TargetTableName": "other", "UseLatestRestorableTime": True}
    for call in [
        ("create_backup", CHARTS | {"BackupName": "mine"}),
        ("list_backups", {}),
        ("describe_backup", {"BackupArn": arn}),
        ("delete_backup", {"BackupArn": arn}),
        ("restore_table_to_point_in_time", latest),
    ]:
        assert error(reader, call) == DENIED, call
    assert arn.split("charts/")[1] in attempt(cluster, "audit", "list", "--json").stdout

"""Backups, exports and recoveries of a table whose shards split."""

import contextlib
import shutil

from backed_up import active, backup, keys, protect, put, recovery, report
from emulation import Cluster, create, item, started
from transfers import TOPOLOGY, bucket, exported, lines_of, next_second


def test_the_archive_reaches_across_splits(tmp_path_factory):
    with contextlib.contextmanager(started)(tmp_path_factory, TOPOLOGY.replace("shards: 3", "shards: 1")) as cluster:
        client = cluster.client()
        arn = active(client, create(client, "notes"))["TableArn"]
        put(client, "notes", *"abcdef")
        protect(client, "notes")
        earliest = recovery(client, "notes")["EarliestRestorableDateTime"]
        before = next_second()
        put(client, "notes", *"ghij")
        cluster.command("split", "--to", "3")
        put(client, "notes", *"klmn")
        client.delete_item(TableName="notes", Key=item("a"))
        after, now = next_second(), list("bcdefghijklmn")

        client.restore_table_from_backup(BackupArn=backup(client, "notes"), TargetTableName="saved")
        client.restore_table_to_point_in_time(SourceTableName="notes", TargetTableName="early", RestoreDateTime=before)
        for table, expected in ("saved", now), ("early", list("abcdef")):
            active(client, table)
            assert keys(client, table) == expected

        full, changes = bucket(cluster), bucket(cluster)
        exported(client, TableArn=arn, S3Bucket=full.name, ExportTime=after)
        assert sorted(line["Item"]["k"]["S"] for line in lines_of(full, "**/*.json.gz")) == now
        period = {"IncrementalExportSpecification": {"ExportFromTime": before, "ExportToTime": after}}
        exported(client, TableArn=arn, S3Bucket=changes.name, ExportType="INCREMENTAL_EXPORT", **period)
        assert sorted(line["Keys"]["k"]["S"] for line in lines_of(changes, "**/*.json.gz")) == list("aghijklmn")
        assert recovery(client, "notes")["EarliestRestorableDateTime"] == earliest

        assert cluster.command("down")["archiveComplete"]
        shutil.rmtree(cluster.data / "n1/data")
        report(cluster, "cluster", "restore")
        assert keys(Cluster(cluster.data).client(), "notes") == now

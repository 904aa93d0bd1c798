"""Who may export, import and put in bulk, and who sees those operations."""

import emulation
from signed_cluster import SignedCluster, allowing, outcome
from transfers import TOPOLOGY, bucket, export_end, exported, import_request, imported, items_of, record, recoverable

ACCOUNT = "arn:aws:dynamodb:us-east-1:000000000000"


def test_each_operation_needs_its_actions(tmp_path):
    with SignedCluster(tmp_path) as cluster:
        cluster.up()

        def answers(action, *resources):
            client = cluster.client(cluster.user(policy=allowing(action, Resource=list(resources)))[1])
            source = {"S3Bucket": "files", "InputFormat": "ION"}
            output = {"S3Bucket": "files", "OutputType": ["ERROR"]}
            bulk = {"TableName": "charts", "InputS3Configuration": source, "OutputS3Configuration": output}
            return [
                outcome(client.export_table_to_point_in_time, TableArn=f"{ACCOUNT}:table/charts", S3Bucket="files"),
                outcome(client.describe_export, ExportArn=f"{ACCOUNT}:table/charts/export/01700000000000-0badf00d"),
                outcome(client.import_table, **import_request("files")),
                outcome(client.start_bulk_put_items, **bulk),
                outcome(client.list_imports),
            ]

        denied, unavailable = "AccessDeniedException", "PointInTimeRecoveryUnavailableException"
        assert answers("dynamodb:GetItem", "*") == [denied] * 5
        assert answers("dynamodb:*", f"{ACCOUNT}:table/charts") == [unavailable] + [denied] * 4
        resources = (f"{ACCOUNT}:table/*", f"{ACCOUNT}:bulk-operation/*")
        assert answers("dynamodb:*", *resources) == [unavailable, "ExportNotFoundException", "ok", "ok", denied]


def test_separate_access_keys_have_their_own_operations(tmp_path_factory):
    for cluster in emulation.started(tmp_path_factory, TOPOLOGY + "accessKeys: separate"):
        own, other = cluster.client("own"), cluster.client("other")
        done = imported(own, bucket(cluster, {"a": record("a")}).name)
        assert items_of(own, done["TableArn"]) == [emulation.item("a")]
        _, arn = recoverable(own, [emulation.item("a")])
        export = exported(own, TableArn=arn, S3Bucket="files")
        assert (export["TableArn"], export_end(own, export["ExportArn"])["ItemCount"]) == (arn, 1)
        assert len(own.list_exports(TableArn=arn)["ExportSummaries"]) == 1
        assert other.list_imports()["ImportSummaryList"] == other.list_exports()["ExportSummaries"] == []
        assert outcome(other.describe_export, ExportArn=export["ExportArn"]) == "ExportNotFoundException"

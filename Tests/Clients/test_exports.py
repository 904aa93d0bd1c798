"""ExportTableToPointInTime, DescribeExport and ListExports, with buckets in the default folder."""

import base64
import datetime
import hashlib
import json
import time

import duckdb
import pytest
from clusters import gantry
from copying import Service
from emulation import code, item, outcome, started
from on_disk import files_with
from transfers import (
    EVERY_TYPE,
    TOPOLOGY,
    bucket,
    definition,
    export_end,
    exported,
    fresh,
    imported,
    items_of,
    lines_of,
    next_second,
    recoverable,
)

ITEMS = [item(f"k{n:02}", text=f"row {n}") | {"g": {"N": str(n % 3)}} for n in range(20)] + [item("z") | EVERY_TYPE]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, TOPOLOGY)


@pytest.fixture(scope="module")
def client(cluster):
    return cluster.client()


@pytest.fixture(scope="module")
def arn(client):
    return recoverable(client, ITEMS)[1]


def md5(path):
    return base64.b64encode(hashlib.md5(path.read_bytes()).digest()).decode()


def test_an_export_has_amazons_layout_and_duckdb_reads_it(cluster, client, arn):
    folder = bucket(cluster)
    export = exported(client, TableArn=arn, S3Bucket=folder.name, S3Prefix="a/b/")
    assert (export["ExportStatus"], export["ItemCount"]) == ("COMPLETED", len(ITEMS))
    own = folder / "a/b/AWSDynamoDB" / export["ExportArn"].split("/")[-1]
    assert folder / export["ExportManifest"] == own / "manifest-summary.json"
    manifests = [f"manifest-{name}.{end}" for name in ("files", "summary") for end in ("json", "md5")]
    assert sorted(path.name for path in own.iterdir()) == ["_started", "data", *manifests]
    for name in ("files", "summary"):
        assert (own / f"manifest-{name}.md5").read_text() == md5(own / f"manifest-{name}.json")
    summary = json.loads((own / "manifest-summary.json").read_text())
    assert (summary["exportArn"], summary["itemCount"]) == (export["ExportArn"], len(ITEMS))
    assert "S3SseAlgorithm" not in export and summary["s3SseAlgorithm"] is None, "a folder encrypts nothing"
    files = lines_of(folder, summary["manifestFilesS3Key"])
    assert sum(file["itemCount"] for file in files) == len(ITEMS)
    assert all(file["md5Checksum"] == md5(folder / file["dataFileS3Key"]) for file in files)
    query = "select Item.k.S, Item.text.S from read_json(?) order by 1"
    rows = duckdb.connect().execute(query, [f"{own}/data/*.json.gz"]).fetchall()
    assert rows == [(row["k"]["S"], row.get("text", {}).get("S")) for row in ITEMS]


@pytest.mark.parametrize("form", ["DYNAMODB_JSON", "ION"])
def test_an_export_can_be_imported(cluster, client, arn, form):
    name = bucket(cluster).name
    export = exported(client, TableArn=arn, S3Bucket=name, ExportFormat=form)
    data = export["ExportManifest"].replace("manifest-summary.json", "data/")
    done = imported(client, name, data, form, InputCompressionType="GZIP")
    assert done["ImportStatus"] == "COMPLETED"
    assert items_of(client, done["TableArn"]) == ITEMS


def test_a_filter_chooses_items_and_attributes(cluster, client, arn):
    def chosen(**expressions):
        folder = bucket(cluster)
        export = exported(client, TableArn=arn, S3Bucket=folder.name, FilterSpecification=expressions)
        assert export["FilterSpecification"] == expressions
        return sorted((line["Item"] for line in lines_of(folder, "**/*.gz")), key=lambda row: row["k"]["S"])

    assert chosen(KeyConditionExpression="k = :k", ExpressionAttributeValues={":k": {"S": "k04"}}) == [ITEMS[4]]
    two = {":g": {"N": "2"}}
    keys = [item(f"k{n:02}") for n in range(2, 20, 3)]
    assert chosen(FilterExpression="g = :g", ProjectionExpression="k", ExpressionAttributeValues=two) == keys


def test_the_past_and_the_changes_since_are_exported(cluster, client):
    before = [item("changed", v="1"), item("deleted"), item("kept")]
    name, arn = recoverable(client, before)
    start = next_second()
    for row in (item("changed", v="2"), item("changed", v="3"), item("new"), item("brief")):
        client.put_item(TableName=name, Item=row)
    for key in ("deleted", "brief"):
        client.delete_item(TableName=name, Key=item(key))

    def written(**request):
        folder = bucket(cluster)
        assert exported(client, TableArn=arn, S3Bucket=folder.name, **request)["ExportStatus"] == "COMPLETED"
        return lines_of(folder, "AWSDynamoDB/data/*.gz" if "ExportType" in request else "AWSDynamoDB/*/data/*.gz")

    def changes(**period):
        period["ExportFromTime"] = start
        lines = written(ExportType="INCREMENTAL_EXPORT", IncrementalExportSpecification=period)
        assert all(int(line["Metadata"]["WriteTimestampMicros"]["N"]) >= start * 10**6 for line in lines)
        return {line["Keys"]["k"]["S"]: (line.get("OldImage"), line.get("NewImage")) for line in lines}

    assert sorted((line["Item"] for line in written(ExportTime=start)), key=lambda row: row["k"]["S"]) == before
    time.sleep(1)
    last = item("changed", v="3")
    assert changes() == {"changed": (before[0], last), "deleted": (before[1], None), "new": (None, item("new"))}
    new_only = {"changed": (None, last), "deleted": (None, None), "new": (None, item("new"))}
    assert changes(ExportViewType="NEW_IMAGE") == new_only


def test_periods_show_the_times_that_they_use(cluster, client):
    name, arn = recoverable(client, [])
    start = next_second()
    time.sleep(1)  # The shortest period.
    acknowledged = {}
    for key in "abcdefgh":
        client.put_item(TableName=name, Item=item(key))
        acknowledged[key] = time.time()
        time.sleep(0.02)
    middle = acknowledged["e"] + 0.01
    time.sleep(1)

    def period(**times):
        folder = bucket(cluster)
        request = {"TableArn": arn, "S3Bucket": folder.name, "ExportType": "INCREMENTAL_EXPORT"}
        call = Service(client.meta.endpoint_url)
        begun = call("ExportTableToPointInTime", **request, IncrementalExportSpecification=times)["ExportDescription"]
        shown = export_end(client, begun["ExportArn"])["IncrementalExportSpecification"]
        keys = [line["Keys"]["k"]["S"] for line in lines_of(folder, "AWSDynamoDB/data/*.gz")]
        return shown["ExportFromTime"].timestamp(), shown["ExportToTime"].timestamp(), keys

    _, end, first = period(ExportFromTime=start, ExportToTime=middle)
    assert {key for key, at in acknowledged.items() if at < end} <= set(first)
    for asked in (middle, end):
        begin, _, second = period(ExportFromTime=asked)
        assert begin == end and sorted(first + second) == list(acknowledged)


def test_an_export_holds_every_write_before_the_time_that_it_shows(cluster, client):
    name, arn = recoverable(client, [])
    next_second()
    client.put_item(TableName=name, Item=item("late"))
    acknowledged = time.time()
    time.sleep(0.05)
    # With a second write, the next moment begins after the time that is asked for.
    client.put_item(TableName=name, Item=item("later"))
    folder = bucket(cluster)
    # boto3 would drop the fraction of the second.
    request = {"TableArn": arn, "S3Bucket": folder.name, "ExportTime": acknowledged + 0.01}
    begun = Service(client.meta.endpoint_url)("ExportTableToPointInTime", **request)
    done = export_end(client, begun["ExportDescription"]["ExportArn"])
    assert done["ItemCount"] == 1 or done["ExportTime"].timestamp() <= acknowledged
    summary = json.loads((folder / done["ExportManifest"]).read_text())
    assert datetime.datetime.fromisoformat(summary["exportTime"]) == done["ExportTime"]


def test_an_archive_that_is_encrypted_later_stays_readable(tmp_path_factory):
    key = str(tmp_path_factory.mktemp("key") / "master.key")
    gantry("encryption", "new-key", key)
    for cluster in started(tmp_path_factory, TOPOLOGY):
        client = cluster.client()
        name, arn = recoverable(client, [item("earlier")])
        assert exported(client, TableArn=arn, S3Bucket="files")["ItemCount"] == 1
        gantry("encryption", "convert", "--master-key-file", key, "--data", str(cluster.data))
        client.put_item(TableName=name, Item=item("sealed-item"))
        assert exported(client, TableArn=arn, S3Bucket="files")["ItemCount"] == 2
        assert not files_with(cluster.data / "archive.d", "sealed-item")


def test_a_token_names_one_export_and_the_list_has_pages(client):
    _, arn = recoverable(client, [])
    request = {"TableArn": arn, "S3Bucket": fresh()}
    tokens = [fresh() for _ in range(3)]
    start = client.export_table_to_point_in_time
    arns = [start(ClientToken=token, **request)["ExportDescription"]["ExportArn"] for token in tokens + tokens]
    assert arns[:3] == arns[3:] == sorted(set(arns))
    assert code(outcome(start, ClientToken=tokens[0], S3Prefix="other", **request)) == "ExportConflictException"
    first = client.list_exports(TableArn=arn, MaxResults=2)
    second = client.list_exports(TableArn=arn, NextToken=first["NextToken"])
    assert [entry["ExportArn"] for entry in first["ExportSummaries"] + second["ExportSummaries"]] == arns[:2:-1]
    for other in (client.list_imports, client.list_exports):
        assert code(outcome(other, NextToken=first["NextToken"])) == "ValidationException"


def test_refusals_are_those_of_the_service(client, arn):
    plain = client.create_table(**definition(fresh()))["TableDescription"]["TableArn"]
    now = time.time()

    def period(start, end):
        times = {"ExportFromTime": start, "ExportToTime": end}
        return {"ExportType": "INCREMENTAL_EXPORT", "IncrementalExportSpecification": times}

    for request, error, cause in [
        ({"TableArn": plain}, "PointInTimeRecoveryUnavailable", "not enabled"),
        ({"TableArn": arn + "x"}, "TableNotFound", "Table not found: arn:"),
        ({"TableArn": arn.split("/")[1]}, "Validation", "tableArn is not a valid ARN"),
        ({"TableArn": arn.replace("0" * 12, "1" * 12)}, "AccessDenied", "Access is denied"),
        ({"TableArn": arn.replace("us-east-1", "eu-west-1")}, "Validation", "Table ARN is invalid"),
        ({"S3Prefix": ""}, "Validation", "at 's3Prefix' failed"),
        ({"S3Bucket": ".."}, "Validation", "at 's3Bucket' failed"),
        ({"S3Prefix": "a/../.."}, "Validation", "must not have '.' or '..'"),
        ({"ExportFormat": "CSV"}, "Validation", "enum value set: [ION, DYNAMODB_JSON]"),
        ({"S3SseKmsKeyId": "key"}, "Validation", "KMS Key Id is not supported"),
        ({"S3SseAlgorithm": "KMS"}, "Validation", "needs an S3 endpoint"),
        ({"S3SseAlgorithm": "AES256"}, "Validation", "needs an S3 endpoint"),
        ({"FilterSpecification": {}}, "Validation", "can not be empty"),
        ({"ExportType": "INCREMENTAL_EXPORT"}, "Validation", "Specification expected"),
        ({"ExportTime": now + 3600}, "InvalidExportTime", "Export Time is invalid"),
        ({"ExportTime": now - 3600}, "InvalidExportTime", "Export Time is invalid"),
        (period(now - 3600, now), "InvalidExportTime", "table creation time"),
        (period(now, now + 3600), "InvalidExportTime", "greater than the current time"),
        (period(now, now), "InvalidExportTime", "Difference between export period"),
    ]:
        answer = outcome(client.export_table_to_point_in_time, **{"TableArn": arn, "S3Bucket": "any"} | request)
        assert (code(answer), cause in answer["Error"]["Message"]) == (error + "Exception", True), answer["Error"]
    assert outcome(client.describe_export, ExportArn=arn)["Error"]["Message"] == "Invalid Export ARN"
    assert code(outcome(client.describe_export, ExportArn=f"{arn}/export/0-0")) == "ValidationException"
    unknown = f"{arn}/export/01700000000000-0badf00d"
    assert code(outcome(client.describe_export, ExportArn=unknown)) == "ExportNotFoundException"
    assert "ExportSummaries" not in client.list_exports(TableArn=arn + "x")

"""ImportTable and the bulk operations, with buckets in the default folder."""

import gzip
import json
import pathlib
import shlex
import time

import pytest
from emulation import code, item, outcome, started
from transfers import (
    TOPOLOGY,
    bucket,
    definition,
    ended,
    fresh,
    import_end,
    import_request,
    imported,
    items_of,
    lines_of,
    record,
)
from waiting import until


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    yield from started(tmp_path_factory, TOPOLOGY)


@pytest.fixture(scope="module")
def client(cluster):
    return cluster.client()


def counts(done):
    return done["ImportStatus"], done["ProcessedItemCount"], done["ImportedItemCount"], done["ErrorCount"]


def logged_errors(cluster, done):
    own = done["ImportArn"].rsplit("/", 1)[1]
    assert f"Search it for {own}" in done["FailureMessage"]
    lines = (cluster.data / "c1/log").read_text().splitlines()
    return [line for line in lines if "an import skipped a record" in line and own in line]


def bulk_request(table, name, **more):
    output = {"S3Bucket": name, "S3KeyPrefix": "out", "OutputType": ["ERROR", "CONDITION_CHECK_FAILURE"]}
    source = {"S3Bucket": name, "InputFormat": "DYNAMODB_JSON"}
    return {"TableName": table, "InputS3Configuration": source, "OutputS3Configuration": output} | more


def bulk(client, arn):
    return client.describe_bulk_operation(BulkOperationArn=arn)["BulkOperationDescription"]


def bulk_start(client, **request):
    return client.start_bulk_put_items(**request)["BulkOperationDescription"]["BulkOperationArn"]


def bulk_end(client, arn):
    return ended(lambda: bulk(client, arn), "BulkOperationStatus")


def test_bad_records_are_reported_with_place_and_cause_but_no_value(cluster, client):
    bad = [
        ('{"Item": {"k": {"S": "secret"\n', "Malformed JSON"),
        ('{"Item": {"other": {"S": "secret"}}}\n', "Missing the key k"),
        (record("secret", n={"N": "secret"}), "numeric value"),
        (record("secret", s={"SS": ["secret", "secret"]}), "contains duplicates"),
        (record("secret", g={"S": "secret"}), "Type mismatch for Index Key g"),
        (record("secret", big={"S": "secret" * 80_000}), "Item size has exceeded"),
    ]
    text = "".join(line + record(f"good{n}") for n, (line, _) in enumerate(bad))
    folder = bucket(cluster, {"a.json": text, "b.json": gzip.compress(b"secret"), "empty": ""})
    done = imported(client, folder.name)
    assert counts(done) == ("FAILED", 13, 6, 7)
    assert done["FailureCode"] == "ItemValidationError"
    assert items_of(client, done["TableArn"]) == [item(f"good{n}") for n in range(6)]
    assert sorted(file.name for file in folder.iterdir()) == ["a.json", "b.json", "empty"]
    report = [
        dict(word.split("=", 1) for word in shlex.split(line) if "=" in word) for line in logged_errors(cluster, done)
    ]
    expected = [("a.json", str(2 * n + 1), cause) for n, (_, cause) in enumerate(bad)] + [("b.json", None, "gzip")]
    for error, (key, line, cause) in zip(report, expected, strict=True):
        assert (error["object"], error.get("line"), cause in error["cause"]) == (key, line, True), error
        assert f"{key}{f', line {line}' if line else ''}: {error['cause']}" in done["FailureMessage"]
    assert "secret" not in done["FailureMessage"] + (cluster.data / "c1/log").read_text()


def test_records_need_no_lines_of_their_own(cluster, client):
    files = {
        "longer-than-a-record": "".join(record(f"a{n}", v={"S": "x" * 300_000}).strip() for n in range(30)),
        "indented": "".join(json.dumps({"Item": item(key)}, indent=2) for key in "bc"),
        "AWSDynamoDB/ImportErrors/1/errors-00000.json": "the report of an earlier release is no input",
    }
    assert counts(imported(client, bucket(cluster, files).name)) == ("COMPLETED", 32, 32, 0)
    ion = bucket(cluster, {"a": '{Item:{k:"a"}}{Item:{k:"b"}}'})
    assert counts(imported(client, ion.name, "", "ION")) == ("COMPLETED", 2, 2, 0)


def test_the_report_of_an_import_has_a_limit_and_the_count_has_none(cluster, client):
    folder = bucket(cluster, {"a": "x\n" * 10_050 + record("good")})
    done = imported(client, folder.name)
    assert counts(done) == ("FAILED", 10_051, 1, 10_050)
    assert "The first 10000 errors are listed" in done["FailureMessage"]
    assert len(logged_errors(cluster, done)) == 10_000


def test_csv_fills_the_table_and_its_index(cluster, client):
    files = {"a.csv": "k;g;name\r\na;1;Müller\r\nb;;007\r\n", "b.csv": "g\tk\n1\tc\n".encode("utf-16")}
    done = imported(client, bucket(cluster, files).name, "", "CSV")
    assert counts(done) == ("COMPLETED", 3, 3, 0)
    one = {"g": {"N": "1"}}
    assert items_of(client, done["TableArn"]) == [
        item("a", name="Müller") | one,
        item("b", name="007"),
        item("c") | one,
    ]
    assert client.scan(TableName=done["TableArn"], IndexName="byGroup")["Count"] == 2
    assert client.describe_table(TableName=done["TableArn"])["Table"]["TableId"] == done["TableId"]


def test_the_result_names_each_kind_of_guess(cluster, client):
    files = {f"a{n:02}": f"secret\nk\n{n}" for n in range(12)} | {"b": "k,x\nshort", "c": "k\n0"}
    done = imported(client, bucket(cluster, files).name, "", "CSV")
    assert counts(done) == ("COMPLETED", 14, 14, 0) and "FailureCode" not in done
    title, short, others, replaced = done["FailureMessage"].splitlines()
    assert title == "Warning: a00: text above the header was skipped (line 1, 1 in all)"
    assert short.startswith("Warning: b: a row has fewer cells than the header")
    assert "lists all 13" in others and "replaced at least 1 of" in replaced
    assert "FailureMessage" not in imported(client, bucket(cluster, {"a": "k,x\nMüller,1"}).name, "", "CSV")


def test_csv_keeps_what_may_be_data_and_refuses_totals(cluster, client):
    files = {"a": ",k\n17,a", "b": "k,x\n--,--\nb,1\nc,2\nTotal,3"}
    done = imported(client, bucket(cluster, files).name, "", "CSV")
    kept = [item("--", x="--"), item("a", column1="17"), item("b", x="1"), item("c", x="2")]
    assert items_of(client, done["TableArn"]) == kept
    assert counts(done) == ("FAILED", 5, 4, 1)
    assert "b, line 5: The row holds the totals" in done["FailureMessage"] and "'column1'" in done["FailureMessage"]


def test_the_size_of_an_import_is_that_of_its_unpacked_files(cluster, client):
    files = {name: gzip.compress(record(name).encode() * 50) for name in "ab"}
    done = imported(client, bucket(cluster, files | {"_SUCCESS": b""}).name, InputCompressionType="GZIP")
    assert done["ProcessedSizeBytes"] == 100 * len(record("a"))


def test_a_missing_bucket_fails_the_import_and_leaves_no_table(client):
    done = imported(client, fresh())
    assert (done["ImportStatus"], done["FailureCode"]) == ("FAILED", "S3NoSuchBucket")
    assert code(outcome(client.describe_table, TableName=done["TableArn"])) == "ResourceNotFoundException"
    listed = client.list_imports(TableArn=done["TableArn"])["ImportSummaryList"]
    assert [entry["ImportArn"] for entry in listed] == [done["ImportArn"]]
    group = "arn:aws:logs:us-east-1:000000000000:log-group:/aws-dynamodb/imports:*"
    assert done["CloudWatchLogGroupArn"] == listed[0]["CloudWatchLogGroupArn"] == group


def test_deleting_its_table_cancels_an_import(cluster, client):
    endless = gzip.compress(record("a").encode() * 100_000) * 200
    request = import_request(bucket(cluster, {"a": endless}).name, InputCompressionType="GZIP")
    begun = client.import_table(**request)["ImportTableDescription"]
    assert client.describe_table(TableName=begun["TableArn"])["Table"]["TableStatus"] == "CREATING"
    again = client.import_table(**request | {"ClientToken": begun["ClientToken"], "InputFormat": "CSV"})
    assert again["ImportTableDescription"]["ImportArn"] == begun["ImportArn"]
    client.delete_table(TableName=begun["TableArn"])
    assert import_end(client, begun["ImportArn"])["ImportStatus"] == "CANCELLED"
    assert code(outcome(client.describe_table, TableName=begun["TableArn"])) == "ResourceNotFoundException"


def test_a_token_names_one_import(cluster, client):
    request = import_request(bucket(cluster, {"a": record("a")}).name, ClientToken=fresh())
    arn = client.import_table(**request)["ImportTableDescription"]["ImportArn"]
    assert counts(import_end(client, arn)) == ("COMPLETED", 1, 1, 0)
    for change, error in [
        ({}, "ResourceInUseException"),
        ({"TableCreationParameters": definition(fresh())}, "ImportConflictException"),
        ({"ClientToken": fresh()}, "ResourceInUseException"),
        ({"InputFormatOptions": {"Csv": {"Delimiter": ";"}}}, "ValidationException"),
        ({"InputFormat": "CSV", "InputFormatOptions": {"Csv": {"HeaderList": ["x"]}}}, "ValidationException"),
    ]:
        assert code(outcome(client.import_table, **request | change)) == error


def test_a_checksum_that_fails_late_warns_of_the_items_before_it(cluster, client):
    rows = "".join(record(f"k{n}", text={"S": "a" * 10_000}) for n in range(60))
    damaged = gzip.compress(rows.encode(), 0).replace(b"aaaa", b"abba", 1)
    request = import_request(bucket(cluster, {"a": damaged}).name, InputCompressionType="GZIP")
    done = import_end(client, client.import_table(**request)["ImportTableDescription"]["ImportArn"])
    assert done["ImportedItemCount"] > 0
    assert "items from this file may be wrong" in done["FailureMessage"]


def test_a_bulk_put_checks_conditions_and_reports_in_amazons_layout(cluster, client):
    table = fresh()
    client.create_table(**definition(table))
    client.put_item(TableName=table, Item=item("old", v="1"))
    absent = "attribute_not_exists(k)"
    text = record("old", absent) + record("new", absent, g={"N": "1"}) + record("secret", "secret secret")
    folder = bucket(cluster, {"a": text + "".join(record("twice", v={"S": v}) for v in "12")})
    done = bulk_end(client, bulk_start(client, **bulk_request(table, folder.name)))
    assert done["BulkOperationStatus"] == "COMPLETED_WITH_ERRORS"
    assert (done["ProcessedItemCount"], done["FailedItemCount"]) == (5, 1)
    assert done["ProcessedInputBytes"] == done["TotalInputBytes"] == (folder / "a").stat().st_size
    assert done["BulkOperationUsage"][0]["GlobalSecondaryIndexes"] == {"byGroup": {"BulkPutBytes": 1024}}
    assert items_of(client, table) == [item("new") | {"g": {"N": "1"}}, item("old", v="1"), item("twice", v="2")]
    own = f"out/AWSDynamoDB/BulkOperation/000000000000:{done['BulkOperationArn'].split('/')[-1]}"
    [error] = lines_of(folder, f"{own}-0/output/errors/output-00000.json.gz")
    assert error["itemLocation"]["itemIndex"] == 2 and "secret" not in str(error)
    [failure] = lines_of(folder, f"{own}-0/output/condition-check-failures/*.json.gz")
    assert (failure["newImage"], failure["oldImage"]) == ({"Item": item("old")}, {"Item": item("old", v="1")})
    [entry] = lines_of(folder, f"{own}/*")
    assert (entry["fileProcessingStatus"], entry["processedRanges"]) == ("FULLY_PROCESSED", [[0, 4]])


def test_a_bulk_put_reports_refused_items_and_stops_a_file_at_a_malformed_record(cluster, client):
    table, deep = fresh(), {"S": "leaf"}
    client.create_table(**definition(table))
    for _ in range(32):
        deep = {"L": [deep]}
    shown = [{"Item": item("a", g="text")}, {"Item": {"other": {"S": "b"}}}, {"Item": item("c") | {"deep": deep}}]
    whole = " ".join(json.dumps(each, indent=1) for each in [*shown, {"Item": {"k": {"N": "1"}}}, {"Item": item("d")}])
    folder = bucket(cluster, {"a": record("before") + '{"Item": {\n' + record("after"), "b": whole})
    done = bulk_end(client, bulk_start(client, **bulk_request(table, folder.name)))
    assert done["BulkOperationStatus"] == "COMPLETED_WITH_ERRORS"
    assert (done["ProcessedItemCount"], done["FailedItemCount"]) == (7, 5)
    assert items_of(client, table) == [item("before"), item("d")]
    stop, *refused = lines_of(folder, "out/**/errors/*.gz")
    assert stop["itemLocation"] == {"inputSourceArn": f"arn:aws:s3:::{folder.name}/a", "line": 2}
    assert "Remainder of the file will not be processed" in stop["errorMessages"][0]
    assert [error.get("newImage") for error in refused] == [*shown, None]
    manifest = [(line["fileProcessingStatus"], line["processedRanges"]) for line in lines_of(folder, "**/manifest*")]
    assert manifest == [("PARTIALLY_PROCESSED", [[0, 0]]), ("FULLY_PROCESSED", [[0, 4]])]


@pytest.mark.long
def test_a_bulk_put_holds_few_refusals_that_quote_a_large_record(tmp_path_factory):
    for own in started(tmp_path_factory, TOPOLOGY):
        client, table = own.client(), fresh()
        client.create_table(**definition(table))
        status = pathlib.Path(f"/proc/{own.coordinators[0]['pid']}/status")
        packed = gzip.compress(record("a", s={"SS": ["x" * (1 << 19)] * 2}).encode()) * 100
        request = bulk_request(table, bucket(own, {"a": packed}).name)
        request["InputS3Configuration"]["InputCompressionType"] = "GZIP"
        before = peak_megabytes(status)
        assert bulk_end(client, bulk_start(client, **request))["FailedItemCount"] == 100
        assert peak_megabytes(status) - before < 60


def peak_megabytes(status):
    return int(status.read_text().split("VmHWM:")[1].split()[0]) >> 10


def test_a_bulk_put_is_refused_and_repeated_as_by_the_service(cluster, client):
    table = fresh()
    table_arn = client.create_table(**definition(table))["TableDescription"]["TableArn"]
    unused = '{"Item": {"k": {"S": "a"}}, "ExpressionAttributeNames": {"#a": "k"}}'
    request = bulk_request(table, bucket(cluster, {"a": unused}).name, ClientToken=fresh())
    output = request["OutputS3Configuration"]
    for change, cause in [
        ({"TableName": table_arn.replace("us-east-1", "eu-west-1")}, "Invalid AWS region"),
        ({"TableName": table_arn + "/index/byGroup"}, "Valid ARN format"),
        ({"OutputS3Configuration": output | {"S3KeyPrefix": "ab"}}, "greater than or equal to 3"),
        ({"OutputS3Configuration": output | {"S3SseAlgorithm": "KMS"}}, "S3SseKmsKeyId cannot be empty"),
    ]:
        assert cause in outcome(client.start_bulk_put_items, **request | change)["Error"]["Message"]
    arn = bulk_start(client, **request)
    assert bulk_end(client, arn)["BulkOperationStatus"] == "COMPLETED"
    assert bulk_start(client, **request, PerformanceTier="STANDARD") == arn
    refusal = outcome(client.cancel_bulk_operation, BulkOperationArn=arn)
    assert "already in terminal state: COMPLETED" in refusal["Error"]["Message"]


@pytest.mark.parametrize("bad", [record("plain").encode(), gzip.compress(b"\n")[:-4]], ids=["plain", "cut off"])
def test_a_bulk_put_fails_after_the_other_files_if_one_cannot_be_unpacked(cluster, client, bad):
    table = fresh()
    client.create_table(**definition(table))
    folder = bucket(cluster, {"a": bad, "b": gzip.compress(record("good").encode())})
    request = bulk_request(table, folder.name)
    request["InputS3Configuration"]["InputCompressionType"] = "GZIP"
    done = bulk_end(client, bulk_start(client, **request))
    assert (done["BulkOperationStatus"], done.get("FailureCode")) == ("FAILED", "ValidationException")
    assert (done["ProcessedItemCount"], done["FailedItemCount"]) == (2, 1)
    assert "Item" in client.get_item(TableName=table, Key=item("good"))
    assert done["ProcessedInputBytes"] < done["TotalInputBytes"]
    statuses = [line["fileProcessingStatus"] for line in lines_of(folder, "out/**/manifest-files.json")]
    assert statuses == ["PARTIALLY_PROCESSED", "FULLY_PROCESSED"]


def test_a_file_that_grows_after_it_was_listed_is_an_error(cluster, client):
    table = fresh()
    client.create_table(**definition(table))
    folder = bucket(cluster, {"a": "".join(record(f"a{n}") for n in range(4_000)), "b": record("first")})
    arn = bulk_start(client, **bulk_request(table, folder.name, MaxWriteRequestUnits=1024))
    until(lambda: "Item" in client.get_item(TableName=table, Key=item("a0")))
    (folder / "b").write_text(record("first") + record("second"))
    assert bulk_end(client, arn)["BulkOperationStatus"] == "COMPLETED_WITH_ERRORS"
    assert "changed while it was read" in str(lines_of(folder, "out/**/errors/*.gz"))


def test_an_undisturbed_bulk_put_is_cancelled_with_an_exact_count(cluster, client):
    table = fresh()
    client.create_table(**definition(table))
    folder = bucket(cluster, {"a": "".join(record(f"k{n:05}", s={"S": "x" * 3_100}) for n in range(10_000))})
    arn = bulk_start(client, **bulk_request(table, folder.name, MaxWriteRequestUnits=1024))
    until(lambda: "Item" in client.get_item(TableName=table, Key=item("k00000")))
    client.cancel_bulk_operation(BulkOperationArn=arn)
    done = bulk_end(client, arn)
    assert done["FailureMessage"] == "The request was cancelled"
    assert done["ProcessedItemCount"] == len(items_of(client, table))


def test_a_bulk_put_outlives_its_coordinator_and_can_be_cancelled(cluster, client):
    table = fresh()
    client.create_table(**definition(table))
    folder = bucket(cluster, {name: "".join(record(f"{name}{n:06}") for n in range(100_000)) for name in "ab"})
    request = bulk_request(table, folder.name, MaxWriteRequestUnits=1024)
    arn = bulk_start(client, **request)
    assert code(outcome(client.start_bulk_put_items, **request)) == "ResourceInUseException"
    until(lambda: bulk(client, arn)["ProcessedItemCount"] > 0)
    cluster.command("kill", "c1")
    cluster.command("start", "c1")
    client = cluster.client()
    before = bulk(client, arn)["ProcessedItemCount"]
    until(lambda: bulk(client, arn)["ProcessedItemCount"] > before)
    assert client.cancel_bulk_operation(BulkOperationArn=arn)["BulkOperationStatus"] == "CANCELLING"
    done = bulk_end(client, arn)
    assert (done["BulkOperationStatus"], done["FailureCode"]) == ("CANCELLED", "RequestCancelled")
    count = done["ProcessedItemCount"]
    assert items_of(client, table)[:count] == [item(f"a{n:06}") for n in range(count)]
    manifest = [(line["fileProcessingStatus"], line["processedRanges"]) for line in lines_of(folder, "**/manifest*")]
    assert manifest == [("PARTIALLY_PROCESSED", [[0, count - 1]]), ("NOT_PROCESSED", [])]
    assert client.list_bulk_operations()["BulkOperationsSummaryList"][0]["BulkOperationArn"] == arn


@pytest.mark.long
def test_a_bulk_put_that_is_cancelled_without_a_coordinator_has_a_manifest(tmp_path_factory):
    for cluster in started(tmp_path_factory, TOPOLOGY.replace("{name: c1}", "{name: c1}, {name: c2}")):
        table = fresh()
        cluster.client().create_table(**definition(table))
        folder = bucket(cluster, {"a": "".join(record(f"k{n:05}") for n in range(50_000))})
        cluster.command("stop", "c2")
        arn = bulk_start(cluster.client(), **bulk_request(table, folder.name, MaxWriteRequestUnits=1024))
        until(lambda cluster=cluster, arn=arn: bulk(cluster.client(), arn)["ProcessedItemCount"] > 0)
        cluster.command("kill", "c1")
        cluster.command("start", "c2")
        client = cluster.client(at=1)
        client.cancel_bulk_operation(BulkOperationArn=arn)
        done = bulk_end(client, arn)
        assert done["BulkOperationStatus"] == "CANCELLED" and "may also hold records" in done["FailureMessage"]
        assert [line["fileProcessingStatus"] for line in lines_of(folder, "**/manifest*")] == ["PARTIALLY_PROCESSED"]


@pytest.mark.long
def test_no_put_of_a_bulk_put_takes_effect_after_its_end(tmp_path_factory):
    """The first coordinator loses the job while it still tries to reach a shard."""
    topology = TOPOLOGY.replace("{name: n1}", "{name: n1}, {name: n2}").replace("{name: c1}", "{name: c1}, {name: c2}")
    for cluster in started(tmp_path_factory, topology):
        table, keys = fresh(), [f"k{n:02}" for n in range(60)]
        cluster.client().create_table(**definition(table))
        folder = bucket(cluster, {"a": "".join(map(record, keys))})
        cluster.command("stop", "c2")
        cluster.command("partition", "c1,n1", "n2")
        arn = bulk_start(cluster.client(), **bulk_request(table, folder.name))
        # The puts are sent again after ten seconds, if the lease lasts that long.
        time.sleep(4)
        cluster.command("start", "c2")
        cluster.command("partition", "c1", "n1,n2")
        client = cluster.client(at=1)
        assert bulk_end(client, arn)["BulkOperationStatus"] == "COMPLETED"
        newer = [item(key) | {"by": {"S": "client"}} for key in keys]
        for one in newer:
            client.put_item(TableName=table, Item=one)
        cluster.command("heal")
        log = cluster.data / "c1/log"
        until(lambda log=log: "a job is interrupted" in log.read_text())
        assert items_of(client, table) == newer


def test_an_import_follows_shards_that_split(tmp_path_factory):
    for cluster in started(tmp_path_factory, TOPOLOGY):
        client, keys = cluster.client(), [f"k{n:04}" for n in range(2_000)]
        folder = bucket(cluster, {"a": "".join(record(key, v={"S": "x" * 4_000}) for key in keys)})
        arn = client.import_table(**import_request(folder.name))["ImportTableDescription"]["ImportArn"]
        cluster.command("split", "--to", "8")
        done = import_end(client, arn)
        assert counts(done) == ("COMPLETED", 2_000, 2_000, 0)
        assert [one["k"]["S"] for one in items_of(client, done["TableArn"])] == keys

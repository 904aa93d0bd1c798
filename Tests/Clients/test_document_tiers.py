"""Lifecycle rules, restores and the bytes in the tiers. A test makes records older instead of waiting."""

import json
import os
import sys

import pytest

import one_node
from clusters import gantry, running_cluster
from document_service import new_bucket, refusal, s3_client, serving
from waiting import eventually

cluster = one_node.shared

DAY_MS = 86_400_000
LARGE = os.urandom(128 << 10)
STEPS = {30: "INTELLIGENT_TIERING", 90: "GLACIER_IR", 365: "DEEP_ARCHIVE"}
RULES = [
    {"Status": "Enabled", "Filter": {}, "Transitions": [{"Days": d, "StorageClass": c} for d, c in STEPS.items()]},
    {"Status": "Enabled", "Filter": {"Prefix": "temp/"}, "Expiration": {"Days": 7}},
    {"Status": "Disabled", "Filter": {}, "Expiration": {"Days": 1}},
]


@pytest.fixture
def edit(client, tmp_path):
    def change(at, member, new):
        key = {"PK": {"S": f"objects/{at['Bucket']}"}, "SK": {"S": at["Key"]}}
        item = client.get_item(TableName=tmp_path.name, Key=key, ConsistentRead=True)["Item"]
        record = json.loads(item["record"]["S"])
        item["record"]["S"] = json.dumps(record | {member: new(record[member])})
        client.put_item(TableName=tmp_path.name, Item=item)

    return change


def chunks(folder):
    """The tier of each chunk. `os.walk` bears folders that vanish."""
    return sorted(path.split("/")[-2] for path, _, names in os.walk(folder / "tiers") for _ in names)


def tiers(s3, bucket):
    return {entry["Key"]: entry["StorageClass"] for entry in s3.list_objects_v2(Bucket=bucket).get("Contents", [])}


def test_rules_act_on_their_days(environment, tmp_path, edit):
    expected = {"a/29": "STANDARD", "a/31": STEPS[30], "a/89": STEPS[30], "a/91": STEPS[90], "a/364": STEPS[90]}
    expected |= {"a/366": STEPS[365], "small/400": "STANDARD", "temp/6": "STANDARD"}
    with serving(tmp_path, environment) as service:
        bucket = new_bucket(service.s3)
        for key in [*expected, "temp/8"]:
            at, days = {"Bucket": bucket, "Key": key}, int(key.split("/")[1])
            service.s3.put_object(**at, Body=LARGE[1:] if "small" in key else LARGE)
            edit(at, "modifiedMs", lambda ms, days=days: ms - days * DAY_MS)
        service.s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": RULES})
    with serving(tmp_path, environment) as service:
        eventually(lambda: tiers(service.s3, bucket), expected)
        eventually(lambda: chunks(tmp_path), sorted(expected.values()))
        assert service.s3.get_object(Bucket=bucket, Key="a/91")["Body"].read() == LARGE
    options = ["--endpoint", environment["AWS_ENDPOINT_URL"], "--table", tmp_path.name, "--json"]
    usage = json.loads(gantry("documents", "usage", *options))
    cost = pytest.approx(0.004 * 2 * len(LARGE) / 2**30)
    assert {"storageClass": "GLACIER_IR", "objects": 2, "bytes": 2 * len(LARGE), "monthlyUSD": cost} in usage["tiers"]
    assert usage["objectsTooSmallToMove"] == 1


def test_an_archived_object_is_readable_only_while_it_is_restored(environment, tmp_path, edit):
    with serving(tmp_path, environment) as service:
        s3, at = service.s3, {"Bucket": new_bucket(service.s3), "Key": "a"}
        s3.put_object(**at, Body=LARGE, StorageClass="DEEP_ARCHIVE")
        assert refusal(s3.copy_object, **at | {"Key": "b"}, CopySource=at) == "InvalidObjectState"
        s3.restore_object(**at, RestoreRequest={"Days": 2})
        assert refusal(s3.restore_object, **at, RestoreRequest={"Days": 2}) == "RestoreAlreadyInProgress"
        assert refusal(s3.get_object, **at) == "InvalidObjectState"
        assert s3.head_object(**at)["Restore"] == 'ongoing-request="true"'
        edit(at, "restoredMs", lambda times: [ms - DAY_MS // 2 for ms in times])
        assert s3.get_object(**at)["Body"].read() == LARGE
        edit(at, "restoredMs", lambda times: [ms - 3 * DAY_MS for ms in times])
        assert refusal(s3.get_object, **at) == "InvalidObjectState"


def test_two_services_with_short_days_keep_only_the_bytes_in_use(environment, tmp_path):
    with serving(tmp_path, environment, daySeconds=0.005) as one, serving(tmp_path, environment, daySeconds=0.005):
        s3, at = one.s3, {"Bucket": new_bucket(one.s3), "Key": "a"}
        s3.put_object(**at, Body=b"replaced")
        assert refusal(s3.put_object, **at, Body=b"refused", IfMatch="other") == "PreconditionFailed"
        for _ in ["abandoned", "completed"]:
            upload = at | {"UploadId": s3.create_multipart_upload(**at)["UploadId"]}
            tags = [s3.upload_part(**upload, PartNumber=number, Body=LARGE)["ETag"] for number in [1, 2]]
            assert refusal(s3.upload_part, **upload, PartNumber=3, Body=LARGE, ChecksumCRC32="AAAAAA==") == "BadDigest"
        s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": tags[0]}]})
        rules = [RULES[0] | {"AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 1}}]
        s3.put_bucket_lifecycle_configuration(Bucket=at["Bucket"], LifecycleConfiguration={"Rules": rules})
        eventually(lambda: chunks(tmp_path), ["DEEP_ARCHIVE"])
        s3.restore_object(**at, RestoreRequest={"Days": 100_000})
        eventually(lambda: "false" in s3.head_object(**at)["Restore"])
        assert s3.get_object(**at)["Body"].read() == LARGE


def test_nothing_goes_under_the_mount_point_of_a_tier(environment, tmp_path):
    with serving(tmp_path, environment) as service:
        at = {"Bucket": new_bucket(service.s3), "Key": "a"}
        service.s3.put_object(**at, Body=LARGE)
    (tmp_path / "tiers").rename(tmp_path / "disk")
    with serving(tmp_path, environment) as service:
        assert refusal(service.s3.put_object, **at, Body=LARGE) == "InternalError"
        service.s3.delete_object(**at)
        eventually(lambda: "upkeep failed" in (tmp_path / "log").read_text())
        (tmp_path / "disk").rename(tmp_path / "tiers")
        eventually(lambda: chunks(tmp_path), [])


def test_a_damaged_chunk_is_never_served(environment, tmp_path):
    with serving(tmp_path, environment) as service:
        at = {"Bucket": new_bucket(service.s3), "Key": "Kowalska"}
        service.s3.put_object(**at, Body=b"left knee")
        [chunk] = tmp_path.glob("tiers/*/*/*")
        chunk.write_bytes(chunk.read_bytes().replace(b"left", b"lift"))
        assert refusal(service.s3.get_object, **at) == "InternalError"
        eventually(lambda: "is damaged" in (tmp_path / "log").read_text())
    assert "Kowalska" not in (tmp_path / "log").read_text()


def test_the_unfinished_file_of_a_crash_is_removed(environment, tmp_path):
    file = tmp_path / "tiers/STANDARD/00/.gantry-unfinished-1"
    file.parent.mkdir(parents=True)
    file.write_bytes(LARGE)
    os.utime(file, (0, 0))
    with serving(tmp_path, environment):
        eventually(file.exists, False)


def test_a_drilled_command_finds_the_documents_and_status_knows_what_a_backup_lacks(tmp_path):
    with running_cluster(tmp_path, one_node.ONE_NODE + "documents: {}") as cluster:
        script = "import boto3; boto3.client('s3').create_bucket(Bucket='abc'); "
        script += "boto3.client('dynamodb').scan(TableName='ris-documents')"
        gantry("drill", "--observe", "--data", cluster.data, "--", sys.executable, "-c", script)
        assert s3_client(cluster.description["regions"][0]["documents"]["endpoint"]).head_bucket(Bucket="abc")
        cluster.text("backup", "create", "--table", "ris-documents", "--name", "first")
        eventually(lambda: "lacks the documents' bytes" in cluster.text("cluster", "status"))

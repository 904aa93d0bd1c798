"""Tiers in MinIO, and rclone as a client."""

import os
import shutil
import subprocess

import pytest

from document_service import KEY, minio, new_bucket, s3_client, serving
from waiting import eventually

pytestmark = pytest.mark.skipif(
    not (shutil.which("minio") and shutil.which("rclone")), reason="Cluster/test --only stores installs its programs"
)


def test_two_services_share_their_tiers_in_an_engine(environment, tmp_path):
    data = os.urandom(3_000_000)
    signed = environment | {"AWS_ACCESS_KEY_ID": KEY, "AWS_SECRET_ACCESS_KEY": KEY}
    with minio(tmp_path) as (url, bucket):
        settings = {"tiers": [{"endpoint": url, "bucket": bucket}], "daySeconds": 0.01}
        engine = s3_client(url)

        def chunks():
            return [entry["Key"].split("/")[0] for entry in engine.list_objects_v2(Bucket=bucket).get("Contents", [])]

        with serving(tmp_path, signed, **settings) as one, serving(tmp_path, signed, **settings) as other:
            at = {"Bucket": new_bucket(one.s3), "Key": "a"}
            one.s3.put_object(**at, Body=data)
            rule = {"Status": "Enabled", "Filter": {}, "Transitions": [{"Days": 90, "StorageClass": "GLACIER_IR"}]}
            one.s3.put_bucket_lifecycle_configuration(Bucket=at["Bucket"], LifecycleConfiguration={"Rules": [rule]})
            eventually(chunks, ["GLACIER_IR"] * 3)
            assert other.s3.get_object(**at)["Body"].read() == data
            other.s3.delete_object(**at)
            eventually(chunks, [])


def test_rclone_syncs_and_checks(environment, tmp_path_factory):
    folder = tmp_path_factory.mktemp("rclone")
    (folder / "files/a b").mkdir(parents=True)
    for name, size in {"empty": 0, "a b/zażółć+&.pdf": 999, "large": 12_000_000}.items():
        (folder / "files" / name).write_bytes(os.urandom(size))
    with serving(folder, environment) as service:
        remote = f"[g]\ntype=s3\nprovider=Other\nenv_auth=true\nendpoint={service.url}\nupload_cutoff=5M\n"
        (folder / "rclone.conf").write_text(remote)
        steps = ["sync files g:one", "move g:one g:two", "check files g:two"]
        for words in [*steps, "check --download files g:two", "purge g:two"]:
            command = ["rclone", "--config", "rclone.conf", "--retries", "1", *words.split()]
            subprocess.run(command, cwd=folder, env=environment, check=True, timeout=300)
        assert [bucket["Name"] for bucket in service.s3.list_buckets()["Buckets"]] == ["one"]

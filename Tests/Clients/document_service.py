"""`gantry documents` on its own, and the S3 engines that can hold its tiers."""

import contextlib
import json
import os
import subprocess
import types
import uuid

import boto3
import botocore.config
import botocore.exceptions
import pytest

from background import started
from ports import free_port
from waiting import until

KEY = "local-key"


def s3_client(url, **options):
    config = botocore.config.Config(retries={"total_max_attempts": 1}, **options)
    return boto3.client(
        "s3", "us-east-1", endpoint_url=url, aws_access_key_id=KEY, aws_secret_access_key=KEY, config=config
    )


def new_bucket(s3):
    name = uuid.uuid4().hex
    s3.create_bucket(Bucket=name)
    return name


def refusal(call, **arguments):
    with pytest.raises(botocore.exceptions.ClientError) as caught:
        call(**arguments)
    return caught.value.response["Error"]["Code"]


def age_leases(client, table):
    """Makes the leases of a killed server's jobs a minute older, instead of waiting for their end."""
    for item in client.get_paginator("scan").paginate(TableName=table, ConsistentRead=True).search("Items"):
        if item["PK"]["S"].endswith("-queue"):
            ticket = json.loads(item["record"]["S"])
            ticket["leasedAtMs"] -= 60_000
            client.put_item(TableName=table, Item=item | {"record": {"S": json.dumps(ticket)}})


@contextlib.contextmanager
def serving(folder, environment, **settings):
    own = {"table": folder.name, "folder": "tiers", "listen": "127.0.0.1:0", "keepDeletedSeconds": 0}
    (folder / "settings.yaml").write_text(json.dumps(own | {"endpoint": environment["AWS_ENDPOINT_URL"]} | settings))
    with started(folder, environment, "documents", "--config", "settings.yaml", "--json") as process:
        url = json.loads(process.stdout.readline())["endpoint"]
        yield types.SimpleNamespace(url=url, s3=s3_client(url), process=process)


@contextlib.contextmanager
def minio(folder):
    """Yields its URL and a bucket. It speaks TLS if `folder/certs` has `public.crt` and `private.key`."""
    address = f"127.0.0.1:{free_port()}"
    url = f"{'https' if (folder / 'certs/public.crt').exists() else 'http'}://{address}"
    variables = {"MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": KEY, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}
    command = ["minio", "server", "--quiet", "--address", address, "--certs-dir", folder / "certs", folder / "minio"]

    def bucket():
        with contextlib.suppress(botocore.exceptions.ClientError, botocore.exceptions.BotoCoreError):
            return new_bucket(s3_client(url))

    with subprocess.Popen(command, env=os.environ | variables) as process:
        try:
            yield url, until(bucket)
        finally:
            process.kill()

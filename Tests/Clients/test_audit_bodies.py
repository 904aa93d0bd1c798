"""Large bodies of requests that change permissions."""

import contextlib
import gzip
import http.client
import json
from collections.abc import Iterator
from typing import Any

import pytest
from audited import Audited, audited

ARN: str = "arn:aws:dynamodb:us-east-1:000000000000:table/ward"
POLICY: str = json.dumps({"Statement": {"Effect": "Allow", "Principal": "*", "Action": "dynamodb:*", "Resource": "*"}})
TABLE: dict[str, Any] = {
    "TableName": "open",
    "BillingMode": "PAY_PER_REQUEST",
    "AttributeDefinitions": [{"AttributeName": "PK", "AttributeType": "S"}],
    "KeySchema": [{"AttributeName": "PK", "KeyType": "HASH"}],
}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Audited]:
    with audited(tmp_path_factory.mktemp("bodies")) as running:
        yield running


def padded(cluster: Audited, target: str, members: dict[str, Any]) -> int:
    """Sends a request with much white space, and returns the status."""
    body: bytes = gzip.compress(json.dumps(members).encode() + b" " * 300_000)
    with contextlib.closing(http.client.HTTPConnection(cluster.coordinator()["address"], timeout=60)) as connection:
        connection.request("POST", "/", body, {"X-Amz-Target": target, "Content-Encoding": "gzip"})
        return connection.getresponse().status


@pytest.mark.parametrize(
    ("operation", "name", "rest"),
    [("PutResourcePolicy", "Policy", {"ResourceArn": ARN}), ("CreateTable", "ResourcePolicy", TABLE)],
)
def test_a_large_body_hides_no_policy(cluster: Audited, operation: str, name: str, rest: dict[str, Any]) -> None:
    assert padded(cluster, f"DynamoDB_20120810.{operation}", rest | {name: POLICY}) == 200
    assert cluster.newest().get("change") == {name: POLICY}


def test_a_body_that_is_too_large_does_not_wait_for_the_nodes(cluster: Audited) -> None:
    cluster.text("cluster", "pause", "n1")
    try:
        assert padded(cluster, "Gantry_1.ListRecords", {}) == 400
    finally:
        cluster.text("cluster", "resume", "n1")

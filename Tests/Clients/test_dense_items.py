"""An item of very many tiny values takes more room in the log than DynamoDB counts for it."""

from collections.abc import Callable, Iterator
from typing import Any

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import ClientError
from test_members import THREE, Cluster, site  # noqa: F401

KEY: dict[str, Any] = {"id": {"S": "k"}}
COUNT: dict[str, Any] = {
    "TableName": "dense", "Key": KEY, "UpdateExpression": "ADD n :one", "ExpressionAttributeValues": {":one": {"N": "1"}}}


@pytest.fixture
def client(site: Cluster) -> Iterator[Any]:  # noqa: F811
    made: Any = boto3.Session("local", "local").client(
        "dynamodb", "us-east-1", endpoint_url=site.start(THREE)["regions"][0]["endpoint"],
        config=Config(parameter_validation=False))
    made.create_table(
        TableName="dense", BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
    yield made
    assert {process["state"] for process in site.run("status")["processes"]} == {"up"}


def refused(call: Callable[[], Any]) -> None:
    with pytest.raises(ClientError, match="too large for Gantry's log"):
        call()


def test_a_write_that_outgrows_a_log_entry_is_refused_and_stops_no_node(client: Any) -> None:
    client.put_item(TableName="dense", Item=KEY | {"v": {"L": [{"S": ""}] * 400_000}})
    refused(lambda: client.update_item(**COUNT, ReturnValues="ALL_OLD"))
    client.transact_write_items(TransactItems=[{"Update": COUNT}])
    assert client.update_item(**COUNT, ReturnValues="UPDATED_NEW")["Attributes"] == {"n": {"N": "2"}}

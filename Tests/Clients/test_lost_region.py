"""A region whose only node loses its data directory."""

import json
import shutil
import time

import boto3

from conftest import gantry
from test_control import until

TOPOLOGY = """
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
  - {name: eu-west-1, shards: 1, replication: 1, nodes: [{name: e1}], coordinators: [{name: c2}]}
tables:
  - TableName: orders
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamViewType: NEW_AND_OLD_IMAGES}
"""


def test_a_lost_replica_is_reported_and_can_be_added_again(tmp_path):
    def command(*arguments):
        return json.loads(gantry("cluster", *arguments, "--json", "--data", str(tmp_path / "data")))

    def comparison():
        time.sleep(0.2)
        tables = command("status", "--checksums")["tables"] or []
        return [(table["equal"], [region["items"] for region in table["regions"]]) for table in tables]

    def change_replica(action, statuses):
        client.update_table(TableName="orders", ReplicaUpdates=[{action: {"RegionName": "eu-west-1"}}])
        until(lambda: statuses == [
            each["ReplicaStatus"] for each in client.describe_table(TableName="orders")["Table"].get("Replicas", [])])

    (tmp_path / "topology.yaml").write_text(TOPOLOGY)
    try:
        up = command("up", "--topology", str(tmp_path / "topology.yaml"), "--port", "0", "--detach")
        client = boto3.client(
            "dynamodb", endpoint_url=up["regions"][0]["endpoint"], region_name="us-east-1",
            aws_access_key_id="local", aws_secret_access_key="local")
        change_replica("Create", ["ACTIVE"])
        until(lambda: comparison() == [(True, [0, 0])])
        client.put_item(TableName="orders", Item={"id": {"S": "a"}})
        until(lambda: comparison() == [(True, [1, 1])])

        lost = boto3.client(
            "dynamodb", endpoint_url=up["regions"][1]["endpoint"], region_name="eu-west-1",
            aws_access_key_id="local", aws_secret_access_key="local")
        assert lost.list_tables()["TableNames"] == ["orders"]
        # The region that takes its place will not reach this version of the catalog.
        arn = lost.describe_table(TableName="orders")["Table"]["TableArn"]
        for number in range(200):
            lost.tag_resource(ResourceArn=arn, Tags=[{"Key": "round", "Value": str(number)}])
        time.sleep(1.5)
        command("stop", "e1")
        shutil.rmtree(tmp_path / "data/e1/data")
        command("start", "e1")
        until(lambda: lost.list_tables()["TableNames"] == [])
        until(lambda: comparison() == [(False, [1, None])])

        change_replica("Delete", [])
        until(lambda: comparison() == [])
        # The table gets another number there than it had.
        lost.create_table(
            TableName="other", BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}])
        change_replica("Create", ["ACTIVE"])
        until(lambda: comparison() == [(True, [1, 1])])
    finally:
        command("down", "--wipe")

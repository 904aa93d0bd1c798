"""`--like-amazon`, and the settings behind it."""

import json
import sys

import pytest
from botocore.exceptions import ClientError
from clusters import attempt, running_cluster
from shared_archive import client
from test_local import create, started
from waiting import until

REGION = "regions: [{name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}]\n"
SLOW = REGION + "slowCallShare: 1\nslowCallMs: 150\n"
PROGRAM = """
import boto3, os
client = boto3.client("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
client.create_table(TableName="notes", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}], BillingMode="PAY_PER_REQUEST",
                    AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}])
for number in range(5):
    answer = client.put_item(TableName="notes", Item={"id": {"S": str(number)}})
    assert "server-timing" not in answer["ResponseMetadata"]["HTTPHeaders"]
"""


def test_local_throttles_and_keeps_expired_items():
    with started("local -inMemory --like-amazon") as local:
        assert "global indexes lag by 500 ms" in local.output
        api = local.client()
        create(api, "sessions")
        api.update_time_to_live(TableName="sessions", TimeToLiveSpecification={"Enabled": True, "AttributeName": "ends"})
        now = int(api.describe_table(TableName="sessions")["Table"]["CreationDateTime"].timestamp())
        for name, days in ("yesterday", 1), ("last week", 7):
            api.put_item(TableName="sessions", Item={"id": {"S": name}, "ends": {"N": str(now - days * 86400)}})
        until(lambda: [item["id"]["S"] for item in api.scan(TableName="sessions")["Items"]] == ["yesterday"])
        with pytest.raises(ClientError, match="ThrottlingException"):
            for _ in range(200):
                api.put_item(TableName="sessions", Item={"id": {"S": "hot"}, "text": {"S": "x" * 390_000}})


def test_the_topologys_own_figures_stay(tmp_path):
    topology = SLOW + "nodeSettings: {indexDelayMs: 60000}"
    with running_cluster(tmp_path, topology, "--like-amazon") as cluster:
        api = client(cluster)
        create(api, "notes")
        answer = api.put_item(TableName="notes", Item={"id": {"S": "a"}, "g": {"S": "b"}})
        assert answer["ResponseMetadata"]["HTTPHeaders"]["x-gantry-injected"] == "delay; setting=slowCallShare"
        assert "x-gantry-injected" not in api.list_tables()["ResponseMetadata"]["HTTPHeaders"]
        assert api.scan(TableName="notes", IndexName="by-g")["Items"] == []
        again = cluster.attempt("cluster", "up", "--detach")
        assert "like Amazon" in again.stderr and "other settings" not in again.stderr
        assert cluster.run("cluster", "status")["likeAmazon"]


def test_a_running_cluster_does_not_pretend(tmp_path):
    with running_cluster(tmp_path, REGION) as cluster:
        done = cluster.attempt("cluster", "up", "--detach", "--like-amazon")
        assert done.returncode == 1 and "already up without --like-amazon" in done.stderr


def test_a_drill_explains_the_slow_calls_of_a_command(tmp_path):
    (tmp_path / "slow.yaml").write_text(SLOW)
    (tmp_path / "drill.yaml").write_text(f"title: slow\ntopology: {tmp_path}/slow.yaml\ntimeline: [{{at: 1s, fault: kill}}]")
    words = ["drill", tmp_path / "drill.yaml", "--observe", "--like-amazon", "--json", "-"]
    done = attempt(*words, "--", sys.executable, "-c", PROGRAM)
    assert done.returncode == 0 and "expired items stay" in done.stderr, done.stderr
    tail = json.loads(done.stdout)["tail"]
    assert (tail["cause"], tail["kind"], tail["isOfGantry"]) == ("delay", "PutItem", True)

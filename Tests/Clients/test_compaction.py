"""`gantry cluster compact` with real processes. GANTRY_COMPACTION_MB=1000 runs it with a gigabyte; `-s` shows the sizes."""

import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import boto3
import pytest
from clusters import BINARY, LocalCluster, gantry

ITEM_BYTES = int(os.environ.get("GANTRY_COMPACTION_ITEM_BYTES", "1500"))
ITEMS = int(os.environ.get("GANTRY_COMPACTION_MB", "6")) * 1_000_000 // ITEM_BYTES
GONE, KEPT, STREAMED = "Zebedee-", "Quillon-", "Xanthippe-"
TOPOLOGY = """
nodeSettings: {journalSegmentBytes: 4194304, memoryBytesMax: 134217728}
regions:
  - {name: us-east-1, shards: 2, replication: 3, nodes: [{name: n1}, {name: n2}, {name: n3}], coordinators: [{name: c1}]}
tables:
  - TableName: people
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
  - TableName: indexed
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}, {AttributeName: ward, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    GlobalSecondaryIndexes:
      - {IndexName: wards, KeySchema: [{AttributeName: ward, KeyType: HASH}], Projection: {ProjectionType: ALL}}
  - TableName: streamed
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
"""


@pytest.fixture
def site(tmp_path):
    with LocalCluster(tmp_path) as made:
        yield made


def up(site):
    endpoint = site.start(TOPOLOGY)["regions"][0]["endpoint"]
    return boto3.Session("local", "local", region_name="us-east-1").client("dynamodb", endpoint_url=endpoint)


def item(number):
    word = GONE if number % 20 else KEPT
    return {"id": {"S": f"{word}{number}"}, "ward": {"S": word}, "note": {"S": word * (ITEM_BYTES // len(word))}}


def write(client, table, numbers, request):
    def batch(start):
        left = {table: [request(item(number)) for number in numbers[start : start + 25]]}
        while left:
            left = client.batch_write_item(RequestItems=left)["UnprocessedItems"]

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(batch, range(0, len(numbers), 25)))


def compact(data):
    command = [BINARY, "cluster", "compact", "--data", data, "--json"]
    return subprocess.run(command, capture_output=True, text=True, timeout=900)


def test_deleted_items_leave_the_files_and_their_space_returns(site):
    data = site.data
    client = up(site)
    client.put_item(TableName="streamed", Item={"id": {"S": STREAMED}})
    client.delete_item(TableName="streamed", Key={"id": {"S": STREAMED}})
    for table, count in (("indexed", 10), ("people", ITEMS)):
        write(client, table, range(count), lambda item: {"PutRequest": {"Item": item}})
        if table == "people":  # so that the items are in the databases
            assert json.loads(compact(data).stdout)["nodes"][0]["bytesAfter"] > ITEMS * ITEM_BYTES
        gone = [number for number in range(count) if number % 20]
        write(client, table, gone, lambda item: {"DeleteRequest": {"Key": {"id": item["id"]}}})

    done = compact(data)
    assert done.returncode == 0, done.stderr
    report = json.loads(done.stdout)
    assert [node["name"] for node in report["nodes"]] == ["n1", "n2", "n3"]
    assert report["remains"] == [{"place": "streams", "region": "us-east-1", "tables": ["streamed"]}]
    assert f"run: gantry cluster compact --data {data.resolve()}\n" in site.text("cluster", "compact")

    gantry("cluster", "kill", "n2", "--data", str(data))
    refused = compact(data)
    assert refused.returncode == 1 and "n2 does not answer" in refused.stdout + refused.stderr

    gantry("cluster", "down", "--data", str(data))
    kept = [item(number) for number in range(0, ITEMS, 20)]
    for node in report["nodes"]:
        files = [file for file in (data / node["name"]).rglob("*") if file.is_file()]
        assert not [file for file in files if GONE.encode() in file.read_bytes()]
        assert ["-rows-" in file.name for file in files if STREAMED.encode() in file.read_bytes()] == [True]
        size = sum(file.stat().st_size for file in files if file.parent.name.startswith("shard-"))
        print(node, f"has {size} bytes in shard files for {len(kept) * ITEM_BYTES} bytes of items")
        assert size <= 2 * len(kept) * ITEM_BYTES

    pages = up(site).get_paginator("scan").paginate(TableName="people", ConsistentRead=True)
    assert {found["id"]["S"]: found for page in pages for found in page["Items"]} == {k["id"]["S"]: k for k in kept}


STREAMS = """
nodeSettings: {streamBytesMax: 8388608}
regions:
  - {name: us-east-1, shards: 1, replication: 1, nodes: [{name: n1}], coordinators: [{name: c1}]}
"""


@pytest.mark.long
def test_a_quiet_stream_does_not_keep_the_files_of_a_busy_one(site):
    endpoint = site.start(STREAMS)["regions"][0]["endpoint"]
    session = boto3.Session("local", "local", region_name="us-east-1")
    client, streams = (session.client(name, endpoint_url=endpoint) for name in ("dynamodb", "dynamodbstreams"))
    for table in ("busy", "quiet"):
        client.create_table(
            TableName=table,
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
            KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
        )
        client.get_waiter("table_exists").wait(TableName=table, WaiterConfig={"Delay": 1})

    def mebibytes():
        total = 0
        for file in (site.data / "n1").rglob("*-rows-*"):
            with suppress(FileNotFoundError):
                total += file.stat().st_size
        return total >> 20

    def overwrite(number):
        client.put_item(TableName="busy", Item={"id": {"S": str(number % 10)}, "note": {"S": f"{number:06}" * 50_000}})
        return mebibytes()

    peak, quiet = 0, []
    with ThreadPoolExecutor(4) as pool:
        for number in range(0, 1000, 50):
            quiet.append({"id": {"S": str(number)}})
            client.put_item(TableName="quiet", Item=quiet[-1])
            peak = max(peak, *pool.map(overwrite, range(number, number + 50)))
    print(f"The stream files took {peak} MiB at most, and {mebibytes()} MiB at the end.")
    # The manual's bound. The four clients add less than 8 MiB during a round of trimming.
    records, file = 8 + 8, 4
    assert peak <= records * 5 // 4 + 3 * file + records
    assert compact(site.data).returncode == 0
    print(f"After a compaction they take {mebibytes()} MiB.")
    assert mebibytes() <= 9

    arn = client.describe_table(TableName="quiet")["Table"]["LatestStreamArn"]
    (shard,) = streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]
    start = streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
    records = streams.get_records(ShardIterator=start["ShardIterator"])["Records"]
    assert [record["dynamodb"]["NewImage"] for record in records] == quiet

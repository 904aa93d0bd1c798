"""Prints the state of an earlier sync that has read the stream's first record."""

import json
from datetime import UTC, datetime

import boto3

streams = boto3.client("dynamodbstreams")
arn = streams.list_streams(TableName="orders")["Streams"][0]["StreamArn"]
shard = streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"][0]["ShardId"]
start = streams.get_shard_iterator(StreamArn=arn, ShardId=shard, ShardIteratorType="TRIM_HORIZON")
first = streams.get_records(ShardIterator=start["ShardIterator"])["Records"][0]
bookmark = {
    "version": 1,
    "initial_full_table_complete": True,
    "success_timestamp": datetime.now(UTC).isoformat(),
    "shard_seq_numbers": {shard: first["dynamodb"]["SequenceNumber"]},
}
print(json.dumps({"bookmarks": {"orders": bookmark}}))

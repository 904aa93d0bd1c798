"""The lease is short, because a client watches a lock for a whole lease on its monotonic clock."""

from datetime import timedelta

import boto3
from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient

dynamodb = boto3.resource("dynamodb")
stock = dynamodb.Table("stock")
locks = DynamoDBLockClient(
    dynamodb,
    heartbeat_period=timedelta(seconds=2),
    safe_period=timedelta(seconds=4),
    lease_duration=timedelta(seconds=5),
)
with locks.acquire_lock("pen", retry_period=timedelta(seconds=0.5), retry_timeout=timedelta(seconds=15)):
    pen = stock.get_item(Key={"id": "pen"}, ConsistentRead=True)["Item"]
    pen["left"] -= 1
    stock.put_item(Item=pen)
print("sold")

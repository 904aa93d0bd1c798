"""Sells one ticket, with optimistic locking. It has a bug: gantry explore -- python3 tickets.py"""

import os
from contextlib import suppress

import boto3
from boto3.dynamodb.conditions import Attr

shows = boto3.resource("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL"]).Table("shows")
client = shows.meta.client
with suppress(client.exceptions.ResourceInUseException):
    client.create_table(
        TableName="shows",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
    )

while True:
    sold = shows.get_item(Key={"id": "hamlet"}, ConsistentRead=True).get("Item", {}).get("sold", 0)
    with suppress(client.exceptions.ConditionalCheckFailedException):
        unchanged = Attr("sold").eq(sold) | Attr("sold").not_exists()
        shows.put_item(Item={"id": "hamlet", "sold": sold + 1}, ConditionExpression=unchanged)
        break

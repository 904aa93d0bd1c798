"""An application with planted mistakes. It creates its client at import, with an endpoint of its own."""

import os

import boto3
from botocore.exceptions import ClientError

table = boto3.resource("dynamodb", endpoint_url=os.environ["PRODUCTION"]).Table("orders")


def balance(name):
    return table.get_item(Key={"id": name}).get("Item", {}).get("cents")


def deposit(name, cents):
    table.update_item(Key={"id": name}, UpdateExpression="ADD cents :n", ExpressionAttributeValues={":n": cents})


def transfer(source, target, cents):
    deposit(source, -cents)
    deposit(target, cents)


def double(name):
    item = table.get_item(Key={"id": name}, ConsistentRead=True)["Item"]
    table.put_item(Item={"id": name, "cents": 2 * item["cents"]})


def double_safely(name):
    while True:
        old = table.get_item(Key={"id": name}, ConsistentRead=True)["Item"]["cents"]
        try:
            return table.put_item(Item={"id": name, "cents": 2 * old}, ConditionExpression="cents = :old", ExpressionAttributeValues={":old": old})
        except table.meta.client.exceptions.ConditionalCheckFailedException:
            pass


def assign(name, cents):
    try:
        table.put_item(Item={"id": name, "cents": cents})
    except ClientError:
        return 503
    return 200


def total():
    return sum(item["cents"] for item in table.scan(ConsistentRead=True)["Items"])


def label(name, text):
    """Has no mistake."""
    if "Item" in table.get_item(Key={"id": name}, ConsistentRead=True):
        table.update_item(Key={"id": name}, UpdateExpression="ADD labels :t", ExpressionAttributeValues={":t": {text}})

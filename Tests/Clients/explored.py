"""Small programs to explore: `explored.py NAME`. Their client retries once, and starts much sooner than boto3."""

import contextlib
import json
import os
import socket
import sys
import time

SECRET = "value-of-an-item"


class Refused(Exception):
    pass


def call(operation, attempts=2, **request):
    service = "DynamoDBStreams" if operation in ("DescribeStream", "GetShardIterator", "GetRecords") else "DynamoDB"
    has_table = service == "DynamoDB" and "Batch" not in operation and "Transact" not in operation
    body = json.dumps({"TableName": "shop", **request} if has_table else request)
    date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    head = (
        f"POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Amz-Target: {service}_20120810.{operation}\r\n"
        "Authorization: AWS4-HMAC-SHA256 Credential=local/20260101/us-east-1/dynamodb/aws4_request, "
        f"SignedHeaders=host, Signature=0\r\nX-Amz-Date: {date}\r\namz-sdk-invocation-id: {new_id()}\r\n"
        f"Content-Type: application/x-amz-json-1.0\r\nContent-Length: {len(body)}\r\n\r\n"
    )
    for _ in range(attempts):
        text = ""
        with (
            socket.create_connection(("127.0.0.1", int(os.environ["AWS_ENDPOINT_URL"].split(":")[2]))) as line,
            contextlib.suppress(TimeoutError),
        ):
            line.sendall((head + body).encode())
            stream, length = line.makefile("rb"), 0
            while header := stream.readline().strip().lower():
                length = int(header.split(b":")[1]) if header.startswith(b"content-length") else length
            text = stream.read(length).decode()
        if "ConditionalCheckFailed" in text:
            raise Refused("ConditionalCheckFailed")
        if text and "__type" not in text:
            return json.loads(text)
    raise OSError(text)


def new_id():
    return os.urandom(16).hex()


def item(key, **values):
    return {name: {"S" if isinstance(v, str) else "N": str(v)} for name, v in {"k": key, **values}.items()}


def change(key, amount, name="n"):
    values = {"ExpressionAttributeNames": {"#n": name}, "ExpressionAttributeValues": {":n": {"N": str(amount)}}}
    return {"TableName": "shop", "Key": item(key), "UpdateExpression": "ADD #n :n", **values}


def amount(key, strong=True):
    return int(call("GetItem", Key=item(key), ConsistentRead=strong).get("Item", item(key, n=0))["n"]["N"])


def insert(key, **values):
    try:
        call("PutItem", Item=item(key, **values), ConditionExpression="attribute_not_exists(k)")
    except Refused:
        return False
    return True


def create(**options):
    keys, types = [{"AttributeName": "k", "KeyType": "HASH"}], [{"AttributeName": "k", "AttributeType": "S"}]
    call(
        "CreateTable",
        KeySchema=keys,
        AttributeDefinitions=types,
        BillingMode="PAY_PER_REQUEST",
        DeletionProtectionEnabled=True,
        **options,
    )


def create_feed():
    create()
    create(TableName="feed", StreamSpecification={"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"})
    for key in "abc":
        call("PutItem", TableName="feed", Item=item(key))


def shards(fits=bool):
    stream = {"StreamArn": call("DescribeTable", TableName="feed")["Table"]["LatestStreamArn"]}
    described = call("DescribeStream", **stream)["StreamDescription"]["Shards"]
    return [{**stream, "ShardId": shard["ShardId"]} for shard in described if fits(shard)]


def copy_shard(shard):
    last = call("GetItem", Key=item(shard["ShardId"]), ConsistentRead=True).get("Item")
    start = {"ShardIteratorType": "AFTER_SEQUENCE_NUMBER", "SequenceNumber": last["at"]["S"]} if last else {}
    iterator = call("GetShardIterator", **shard, **start or {"ShardIteratorType": "TRIM_HORIZON"})["ShardIterator"]
    while iterator:
        page = call("GetRecords", ShardIterator=iterator)
        for record in page["Records"]:
            call("PutItem", Item=record["dynamodb"]["Keys"])
            call("PutItem", Item=item(shard["ShardId"], at=record["dynamodb"]["SequenceNumber"]))
        iterator = page["Records"] and page.get("NextShardIterator")


def copy_first_shard():
    copy_shard(shards()[0])


def copy_listed_shards():
    for shard in shards():
        copy_shard(shard)


def copy_and_count():
    copy_listed_shards()
    add()


def copy_open_shards():
    for shard in shards(lambda shard: "EndingSequenceNumber" not in shard["SequenceNumberRange"]):
        copy_shard(shard)


def copy_first_child():
    copy_first_shard()
    for shard in shards(lambda shard: "ParentShardId" in shard)[:1]:
        copy_shard(shard)


def poll_listed_shards():
    for shard in shards() * 2:
        copy_shard(shard)


def copy_all_shards():
    done = []
    while new := [shard for shard in shards() if shard not in done]:
        copy_shard(new[0])
        done.append(new[0])


def add():
    call("UpdateItem", **change(SECRET, 1, "<b>sold"))


def add_random():
    call("UpdateItem", **change("a", 1 + int.from_bytes(os.urandom(3), "big")))


def rewrite():
    call("PutItem", Item=item("a", n=amount("a", strong=False) + 1))


def order():
    call("PutItem", Item=item(f"ORDER#{new_id()}", at=time.time(), day=time.strftime("%FT%T")))


def swallow():
    try:
        order()
    except OSError:
        print("<i>never mind")


def order_again():
    try:
        order()
    except OSError:
        order()


def swallow_second():
    try:
        order()
    except OSError:
        swallow()


def refuse():
    sys.exit(None if insert(new_id()) else "refused")


def apologise():
    for _ in range(2):
        print("stored" if insert(new_id()) else "refused")


def pass_error_on():
    call("PutItem", Item=item(new_id()), ConditionExpression="attribute_not_exists(k)")


def batch():
    call("BatchWriteItem", RequestItems={"shop": [{"PutRequest": {"Item": item(key)}} for key in "abcd"]})


def transfer():
    call("UpdateItem", **change("a", -5))
    call("UpdateItem", **change("b", 5))


def transact():
    amount("a")
    parts = [{"Update": change("a", -5)}, {"Update": change("b", 5)}]
    call("TransactWriteItems", TransactItems=parts, ClientRequestToken=new_id())


def mark_first():
    if insert("done"):
        order()


def lease():
    """The lock has an end, but no later run looks at it."""
    if insert("lock", until=int(time.time()) + 60):
        order()
        call("DeleteItem", Key=item("lock"))


def number():
    drawn = call("UpdateItem", **change("next", 1), ReturnValues="UPDATED_NEW")["Attributes"]["n"]["N"]
    call("PutItem", Item=item(f"ORDER#{drawn}"))


def number_once():
    if not amount("invoice"):
        drawn = call("UpdateItem", **change("next", 1), ReturnValues="UPDATED_NEW")["Attributes"]["n"]["N"]
        insert("invoice", n=int(drawn))


def checkpoint():
    for place in range(amount("cursor") + 1, 3):
        call("PutItem", Item=item("cursor", n=place))
        print("handled", place)


def transfer_random():
    cents = 1 + int.from_bytes(os.urandom(3), "big")
    call("UpdateItem", **change("a", -cents))
    call("UpdateItem", **change("b", cents))


def order_and_note():
    order()
    call("PutItem", Item=item("note", text="ordered"))


def afresh():
    call("UpdateTable", DeletionProtectionEnabled=False)
    call("DeleteTable")
    create()
    transfer()


def write_and_look():
    call("PutItem", Item=item("b", n=5))
    amount("b", strong=False)


def hang_after_error():
    try:
        order()
    except OSError:
        time.sleep(600)


def is_balanced():
    sys.exit(amount("a") + amount("b") != 0)


def has_run_once():
    sys.exit(amount("b", strong=False) != 5)


if __name__ == "__main__":
    globals()[sys.argv[1]]()

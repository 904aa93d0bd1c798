"""Unlike applications for `gantry record`. Usage: recorded.py NAME ROUNDS; 0 rounds create its tables and items.

All their data contains SECRET or 7391.
"""

import contextlib
import random
import sys

import boto3
from boto3.dynamodb.conditions import Attr, Key
from botocore.exceptions import ClientError

dice = random.Random(1)


def text(low, high=None):
    return "SECRET".ljust(dice.randint(low, high or low) - 4, "q") + str(dice.randint(1000, 9999))


def hot(count):
    return dice.choices(range(count), [1 / (rank + 1) for rank in range(count)])[0]


@contextlib.contextmanager
def refusable():
    try:
        yield
    except ClientError as error:
        if not any(word in str(error) for word in ("ConditionalCheckFailed", "DuplicateItem")):
            raise


def create(name, keys, items, **indexes):
    """Keys are written as "pk:S sk:N". An index is its keys and its projection."""

    def schema(keys):
        roles = zip(keys.split(), ("HASH", "RANGE"), strict=False)
        return [{"AttributeName": key[:-2], "KeyType": role} for key, role in roles]

    every = set(" ".join([keys, *(index[0] for index in indexes.values())]).split())
    described = [
        {"IndexName": index, "KeySchema": schema(keys), "Projection": {"ProjectionType": kind}}
        for index, (keys, kind) in indexes.items()
    ]
    table = db.create_table(
        TableName=name,
        KeySchema=schema(keys),
        AttributeDefinitions=[{"AttributeName": key[:-2], "AttributeType": key[-1]} for key in every],
        BillingMode="PAY_PER_REQUEST",
        **({"GlobalSecondaryIndexes": described} if indexes else {}),
    )
    api.get_waiter("table_exists").wait(TableName=name, WaiterConfig={"Delay": 1})
    with table.batch_writer() as batch:
        for item in items:
            batch.put_item(item)


def pages(read, **request):
    while start := read(**request).get("LastEvaluatedKey"):
        request["ExclusiveStartKey"] = start


def shop(turn):
    """One table with several kinds of items and a sparse index."""

    def profile(user):
        return {"pk": f"SECRET#{user:05}", "sk": "PROFILE"}

    def order(user, number):
        lines = [{"sku": text(12), "price": 739155} for _ in range(dice.randint(1, 6))]
        state = {"queue": "SECRET_OPEN", "placed": 7391000 + number, "total": dice.randint(1, 99)}
        return profile(user) | {"sk": f"ORDER#{number:06}", "lines": lines, "note": text(100, 1500)} | state

    if turn is None:
        rest = {"version": 1, "visits": 0, "log": [], "friends": {"SECRETbob": {"since": 739100}}}
        users = [profile(user) | rest | {"bio": text(200, 700)} for user in range(30)]
        orders = [order(number % 30, number) for number in range(150)]
        return create("shop", "pk:S sk:S", users + orders, waiting=("queue:S placed:N", "ALL"))
    table, user = db.Table("shop"), hot(30)
    key = profile(user)
    version = table.get_item(Key=key, ConsistentRead=True)["Item"]["version"]
    with refusable():
        table.update_item(
            Key=key,
            UpdateExpression="SET version = version + :one, friends.SECRETbob.since = :n, #l = list_append(#l, :e)",
            ConditionExpression="version = :SECRET",
            ExpressionAttributeNames={"#l": "log"},
            ExpressionAttributeValues={":one": 1, ":SECRET": version - (turn % 7 == 0), ":n": turn, ":e": [text(60)]},
        )
    new = order(user, 1000 + turn)
    if turn % 2:
        table.put_item(Item=new, ConditionExpression="attribute_not_exists(pk)")
        table.update_item(Key=key | {"sk": new["sk"]}, UpdateExpression="REMOVE queue")
        mine = Key("pk").eq(key["pk"]) & Key("sk").begins_with("ORDER#")
        return pages(table.query, KeyConditionExpression=mine, Limit=8, ScanIndexForward=False)
    visit = {"Key": key, "UpdateExpression": "ADD visits :one", "ExpressionAttributeValues": {":one": 1}}
    check = {"Key": profile((user + 1) % 30), "ConditionExpression": "attribute_exists(bio)"}
    parts = {"Put": {"Item": new}, "Update": visit, "ConditionCheck": check}
    api.transact_write_items(TransactItems=[{verb: part | {"TableName": "shop"}} for verb, part in parts.items()])
    waiting = Key("queue").eq("SECRET_OPEN") & Key("placed").between(7391000 + turn % 100, 7391020 + turn % 100)
    return table.query(IndexName="waiting", KeyConditionExpression=waiting, FilterExpression=Attr("total").gt(60))


def cache(turn):
    """Values of changing sizes, misses, batches, deletes, scans and legacy parameters."""

    def key(number):
        return {"id": f"SECRET-{number:08}"}

    def entry(number):
        return key(number) | {"body": text(500, 6000).encode(), "tags": {text(10), text(12)}}

    def job(number):
        return {"id": f"SECRET{number:010}".encode(), "step": 7391}

    if turn is None:
        create("jobs", "id:B step:N", [job(-number) | {"task": text(300)} for number in range(1, 40)])
        return create("cache", "id:S", map(entry, range(40)))
    table, jobs = db.Table("cache"), db.Table("jobs")
    table.get_item(Key=key(hot(80)))
    table.put_item(Item=entry(hot(40)))
    db.batch_get_item(
        RequestItems={"cache": {"Keys": [key(n) for n in dice.sample(range(50), 6)], "AttributesToGet": ["tags"]}}
    )
    with jobs.batch_writer() as batch:
        for number in range(3):
            batch.put_item(job(3 * turn + number) | {"task": text(1200, 1400)})
    jobs.update_item(
        Key=job(-1 - hot(30)), AttributeUpdates={"SECRET" + dice.choice("abc"): {"Action": "ADD", "Value": 1}}
    )
    jobs.delete_item(Key=job(3 * turn), ReturnValues="ALL_OLD", ConditionExpression="attribute_exists(id)")
    with jobs.batch_writer() as batch:
        for number in (1, 2):
            batch.delete_item(job(3 * turn + number))
    if turn % 2:
        pages(jobs.scan, Limit=25, FilterExpression=Attr("SECRETa").not_exists(), ProjectionExpression="id")
    return None


def bank(turn):
    """PartiQL with literals."""
    if turn is None:
        accounts = [
            {"id": 739100 + n, "funds": 739100, "branch": f"SECRET{n % 4}", "terms": text(1500)} for n in range(30)
        ]
        create("accounts", "id:N", accounts, branches=("branch:S", "KEYS_ONLY"))
        return create("entries", "account:N moment:S", [])
    payer = 739100 + hot(29)
    entry = f"INSERT INTO entries VALUE {{'account': {payer}, 'moment': 'SECRET{turn:08}', 'memo': '{text(200, 400)}'}}"
    transfer = [
        f"UPDATE accounts SET funds = funds - 7 WHERE id = {payer} AND funds > {73910 if turn % 9 else 7391000}",
        f"UPDATE accounts SET funds = funds + 7 WHERE id = {payer + 1} -- SECRET",
        entry,
    ]
    with refusable():
        api.execute_transaction(TransactStatements=[{"Statement": statement} for statement in transfer])
    others = [
        entry,
        f"SELECT funds FROM accounts WHERE id = {payer}",
        f"SELECT * FROM accounts WHERE id IN [{payer}, {payer + 1}, 7391]",
        f"SELECT * FROM entries WHERE account = {payer} AND moment > 'SECRET' ORDER BY moment DESC",
        "SELECT * FROM accounts.branches WHERE branch = 'SECRET1'",
        "SELECT id FROM accounts WHERE funds < 739100",
        f"UPDATE accounts SET branch = 'SECRET{turn % 4}' WHERE id = {payer} RETURNING ALL NEW *",
        f"DELETE FROM entries WHERE account = {payer} AND moment = 'SECRET{turn:08}'",
    ]
    for statement in dice.sample(others, 4):
        with refusable():
            api.execute_statement(Statement=statement)
    some = dice.sample(range(739100, 739130), 3)
    api.transact_get_items(TransactItems=[{"Get": {"TableName": "accounts", "Key": {"id": n}}} for n in some])
    reads = [{"Statement": "SELECT * FROM accounts WHERE id = ?", "Parameters": [n]} for n in some]
    return api.batch_execute_statement(Statements=reads)


def chat(turn):
    """Hot keys: a room with rare deletes, a queue, a status index, a lock, and a document of changing size."""
    if turn is None:
        create("posts", "room:S position:N", [], states=("phase:S since:S", "KEYS_ONLY"))
        create("tasks", "worker:S task:B", [])
        create("locks", "lock:S", [])
        return create("documents", "title:S", [{"title": "SECRET", "body": text(3000)}])
    posts, tasks, locks, documents = map(db.Table, ("posts", "tasks", "locks", "documents"))
    room = f"SECRET{0 if turn % 3 else turn}"
    post, task = {"room": room, "position": 7391001 + turn}, {"worker": room, "task": text(18).encode()}
    posts.put_item(Item=post | {"phase": "SECRET_NEW", "since": text(20), "body": text(300)})
    posts.update_item(Key=post, UpdateExpression="SET phase = :p", ExpressionAttributeValues={":p": "SECRET_OLD"})
    pages(posts.query, KeyConditionExpression=Key("room").eq(room), Limit=25, ScanIndexForward=turn % 2 == 0)
    if turn == 1:
        posts.delete_item(Key=post)
    tasks.put_item(Item=task | {"body": text(1200)})
    pages(tasks.query, KeyConditionExpression=Key("worker").eq(room), Limit=1)
    tasks.delete_item(Key=task, ReturnValues="ALL_OLD")
    locks.put_item(Item={"lock": room}, ConditionExpression=Attr("lock").not_exists())
    locks.delete_item(Key={"lock": room})
    documents.put_item(Item={"title": "SECRET", "body": text(1000, 4000)})
    return documents.get_item(Key={"title": "SECRET"})


def mailbox(turn):
    """A hot item without a sort key, which each delete must find."""
    if turn is None:
        return create("mailbox", "id:S", [])
    db.Table("mailbox").put_item(Item={"id": "SECRET"})
    return db.Table("mailbox").delete_item(Key={"id": "SECRET"}, ReturnValues="ALL_OLD")


def venue(turn):
    """Five kinds of call, with misses, later pages, false conditions and many sizes."""

    def seat(number):
        return {"hall": f"SECRET#{number % 4}", "seat": f"SECRET#{number:04}"}

    if turn is None:
        seats = [seat(number) | {"price": 7391, "views": 0, "notes": text(100, 6000)} for number in range(40)]
        return create("venue", "hall:S seat:S", seats)
    table, key = db.Table("venue"), seat(turn % 40)
    table.get_item(Key=seat(turn % 40 + 100 * (turn % 2)))
    table.update_item(Key=key, UpdateExpression="SET price = :n", ExpressionAttributeValues={":n": 7391})
    with refusable():
        table.update_item(
            Key=key,
            UpdateExpression="SET #v = :n",
            ConditionExpression="price > :n",
            ExpressionAttributeNames={"#v": "views"},
            ExpressionAttributeValues={":n": 7391 if turn % 3 else 1},
        )
    hall = Key("hall").eq(key["hall"])
    pages(table.query, KeyConditionExpression=hall & Key("seat").begins_with("SECRET#"), Limit=5)
    return table.query(KeyConditionExpression=hall & Key("seat").between(key["seat"], "SECRET#9999"))


def bookings(turn):
    """Two transactions, which ignore conflicts."""
    for name in ("calm", "contended"):
        if turn is None:
            create(name, "id:S", [])
            continue
        with contextlib.suppress(api.exceptions.TransactionCanceledException):
            api.transact_write_items(TransactItems=[{"Put": {"TableName": name, "Item": {"id": text(20)}}}])


if __name__ == "__main__":
    db = boto3.resource("dynamodb")
    api = db.meta.client
    for turn in range(int(sys.argv[2])) or [None]:
        globals()[sys.argv[1]](turn)

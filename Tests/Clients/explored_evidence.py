"""Small programs whose mistakes show only afterwards, in S3, or after a stall: `explored_evidence.py NAME`."""

import contextlib
import os
import socket
import sys
import time

from explored import Refused, amount, call, change, create, insert, item, new_id
from explored_effects import aws
from explored_leases import take


def s3(method, key, body=""):
    return aws("s3", f"/bills/{key}".rstrip("/"), body, method=method)


def prepare():
    create()
    s3("PUT", "")


def text(key, name):
    return call("GetItem", Key=item(key), ConsistentRead=True).get("Item", {}).get(name, {}).get("S")


def upload_and_name(cleans_up=True):
    key = f"{new_id()}.pdf"
    s3("PUT", key, "a bill")
    try:
        call("PutItem", Item=item(new_id(), file=f"s3://bills/{key}"))
    except OSError:
        if cleans_up:
            s3("DELETE", key)
        raise


def upload_and_keep():
    upload_and_name(cleans_up=False)


def upload_by_way_of_a_draft():
    draft = f"{new_id()}.tmp"
    s3("PUT", draft, "a bill")
    s3("PUT", "bill.pdf", "a bill")
    call("PutItem", Item=item("order", file="bill.pdf"))
    with contextlib.suppress(OSError):
        s3("DELETE", draft)


def prepare_picture():
    prepare()
    s3("PUT", "first.png", "a picture")
    call("PutItem", Item=item("user", file="first.png"))


def replace_picture(order):
    old, new = text("user", "file"), f"{new_id()}.png"
    steps = {
        "store": lambda: s3("PUT", new, "a picture"),
        "name": lambda: call("PutItem", Item=item("user", file=new)),
        "delete": lambda: s3("DELETE", old),
    }
    for step in order.split(","):
        steps[step]()


def swallow_upload():
    with contextlib.suppress(OSError):
        s3("PUT", "bill", "a bill")
    call("PutItem", Item=item("order", state="billed"))


def append():
    """The tables look as usual after it has ruined them."""
    if head := text("head", "id"):
        s3("GET", f"log-{head[::-1]}")
    head = new_id()
    s3("PUT", f"log-{head[::-1]}", "rows")
    try:
        call("PutItem", Item=item("head", id=head))
    except OSError:
        s3("DELETE", f"log-{head[::-1]}")
        raise


def fill():
    create()
    call("PutItem", Item=item("old", paid_until=int(time.time()) + 86400, secret=new_id()))


def rename():
    if not insert("new", secret="kept"):
        sys.exit("exists")
    try:
        call("DeleteItem", Key=item("old"), ConditionExpression="attribute_exists(k)")
    except Refused:
        call("DeleteItem", Key=item("new"))
        sys.exit("no such table")


def swallow_new_secret():
    with contextlib.suppress(OSError):
        update = {"secret": {"Action": "PUT", "Value": {"S": new_id()}}}
        call("UpdateItem", Key=item("old"), AttributeUpdates=update)


def extend():
    call("UpdateItem", **change("old", 30 * 86400, "paid_until"))


def count_as_leader():
    if take(30):
        call("PutItem", Item=item("count", n=amount("count") + 1))


def store_odd_size(path):
    """Only its first run after a lost answer stores another size."""
    is_odd = not insert("manifest") and not amount("size") and not os.path.exists(path)
    if is_odd:
        open(path, "x").close()
    call("PutItem", Item=item("size", n=399 if is_odd else 400))


def leave_file(path):
    with open(path, "x"):
        call("PutItem", Item=item("a", n=1))
        call("PutItem", Item=item("b", n=1))
    os.remove(path)


def remember(path):
    if not os.path.exists(path):
        call("PutItem", Item=item("a", n=1))
        open(path, "x").close()


def book():
    call("PutItem", Item=item("seat", guest="ann"), ConditionExpression="attribute_not_exists(k)")


def take_one_of_two():
    limit = {"ConditionExpression": "attribute_not_exists(n) OR n <= :n"}
    call("TransactWriteItems", TransactItems=[{"Update": change("sold", 1) | limit}], ClientRequestToken=new_id())


def count_under_lease(is_fenced=False, seconds=30):
    if not take(seconds):
        sys.exit("locked")
    ends = call("GetItem", Key=item("lock"), ConsistentRead=True)["Item"]["ends"]
    is_mine = {"ConditionExpression": "ends = :ends", "ExpressionAttributeValues": {":ends": ends}}
    put = {"TableName": "shop", "Item": item("count", n=amount("count") + 1)}
    if is_fenced:
        fence = {"ConditionCheck": {"TableName": "shop", "Key": item("lock"), **is_mine}}
        call("TransactWriteItems", TransactItems=[fence, {"Put": put}], ClientRequestToken=new_id())
    else:
        call("PutItem", **put)
    try:
        call("DeleteItem", Key=item("lock"), **is_mine)
    except (OSError, Refused):
        print("the lease will expire", file=sys.stderr)


def count_with_fence():
    count_under_lease(is_fenced=True)


def count_under_long_lease():
    count_under_lease(seconds=600)


def deploy():
    """Its lock has no lease, and a digest in the table must fit its state in S3."""
    if not insert("lock", owner=new_id()):
        sys.exit("locked")
    try:
        state = s3("GET", "state")
        if state[::-1] != text("digest", "sum"):
            sys.exit("the state does not fit its digest")
        state = new_id()
        s3("PUT", "state", state)
        call("PutItem", Item=item("digest", sum=state[::-1]))
    finally:
        call("DeleteItem", Key=item("lock"))


def prepare_deployment():
    prepare()
    state = new_id()
    s3("PUT", "state", state)
    call("PutItem", Item=item("digest", sum=state[::-1]))


def transact_anew():
    parts = [{"Update": change("a", -5)}, {"Update": change("b", 5)}]
    try:
        call("TransactWriteItems", TransactItems=parts, ClientRequestToken=new_id())
    except OSError as error:
        if "TransactionInProgress" not in str(error):
            raise
        call("TransactWriteItems", TransactItems=parts, ClientRequestToken=new_id())


def put_twice_impatiently():
    socket.setdefaulttimeout(3)
    for state in ("packed", "sent"):
        call("PutItem", Item=item("order", state=state))


def fill_rows():
    create()
    for number, name in enumerate(["ann", "bob", "cyd", "dee", "eve", "fay", "gus"]):
        call("PutItem", Item=item(name, team="red" if number < 2 else "blue"))


def stop_at_short_page():
    start = {}
    while True:
        page = call("Scan", Limit=50, **start)
        for row in page["Items"]:
            print(row["k"]["S"])
        if len(page["Items"]) < 50:
            return
        start = {"ExclusiveStartKey": page["LastEvaluatedKey"]}


def hand_on_key():
    page = call("Scan", Limit=50)
    print(page["Count"], "next:", page.get("LastEvaluatedKey"))


def lose_filter():
    page = call("Scan", FilterExpression="team = :team", ExpressionAttributeValues={":team": {"S": "red"}})
    while True:
        for row in page["Items"]:
            print(row["k"]["S"])
        if "LastEvaluatedKey" not in page:
            return
        page = call("Scan", ExclusiveStartKey=page["LastEvaluatedKey"])


def write_and_list():
    call("PutItem", Item=item("hal", team="red"))
    print(call("Scan")["Count"])


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])

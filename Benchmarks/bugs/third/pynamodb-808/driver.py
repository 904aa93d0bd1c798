"""The report asks how to handle the error. This driver tries again, without a token of its own."""

import os

from pynamodb.attributes import NumberAttribute, UnicodeAttribute
from pynamodb.connection import Connection
from pynamodb.exceptions import TransactWriteError
from pynamodb.models import Model
from pynamodb.transactions import TransactWrite


class Account(Model):
    class Meta:
        table_name = "accounts"
        host = os.environ["AWS_ENDPOINT_URL"]

    id = UnicodeAttribute(hash_key=True)
    cents = NumberAttribute()


def transfer() -> None:
    with TransactWrite(connection=Connection(host=Account.Meta.host)) as transaction:
        transaction.update(Account("ada"), actions=[Account.cents.add(-100)])
        transaction.update(Account("bob"), actions=[Account.cents.add(100)])


try:
    transfer()
except TransactWriteError as error:
    if error.cause_response_code != "TransactionInProgressException":
        raise
    transfer()
print("transferred")

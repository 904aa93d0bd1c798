"""Lists recent orders. This is Python 2."""

import os

from pynamodb.attributes import UnicodeAttribute
from pynamodb.models import Model


class Order(Model):
    class Meta:
        table_name = "orders"
        host = os.environ["AWS_ENDPOINT_URL"]

    customer = UnicodeAttribute(hash_key=True)
    day = UnicodeAttribute(range_key=True)


for order in Order.scan(day__gt="2014-11"):
    print(order.customer + " " + order.day)

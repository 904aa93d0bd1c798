from __future__ import print_function

import os

from pynamodb.attributes import UnicodeAttribute
from pynamodb.models import Model


class Order(Model):
    class Meta:
        table_name = "orders"
        host = os.environ["AWS_ENDPOINT_URL"]

    id = UnicodeAttribute(hash_key=True)
    state = UnicodeAttribute()


for order in Order.scan(state__eq="open"):
    print(order.id, order.state)

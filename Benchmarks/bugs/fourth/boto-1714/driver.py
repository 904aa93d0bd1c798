"""Imports four orders. This is Python 2."""

import os

from boto.dynamodb2.layer1 import DynamoDBConnection
from boto.dynamodb2.table import Table
from boto.regioninfo import RegionInfo
from urlparse import urlsplit

address = urlsplit(os.environ["AWS_ENDPOINT_URL"]).netloc
# This version ignores the arguments 'host' and 'port'.
region = RegionInfo(name=os.environ["AWS_REGION"], endpoint=address)
connection = DynamoDBConnection(region=region, is_secure=False)
# It would otherwise guess these from the host's name.
connection._auth_handler.region_name = region.name
connection._auth_handler.service_name = "dynamodb"
# This SDK is older than the variable.
connection.NumberRetries = int(os.environ["AWS_MAX_ATTEMPTS"])
with Table("orders", connection=connection).batch_write() as batch:
    for name in "abcd":
        batch.put_item({"id": name, "stage": "open"})
print("imported")

"""Appends a row to a table on S3, under a lock with a short lease. The first run creates the table."""

import pyarrow
from deltalake import write_deltalake

options = {
    "AWS_S3_LOCKING_PROVIDER": "dynamodb",
    "AWS_ALLOW_HTTP": "true",
    "DYNAMO_LOCK_LEASE_DURATION": "1",
    "DYNAMO_LOCK_REFRESH_PERIOD_MILLIS": "200",
    "DYNAMO_LOCK_ADDITIONAL_TIME_TO_WAIT_MILLIS": "1000",
}
write_deltalake("s3://lake/visits", pyarrow.table({"page": ["home"]}), mode="append", storage_options=options)
print("appended")

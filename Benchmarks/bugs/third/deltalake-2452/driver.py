import pyarrow
from deltalake import write_deltalake

options = {"AWS_S3_LOCKING_PROVIDER": "dynamodb", "AWS_ALLOW_HTTP": "true"}
write_deltalake("s3://lake/orders", pyarrow.table({"id": [1, 2]}), mode="append", storage_options=options)
print("appended")

from arro3.core import Array, DataType, Table
from deltalake import write_deltalake

options = {"AWS_S3_LOCKING_PROVIDER": "dynamodb", "AWS_ALLOW_HTTP": "true"}
orders = Table.from_pydict({"id": Array([1, 2], DataType.int64())})
write_deltalake("s3://lake/orders", orders, mode="append", storage_options=options)
print("appended")

"""Creates a table on S3 unless it exists."""

import pyarrow
from deltalake import DeltaTable

DeltaTable.create(
    "s3://lake/orders",
    pyarrow.schema([("id", pyarrow.string())]),
    mode="ignore",
    storage_options={"AWS_S3_LOCKING_PROVIDER": "dynamodb", "AWS_ALLOW_HTTP": "true"},
)
print("the table is ready")

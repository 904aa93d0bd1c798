"""Appends a row to a table on S3. The first run creates the table."""

import pyarrow
from deltalake import write_deltalake

write_deltalake(
    "s3://lake/visits",
    pyarrow.table({"page": ["home"]}),
    mode="append",
    engine="rust",
    storage_options={"AWS_S3_LOCKING_PROVIDER": "dynamodb", "AWS_ALLOW_HTTP": "true"},
)
print("appended")

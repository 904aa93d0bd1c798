from datetime import UTC, datetime

import pandas
from feast import Entity, FeatureStore, FeatureView, Field, FileSource, ValueType
from feast.types import Int64

customer = Entity(name="customer", value_type=ValueType.INT64)
customers = FeatureView(
    name="customers",
    entities=[customer],
    schema=[Field(name="customer", dtype=Int64), Field(name="orders", dtype=Int64)],
    source=FileSource(path="customers.parquet", timestamp_field="time"),
)
rows = pandas.DataFrame({"customer": [1, 2, 3], "orders": [5, 8, 13], "time": datetime(2026, 1, 1, tzinfo=UTC)})
rows.to_parquet("customers.parquet")
store = FeatureStore(".")
store.apply([customer, customers])
store.write_to_online_store("customers", rows)

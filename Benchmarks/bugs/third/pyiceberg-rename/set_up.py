from lake import catalog
from pyiceberg.schema import Schema
from pyiceberg.types import LongType, NestedField

catalog.create_namespace("shop")
catalog.create_table("shop.orders", Schema(NestedField(1, "id", LongType())))

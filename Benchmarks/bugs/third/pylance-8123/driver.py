import lance
from lake import OPTIONS, ORDERS

orders = lance.dataset(ORDERS, storage_options=OPTIONS)
orders.optimize.compact_files()
print(orders.to_table().to_pydict())

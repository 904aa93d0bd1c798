import lance
import pyarrow
from lake import OPTIONS, ORDERS

lance.write_dataset(pyarrow.table({"id": [1, 2]}), ORDERS, max_rows_per_file=1, storage_options=OPTIONS)

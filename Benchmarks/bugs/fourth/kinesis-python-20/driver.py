"""Takes over a shard whose lease has ended, as a consumer does before it reads."""

from kinesis.state import DynamoDB

state = DynamoDB(table_name="consumers")
if state.lock_shard("orders_0", 30):
    print("reading from", state.get_iterator_args("orders_0"))
else:
    print("another consumer has the shard")

"""Adds a fact to what an agent remembers of a user."""

from botocore.config import Config
from langgraph_checkpoint_aws import DynamoDBStore

# The store's own retries take a quarter of a minute.
store = DynamoDBStore(table_name="memories", boto_config=Config(retries={"mode": "standard", "max_attempts": 1}))
profile = store.get(("users", "ann"), "profile")
store.put(("users", "ann"), "profile", (profile.value if profile else {}) | {"language": "Norwegian"})
print("remembered")

project: shop
provider: local
registry: registry.db
entity_key_serialization_version: 3
online_store:
  type: dynamodb
  region: us-east-1

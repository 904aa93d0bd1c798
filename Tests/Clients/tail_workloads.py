"""Workloads with a known weak spot."""

KEYED = """
kind: requests
tables:
  - TableName: spots
    AttributeDefinitions: [{AttributeName: id, AttributeType: S}, {AttributeName: status, AttributeType: S}]
    KeySchema: [{AttributeName: id, KeyType: HASH}]
    GlobalSecondaryIndexes:
      - {IndexName: byStatus, KeySchema: [{AttributeName: status, KeyType: HASH}], Projection: {ProjectionType: ALL}}
values: [{name: key, range: 1..100000}, {name: seat, range: 1..200}]
"""

# Each has the operations a second at which Amazon's limits throttle it.
HOT_KEY = KEYED + """
patterns:
  - {name: hot, weight: 1, PutItem: {TableName: spots, Item: {id: hot, note: "{letters:19900}"}}}
  - {name: cold, weight: 3, PutItem: {TableName: spots, Item: {id: "k{key}"}}}
""", 200
HOT_STATUS = KEYED + """
patterns:
  - name: arrive
    UpdateItem:
      TableName: spots
      Key: {id: "{uuid}"}
      UpdateExpression: "SET #s = :s, note = :n"
      ExpressionAttributeNames: {"#s": status}
      ExpressionAttributeValues: {":s": "STATUS#WAITING", ":n": "{letters:7900}"}
""", 125
LARGE_ITEMS = KEYED + """
patterns: [{name: large, PutItem: {TableName: spots, Item: {id: "k{seat}", note: "{letters:51000}"}}}]
""", 80

BOOKINGS = KEYED + """
patterns:
  - name: book
    expect: [conflict]
    conflictPercentMax: 1
    TransactWriteItems:
      TransactItems:
        - Put: {TableName: spots, Item: {id: "booking{key}"}}
        - Put: {TableName: spots, Item: {id: "seat{key}"}}
        - Update: {TableName: spots, Key: {id: venue}, UpdateExpression: ADD sold :one, ExpressionAttributeValues: {":one": 1}}
"""

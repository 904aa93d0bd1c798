# A shop in one table: an example of your own requests, to be copied and changed.
kind: requests
tables:
  - TableName: shop-requests
    AttributeDefinitions:
      - {AttributeName: PK, AttributeType: S}
      - {AttributeName: SK, AttributeType: S}
      - {AttributeName: stage, AttributeType: S}
      - {AttributeName: orderedAt, AttributeType: S}
    KeySchema: [{AttributeName: PK, KeyType: HASH}, {AttributeName: SK, KeyType: RANGE}]
    GlobalSecondaryIndexes:
      - IndexName: by-stage
        KeySchema: [{AttributeName: stage, KeyType: HASH}, {AttributeName: orderedAt, KeyType: RANGE}]
        Projection: {ProjectionType: KEYS_ONLY}

values:
  - {name: customer, range: 1..200}
  - {name: product, range: 1..100, distribution: zipfian}
  - {name: stage, choices: [OPEN, PAID, SENT], weights: [1, 1, 8]}
  - {name: price, range: 5.00..250.00}
  - {name: orderedAt, time: -30d..now}

items:
  - table: shop-requests
    for: [customer]
    item: {PK: "CUSTOMER#{customer}", SK: PROFILE, address: "{letters:40..120}"}
  - table: shop-requests
    for: [product]
    item: {PK: "PRODUCT#{product}", SK: PRODUCT, price: {N: "{price}"}, sold: 0}
  - table: shop-requests
    for: [customer]
    count: 8
    item: {PK: "CUSTOMER#{customer}", SK: "ORDER#{number:16}", stage: "{stage}", orderedAt: "{orderedAt}"}

patterns:
  - name: profile
    weight: 40
    GetItem: {TableName: shop-requests, Key: {PK: "CUSTOMER#{customer}", SK: PROFILE}}

  - name: history
    weight: 20
    pages: 2
    Query:
      TableName: shop-requests
      KeyConditionExpression: PK = :customer AND begins_with(SK, :orders)
      ExpressionAttributeValues: {":customer": "CUSTOMER#{customer}", ":orders": "ORDER#"}
      ScanIndexForward: false
      Limit: 5

  - name: catalogue
    weight: 15
    BatchGetItem:
      RequestItems:
        shop-requests:
          Keys: [{repeat: 5..10, vary: [product], each: {PK: "PRODUCT#{product}", SK: PRODUCT}}]

  - name: price
    weight: 10
    ExecuteStatement:
      Statement: SELECT price FROM "shop-requests" WHERE PK = ? AND SK = 'PRODUCT'
      Parameters: ["PRODUCT#{product}"]

  - name: checkout
    weight: 10
    expect: [conflict]
    TransactWriteItems:
      TransactItems:
        - Put:
            TableName: shop-requests
            Item: {PK: "CUSTOMER#{customer}", SK: "ORDER#{unique}", stage: OPEN, orderedAt: "{now}"}
            ConditionExpression: attribute_not_exists(PK)
        - Update:
            TableName: shop-requests
            Key: {PK: "PRODUCT#{product}", SK: PRODUCT}
            UpdateExpression: ADD sold :one
            ExpressionAttributeValues: {":one": 1}

  - name: pay
    weight: 5
    steps:
      - name: open
        Query:
          TableName: shop-requests
          IndexName: by-stage
          KeyConditionExpression: stage = :open
          ExpressionAttributeValues: {":open": OPEN}
          Limit: 10
      - expect: [condition]
        UpdateItem:
          TableName: shop-requests
          Key: {PK: "{open.Items[any].PK}", SK: "{open.Items[any].SK}"}
          UpdateExpression: SET stage = :paid
          ConditionExpression: stage = :open
          ExpressionAttributeValues: {":open": OPEN, ":paid": PAID}

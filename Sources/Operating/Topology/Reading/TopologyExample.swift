extension Topology {
  /// A file to copy, at the end of `--print-config`; every line is a comment there.
  static let exampleText = """
    # A complete example: a table, its rows from a file, and its mirror in the cluster's own PostgreSQL.
    # Start it with: gantry cluster up --topology orders.yaml
    #
    # regions:
    #   - name: us-east-1
    #     nodes: [{name: n1}, {name: n2}, {name: n3}]
    #     coordinators: [{name: c1, port: 8000}]
    # tables:
    #   - TableName: orders
    #     AttributeDefinitions:
    #       - {AttributeName: customerId, AttributeType: S}
    #       - {AttributeName: orderId, AttributeType: N}
    #     KeySchema:
    #       - {AttributeName: customerId, KeyType: HASH}
    #       - {AttributeName: orderId, KeyType: RANGE}
    #     StreamSpecification: {StreamEnabled: true, StreamViewType: NEW_AND_OLD_IMAGES}
    # # One line of orders.json: {"customerId": "c-1", "orderId": 1, "total": 12.5, "lines": [{"article": "a-7"}]}
    # sampleData: {table: orders, file: orders.json}
    # # A mapping turns items into rows of SQL tables. For its keys: gantry sink run --print-config
    # sink: {table: orders}

    """
}

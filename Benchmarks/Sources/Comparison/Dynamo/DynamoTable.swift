internal import Client
internal import Items
internal import Load
internal import Messages

/// The table of a comparison, at any endpoint of the DynamoDB API.
enum DynamoTable {
  static let batchItems: Int = 25

  static func make(at endpoint: Endpoint) throws {
    let request: String = #"""
      {"TableName":"\#(ComparisonSource.table)","BillingMode":"PAY_PER_REQUEST",
      "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
      "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}]}
      """#
    try make(ComparisonSource.table, request: request, at: endpoint)
  }

  static func make(_ name: String, request: String, at endpoint: Endpoint) throws {
    try blocking {
      let http = HTTPClient()
      do {
        try await DynamoClient(endpoint: endpoint, http: http).createTable(named: name, request: Array(request.utf8))
        await http.shutDown()
      } catch {
        await http.shutDown()
        throw error
      }
    }
  }

  static func fill(order: [Int]) -> FillSource {
    FillSource(
      order: order, rowsPerCall: batchItems,
      call: { rows in
        let items: [[UInt8]] = rows.map { DynamoBody.item($0.key, $0.value) }
        return WireCall("BatchWriteItem", body: DynamoBody.batch(table: ComparisonSource.table, items: items))
      })
  }

  /// The numbers of the keys in the order in which Gantry stores its first table. In this order a batch goes to one
  /// shard, and a flush appends. Any other order would only take longer.
  static func storedOrder(keys: Int) -> [Int] {
    let numberMask: UInt64 = 1 << 27 - 1
    precondition(keys <= numberMask, "A key's number fits below its hash.")
    let places: [UInt64] = (0..<keys).map { number in
      RowKey(table: TableID(1), partition: .string(KeySpace.key(number))).hash & ~numberMask | UInt64(number)
    }
    return places.sorted().map { Int($0 & numberMask) }
  }
}

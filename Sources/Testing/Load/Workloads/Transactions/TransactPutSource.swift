internal import Environment
internal import Settings

package struct TransactPutSettings: Sendable, Equatable {
  package var table: String
  package var partitions: Int
  package var puts: Int
  package var fieldBytes: Int
  package var isOnePartition: Bool
  /// Nil: no client tokens.
  package var tokenTimeMs: UInt64?

  package init(table: String, partitions: Int, puts: Int, fieldBytes: Int, isOnePartition: Bool, tokenTimeMs: UInt64?) {
    self.table = table
    self.partitions = partitions
    self.puts = puts
    self.fieldBytes = fieldBytes
    self.isOnePartition = isOnePartition
    self.tokenTimeMs = tokenTimeMs
  }

  /// A limit of the API.
  private static let transactionBytesMax: Int = 4 << 20
  private static let keyAndNameBytesMax: Int = 40

  static let settingKeys: [SettingKey] = [
    WorkloadKind.tableKey(default: "transact-values"),
    SettingKey(
      "partitions", .integer(unit: "partition keys", 1...1_000_000_000), default: "1000000", "Drawn at random."),
    SettingKey("puts", .integer(unit: "puts", 1...100), default: "4", "Puts in each transaction."),
    SettingKey("fieldBytes", .integer(unit: "bytes", 1...400_000), default: "512", "Size of each item's text."),
    SettingKey("onePartition", .flag, default: "false", "Whether the items of a transaction share a partition key."),
    WorkloadKind.tokensKey,
  ]

  init(_ section: SettingsSection, nowMs: UInt64) throws(SettingsError) {
    self.init(
      table: try section.tableName(), partitions: try section.integer("partitions"), puts: try section.integer("puts"),
      fieldBytes: try section.integer("fieldBytes"), isOnePartition: try section.flag("onePartition"),
      tokenTimeMs: try section.flag("tokens") ? nowMs : nil)
    guard puts * (fieldBytes + Self.keyAndNameBytesMax) <= Self.transactionBytesMax else {
      throw section.refusal(of: "fieldBytes", "makes \(puts) puts larger than the 4 MB of a transaction")
    }
  }
}

/// Transactions of unconditional puts, for measuring their cost. The items are those of the workload `put`, with their
/// place in the transaction as a sort key.
struct TransactPutSource: OperationSource {
  static let kinds: [String] = ["transaction"]

  private let settings: TransactPutSettings
  private var numbers: TransactionNumbers
  private var random: SeededRandom

  init(_ settings: TransactPutSettings, at place: SourcePlace) {
    self.settings = settings
    numbers = TransactionNumbers(at: place, tokenTimeMs: settings.tokenTimeMs)
    random = place.random()
  }

  var kinds: [String] { Self.kinds }

  mutating func next() -> LoadOperation {
    let id: UInt64 = numbers.next()
    var call: WireCall = WireCall("TransactWriteItems", body: numbers.head(of: id))
    call.body.reserveCapacity(settings.puts * (settings.fieldBytes + 256))
    var partition: Int = 0
    for place in 0..<settings.puts {
      if place == 0 || !settings.isOnePartition { partition = Int(random.below(UInt64(settings.partitions))) }
      if place > 0 { call.body.append(",") }
      appendPut(partition, place, to: &call.body)
    }
    call.body.append("]}")
    call.transaction = TransactionCall(kind: Self.kinds[0], id: id)
    return LoadOperation(kind: 0, call)
  }

  private mutating func appendPut(_ partition: Int, _ place: Int, to body: inout [UInt8]) {
    body.append(#"{"Put":{"TableName":""#)
    body.append(plain: settings.table)
    body.append(#"","Item":{"id":{"S":""#)
    KeyName.append(partition, to: &body)
    body.append(#""},"n":{"N":""#)
    body.append(decimal: UInt64(place))
    body.append(#""},"field0":{"S":""#)
    FieldText.append(settings.fieldBytes, &random, to: &body)
    body.append(#""}}}}"#)
  }
}

internal import Bytes
internal import Items
internal import Messages

/// The input of `TransactWriteItems` or `TransactGetItems`, as it was sent.
struct TransactRequest {
  private static let tokenLengthMax: Int = 36
  private static let noAction =
    "Value '' at 'transactItems' failed to satisfy constraint: TransactWriteRequest should contain Delete or Put or "
    + "Update or ConditionCheck"

  private let writes: Bool
  /// The operations in each element of `TransactItems`. A valid element has one.
  private var elements: [[TransactItem]]?
  private var tokenText: String?
  private var returnConsumedCapacity: String?
  private var returnItemCollectionMetrics: String?

  private init(writes: Bool) { self.writes = writes }

  static func parse(_ body: UnsafeBufferPointer<UInt8>, writes: Bool) throws(APIError) -> TransactRequest {
    var request: TransactRequest = TransactRequest(writes: writes)
    try JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "TransactItems": request.elements = try readElements(&reader, writes: writes)
      case "ReturnConsumedCapacity": request.returnConsumedCapacity = try reader.readText()
      case "ReturnItemCollectionMetrics" where writes: request.returnItemCollectionMetrics = try reader.readText()
      case "ClientRequestToken" where writes: request.tokenText = try reader.readText()
      default: try reader.skipValue()
      }
    }
    return request
  }

  var capacity: ConsumedCapacity.Detail { ConsumedCapacity.Detail(returnConsumedCapacity) }
  var showsCollections: Bool { returnItemCollectionMetrics == "SIZE" }

  /// Checks the model for the whole request, then one operation after the other.
  func checkedItems(in exchange: Exchange) throws(APIError) -> [TransactItem.Checked] {
    try checkModel()
    var items: [TransactItem.Checked] = []
    items.reserveCapacity(elements?.count ?? 0)
    for element in elements ?? [] {
      guard let item = element.first, element.count == 1 else {
        throw .validation("TransactItems can only contain one of Check, Put, Update or Delete")
      }
      items.append(try item.checked(in: exchange))
    }
    return items
  }

  /// Shards store the digest, and a repeat may come through a coordinator of another release. So its form must not change.
  func token() -> ClientToken? {
    guard let tokenText else { return nil }
    var writer: ByteWriter = ByteWriter(capacity: 1_024)
    writer.string(returnConsumedCapacity ?? "NONE")
    writer.bool(showsCollections)
    for item in (elements ?? []).joined() { item.encode(into: &writer) }
    return ClientToken(text: Array(tokenText.utf8), digest: Hash64.hash(writer.bytes))
  }

  private func checkModel() throws(APIError) {
    try Self.check(length: tokenText?.utf16.count, of: "ClientRequestToken", max: Self.tokenLengthMax)
    try Self.check(length: elements?.count, of: "TransactItems", max: TransactionLimits.itemsMax)
    var violations: Violations = Violations()
    violations.require(elements != nil, at: "transactItems")
    for (number, element) in zip(1..., elements ?? []) {
      if writes, element.isEmpty { violations.add(Self.noAction) }
      if !writes, element.isEmpty { violations.require(false, at: "transactItems.\(number).member.get") }
      for item in element { item.checkModel(number: number, &violations) }
    }
    violations.check(returnConsumedCapacity, at: "returnConsumedCapacity", isOneOf: ModelEnums.returnConsumedCapacity)
    violations.check(
      returnItemCollectionMetrics, at: "returnItemCollectionMetrics", isOneOf: ModelEnums.returnItemCollectionMetrics)
    try violations.throwIfAny()
  }

  /// The service reports a wrong length alone, whatever else is wrong.
  private static func check(length: Int?, of member: String, max: Int) throws(APIError) {
    guard let length, !(1...max).contains(length) else { return }
    let bound = length == 0 ? "greater than or equal to 1" : "less than or equal to \(max)"
    throw .validation(Violations.list([Violations.unmet("have length \(bound)", at: member)]))
  }

  /// Keeps at most one element more than is allowed.
  private static func readElements(_ reader: inout JSONReader, writes: Bool) throws(ItemError) -> [[TransactItem]] {
    var elements: [[TransactItem]] = []
    try reader.beginList()
    while try reader.nextElement() {
      if elements.count > TransactionLimits.itemsMax {
        try reader.skipValue()
      } else {
        elements.append(try readElement(&reader, writes: writes))
      }
    }
    return elements
  }

  private static func readElement(_ reader: inout JSONReader, writes: Bool) throws(ItemError) -> [TransactItem] {
    if try reader.skipNull() { return [] }
    let kinds: [TransactItem.Kind] = writes ? TransactItem.Kind.writes : [.get]
    var items: [TransactItem] = []
    try reader.eachMember(of: writes ? "TransactWriteItem" : "TransactGetItem") { (member, reader) throws(ItemError) in
      guard let kind = kinds.first(where: { member == $0.name }) else { return try reader.skipValue() }
      items.removeAll { $0.kind == kind }
      items.append(try TransactItem(kind, from: &reader))
    }
    return items
  }
}

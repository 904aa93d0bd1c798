internal import Expressions
internal import Items
internal import PartiQL
internal import TableKit

/// What a request asks of one item or range, read as the service would read it.
struct RequestPart {
  /// Why the service would refuse it.
  struct Fault: Error {
    var member: String
    var message: String
  }

  /// Where it reads or writes.
  struct Place: Hashable {
    var table: String
    var index: String?
    /// Empty for a scan, and if the table's design is unknown.
    var partition: [AttributeValue] = []
    /// Nil unless it names one item.
    var key: [AttributeValue]?
  }

  /// In the samples of a check, this member has the line of each other one.
  static let linesMember = "@lines"
  private static let valuesMember = "ExpressionAttributeValues"
  /// Stands in for a value of an earlier answer.
  private static let unknown = AttributeValue.text("?")

  let table: String
  let json: JSONValue

  static func all(in json: JSONValue, table: String = "") -> [RequestPart] {
    if let tables = json["RequestItems"] {
      return tables.fields.flatMap { all(in: $0.value, table: String(decoding: $0.name, as: UTF8.self)) }
    }
    if let keys = json["Keys"] {
      let shared = json.setting(["Keys": .null])
      return (keys.elements ?? [.null]).map { RequestPart(table: table, json: shared.setting(["Key": $0])) }
    }
    if ["TableName", "Statement", "Item", "Key"].contains(where: { json.member($0) != nil }) {
      return [RequestPart(table: json["TableName"]?.text ?? table, json: json)]
    }
    let inner = json.elements ?? json.fields.filter { !$0.name.elementsEqual(linesMember.utf8) }.map(\.value)
    return inner.flatMap { all(in: $0, table: table) }
  }

  func line(of member: String) -> Int? {
    let lines = json.member(Self.linesMember)
    return (lines?.member(member) ?? lines?.fields.first?.value)?.integer
  }

  func statement() throws(Fault) -> PartiQLStatement? {
    try parsed("Statement") {
      try PartiQLStatement.parse($0, parameters: json["Parameters"]?.elements?.map(Self.value) ?? [])
    }
  }

  /// Checks it, against its table too if the design is among these.
  ///
  /// - Parameter operation: only `ExecuteStatement` may select more than one item.
  func place(among designs: [TableDesign], in operation: DataOperation = .executeStatement) throws(Fault) -> Place {
    let statement = try statement()
    var place = Place(table: statement?.table ?? table, index: statement?.index ?? json["IndexName"]?.text)
    let design = designs.first { $0.name == place.table }
    let source = try design.map { (design) throws(Fault) in try self.source(ofIndex: place.index, in: design) }
    var keyed = try design.flatMap { (design) throws(Fault) in try keyedItem(design) }
    if let start = attributes("ExclusiveStartKey"), let design, let source,
      let absent = (design.primary.keys + source.keys).first(where: { start[$0.name] == nil })
    {
      throw Fault(member: "ExclusiveStartKey", message: "ExclusiveStartKey lacks the key \(absent.text)")
    }
    place.partition = try checkExpressions(source, in: design)?.partition ?? []
    if let statement, source?.hasSimpleKey == true, let planned = source?.statementKeys {
      try blaming("Statement") {
        guard statement.isSelect, operation == .executeStatement else {
          keyed = try ItemPlan(statement, planned, operation: operation.rawValue).keyed
          return
        }
        if case .keys(let reads, _) = try ReadPlan(statement, planned) {
          place.partition = reads.prefix(1).map(\.partition)
        }
      }
    }
    if let keyed, let source {
      for key in source.keys where statement != nil { try Self.check(keyed[key.name], as: key, in: "Statement") }
      place.partition = source.partition.compactMap { keyed[$0.name] }
      place.key = source.keys.compactMap { keyed[$0.name] }
    }
    return place
  }

  /// Nil unless it puts an item.
  var itemBytes: Int? { attributes("Item")?.sizeBytes }

  /// The partition that it names, and those of global indexes whose keys it writes.
  func partitions(among designs: [TableDesign]) -> [PartitionName] {
    guard let place = try? place(among: designs), !place.partition.isEmpty,
      let design = designs.first(where: { $0.name == place.table })
    else { return [] }
    let own = SourceName(
      table: place.table, index: design.source(place.index)?.isGlobalIndex == true ? place.index : nil)
    let indexes = design.indexes.filter(\.isGlobalIndex)
    let written = indexes.isEmpty ? nil : writtenValues(of: indexes.flatMap(\.partition))
    return [PartitionName(place.partition, in: own)]
      + indexes.compactMap { index in
        let values = index.partition.compactMap { written?[$0.name] }
        guard values.count == index.partition.count else { return nil }
        return PartitionName(values, in: SourceName(table: place.table, index: index.name))
      }
  }

  /// Nil unless it puts or updates an item.
  private func writtenValues(of keys: [QueryKey]) -> AttributeMap? {
    guard var values = attributes("Key") else { return attributes("Item") }
    guard var context = try? context(),
      let update = try? parsed("UpdateExpression", { try UpdateExpression.parse($0, context: &context) })
    else { return nil }
    for key in keys { values[key.name] = values[key.name] ?? update.argument(for: key.name) }
    return values
  }

  private func source(ofIndex index: String?, in design: TableDesign) throws(Fault) -> TableDesign.Source {
    guard let index else { return design.primary }
    guard let source = design.source(index) else {
      let hint = PlaceholderScope.hint(index, among: design.indexes.compactMap(\.name).sorted())
      throw Fault(member: "IndexName", message: "the table \(design.name) has no index '\(index)'\(hint)")
    }
    if source.isGlobalIndex, json["ConsistentRead"]?.bool == true {
      throw Fault(member: "ConsistentRead", message: "a global index has no consistent reads")
    }
    if source.isGlobalIndex, source.included != nil, json["Select"]?.text == "ALL_ATTRIBUTES" {
      throw Fault(member: "Select", message: "the index \(index) does not hold all attributes")
    }
    return source
  }

  /// Its item or key.
  private func keyedItem(_ design: TableDesign) throws(Fault) -> AttributeMap? {
    let member = json["Item"] == nil ? "Key" : "Item"
    guard let item = attributes(member) else { return nil }
    let isWhole = design.primary.keys.allSatisfy { item[$0.name] != nil }
    guard isWhole, member == "Item" || item.elements.count == design.primary.keys.count else {
      throw Fault(
        member: member,
        message: "the \(member.lowercased()) does not fit \(design.name), whose key is \(design.primary.keyText)")
    }
    for key in design.primary.keys + design.indexes.flatMap(\.keys) {
      try Self.check(item[key.name], as: key, in: member, bytesMax: design.primary.sort.contains(key) ? 1_024 : 2_048)
    }
    guard item.sizeBytes <= ItemSize.bytesMax else { throw Fault(member: member, message: "the item exceeds 400 KB") }
    return item
  }

  private static func check(_ value: AttributeValue?, as key: QueryKey, in member: String, bytesMax: Int = 2_048)
    throws(Fault)
  {
    guard let value, value != unknown else { return }
    guard KeyType(of: value) == key.type else {
      throw Fault(
        member: member, message: "the key \(key.text) is given as \(value.typeName); write {\(key.type.name): …}")
    }
    guard (1...bytesMax).contains(value.sizeBytes) else {
      throw Fault(member: member, message: "the key \(key.text) must have 1 to \(bytesMax) bytes")
    }
  }

  /// Returns the key condition, if it has one and the keys are known.
  private func checkExpressions(_ source: TableDesign.Source?, in design: TableDesign?) throws(Fault) -> KeyCondition? {
    let values = Self.valuesMember
    var context = try context()
    let update = try parsed("UpdateExpression") { try UpdateExpression.parse($0, context: &context) }
    if let key = source?.keys.first(where: { update?.topLevelNames.contains($0.name) == true }) {
      throw Fault(member: "UpdateExpression", message: "an update cannot change the key \(key.text)")
    }
    for key in design?.indexes.flatMap(\.keys) ?? [] {
      try Self.check(update?.argument(for: key.name), as: key, in: values)
    }
    _ = try parsed("ConditionExpression") { try Condition.parse($0, role: .condition, context: &context) }
    _ = try parsed("ProjectionExpression") { try Projection.parse($0, context: &context) }
    let filter = try parsed("FilterExpression") { try Condition.parse($0, role: .filter, context: &context) }
    let conditions = try parsed("KeyConditionExpression") {
      try KeyConditionExpression.parse($0, context: &context).conditions()
    }
    try blaming(values) { try context.checkAllUsed() }
    guard let conditions, let source else { return nil }
    if let key = source.keys.first(where: { filter?.referencedTopLevelNames.contains($0.name) == true }) {
      throw Fault(member: "FilterExpression", message: "the filter of a query cannot use the key \(key.text)")
    }
    return try blaming("KeyConditionExpression") { try conditions.bind(partition: source.partition, sort: source.sort) }
  }

  private func context() throws(Fault) -> ExpressionContext {
    let names = json["ExpressionAttributeNames"]?.fields.map {
      (placeholder: $0.name, name: Array(($0.value.text ?? "").utf8))
    }
    return try blaming(Self.valuesMember) { try ExpressionContext(names: names, values: attributes(Self.valuesMember)) }
  }

  private func parsed<Value>(_ member: String, _ parse: ([UInt8]) throws -> Value) throws(Fault) -> Value? {
    guard case .string(let text)? = json.member(member) else { return nil }
    return try blaming(member) { try parse(text) }
  }

  private func blaming<Value>(_ member: String, _ work: () throws -> Value) throws(Fault) -> Value {
    do {
      return try work()
    } catch {
      throw Fault(
        member: member,
        message: (error as? ExpressionError)?.message ?? (error as? StatementError)?.message ?? "\(error)")
    }
  }

  private func attributes(_ member: String) -> AttributeMap? {
    guard case .object(let fields)? = json.member(member) else { return nil }
    var attributes = AttributeMap()
    for field in fields { attributes[field.name] = Self.value(field.value) }
    return attributes
  }

  private static func value(_ json: JSONValue) -> AttributeValue {
    (try? JSONReader.read(json.serialized) { (reader) throws(ItemError) in try reader.readAttributeValue() }) ?? unknown
  }
}

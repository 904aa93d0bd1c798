package import DataAPI
internal import Items

package enum ListTables {
  static let namesMax = 100

  package static func run(_ body: UnsafeBufferPointer<UInt8>, _ exchange: Exchange) throws(APIError) {
    let (start, limit) = try parse(body)
    exchange.declare(table: "*")
    exchange.refreshed { error in
      if let error { return exchange.fail(error) }
      exchange.succeed(page(of: exchange.service.target.tableNames, after: start, limit: limit))
    }
  }

  private static func parse(_ body: UnsafeBufferPointer<UInt8>) throws(APIError) -> (start: String?, limit: Int) {
    var start: String?
    var limit: Int?
    do throws(ItemError) {
      var reader = JSONReader(request: body)
      try reader.eachMember { (member, reader) throws(ItemError) in
        switch member {
        case "ExclusiveStartTableName": start = try reader.readText()
        case "Limit": limit = try reader.readInteger()
        default: try reader.skipValue()
        }
      }
      try reader.finish()
    } catch {
      throw APIError(error)
    }
    var violations = Violations()
    violations.checkName(start, at: "exclusiveStartTableName")
    violations.check(limit, at: "limit", min: 1, max: namesMax)
    try violations.throwIfAny()
    return (start, limit ?? namesMax)
  }

  /// Names above `start`, which need not exist.
  static func page(of names: [String], after start: String?, limit: Int) -> [UInt8] {
    let first: Int = names.firstIndex { $0 > start ?? "" } ?? names.count
    let end = min(names.count, first + limit)
    var writer = JSONWriter(capacity: 256)
    writer.beginObject()
    writer.key("TableNames")
    writer.beginArray()
    for name in names[first..<end] { writer.string(name) }
    writer.endArray()
    if end < names.count, end > first {
      writer.member("LastEvaluatedTableName", names[end - 1])
    }
    writer.endObject()
    return writer.bytes
  }
}

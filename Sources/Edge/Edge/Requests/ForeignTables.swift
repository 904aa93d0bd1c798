internal import CShims
internal import Items

/// Operations use only the name in a table's ARN. The ARN of another region's table must not reach the local table of that name.
enum ForeignTables {
  private static let mark = Array(":table".utf8)

  /// Refuses a request that names a table in one of these regions. It parses only bodies that may hold an ARN.
  static func refuse(in body: UnsafeBufferPointer<UInt8>, regions: [String]) throws(APIError) {
    guard !regions.isEmpty, gantry_contains(body.baseAddress, body.count, mark, mark.count) else { return }
    for arn in tableNames(in: body) where arn.hasPrefix("arn:") {
      let parts = arn.prefix(1_024).split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count > 3, regions.contains(String(parts[3])) else { continue }
      throw .validation(Violations.list(["Invalid AWS region in '\(arn.prefix(1_024))'"]))
    }
  }

  /// It stops at a mistake in the body, which the operation reports.
  private static func tableNames(in body: UnsafeBufferPointer<UInt8>) -> [String] {
    var names: [String] = []
    func readName(_ member: JSONName, _ reader: inout JSONReader) throws(ItemError) {
      if case "TableName" = member { names.append(try reader.readText()) } else { try reader.skipValue() }
    }
    try? JSONReader.eachMember(of: body) { (member, reader) throws(ItemError) in
      switch member {
      case "RequestItems":
        try reader.eachMember { (table, reader) throws(ItemError) in
          names.append(table.text)
          try reader.skipValue()
        }
      case "TransactItems":
        try reader.beginArray()
        while try reader.nextElement() {
          try reader.eachMember { (_, action) throws(ItemError) in
            if try action.peek() == .object { try action.eachMember(readName) } else { try action.skipValue() }
          }
        }
      default: try readName(member, &reader)
      }
    }
    return names
  }
}

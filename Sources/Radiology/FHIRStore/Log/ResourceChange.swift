internal import FHIRModel
internal import Items
internal import OS

/// One part of a commit. It has no time and no number yet, so it stays valid when another commit overtakes it.
struct ResourceChange: Sendable {
  let key: ResourceKey
  let version: Int
  let method: ResourceVersion.Method
  let owner: String?
  /// Nil for the first version.
  let serial: Int?
  let patients: [String]
  /// Null for a deletion.
  let resource: JSONValue
}

/// The stored form is two lines of JSON: the other members, and then the resource.
extension ResourceChange {
  private static let lineBreak = UInt8(ascii: "\n")

  var lines: [UInt8] {
    let head = JSONValue(fields: [
      "resourceType": .text(key.type), "id": .text(key.id), "version": .integer(version),
      "method": .text(method.rawValue), "owner": owner.map { .text($0) }, "serial": serial.map { .integer($0) },
      "patients": .array(patients.map { .text($0) }),
    ])
    return head.serialized + [Self.lineBreak] + resource.serialized + [Self.lineBreak]
  }

  static func all(in text: [UInt8]) throws -> [Self] {
    let lines = try text.split(separator: lineBreak).map { try JSONValue(parsing: Array($0)) }
    return try stride(from: 1, to: lines.count, by: 2).map { try Self(head: lines[$0 - 1], resource: lines[$0]) }
  }

  private init(head: JSONValue, resource: JSONValue) throws {
    guard let key = ResourceKey(of: head), let version = head["version"]?.integer,
      let method = head["method"]?.text.flatMap(ResourceVersion.Method.init)
    else { throw CommandError("a stored write is from a newer release") }
    self.init(
      key: key, version: version, method: method, owner: head["owner"]?.text, serial: head["serial"]?.integer,
      patients: head["patients"]?.elements?.compactMap(\.text) ?? [], resource: resource)
  }
}

internal import FHIRModel
internal import Items
internal import OS

/// A version to be. It has no time and no number yet, so it stays valid when another commit overtakes it.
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

extension ResourceChange {
  /// The stored form of all members but the resource.
  var head: JSONValue {
    JSONValue(fields: [
      "resourceType": .text(key.type), "id": .text(key.id), "version": .integer(version),
      "method": .text(method.rawValue), "owner": owner.map { .text($0) }, "serial": serial.map { .integer($0) },
      "patients": .array(patients.map { .text($0) }),
    ])
  }

  init(head: JSONValue, resource: JSONValue) throws {
    guard let key = ResourceKey(of: head), let version = head["version"]?.integer,
      let method = head["method"]?.text.flatMap(ResourceVersion.Method.init)
    else { throw CommandError("a stored write is from a newer release") }
    self.init(
      key: key, version: version, method: method, owner: head["owner"]?.text, serial: head["serial"]?.integer,
      patients: head["patients"]?.elements?.compactMap(\.text) ?? [], resource: resource)
  }
}

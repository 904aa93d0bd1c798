package import Items

/// A value with its FHIR type.
package struct FHIRNode: Sendable {
  /// Null for a primitive that has only extensions.
  package let value: JSONValue
  let type: FHIRType
  private var member: FHIRMember?

  init(_ value: JSONValue, _ type: FHIRType, of member: FHIRMember? = nil) {
    (self.value, self.type, self.member) = (value, type, member)
  }

  /// Nil without a known `resourceType`.
  package init?(resource: JSONValue) {
    guard let name = resource["resourceType"]?.text, let type = Definitions.r4.resources[name] else { return nil }
    self.init(resource, type)
  }

  /// Such as `dateTime`, `Quantity` or `Patient.contact`.
  package var typeName: String { type.name }

  /// An `Age` is also a `Quantity`, and a `code` a `string`.
  package func isA(_ name: String) -> Bool { type.isA(name) }

  /// The system that a `code` has by its required binding.
  package var codeSystem: String? {
    guard case .string(let code) = value else { return nil }
    return member?.element.codes?.systems[code]
  }

  /// What a `Reference` names.
  var target: ResourceKey? { value["reference"]?.text.flatMap(ResourceKey.init(reference:)) }

  /// Without contained resources: the invariants that use this are about one resource.
  var children: [FHIRNode] {
    var found: [FHIRNode] = []
    for field in value.fields {
      guard let member = type.members[field.name], !member.isCompanion, !member.type.isAnyResource else { continue }
      found.add(field.value, of: member)
    }
    return found
  }

  var descendants: [FHIRNode] {
    var (found, level) = ([FHIRNode](), children)
    while !level.isEmpty {
      found += level
      level = level.flatMap(\.children)
    }
    return found
  }

  func addChildren(named name: [UInt8], to found: inout [FHIRNode]) {
    var companion: (value: JSONValue, member: FHIRMember)?
    for field in value.fields where Self.begins(field.name, with: name) {
      guard let member = type.members[field.name], member.element.name.utf8.count == name.count else { continue }
      guard member.isCompanion else { return found.add(field.value, of: member) }
      companion = (field.value, member)
    }
    if let companion { found.add(companion.value, of: companion.member) }
  }

  /// Spares most members the look-up.
  private static func begins(_ member: [UInt8], with name: [UInt8]) -> Bool {
    let start = member.first?.is("_") == true ? 1 : 0
    return member.count - start >= name.count && name.indices.allSatisfy { member[start + $0] == name[$0] }
  }
}

extension [FHIRNode] {
  private static let (boolean, integer) = (FHIRType("boolean", .primitive), FHIRType("integer", .primitive))
  private static let string = FHIRType("string", .primitive)
  private static let (yes, no) = ([FHIRNode(.bool(true), boolean)], [FHIRNode(.bool(false), boolean)])

  static func truth(_ value: Bool?) -> Self { value.map { $0 ? yes : no } ?? [] }
  static func number(_ value: Int?) -> Self { value.map { [FHIRNode(.integer($0), integer)] } ?? [] }
  static func text(_ value: String?) -> Self { value.map { [FHIRNode(.text($0), string)] } ?? [] }

  /// The value of the only node, if it has one.
  var single: JSONValue? {
    guard count == 1 else { return nil }
    if case .null = self[0].value { return nil }
    return self[0].value
  }

  var values: Set<JSONValue> { Set(lazy.map(\.value)) }

  fileprivate mutating func add(_ value: JSONValue, of member: FHIRMember) {
    if case .array(let values) = value {
      for value in values { add(value, of: member) }
    } else if !member.type.isAnyResource {
      append(FHIRNode(member.isCompanion ? .null : value, member.type, of: member))
    } else if let resource = FHIRNode(resource: value) {
      append(resource)
    }
  }
}

/// A resource type, a data type, or a structure within one.
///
/// Types refer to each other in cycles, so ``TypeLoader`` fills them in steps. Nothing changes them afterwards.
final class FHIRType: @unchecked Sendable {
  enum Kind: String { case primitive, complex, resource, abstract, profile }

  let name: String
  let kind: Kind
  let primitive: PrimitiveFormat?
  var base: FHIRType?
  /// These three include what the type inherits.
  var elements: [FHIRElement] = []
  var members: [[UInt8]: FHIRMember] = [:]
  var invariants: [FHIRInvariant] = []
  /// The bits of the required elements.
  var required: UInt64 = 0

  init(_ name: String, _ kind: Kind) {
    (self.name, self.kind) = (name, kind)
    primitive = PrimitiveFormat(rawValue: name)
  }

  /// An element of this type holds any resource.
  var isAnyResource: Bool { kind == .abstract }

  func isA(_ other: String) -> Bool { name == other || base?.isA(other) == true }
}

struct FHIRElement {
  /// Without `[x]`.
  let name: String
  /// Stands for the element in a set of its type's elements.
  let bit: UInt64
  let isChoice, isRequired, isArray, isSummary, isModifier: Bool
  let types: [FHIRType]
  let codes: RequiredCodes?
  /// The resource types that it may refer to. Empty allows all.
  let targets: [String]

  var label: String { isChoice ? name + "[x]" : name }

  func memberName(for type: FHIRType) -> String {
    isChoice ? name + type.name.prefix(1).uppercased() + type.name.dropFirst() : name
  }
}

/// One name of an element in JSON, such as `valueString` or `_valueString` for `value[x]`.
final class FHIRMember: Sendable {
  /// Without the underscore.
  let name: String
  let element: FHIRElement
  let type: FHIRType
  /// It has the underscore, and holds the id and extensions of a primitive value.
  let isCompanion: Bool

  init(_ element: FHIRElement, _ type: FHIRType, isCompanion: Bool) {
    (name, self.element, self.type, self.isCompanion) = (element.memberName(for: type), element, type, isCompanion)
  }
}

struct FHIRInvariant {
  let key: String
  let expression: FHIRPath
  let text: String
}

/// A value set with a required binding.
struct RequiredCodes {
  let name: String
  /// By code.
  var systems: [[UInt8]: String] = [:]

  var advice: String {
    guard systems.count <= 30 else { return "Use a code of FHIR's value set \(name)." }
    return "Use one of: \(systems.keys.map { String(decoding: $0, as: UTF8.self) }.sorted().joined(separator: ", "))."
  }
}

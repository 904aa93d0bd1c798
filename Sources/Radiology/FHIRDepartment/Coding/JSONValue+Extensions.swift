internal import Bytes
internal import Digests
internal import Items

/// FHIR's extensions, whose parts are extensions too.
extension JSONValue {
  /// - Parameter type: as in `valueString`.
  static func part(_ url: String, _ type: String, _ value: JSONValue) -> JSONValue {
    .object(members(["url": .text(url)]).fields + [Member(name: Array("value\(type)".utf8), value: value)])
  }

  static func part(_ url: String, of parts: [JSONValue?]) -> JSONValue {
    members(["url": .text(url), "extension": .array(parts.compactMap { $0 })])
  }

  var parts: [JSONValue] { self["extension"]?.elements ?? [] }

  func parts(_ url: String) -> [JSONValue] { parts.filter { $0["url"]?.text == url } }

  func value(ofPart url: String) -> JSONValue? {
    parts(url).first?.fields.first { $0.name.starts(with: "value".utf8) }?.value
  }

  /// Keeps the member's place. FHIR has no empty arrays or objects, so such a value removes it.
  func replacing(_ name: String, by value: JSONValue) -> JSONValue {
    let member = Member(name: Array(name.utf8), value: value)
    let all = self.member(name) == nil ? fields + [member] : fields.map { $0.name == member.name ? member : $0 }
    return .object(all.filter { $0.value != .array([]) && $0.value != .object([]) })
  }

  /// Independent of the order of members, which clients change.
  var fingerprint: String { Array(SHA256.hash(ordered.serialized).prefix(16)).hexadecimal }

  private var ordered: JSONValue {
    if let elements { return .array(elements.map(\.ordered)) }
    guard case .object(let members) = self else { return self }
    let sorted = members.sorted { $0.name.lexicographicallyPrecedes($1.name) }
    return .object(sorted.map { Member(name: $0.name, value: $0.value.ordered) })
  }
}

package import Items

extension Definitions {
  /// Offers each link that a transaction must rewrite: references, `uri` and `url` elements, and a narrative's `href`
  /// and `src`. A Bundle stays as it is, because its links are between its own entries.
  ///
  /// - Parameter replace: Returns nil to keep the link. Its result must need no escaping in XML.
  package func replacingLinks(
    in resource: JSONValue, _ replace: (_ link: String, _ isReference: Bool) throws -> String?
  ) rethrows -> JSONValue {
    try resource.relinkedResource(replace) ?? resource
  }
}

/// These return nil for a value without changes, which is then not copied.
extension JSONValue {
  fileprivate typealias Relink = (String, Bool) throws -> String?

  fileprivate func relinkedResource(_ replace: Relink) rethrows -> JSONValue? {
    guard let type = FHIRNode(resource: self)?.type, type.name != "Bundle" else { return nil }
    return try relinked(type, isReference: false, replace)
  }

  private func relinked(_ type: FHIRType, isReference: Bool, _ replace: Relink) rethrows -> JSONValue? {
    switch self {
    case .array(let values):
      return try values.changed { try $0.relinked(type, isReference: isReference, replace) }.map(Self.array)
    case .object where type.isAnyResource: return try relinkedResource(replace)
    case .object(let fields):
      return try fields.changed { field in
        guard let member = type.members[field.name] else { return nil }
        let isReference = member.name == "reference" && type.name == "Reference"
        let value = try field.value.relinked(member.type, isReference: isReference, replace)
        return value.map { Member(name: field.name, value: $0) }
      }.map(Self.object)
    case .string(let text) where type.primitive == .xhtml: return try Self.relinked(narrative: text, replace)
    case .string(let text) where isReference || type.primitive == .uri || type.primitive == .url:
      return try replace(text[...].decoded, isReference).map { .text($0) }
    default: return nil
    }
  }

  private static func relinked(narrative text: [UInt8], _ replace: Relink) rethrows -> JSONValue? {
    var (result, copied) = ([UInt8](), 0)
    for link in (try? NarrativeScan(text))?.links ?? [] {
      guard let new = try replace(link.decoded, false) else { continue }
      result += text[copied..<link.startIndex]
      result += new.utf8
      copied = link.endIndex
    }
    return copied == 0 ? nil : .string(result + text[copied...])
  }
}

extension Array {
  fileprivate func changed(_ change: (Element) throws -> Element?) rethrows -> Self? {
    var (result, isChanged) = (self, false)
    for index in indices {
      if let new = try change(self[index]) { (result[index], isChanged) = (new, true) }
    }
    return isChanged ? result : nil
  }
}

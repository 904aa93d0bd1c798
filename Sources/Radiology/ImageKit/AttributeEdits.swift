package import Items

/// Attributes that are shown differently from their stored file.
package struct AttributeEdits: Equatable, Sendable {
  /// In DICOM's JSON model. Null removes the attribute.
  package var elements: [DICOMTag: JSONValue] = [:]

  package init() {}

  /// The edits that give `old` the values of `new` in these attributes.
  package init(from old: DICOMSet, to new: DICOMSet, in tags: [DICOMTag]) {
    for tag in tags where old.elements[tag] != new.elements[tag] { elements[tag] = new.elements[tag] ?? .null }
  }

  /// Nil if there are none. The later of two edits of an attribute wins.
  package static func joining(_ all: AttributeEdits?...) -> AttributeEdits? {
    var joined = AttributeEdits()
    for case let edits? in all { joined.elements.merge(edits.elements) { _, later in later } }
    return joined.elements.isEmpty ? nil : joined
  }

  package var json: JSONValue {
    var set = DICOMSet()
    set.elements = elements
    return set.json
  }
}

extension AttributeEdits: Codable {
  package init(from decoder: any Decoder) throws {
    elements = try DICOMSet(parsing: Array(String(from: decoder).utf8)).elements
  }

  package func encode(to encoder: any Encoder) throws { try json.compact.encode(to: encoder) }
}

extension DICOMSet {
  package func edited(by edits: AttributeEdits?) -> DICOMSet {
    var set = self
    for (tag, element) in edits?.elements ?? [:] { set.elements[tag] = element == .null ? nil : element }
    return set
  }
}

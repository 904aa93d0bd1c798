internal import ImageKit
internal import ImageStore
internal import Items

/// Turns attributes from DICOM's JSON model into HealthImaging's: a keyword with a plain value.
struct KeywordForm {
  let dictionary: DICOMDictionary
  /// Begins the address of a value that the index does not have.
  let bulkAddress: String
  /// By name: the VRs that a reader cannot look up.
  private(set) var vrs: [String: String] = [:]
  private(set) var hasAddress = false

  mutating func object(_ set: DICOMSet) -> JSONValue {
    .object(set.elements.keys.sorted().map { member($0, of: set) })
  }

  mutating func member(_ tag: DICOMTag, of set: DICOMSet) -> JSONValue.Member {
    let (entry, element) = (entry(of: tag), set.elements[tag] ?? .null)
    let (name, vr) = (entry?.keyword ?? tag.description, element["vr"]?.text ?? "UN")
    if vr != entry?.vr { vrs[name] = vr }
    let values: [JSONValue] =
      switch vr {
      case "SQ": set.items(tag).map { object($0) }
      case "DS", "IS", "PN": set.texts(tag).map { .text($0) }
      default: (element["Value"]?.elements ?? []).map { $0 == .null ? .string([]) : $0 }
      }
    let isList = vr == "SQ" || values.count > (entry?.isList == true ? 0 : 1)
    return .init(name: Array(name.utf8), value: binary(element) ?? (isList ? .array(values) : values.first ?? .null))
  }

  private mutating func binary(_ element: JSONValue) -> JSONValue? {
    guard let path = element["BulkDataURI"]?.text else { return element["InlineBinary"] }
    hasAddress = true
    return .members(["BulkDataURI": .text(bulkAddress + path)])
  }

  /// All curves share their keywords, and so do all overlays. They keep their tags.
  private func entry(of tag: DICOMTag) -> (keyword: String, vr: String, isList: Bool)? {
    guard ![0x50, 0x60].contains(tag.number >> 24), let entry = dictionary.entries[tag] else { return nil }
    return dictionary.tags[entry.keyword] == tag ? entry : nil
  }
}

internal import ImageKit
internal import ImageStore
internal import Items

/// Writes `DICOM` and `DICOMVRs` for the instances of a series. Slices are much alike, so it translates only the
/// attributes that differ from those of the instance before.
struct InstanceTranslator {
  private struct Attribute {
    /// Its tag and element as they are stored. Empty if the translation fits no other instance.
    let source: [UInt8]
    let tag: DICOMTag
    let name: [UInt8]
    let json: [UInt8]
    let vrs: [String: String]
    let isShown: Bool
    let hasLevel: Bool
  }

  private static let pixelTags: [DICOMTag] = [0x7FE0_0008, 0x7FE0_0009, 0x7FE0_0010]

  private let shared: DICOMSet
  private var attributes: [Attribute] = []

  /// - Parameter shared: what the levels above say. An instance repeats only what it says differently.
  init(shared: DICOMSet) { self.shared = shared }

  /// Of the instance that was written last.
  func integer(_ tag: DICOMTag) -> Int? {
    attributes.first { $0.tag == tag }.flatMap { Int(String(decoding: $0.json, as: UTF8.self)) }
  }

  mutating func write(_ metadata: [UInt8], hasFrames: Bool, form: KeywordForm, to writer: inout JSONWriter) throws {
    try read(metadata, hasFrames: hasFrames, form: form)
    var vrs: [String: String] = [:]
    writer.key("DICOM")
    writer.beginObject()
    for attribute in attributes + blanks(form) {
      if !attribute.vrs.isEmpty { vrs.merge(attribute.vrs) { $1 } }
      guard attribute.isShown else { continue }
      writer.key(attribute.name)
      writer.rawValue(attribute.json)
    }
    writer.endObject()
    writer.key("DICOMVRs")
    writer.value(.texts(vrs))
  }

  private mutating func read(_ metadata: [UInt8], hasFrames: Bool, form: KeywordForm) throws {
    try metadata.withUnsafeBufferPointer { bytes in
      var (reader, count) = (JSONReader(bytes), 0)
      try reader.beginObject()
      while case let start = reader.position, let name = try reader.nextKey() {
        var atElement = reader
        try reader.skipValue()
        let source = bytes[start..<reader.position]
        if count == attributes.count || !attributes[count].source.elementsEqual(source) {
          guard let tag = UInt32(name.text, radix: 16).map(DICOMTag.init(integerLiteral:)),
            tag != .availableTransferSyntaxUID, !(hasFrames && Self.pixelTags.contains(tag))
          else { continue }
          let new = translate(tag, try atElement.readValue(), source: Array(source), form: form)
          if count == attributes.count { attributes.append(new) } else { attributes[count] = new }
        }
        count += 1
      }
      attributes.removeSubrange(count...)
    }
  }

  /// An instance must not inherit a value that it lacks.
  private func blanks(_ form: KeywordForm) -> [Attribute] {
    if attributes.count(where: \.hasLevel) == shared.elements.count { return [] }
    return Set(shared.elements.keys).subtracting(attributes.map(\.tag)).sorted().map {
      translate($0, JSONValue(fields: ["vr": shared.elements[$0]?["vr"]]), source: [], form: form)
    }
  }

  private func translate(_ tag: DICOMTag, _ element: JSONValue, source: [UInt8], form: KeywordForm) -> Attribute {
    var (form, set) = (form, DICOMSet())
    set.elements[tag] = element
    let member = form.member(tag, of: set)
    return Attribute(
      source: form.hasAddress ? [] : source, tag: tag, name: member.name, json: member.value.serialized, vrs: form.vrs,
      isShown: form.hasAddress || shared.elements[tag] != element, hasLevel: shared.elements[tag] != nil)
  }
}

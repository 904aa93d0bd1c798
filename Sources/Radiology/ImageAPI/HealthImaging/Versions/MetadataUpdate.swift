internal import Bytes
internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// Reads the `DICOMUpdates` of UpdateImageSetMetadata. Each attribute must stand at the level where the metadata has it.
struct MetadataUpdate {
  private static let blobBytesMax = 40_000
  private static let uids: [DICOMTag] = [.studyInstanceUID, .seriesInstanceUID, .sopInstanceUID]
  /// They say how the file and its pixels are encoded.
  private static let fixed: Set<DICOMTag> = [
    0x0008_0005, .sopClassUID, .availableTransferSyntaxUID, 0x0028_0002, 0x0028_0004, 0x0028_0006, .numberOfFrames,
    .rows, .columns, .bitsAllocated, 0x0028_0101, 0x0028_0102, 0x0028_0103,
  ]

  private let series: SeriesRow
  private let images: Images
  private let dictionary: DICOMDictionary
  private let isForced: Bool
  private(set) var result = ImageSetUpdate()

  init(_ json: JSONValue, of series: SeriesRow, images: Images, dictionary: DICOMDictionary, isForced: Bool)
    async throws
  {
    self.series = series
    self.images = images
    self.dictionary = dictionary
    self.isForced = isForced
    let names = ["removableAttributes", "updatableAttributes"]
    let members = try BodyMembers(json, of: "DICOMUpdates", taking: names)
    for name in names where members.has(name) {
      let text = try members.text(name, bytesMax: Self.blobBytesMax)
      let bytes = (try? Base64.decode(Array(text.utf8))) ?? []
      try await read(MetadataExcerpt(bytes, named: name, of: series), removes: name == names[0])
    }
    guard result.removedInstances.isDisjoint(with: result.instances.keys) else {
      throw WebError.invalid("An instance cannot be both removed and updated.")
    }
    guard
      AttributeEdits.joining(result.study, result.series) != nil || !result.instances.isEmpty
        || !result.removedInstances.isEmpty
    else { throw WebError.invalid("DICOMUpdates names no attribute and no instance.") }
  }

  private mutating func read(_ excerpt: MetadataExcerpt, removes: Bool) async throws {
    for (level, part) in [(MetadataLevels.Level.patient, excerpt.patient), (.study, excerpt.study)] {
      result.study = try adding(part, at: level, to: result.study, removes: removes)
    }
    result.series = try adding(excerpt.series, at: .series, to: result.series, removes: removes)
    for (uid, part) in excerpt.instances {
      if removes, part.fields.isEmpty {
        result.removedInstances.insert(uid)
        continue
      }
      var stored = DICOMSet()
      if let row = try await images.index.instance(uid, of: series.value.place) {
        stored = try await images.details(of: row, in: series.value.place).attributes()
      }
      let known = result.instances[uid] ?? AttributeEdits()
      result.instances[uid] = try adding(part, at: .instance, to: known, removes: removes, stored: stored)
    }
  }

  /// - Parameter stored: has the VRs of private attributes.
  private func adding(
    _ part: JSONValue, at level: MetadataLevels.Level, to known: AttributeEdits, removes: Bool,
    stored: DICOMSet = DICOMSet()
  ) throws -> AttributeEdits {
    var edits = known
    guard case .object(let members) = part["DICOM"] ?? .object([]) else {
      throw WebError.invalid("DICOM must be a JSON object.")
    }
    for member in members {
      let name = String(decoding: member.name, as: UTF8.self)
      let tag = try tag(named: name, at: level, removes: removes)
      let vr = dictionary.entries[tag]?.vr ?? part["DICOMVRs"]?.member(name)?.text ?? stored.elements[tag]?["vr"]?.text
      edits.elements[tag] = removes ? .null : try element(member.value, of: tag, named: name, vr: vr)
    }
    return edits
  }

  private func tag(named name: String, at level: MetadataLevels.Level, removes: Bool) throws -> DICOMTag {
    guard let tag = dictionary.tags[name] ?? DICOMTag(digits: name) else {
      throw WebError.invalid("Name each attribute by its DICOM keyword, or by its tag in eight digits.")
    }
    guard (0x0008..<0x7FE0).contains(tag.number >> 16), tag.number & 0xFFFF != 0, !Self.fixed.contains(tag) else {
      throw WebError.invalid("\(name) describes the stored file or its pixels, and cannot change.")
    }
    let own = MetadataLevels.level(of: tag, dictionary)
    guard own == level else { throw WebError.invalid("\(name) belongs to the level of the \(own).") }
    if Self.uids.contains(tag), removes || !isForced || series.value.place.isPrimary {
      throw WebError.invalid("\(name) cannot be removed. It changes only in a copy, and with force.")
    }
    return tag
  }

  private func element(_ value: JSONValue, of tag: DICOMTag, named name: String, vr: String?) throws -> JSONValue {
    guard let vr else { throw WebError.invalid("\(name) needs its VR in DICOMVRs.") }
    guard DICOMValue.isWritable(vr) else {
      throw WebError.invalid("Gantry updates only texts and numbers, so it can only remove \(name).")
    }
    let given = value == .null ? [] : value.elements ?? [value]
    let texts: [String] = given.compactMap { $0.double == nil ? $0.text : $0.text ?? $0.compact }
    guard texts.count == given.count, let values = DICOMValue.values(texts, vr: vr),
      values.count < 2 || dictionary.entries[tag]?.isList != false, !values.isEmpty || !Self.uids.contains(tag)
    else { throw WebError.invalid("The value of \(name) does not suit its VR, \(vr).") }
    var set = DICOMSet()
    set.set(tag, vr, values)
    return set.elements[tag] ?? .null
  }
}

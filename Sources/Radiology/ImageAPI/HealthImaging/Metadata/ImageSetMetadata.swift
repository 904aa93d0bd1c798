internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import ItemFiles
internal import Items
internal import WebService

/// The answer of GetImageSetMetadata, in Amazon's schema 1.1. It leaves in pieces, and needs no pixels.
struct ImageSetMetadata {
  let images: Images
  let dictionary: DICOMDictionary
  let series: SeriesRow
  let origin: String

  private var place: SeriesPlace { series.value.place }

  func send(_ write: WebAnswer.Write) async throws {
    var instances = VersionCursor(series.value, in: images.index)
    guard let first = try await instances.next() else { throw WebError.noSuch("image set") }
    let identity = try await images.identity(of: series)
    let sent = try await series.attributes().completed(by: images.details(of: first, in: place).attributes())
    let attributes = identity.coerced(sent)
    let (levels, packer) = (MetadataLevels(attributes, dictionary), GzipStream(level: 1))
    var translator = InstanceTranslator(shared: levels.all)
    packer.add(try await opening(levels, form: form(of: first)) + member(for: first, as: identity, &translator))
    while let instance = try await instances.next() {
      packer.add(try await [UInt8(ascii: ",")] + member(for: instance, as: identity, &translator))
      if let piece = packer.takePiece() { try await write(piece) }
    }
    try await write(packer.finish(with: Array("}}}}}".utf8)))
  }

  /// Ids and UIDs need no escapes.
  private func opening(_ levels: MetadataLevels, form: KeywordForm) -> [UInt8] {
    var form = form
    let uid = levels.series.text(.seriesInstanceUID) ?? place.uid
    let text = """
      {"SchemaVersion":"1.1","DatastoreID":"\(place.study.datastore)","ImageSetID":"\(place.imageSet)",\
      "Patient":{"DICOM":\(form.object(levels.patient).compact)},"Study":{"DICOM":\(form.object(levels.study).compact),\
      "Series":{"\(uid)":{"DICOM":\(form.object(levels.series).compact),"Instances":{
      """
    return Array(text.utf8)
  }

  private func member(for instance: InstanceRow, as identity: StudyIdentity?, _ translator: inout InstanceTranslator)
    async throws -> [UInt8]
  {
    let details = try await images.details(of: instance, in: place)
    let frames = try details.layout().frames
    var writer = JSONWriter(capacity: details.metadata.count)
    writer.key(Array(instance.value.uid.utf8))
    writer.beginObject()
    let metadata = try identity.coerced(metadata: details.metadata)
    try translator.write(metadata, hasFrames: !frames.isEmpty, form: form(of: instance), to: &writer)
    writer.key("StoredTransferSyntaxUID")
    writer.string(instance.value.syntax)
    let size = JSONValue.members([
      "Width": .integer(translator.integer(.columns)), "Height": .integer(translator.integer(.rows)),
    ])
    writer.key("ImageFrames")
    writer.value(
      .array(zip(1..., frames).map { json(ImageFrame(instance: instance.name, number: $0), $1, size: size) }))
    writer.endObject()
    return writer.bytes
  }

  /// - Parameter numbers: from ``InstanceLayout/frames``.
  private func json(_ frame: ImageFrame, _ numbers: [Int], size: JSONValue) -> JSONValue {
    func number(_ index: Int) -> JSONValue { .integer(numbers.dropFirst(index).first) }
    let checksums = numbers.count > 2 ? [size.setting(["Checksum": number(2)])] : []
    return .members([
      "ID": .text(frame.id), "PixelDataChecksumFromBaseToFullResolution": .array(checksums), "MinPixelValue": number(3),
      "MaxPixelValue": number(4), "FrameSizeInBytes": number(1),
    ])
  }

  private func form(of instance: InstanceRow) -> KeywordForm {
    let root = DICOMwebRoot(origin: origin, datastore: place.study.datastore)
    return KeywordForm(dictionary: dictionary, bulkAddress: root.bulkData(of: instance, in: place))
  }
}

internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// STOW-RS. Each file is stored or refused on its own.
final class StoreCall {
  private static let filesMax = 100_000

  private let target: DICOMwebTarget
  private let ingest: ImageIngest
  /// Items of the answer, as JSON with a comma before each. A tree would take ten times the memory.
  private var stored: [UInt8] = []
  private var refused: [UInt8] = []
  private var hasWarnings = false
  private var studies: Set<String> = []

  private var call: any WebCall { target.call }

  init(target: DICOMwebTarget, ingest: ImageIngest) { (self.target, self.ingest) = (target, ingest) }

  func answer() async throws -> WebAnswer {
    try await target.requireDatastore()
    let (type, bytesMax) = (MediaType(call.headers["content-type"] ?? ""), target.images.settings.instanceBytesMax)
    if type.name == MediaType.dicom {
      try await take(.success(call.body(bytesMax: bytesMax)), number: 1)
    } else if type.isMultipart, type.part.covers(MediaType.dicom), let boundary = type.parameters["boundary"] {
      try await takeAll(of: MultipartReader(call, boundary: boundary, bytesMax: bytesMax))
    } else {
      let types = "\(MediaType.dicom), or multipart/related with that type and a boundary"
      throw WebError(415, "UnsupportedMediaTypeException", "Content-Type must be \(types).")
    }
    if stored.isEmpty, refused.isEmpty { throw WebError.invalid("The body has no file.") }
    return WebAnswer(refused.isEmpty && !hasWarnings ? 200 : stored.isEmpty ? 409 : 202, type: MediaType.json, report)
  }

  private func takeAll(of reader: consuming MultipartReader) async throws {
    for number in 1... {
      guard let file = try await reader.next() else { return }
      guard number <= Self.filesMax else {
        throw WebError(
          413, "ValidationException", "A request takes \(Self.filesMax) files. The later ones were not read.")
      }
      try await take(file, number: number)
    }
  }

  private func take(_ file: Result<[UInt8], ImageRefusal>, number: Int) async throws {
    var item = DICOMSet()
    for tag in [DICOMTag.referencedClass, .referencedInstance] { item.set(tag, "UI", []) }
    do {
      let instance = try await ingest.read(file.get())
      item.set(.referencedClass, "UI", [.text(instance.classUID)])
      item.set(.referencedInstance, "UI", [.text(instance.uid)])
      try await store(instance)
      item.set(.retrieveURL, "UR", [.text(target.url(instance.studyUID, instance.seriesUID, instance.uid))])
      if let (status, cause) = instance.warning {
        item.set(.warningReason, "US", [.integer(status)])
        item.set(.errorComment, "LT", [.text("file \(number): \(cause)")])
        hasWarnings = true
      }
      stored += [UInt8(ascii: ",")] + item.json.serialized
    } catch let refusal as ImageRefusal {
      item.set(.failureReason, "US", [.integer(refusal.dicomStatus)])
      item.set(.errorComment, "LT", [.text("file \(number): \(refusal)")])
      refused += [UInt8(ascii: ",")] + item.json.serialized
    }
  }

  private func store(_ instance: ReceivedInstance) async throws {
    guard [nil, instance.studyUID].contains(call.parameters["study"]) else {
      throw ImageRefusal(.conflict, "the instance belongs to another study than the address names")
    }
    try await call.require(target.access.to(target.action, datastore: target.datastore, patient: instance.attributes))
    try await ingest.store(instance, in: target.datastore)
    studies.insert(instance.studyUID)
  }

  private var report: [UInt8] {
    var head = DICOMSet()
    head.set(.retrieveURL, "UR", studies.count == 1 ? studies.map { .text(target.url($0)) } : [])
    var json = Array(head.json.serialized.dropLast())
    for (tag, items) in [(DICOMTag.failedInstances, refused), (.storedInstances, stored)] where !items.isEmpty {
      json += #","\#(tag)":{"vr":"SQ","Value":["#.utf8
      json += items.dropFirst()
      json += "]}".utf8
    }
    return json + "}".utf8
  }
}

extension DICOMTag {
  static let retrieveURL: Self = 0x0008_1190
  fileprivate static let errorComment: Self = 0x0000_0902
  fileprivate static let referencedClass: Self = 0x0008_1150
  fileprivate static let referencedInstance: Self = 0x0008_1155
  fileprivate static let warningReason: Self = 0x0008_1196
  fileprivate static let failureReason: Self = 0x0008_1197
  fileprivate static let failedInstances: Self = 0x0008_1198
  fileprivate static let storedInstances: Self = 0x0008_1199
}

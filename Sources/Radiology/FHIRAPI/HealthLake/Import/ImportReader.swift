internal import DatastoreKit
internal import Delegation
internal import Environment
internal import FHIRKit
internal import FHIRModel
internal import FHIRStore
internal import ItemFiles
internal import Items
internal import NIOPosix
internal import WebService

/// Turns the files of an import into batches of checked resources. Only one call may run at a time.
final class ImportReader: @unchecked Sendable {
  private static let batchEntriesMax = 1_000
  private static let batchBytes = 2 << 20

  private let input: ImportInput
  private let job: FHIRJob
  private let lake: HealthLake
  private var listed: ArraySlice<StoredObject> = []
  private var place: ImportPlace?
  /// Of the open file.
  private var objects: JSONObjects?
  private var followsBrokenText = false
  /// It begins the next batch.
  private var held: ImportEntry?

  init(_ input: ImportInput, of job: FHIRJob, lake: HealthLake) {
    (self.input, self.job, self.lake, place) = (input, job, lake, job.imported.place)
  }

  /// Empty at the end. A commit has one version of a resource, so entries with the same key are equal.
  func nextBatch() async throws -> [ImportEntry] {
    try await lake.threads.runIfActive { [self] in
      var (batch, bytes, seen) = ([ImportEntry](), 0, [ResourceKey: JSONValue]())
      while batch.count < Self.batchEntriesMax, bytes < Self.batchBytes, let entry = try held.take() ?? nextEntry() {
        if let key = entry.key, let earlier = seen.updateValue(entry.resource, forKey: key), earlier != entry.resource {
          held = entry
          break
        }
        batch.append(entry)
        bytes += entry.sizeBytes
      }
      return batch
    }
  }

  private func nextEntry() throws -> ImportEntry? {
    guard var place = place?.isAtEnd == false ? place : try nextFile() else { return nil }
    defer { self.place = place }
    var refusal: FHIRRefusal?
    do {
      if objects == nil { try open(place) }
      if let (line, text) = try nextText() {
        place.recordCount += 1
        return try ImportEntry(text, line: line, at: place, job: job.request.id)
      }
    } catch let fault as FHIRRefusal {
      refusal = fault
    } catch let fault as FileFault {
      let advice = fault.isOfCompression ? "Its resources may be missing or wrong" : "Save it as NDJSON in UTF-8"
      let line = fault.line.map { " (line \($0))" } ?? ""
      refusal = .invalid("\(fault.cause)\(line). \(advice). Import it again.")
    }
    (place.isAtEnd, objects, followsBrokenText) = (true, nil, false)
    return ImportEntry(endOf: place, refusal: refusal)
  }

  private func nextText() throws -> (line: Int, text: Result<[UInt8], JSONObjects.Fault>)? {
    guard let (line, isIndented, text) = try objects?.next() else { return nil }
    // An inner object of the broken one, such as a contained resource, must not pass for a record.
    if followsBrokenText, isIndented {
      throw FHIRRefusal.invalid("Line \(line) continues a refused text, so the rest of the file was not read.")
    }
    followsBrokenText = (try? text.get()) == nil
    return (line, text)
  }

  private func nextFile() throws -> ImportPlace? {
    if listed.isEmpty {
      let last = place?.key ?? ""
      listed = try RangedSource.wait { [self] in try await input.files(after: last, beside: lake.stores.bucket)[...] }
    }
    return listed.popFirst().map { ImportPlace(key: $0.name, tag: $0.tag, sizeBytes: Int($0.sizeBytes)) }
  }

  /// A packed file has no offsets, so a later attempt skips the records before its place.
  private func open(_ place: ImportPlace) throws {
    let access = DelegatedAccess("GetObject", bucket: input.folder.bucket, key: place.key)
    let denial = try RangedSource.wait { [self] in
      try await lake.gate.perform("ReadImportFile", as: job.caller) { try await $0.refusals(of: [access])[0] }
    }
    if let denial { throw FHIRRefusal(403, "forbidden", denial.message) }
    let source = try RangedSource(place, in: input.folder.bucket(beside: lake.stores.bucket))
    objects = JSONObjects(file: source, start: source.first ?? [], bytesMax: FHIRLimits.bodyBytesMax)
    for _ in 0..<place.recordCount { _ = try nextText() }
  }
}

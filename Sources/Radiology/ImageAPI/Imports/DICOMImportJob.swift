internal import DatastoreKit
internal import DocumentKit
internal import OS
internal import WebService

typealias ImportJobRow = Shelf<DICOMImportJob>.Row

/// A job as the table has it. It takes its files in the order of their keys.
struct DICOMImportJob: QueuedJob {
  struct Request: JobRequest, Codable, Sendable {
    let id: String
    let datastore: String
    let name: String
    let role: String
    let input: JobFolder
    let output: JobFolder

    var folders: [JobFolder] { [input, output] }
  }

  /// The raw values are stored.
  enum Phase: String, Codable {
    case counting, importing, reporting, ended
  }

  static let queue = Shelf<JobTicket>("import-queue")
  static let statuses = ["SUBMITTED", "IN_PROGRESS", "COMPLETED", "FAILED"]
  /// Each output file is made in memory.
  static let filesMax = 100_000

  let request: Request
  /// Its policies decide about each file.
  var caller: ServiceCaller
  let submittedAtMs: Int
  var phase = Phase.counting
  var endedAtMs: Int?
  var listedCount = 0
  var importedCount = 0
  /// Of the imported ones.
  var warnedCount = 0
  var refusedCount = 0
  /// ``outcomes`` has every file up to this key.
  var lastKey = ""
  /// Why the whole job has failed.
  var failure: String?
  /// Why it makes no progress now.
  var obstacle: String?

  static func all(in datastore: String) -> Shelf<Self> { Shelf("imports/\(datastore)") }

  var ticket: String { request.id }
  /// By the number of files before. The rows go when the output is written.
  var outcomes: Shelf<[ImportedFile]> { Shelf("import/\(request.id)") }
  var scannedCount: Int { importedCount + refusedCount }

  var status: String {
    switch phase {
    case .counting: "SUBMITTED"
    case .importing, .reporting: "IN_PROGRESS"
    case .ended: failure == nil ? "COMPLETED" : "FAILED"
    }
  }

  var message: String {
    let total = phase == .ended && failure == nil ? scannedCount : max(listedCount, scannedCount)
    let sentences: [String?] = [
      failure, phase == .counting ? "The files are not counted yet." : "Imported \(importedCount) of \(total) files.",
      warnedCount == 0 ? nil : "\(warnedCount) got a warning: see WARNING/warning.ndjson.",
      refusedCount == 0 ? nil : "\(refusedCount) failed: see FAILURE/failure.ndjson.",
      obstacle.map { "The job waits, and tries again: \($0)" },
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }

  /// The files so far are still reported.
  mutating func fail(_ cause: String) { (phase, failure) = (.reporting, cause) }

  mutating func end() { (phase, endedAtMs, lastKey, caller.signature) = (.ended, EpochTime.nowMs, "", nil) }
}

/// What became of one file. A cause explains its warning or its exception.
struct ImportedFile: Codable, Sendable {
  let key: String
  var imageSet: String?
  /// Of the image set. Earlier releases had only 1.
  var version: Int?
  /// Its UID. Two files may hold the same instance.
  var instance: String?
  /// A status of DICOM.
  var warning: Int?
  var exception: String?
  var cause: String?
}

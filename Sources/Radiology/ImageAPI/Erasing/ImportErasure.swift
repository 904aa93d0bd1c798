internal import DatastoreKit
internal import DocumentKit
internal import DocumentStore
internal import Environment
internal import ImageStore
internal import Items
internal import ObjectStores

/// Deletes the files from which image sets were imported, and their lines in the jobs' output. Keys often name the patient.
struct ImportErasure {
  let images: Images
  let files: Documents
  let isDryRun: Bool

  func run(_ erased: [SeriesPlace]) async throws -> ErasureOutcome {
    let sets = Set(erased.map(\.imageSet))
    var count = 0
    var unread: [String] = []
    for datastore in Set(erased.map(\.study.datastore)) {
      for job in try await images.index.catalogue.all(DICOMImportJob.all(in: datastore)).map(\.value) {
        if let found = try await erase(sets, from: job) { count += found } else { unread.append(job.request.id) }
      }
    }
    var outcome = ErasureOutcome()
    outcome.count(count, "imported files", in: "documents")
    outcome.keep(
      "the input and output of import jobs that still run, or whose output is gone or archived", in: "imports",
      until: "you delete them", names: unread)
    return outcome
  }

  /// Returns how many files were imported into these sets. Nil if the job's output cannot tell.
  private func erase(_ sets: Set<String>, from job: DICOMImportJob) async throws -> Int? {
    let output = job.request.output
    let successes = output.prefix + ImportOutput.successName
    guard let endedAtMs = job.endedAtMs, let lines = try await lines(at: successes, in: output) else { return nil }
    let keys = Set(lines.compactMap { Self.input(of: $0, into: sets) })
    if isDryRun { return keys.count }
    for key in keys {
      // A later file with this key may be somebody else's.
      try await files.change(DocumentPlace(bucket: job.request.input.bucket, key: key)) {
        if $0?.modifiedMs ?? 0 <= endedAtMs { $0 = nil }
      }
    }
    if !keys.isEmpty {
      try await files.collectGarbage { $0.bucket == job.request.input.bucket && keys.contains($0.key) }
      // The successes go last, because a second attempt starts from them.
      for key in [output.prefix + ImportOutput.warningName, successes] {
        guard let all = try await self.lines(at: key, in: output) else { continue }
        let kept = all.filter { Self.input(of: $0, into: sets) == nil }.flatMap { $0 + [UInt8(ascii: "\n")] }
        try await output.bucket(beside: images.bucket).put(kept, at: key, type: "application/x-ndjson")
      }
    }
    let written = ImportOutput.names.map { output.prefix + $0 }
    try await files.collectGarbage { $0.bucket == output.bucket && written.contains($0.key) }
    return keys.count
  }

  private func lines(at key: String, in folder: JobFolder) async throws -> [[UInt8]]? {
    guard try await files.object(at: DocumentPlace(bucket: folder.bucket, key: key))?.isReadable == true else {
      return nil
    }
    return try await folder.bucket(beside: images.bucket).get(key).split(separator: UInt8(ascii: "\n")).map(Array.init)
  }

  private static func input(of line: [UInt8], into sets: Set<String>) -> String? {
    guard let file = try? JSONValue(parsing: line), sets.contains(file["importResponse"]?["imageSetId"]?.text ?? "")
    else { return nil }
    return file["inputFile"]?.text
  }
}

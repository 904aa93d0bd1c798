internal import Dates
internal import FHIRDepartment
internal import FHIRModel
internal import FHIRStore
internal import Items

struct FHIRExportProgress: Codable, Sendable {
  /// The number of the datastore's newest version when the job began.
  var asOf: Int?
  /// Of the last resource that was written.
  var type = ""
  var number = 0
  var fileCount = 0
  var count = 0
  /// Of the department's files.
  var missingCount = 0

  var message: String {
    "Exported \(count) resources."
      + (missingCount > 0
        ? " \(missingCount) files of the department are archived, gone or damaged, and have no Binary." : "")
  }
}

/// Writes one state of a datastore, type by type. Every server would write the same files.
struct FHIRExport {
  private static let fileResourcesMax = 10_000
  private static let fileBytes = 4 << 20

  let run: FHIRJobRun

  static func fileName(_ type: String, number: Int) -> String { "\(type)/\(type)-\(padded(number, 6)).ndjson" }

  func write() async throws {
    var view = try await run.store.view()
    let asOf = run.job.exported.asOf ?? view.count
    if run.job.exported.asOf == nil { try await run.record { $0.exported.asOf = asOf } }
    for type in Definitions.r4.resourceTypes where type >= run.job.exported.type {
      while true {
        try Task.checkCancellation()
        let after = type == run.job.exported.type ? run.job.exported.number : 0
        let page = try await view.resources(ofType: type, after: after, asOf: asOf, limit: Self.fileResourcesMax)
        guard let last = page.last else { break }
        try await write(page, last: last)
        // It fails if the datastore was deleted.
        view = try await run.store.view()
      }
    }
  }

  private func write(_ page: [ResourceVersion], last: ResourceVersion) async throws {
    var progress = run.job.exported
    let patients = Set(page.flatMap(\.patients))
    func add(_ lines: [[UInt8]], of type: String) async throws {
      (progress.fileCount, progress.count) = (progress.fileCount + 1, progress.count + lines.count)
      let name = Self.fileName(type, number: progress.fileCount)
      try await run.admit("ExportFHIRResources", files: [name], patients: patients)
      try await run.write(lines.flatMap { $0 + [UInt8(ascii: "\n")] }, to: name)
    }
    try await add(page.map(\.body), of: last.key.type)
    var binaries: [[UInt8]] = []
    for id in try page.flatMap(Self.filedBinaries) {
      if let line = try await binary(id) { binaries.append(line) } else { progress.missingCount += 1 }
      if binaries.map(\.count).reduce(0, +) > Self.fileBytes {
        try await add(exchange(&binaries, with: []), of: "Binary")
      }
    }
    if !binaries.isEmpty { try await add(binaries, of: "Binary") }
    (progress.type, progress.number) = (last.key.type, last.number)
    try await run.record { $0.exported = progress }
  }

  /// The department's files are not in the datastore, but a copy of it needs them.
  private static func filedBinaries(of version: ResourceVersion) throws -> [String] {
    guard version.key.type == "DocumentReference", version.owner != nil else { return [] }
    let urls = try version.resource()["content"]?.elements?.compactMap { $0["attachment"]?["url"]?.text } ?? []
    return urls.compactMap { ResourceKey(reference: $0)?.id }
  }

  /// Nil if the file is to blame.
  private func binary(_ id: String) async throws -> [UInt8]? {
    do {
      return try await run.lake.files.find(id)?.binary(id).serialized
    } catch let refusal as FHIRRefusal where refusal.status < 500 || refusal.issues == ChartFile.changed.issues {
      return nil
    }
  }
}

internal import Dates
internal import FHIRModel
internal import FHIRStore

struct FHIRExportProgress: Codable, Sendable {
  /// The number of the datastore's newest version when the job began.
  var asOf: Int?
  /// Of the last resource that was written.
  var type = ""
  var number = 0
  var fileCount = 0
  var count = 0
}

/// Writes one state of a datastore, type by type. Every server would write the same files.
struct FHIRExport {
  private static let fileResourcesMax = 10_000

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
    let name = Self.fileName(last.key.type, number: run.job.exported.fileCount + 1)
    try await run.admit("ExportFHIRResources", files: [name], patients: Set(page.flatMap(\.patients)))
    try await run.write(page.flatMap { $0.body + [UInt8(ascii: "\n")] }, to: name)
    try await run.record {
      ($0.exported.type, $0.exported.number) = (last.key.type, last.number)
      $0.exported.fileCount += 1
      $0.exported.count += page.count
    }
  }
}

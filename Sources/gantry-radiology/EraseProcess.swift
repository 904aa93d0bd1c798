internal import ArgumentParser
internal import DocumentKit
internal import DocumentStore
internal import FHIRAPI
internal import FHIRKit
internal import Gateway
internal import ImageAPI
internal import ImageKit
internal import OS
internal import Settings
internal import Streams

/// A part of `gantry patient erase`. It reads an `ErasureRequest` from standard input, and prints an `ErasureOutcome`.
struct EraseProcess: ParsableCommand, Sendable {
  static let configuration = CommandConfiguration(commandName: "erase")

  @Option var documents: String
  @Option var filing: String?
  @Option var imaging: String?
  @Option var fhir: String?

  func run() throws {
    let request = try JSONCoding.decode(ErasureRequest.self, from: Files.read("/dev/stdin") ?? [])
    Signals.block(for: .parent)
    let outcome = try WatchedTask { try await carryOut(request) }.value { Self.exit(withError: ExitCode(128 + $0)) }
    try Files.write(Array(JSONCoding.encode(outcome).utf8), to: 1, "standard output")
  }

  private func carryOut(_ request: ErasureRequest) async throws -> ErasureOutcome {
    let settings = try DocumentSettings(path: documents)
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let files = Documents(DocumentCatalogue(service.client, table: settings.table), settings)
    var outcome = ErasureOutcome()
    if request.step == .refill {
      try await files.refillLostFolders()
      return outcome
    }
    if request.step != .fhir {
      if let imaging {
        let own = try ImagingSettings(.load(path: imaging, keys: ImagingSettings.keys))
        try require(own.orders, of: "imaging", toBe: request.table)
        outcome = try await ImageErasure.run(request, own, files: files)
      }
      if request.step == .join { return outcome }
      outcome.count(try await eraseDocuments(request, files), "PDFs, attachments and forms", in: "documents")
    }
    if let fhir {
      let own = try FHIRSettings(.load(path: fhir, keys: FHIRSettings.keys))
      try require(own.orders, of: "fhir", toBe: request.table)
      let result = try await FHIRErasure.run(request.step, own, files: files, patients: request.charts.sorted())
      outcome.count(result.resources, "resources", in: "fhir")
      outcome.count(result.versions, "versions", in: "fhir")
      for what in result.remains { outcome.keep(what, in: "fhir", until: "it is deleted or overwritten") }
    }
    return outcome
  }

  /// The same id or number may mean somebody else in another department.
  private func require(_ orders: String?, of service: String, toBe table: String) throws {
    guard let orders, orders != table else { return }
    throw CommandError("\(service) follows the table \(orders), but the patient is in \(table)")
  }

  /// Returns how many there were.
  private func eraseDocuments(_ request: ErasureRequest, _ files: Documents) async throws -> Int {
    let filed = try filing.map { try FilingSettings(.load(path: $0, keys: FilingSettings.keys)).bucket }
    var keys: [String: Set<String>] = [:]
    for file in request.files {
      if let bucket = file.bucket ?? filed { keys[bucket, default: []].insert(file.key) }
    }
    var count = 0
    for place in keys.flatMap({ bucket, own in own.map { DocumentPlace(bucket: bucket, key: $0) } }) {
      guard try await files.object(at: place) != nil else { continue }
      count += 1
      if request.step != .plan { try await files.change(place) { $0 = nil } }
    }
    if request.step != .plan { try await files.collectGarbage { keys[$0.bucket]?.contains($0.key) == true } }
    return count
  }
}

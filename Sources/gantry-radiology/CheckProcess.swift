internal import ArgumentParser
internal import DocumentKit
internal import DocumentStore
internal import FHIRAPI
internal import FHIRKit
internal import Filing
internal import Gateway
internal import ImageAPI
internal import ImageKit
internal import OS
internal import Settings
internal import Streams

/// A part of `gantry cluster check`. It gets the services' settings files, and prints a list of `CheckedStore`.
struct CheckProcess: ParsableCommand, Sendable {
  static let configuration = CommandConfiguration(commandName: "check")

  @Option var documents: String
  @Option var filing: String?
  @Option var imaging: String?
  @Option var fhir: String?
  @Option var wait: Int
  @Flag var repair = false

  func run() throws {
    Signals.block(for: .parent)
    let results = try WatchedTask { try await checkAll() }.value { Self.exit(withError: ExitCode(128 + $0)) }
    try Files.write(Array(JSONCoding.encode(results).utf8), to: 1, "standard output")
  }

  private func checkAll() async throws -> [CheckedStore] {
    let settings = try DocumentSettings(path: documents)
    let service = try ServiceConnection(
      endpoint: settings.endpoint, streamsEndpoint: settings.streamsEndpoint, region: settings.region)
    let files = Documents(DocumentCatalogue(service.client, table: settings.table), settings)
    var failures: [String] = []
    func checkDocuments() async -> CheckedStore {
      await check(.documents).run { failures = try await DocumentCheck.run(files, $0).failureLines }
    }
    var own = await checkDocuments()
    let others = await checkUsers(of: own.failure == nil ? files : nil)
    // Some of the lost objects may have been made again.
    if repair, !failures.isEmpty, !others.isEmpty {
      let repaired = own.repaired
      own = await checkDocuments()
      own.repaired += repaired
    }
    if repair { failures.forEach(StoreCheck.tell) }
    return [own] + others
  }

  /// FHIR is last, because it shows what the others repair.
  ///
  /// - Parameter files: nil if they cannot all be read. Some would pass for lost then.
  private func checkUsers(of files: Documents?) async -> [CheckedStore] {
    var results: [CheckedStore] = []
    func add(
      _ store: CheckedStore.Name, _ path: String?, _ keys: [SettingKey],
      _ body: (SettingsSection, Documents, StoreCheck) async throws -> Void
    ) async {
      guard let path else { return }
      guard let files else { return results.append(CheckedStore(store, failure: "it needs the documents")) }
      results.append(await check(store).run { try await body(.load(path: path, keys: keys), files, $0) })
    }
    await add(.filing, filing, FilingSettings.keys) { try await FilingCheck(FilingSettings($0), files: $1, $2).run() }
    await add(.images, imaging, ImagingSettings.keys) { try await StudyCheck(ImagingSettings($0), files: $1, $2).run() }
    await add(.fhir, fhir, FHIRSettings.keys) { try await FHIRCheck.run(FHIRSettings($0), files: $1, $2) }
    return results
  }

  private func check(_ store: CheckedStore.Name) -> StoreCheck { StoreCheck(store, repairs: repair, waitSeconds: wait) }
}

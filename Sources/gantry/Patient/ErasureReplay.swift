internal import Admin
internal import Client
internal import DocumentKit
internal import Lifecycle
internal import OS
internal import Records
internal import Restoring
internal import Settings
internal import Streams
internal import Topology

/// Repeats the listed erasures in all stores of a running local cluster. Each store may show another time.
enum ErasureReplay {
  static let store = "erasures"
  static let defaultWaitSeconds = 60

  /// Nil if no erasure is listed. It may be repeated.
  static func run(in folder: DataFolder, waitSeconds: Int = defaultWaitSeconds) async -> StoreOutcome? {
    do {
      let entries = try await entries(in: folder)
      guard !entries.isEmpty else { return nil }
      try noteDue(in: folder)
      let again = try await HTTPClient.during { http in
        try await replay(entries, in: LocalDepartment(folder, http: http), waitSeconds: waitSeconds)
      }
      try Files.removeTree(duePath(in: folder))
      return outcome(of: entries, erasedAgain: again)
    } catch {
      return StoreOutcome(
        store, .failed, "erased patients may be back: \(error). To erase them, run: \(folder.eraseCommand) --again")
    }
  }

  /// Closes the charts that are back, so that no message adds to them before ``run(in:waitSeconds:)``. It needs only the table.
  static func closeCharts(in folder: DataFolder) async throws {
    let entries = try await entries(in: folder)
    guard !entries.isEmpty else { return }
    try await HTTPClient.during { http in
      let department = try LocalDepartment(folder, http: http)
      _ = try await erasures(entries, in: department)?.begin()
    }
  }

  /// Makes the next start repeat the erasures, if the command that brings back earlier data does not get that far.
  static func noteDue(in folder: DataFolder) throws {
    if Files.exists(folder.erasuresPath) { try Files.replace(duePath(in: folder), with: "") }
  }

  /// Nil if no replay is due.
  static func runIfDue(in folder: DataFolder) async -> StoreOutcome? {
    Files.exists(duePath(in: folder)) ? await run(in: folder) : nil
  }

  /// Reads the archive's list. Nil if it is empty. Blocks.
  static func verify(_ archive: ArchiveSettings) -> StoreOutcome? {
    do {
      let entries = try ErasureList.entries(in: archive).map { try ErasureEntry(bytes: $0) }
      return entries.isEmpty ? nil : StoreOutcome(store, .kept, count(of: entries))
    } catch {
      return StoreOutcome(store, .failed, "\(error)")
    }
  }

  static func entries(in folder: DataFolder) async throws -> [ErasureEntry] {
    try await BackgroundThread.run { try ErasureList.joined(in: folder).map { try ErasureEntry(bytes: $0) } }
  }

  static func outcome(of entries: [ErasureEntry], erasedAgain patients: [String]) -> StoreOutcome {
    let again = patients.isEmpty ? "none was back in the table" : "erased again: \(patients.joined(separator: ", "))"
    return StoreOutcome(store, .kept, "\(count(of: entries)); \(again)")
  }

  private static func count(of entries: [ErasureEntry]) -> String {
    "patients on the list: \(Set(entries.map(\.patient)).count)"
  }

  private static func duePath(in folder: DataFolder) -> String { "\(folder.erasuresPath)/due" }

  /// Nil if the department has none. In another table, the same id may mean somebody else.
  private static func erasures(_ entries: [ErasureEntry], in department: LocalDepartment) async throws
    -> RepeatedErasures?
  {
    let own = entries.filter { $0.table == department.table.name }
    guard !own.isEmpty, try await department.service.client.tableStatus(department.table.name) != nil else {
      return nil
    }
    return RepeatedErasures(own, in: department.table)
  }

  /// Returns the patients that were back in a table.
  private static func replay(_ entries: [ErasureEntry], in department: LocalDepartment, waitSeconds: Int) async throws
    -> [String]
  {
    Terminal.note("repeating the erasures of patients")
    var patients: [String] = []
    // The department may have used other tables before.
    for name in Set(entries.map(\.table)).subtracting([department.table.name]).sorted() {
      patients += try await TableErasures(entries, of: name).erase(in: name, department.service.client)
    }
    guard let erasures = try await erasures(entries, in: department) else { return patients }
    let unfinished = try await erasures.begin()
    try await department.noteUnfinishedErasures()
    let stores = try ErasedStores(of: department, waitSeconds: waitSeconds, needsSink: false)
    _ = try await stores.ask(ErasureRequest(.refill, of: store, in: department.table.name))
    for erasure in unfinished {
      let isListed = entries.contains { $0.charts.contains(erasure.patient) }
      try await ClusterErasure(erasure, in: stores).carryOut(isListed: isListed)
    }
    try await remove(erasures.leftovers(), from: stores)
    try await department.noteUnfinishedErasures()
    return patients + unfinished.map(\.patient)
  }

  /// Another store may be older than the table. One pass serves all patients, so a long list costs little more.
  private static func remove(_ leftovers: RepeatedErasures.Leftovers, from stores: ErasedStores) async throws {
    guard !leftovers.survey.charts.isEmpty else { return }
    var request = stores.request(.leftovers, of: store, leftovers.survey)
    request.erasedStudies = leftovers.studies
    _ = try await stores.ask(request)
    for mirror in stores.mirrors { _ = try await mirror.purge(store, leftovers.survey) }
    try await stores.emptyCaches(isDryRun: false)
  }
}

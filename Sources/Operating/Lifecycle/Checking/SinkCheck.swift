internal import Admin
internal import Client
internal import DocumentKit
internal import OS
internal import PostgreSQL
internal import Settings
internal import Sink
internal import Topology

/// Compares a sink's table with its mirror.
struct SinkCheck {
  /// A load of the table may take so many times `--wait`.
  private static let loadWaitsMax = 20

  let folder: DataFolder
  let sink: DescribedProcess

  private var sinkRuns: Bool { sink.state(in: folder) == .up }

  func run(_ check: StoreCheck) async throws {
    let settings = try SinkSettings.load(path: folder.settingsPath(of: sink.name))
    check.result.table = settings.table
    let target = try PostgresTarget(settings.postgres)
    var report = try await verify(settings, target, check)
    // A stopped sink may wait for a rebind, which only a person may decide.
    if check.repairs, sinkRuns, report.differenceCount > report.refused {
      let earlier = report.differenceCount
      _ = try await MirrorReload.run(target, table: settings.table, removesStrangers: false)
      report = try await verify(settings, target, check)
      check.result.repaired = max(0, earlier - report.differenceCount)
    }
    check.result.checked = report.items
    for difference in report.differences {
      let kind: CheckedStore.Kind = difference.isRefusal ? .refused : .differs
      check.add(kind, "\(difference.table) \(difference.key)", difference.what + (sinkRuns ? "" : "; no sink runs"))
    }
    let unlisted = report.differenceCount - report.differences.count
    guard unlisted > 0 else { return }
    check.add(
      report.differenceCount > report.refused ? .differs : .refused, settings.table, "further differences: \(unlisted)")
  }

  private func verify(_ settings: SinkSettings, _ target: PostgresTarget, _ check: StoreCheck) async throws
    -> VerificationReport
  {
    let deadline = ContinuousClock.now + .seconds(Self.loadWaitsMax * check.waitSeconds)
    while sinkRuns, try await !MirrorReload.wait(target, table: settings.table, timeoutMs: 1_000) {
      // Unlike the wait, this fails if PostgreSQL is away.
      _ = try await SinkStatus.read(target)
      guard .now < deadline else { throw CommandError("the sink is still loading the table; see its log") }
      check.progress("waiting for the sink to load \(settings.table)")
    }
    let administrator = try UsersClient(of: folder, region: settings.region)
    return try await HTTPClient.during { http in
      let client = DynamoClient(
        endpoints: administrator.endpoints, region: settings.region, credentials: administrator.credentials, http: http)
      return try await MirrorVerification.run(target, table: settings.table, client: client)
    }
  }
}

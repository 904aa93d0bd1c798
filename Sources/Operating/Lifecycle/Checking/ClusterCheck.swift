internal import Admin
internal import Client
package import DocumentKit
package import OS
package import Streams
package import Topology

/// `gantry cluster check` for a running local cluster.
package struct ClusterCheck: Sendable {
  /// The caller brings it, because this module does not know the chart.
  package typealias BoardComparison = (_ settingsPath: String, ServiceConnection, StoreCheck) async throws -> Void

  package static let defaultWaitSeconds = 30
  /// By the role of their service.
  private static let radiologyStores: [String: CheckedStore.Name] = [
    "documents": .documents, "filing": .filing, "imaging": .images, "fhir": .fhir,
  ]

  private let folder: DataFolder
  private let cluster: ClusterDescription
  private let repairs: Bool
  private let waitSeconds: Int
  /// Their mirrors are compared.
  var sinks: [DescribedProcess]

  package init(_ folder: DataFolder, repairs: Bool, waitSeconds: Int = defaultWaitSeconds) throws(CommandError) {
    self.folder = folder
    self.repairs = repairs
    self.waitSeconds = waitSeconds
    cluster = try .ofRunning(folder)
    sinks = cluster.processes.filter { $0.role == .sink }
  }

  /// - Parameter found: what the caller has checked itself.
  package func run(after found: [CheckedStore] = [], board compare: BoardComparison? = nil) async -> ClusterCheckReport
  {
    var stores = await found + checkRadiology()
    for sink in sinks {
      let check = StoreCheck(.mirror, repairs: repairs, waitSeconds: waitSeconds)
      stores.append(await check.run(SinkCheck(folder: folder, sink: sink).run))
    }
    if let compare, let board = cluster.processes.first(where: { $0.role.rawValue == "board" }) {
      stores.append(await check(board, by: compare))
    }
    let isLost = stores.contains { $0.findings.contains { $0.kind == .missing } }
    // The report tells of the loss also if the folder cannot be written.
    if isLost || stores.allSatisfy({ $0.failure == nil }) { try? KnownLoss(folder, cluster).note(isLost) }
    return ClusterCheckReport(stores, hasRepaired: repairs, in: folder)
  }

  private func check(_ board: DescribedProcess, by compare: BoardComparison) async -> CheckedStore {
    await StoreCheck(.board, repairs: repairs, waitSeconds: waitSeconds).run { check in
      let administrator = try UsersClient(of: folder, region: cluster.region(with: board.name)?.name)
      try await HTTPClient.during { http in
        let client = DynamoClient(
          endpoints: administrator.endpoints, region: administrator.region, credentials: administrator.credentials,
          http: http)
        try await compare(folder.settingsPath(of: board.name), ServiceConnection(client: client, http: http), check)
      }
    }
  }

  private func checkRadiology() async -> [CheckedStore] {
    guard let radiology = RadiologyRun(folder, cluster) else { return [] }
    do {
      return try await radiology.answer(to: "check", options: ["--wait=\(waitSeconds)"] + (repairs ? ["--repair"] : []))
    } catch {
      let stores = radiology.services.compactMap { Self.radiologyStores[$0.role.rawValue] }
      return stores.map { CheckedStore($0, failure: "\(error)") }
    }
  }
}

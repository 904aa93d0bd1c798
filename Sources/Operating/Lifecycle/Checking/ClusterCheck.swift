internal import Admin
internal import Client
package import DocumentKit
package import OS
internal import ServiceKit
package import Streams
internal import Supervisor
package import Topology

/// `gantry cluster check` for a running local cluster.
package struct ClusterCheck: Sendable {
  /// The caller brings it, because this module does not know the chart.
  package typealias BoardComparison = (_ settingsPath: String, ServiceConnection, StoreCheck) async throws -> Void

  package static let defaultWaitSeconds = 30
  /// By the role of their service.
  private static let radiologyStores: KeyValuePairs<String, CheckedStore.Name> = [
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

  package func run(board compare: BoardComparison? = nil) async -> ClusterCheckReport {
    var stores = await checkRadiology()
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

  private var services: [(process: DescribedProcess, store: CheckedStore.Name)] {
    Self.radiologyStores.compactMap { role, store in
      cluster.processes.first { $0.role.rawValue == role }.map { ($0, store) }
    }
  }

  /// Only the second executable has the services' libraries.
  private func checkRadiology() async -> [CheckedStore] {
    guard let documents = services.first?.process else { return [] }
    do {
      var program = try Launcher.command(documents, folder, cluster.faults)
      program.executable = try RadiologyProgram.path()
      program.arguments =
        ["check"] + services.map { "--\($0.process.role.rawValue)=\(folder.settingsPath(of: $0.process.name))" }
      // No service may read the others' tables, so it signs as the administrator.
      program.variables[AWSCredentials.keyFileVariable] = cluster.regions.first?.api?.keyFile ?? ""
      program.arguments += ["--wait=\(waitSeconds)"] + (repairs ? ["--repair"] : [])
      let output = try await BackgroundThread.run { [program] in try Self.output(of: program) }
      return try JSONCoding.decode([CheckedStore].self, from: output)
    } catch {
      return services.map { CheckedStore($0.store, failure: "\(error)") }
    }
  }

  /// Through a pipe, because it names patients.
  private static func output(of program: Program) throws -> [UInt8] {
    let output = try ChildOutput { pipe throws(CommandError) in
      try program.spawn(output: pipe, errors: .descriptor(2), in: .sameGroup)
    }
    let status = Termination.wait(for: output.pid)
    guard status == 0 else { throw CommandError("\(program.executable) \(Termination.describe(status))") }
    return Array(output.text.utf8)
  }
}

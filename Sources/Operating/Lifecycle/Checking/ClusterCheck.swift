internal import Admin
internal import Client
internal import DocumentKit
package import OS
internal import ServiceKit
internal import Supervisor
package import Topology

/// `gantry cluster check` for a running local cluster.
package struct ClusterCheck: Sendable {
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

  package func run() async -> ClusterCheckReport {
    var stores = await checkRadiology()
    for sink in sinks {
      let check = StoreCheck(.mirror, repairs: repairs, waitSeconds: waitSeconds)
      stores.append(await check.run(SinkCheck(folder: folder, sink: sink).run))
    }
    let isLost = stores.contains { $0.findings.contains { $0.kind == .missing } }
    // The report tells of the loss also if the folder cannot be written.
    if isLost || stores.allSatisfy({ $0.failure == nil }) { try? KnownLoss(folder, cluster).note(isLost) }
    return ClusterCheckReport(stores, hasRepaired: repairs, in: folder)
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

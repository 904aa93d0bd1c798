internal import Admin
internal import Board
internal import Client
internal import Delegation
internal import DocumentKit
internal import Gateway
internal import Items
internal import OS
internal import Records
internal import Settings
internal import Streams
internal import Topology

/// The patients' table of a running local cluster, as its administrator sees it.
struct LocalDepartment: Sendable {
  let folder: DataFolder
  let cluster: ClusterDescription
  let service: ServiceConnection
  let table: RecordTable

  init(_ folder: DataFolder, http: HTTPClient) throws {
    self.folder = folder
    cluster = try .ofRunning(folder)
    let administrator = try UsersClient(of: folder, region: nil)
    let client = DynamoClient(
      endpoints: administrator.endpoints, region: administrator.region, credentials: administrator.credentials,
      http: http, skipsErrorRules: true)
    service = ServiceConnection(client: client, http: http)
    table = RecordTable(try Self.tableName(of: cluster, in: folder), client)
  }

  private static func tableName(of cluster: ClusterDescription, in folder: DataFolder) throws -> String {
    let users = ["gateway": GatewaySettings.keys, "filing": FilingSettings.keys, "board": BoardSettings.keys]
    for process in cluster.processes {
      guard let keys = users[process.role.rawValue] else { continue }
      return try SettingsSection.load(path: folder.settingsPath(of: process.name), keys: keys).text("table")
    }
    return RecordTable.defaultName
  }

  func processes(_ role: String) -> [DescribedProcess] { cluster.processes.filter { $0.role.rawValue == role } }

  func requireRunning(_ process: DescribedProcess) throws {
    let state = process.state(in: folder)
    guard state != .up else { return }
    throw CommandError(
      "\(process.name) is \(state.rawValue); run: \(folder.command("\(state.remedy) \(process.name)"))")
  }

  func requireOneRegion() async throws {
    let replicas = try await service.client.description(of: table.name)["Replicas"]?.elements ?? []
    let others = replicas.compactMap { $0["RegionName"]?.text }.filter { $0 != service.client.region }
    guard !others.isEmpty else { return }
    throw CommandError(
      "nothing was changed: \(table.name) is also in \(others.joined(separator: ", ")). Regions share no transaction, so "
        + "a write there could bring a part of the patient back. Remove the other replicas first")
  }

  /// Tells `cluster status` what the table says. Returns the ids of the patients.
  @discardableResult func noteUnfinishedErasures() async throws -> [String] {
    let patients = try await ErasureLookup(table).unfinished().map(\.patient)
    try UnfinishedErasure(folder, cluster).note(!patients.isEmpty)
    return patients
  }

  /// For `cluster check`. It has a line for erasures only if one is unfinished.
  func checkErasures() async -> [CheckedStore] {
    guard (try? await table.hasFittingKeys()) == true else { return [] }
    do {
      let patients = try await noteUnfinishedErasures()
      let check = StoreCheck(.erasures, repairs: false, waitSeconds: 0)
      for patient in patients {
        check.count()
        check.add(.differs, patient, "this patient is partly erased; run: \(folder.eraseCommand)")
      }
      return patients.isEmpty ? [] : [check.result]
    } catch {
      return [CheckedStore(.erasures, failure: "\(error)")]
    }
  }

  /// Writes an entry into the audit trail, if there is one. `audit who` finds it by any of the charts.
  func audit(_ operation: String, charts: Set<String>) async throws {
    guard try coordinatorSettings().audit != nil else { return }
    var request = DelegatedRequest(
      service: "gantry", operation: operation, address: "127.0.0.1", isSecure: false, accessKey: nil)
    request.accesses = charts.sorted().prefix(DelegatedOperation.accessesMax).map {
      DelegatedAccess(operation, arn: "", bucket: table.name, key: RecordKey.partition(of: $0))
    }
    try await AccessAuthority(service).record(AccessReport(request))
  }

  func coordinatorSettings() throws -> CoordinatorSettings {
    let name = processes("coordinator").first?.name ?? ""
    return try CoordinatorSettings.load(path: folder.settingsPath(of: name), insecureListen: true)
  }
}

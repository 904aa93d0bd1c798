import DataAPI
import HTTPServer
import Items
internal import OS
import Settings
import TableAPI

/// Refuses calls that ask for a protection which the cluster would only pretend to give.
///
/// A cluster without backups and users is for tests, and takes them as DynamoDB does. Stored tables keep their settings.
struct ProtectionCheck: ControlResponder {
  private let next: any ControlResponder
  private let hasUsers: Bool
  private let isForTests: Bool
  private let isEncrypted: @Sendable () -> Bool

  /// - Parameter path: the file of the settings.
  /// - Parameter laterKey: gives the archive's key if the cluster was encrypted after this process began.
  init(
    _ settings: CoordinatorSettings, path: String?, laterKey: @escaping @Sendable () -> MasterKeySource?,
    next: any ControlResponder
  ) {
    self.next = next
    hasUsers = settings.authentication.isRequired
    isForTests = !settings.authentication.isRequired && !settings.backsUp
    // On several hosts, a coordinator does not see the nodes' settings. But its own stores have a key too.
    let hasKey = settings.archive?.encryption != nil || settings.audit?.encryption != nil
    let folder = ArchiveClaimant(cluster: settings.cluster, nodes: settings.nodes, settingsPath: path).folder
    isEncrypted = { hasKey || laterKey() != nil || Self.hasEncryptedNodes(in: folder) }
  }

  /// For a local cluster without archive and audit. The files are read each time, because a conversion changes them.
  private static func hasEncryptedNodes(in folder: String?) -> Bool {
    guard let folder else { return false }
    let nodes = Files.names(in: folder).compactMap { try? NodeSettings.load(path: "\(folder)/\($0)/settings.yaml") }
    return !nodes.isEmpty && nodes.allSatisfy { $0.encryption != nil }
  }

  func run(_ body: UnsafeBufferPointer<UInt8>, host: String?, _ exchange: Exchange) throws(APIError) {
    if !isForTests { try check(body, of: exchange.operation) }
    try next.run(body, host: host, exchange)
  }

  func answer(form: UnsafeBufferPointer<UInt8>, requestID: () -> [UInt8]) -> HTTPAnswer {
    next.answer(form: form, requestID: requestID)
  }

  private func check(_ body: UnsafeBufferPointer<UInt8>, of operation: OperationName) throws(APIError) {
    // The operation itself refuses a malformed body.
    func request() -> JSONValue { (try? JSONValue(parsing: Array(body))) ?? .null }
    switch operation {
    case .createTable:
      try check(encryption: request()["SSESpecification"])
      try check(policy: request()["ResourcePolicy"]?.text)
    case .updateTable: try check(encryption: request()["SSESpecification"])
    case .importTable: try check(encryption: request()["TableCreationParameters"]?["SSESpecification"])
    case .restoreTableFromBackup, .restoreTableToPointInTime:
      try check(encryption: request()["SSESpecificationOverride"])
    case .putResourcePolicy: try check(policy: request()["Policy"]?.text)
    default: break
    }
  }

  private func check(encryption: JSONValue?) throws(APIError) {
    guard encryption?["Enabled"]?.bool == true, !isEncrypted() else { return }
    throw .validation(
      "SSESpecification would encrypt nothing, because this coordinator has no 'encryption' for its archive or audit. "
        + "Leave it out, or encrypt the cluster: gantry encryption convert --help")
  }

  private func check(policy: String?) throws(APIError) {
    guard let policy else { return }
    guard hasUsers else {
      throw .validation(
        "A resource policy would not be enforced, because this cluster has no users. Leave it out, or start the "
          + "cluster with 'authentication: required'.")
    }
    try ResourcePolicyRequest.requireEffect(policy)
  }
}

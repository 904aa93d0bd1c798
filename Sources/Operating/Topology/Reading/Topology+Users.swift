internal import ServiceKit
internal import Settings

extension Topology {
  static let encryptionKey: SettingKey = SettingKey(
    MasterKeySource.key.name, .any("{masterKeyFile}, {masterKeyCommand} or generated"), default: "null",
    MasterKeySource.key.meaning + " A generated master key lies beside the data: use it only for trials.")

  /// The topology with the places of its keys.
  package func withKeys(in folder: DataFolder) -> Topology {
    let keys: KeyFolder = KeyFolder(of: folder)
    let own: MasterKeySource = .file(keys.masterPath)
    var topology: Topology = self
    if generatesMasterKey { topology.encryption = own }
    guard authentication.isRequired else { return topology }
    let master: MasterKeySource = topology.encryption ?? folder.nodesMasterKey ?? own
    topology.authentication.ring = AuthenticationSettings.Ring(file: keys.ringPath, master: master)
    return topology
  }

  /// The administrator, and a user for each process that calls the API.
  package var enrolledUsers: [EnrolledUser] {
    guard authentication.isRequired else { return [] }
    var users: [EnrolledUser] = [.administrator]
    if let sink { users.append(EnrolledUser(process: sink.name, rights: [.read(sink.table)])) }
    for process in services where !process.service.rights.isEmpty {
      users.append(EnrolledUser(process: process.name, rights: process.service.rights))
    }
    return users
  }

  /// The key with which a client signs, or with which commands call a coordinator.
  func keyFile(of process: ClusterPlan.Process, in folder: DataFolder) -> String? {
    let user: String =
      process.role == .coordinator ? KeyFolder.administrator : EnrolledUser.name(ofProcess: process.name)
    return enrolledUsers.contains { $0.name == user } ? KeyFolder(of: folder).keyFile(of: user) : nil
  }
}

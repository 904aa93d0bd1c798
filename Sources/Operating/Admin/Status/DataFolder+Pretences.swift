internal import OS
internal import Topology

extension DataFolder {
  /// Names the tables that show a protection which the cluster does not give.
  func pretences(of tables: [BackupAge], in description: ClusterDescription) -> [String] {
    let encrypted = Set(tables.filter(\.showsEncryption).map(\.table)).sorted()
    let guarded = Set(tables.filter(\.hasPolicy).map(\.table)).sorted()
    guard !encrypted.isEmpty || !guarded.isEmpty,
      let used = protections(of: description.processes.filter(\.role.hasLinks).map(\.name))
    else { return [] }
    var found: [String] = []
    if !encrypted.isEmpty, !used.contains("encryption") {
      found.append("the cluster only pretends to encrypt \(NameList.text(encrypted)) (it lacks 'encryption')")
    }
    if !guarded.isEmpty, !used.contains("authentication") {
      found.append(
        "the cluster only pretends to enforce the resource policies of \(NameList.text(guarded)) (it lacks "
          + "'authentication: required')")
    }
    return found
  }
}

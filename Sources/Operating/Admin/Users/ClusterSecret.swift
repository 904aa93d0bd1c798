internal import KeyRings
internal import OS
internal import Settings
package import Topology

/// A kind of secret that a drill replaces in a running cluster. The raw values are the words of its file.
public enum ClusterSecret: String, Sendable, CaseIterable {
  case certificates
  case accessKeys = "access-keys"
  case masterKey = "master-key"

  /// Changes whenever the secret is replaced. Nil if the cluster has none.
  package func mark(in folder: DataFolder) -> Int? {
    let keys: KeyFolder = KeyFolder(of: folder)
    switch self {
    case .certificates: return Files.text(CertificateFolder(of: folder).file(CertificateFolder.operatorName))?.hashValue
    case .accessKeys: return Files.text(keys.keyFile(of: KeyFolder.administrator))?.hashValue
    case .masterKey:
      let rings: [String] = Files.names(in: folder.path).map {
        "\(folder.dataPath(of: $0))/\(MasterKeySource.nodeRing)"
      }
      return rings.filter(Files.exists).min().flatMap { try? KeyRing.masterFingerprint(of: $0) }?.hashValue
    }
  }

  /// - Parameters:
  ///   - overlapSeconds: how long the earlier access keys still work.
  ///   - forgets: whether the earlier master key may go. Copies of a user's archive may need it.
  package func replace(in folder: DataFolder, overlapSeconds: Int, forgets: Bool) async throws {
    guard mark(in: folder) != nil else {
      throw CommandError("the cluster has no \(rawValue); see the topology 'secure'")
    }
    let keys: KeyFolder = KeyFolder(of: folder)
    switch self {
    case .certificates: try CertificateFolder(of: folder).rotate(authority: nil, days: CertificateOrder.daysByDefault)
    case .accessKeys:
      for user in keys.users {
        _ = try await PrincipalCommands(UsersClient(of: folder, region: nil), user).rotate(
          overlapSeconds: overlapSeconds, lifetimeSeconds: nil, KeyOutput(nil, user: user, folder: folder))
      }
    case .masterKey:
      guard folder.nodesMasterKey == .file(keys.masterPath) else {
        throw CommandError("a drill replaces only a generated master key: yours may protect other data")
      }
      let rotation = try KeyRotation.run(under: folder.path, source: .file(keys.masterPath), addsKey: true)
      // The key ring of an archive elsewhere still needs the earlier key.
      guard forgets, folder.archives.allSatisfy(folder.holds) else { return }
      try rotation.master.removeEarlierKeys(fromFile: keys.masterPath)
    }
  }
}

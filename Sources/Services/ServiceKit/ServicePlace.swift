internal import Items
package import Settings

/// The addresses and files that a cluster has chosen for one process.
package struct ServicePlace {
  /// The URLs of the region's coordinators, with commas between them.
  package let endpoint: String
  package let region: String
  /// For its own files. `cluster down --wipe` removes it.
  package let folder: String
  /// `host:port` for each of ``ServiceDescriptor/ports``.
  package var addresses: [String: String] = [:]
  /// The `address` of the other services, by role.
  package var peers: [String: String] = [:]
  /// The ``folder`` of the other services, by role.
  package var peerFolders: [String: String] = [:]
  /// PEM files: its certificate with the key, and the cluster's authorities. Nil without TLS.
  package var certificate: String?
  package var authorities: String?
  /// Its user's access key. Nil without authentication.
  package var keyFile: String?
  /// Nil without encryption.
  package var encryption: MasterKeySource?
  /// The region's archive, without its master key. Nil if it is off.
  package var archive: ArchiveSettings?
  /// The URL that the sink writes to, which names its password file. Without a sink, only a service that needs
  /// PostgreSQL gets one: the cluster's own.
  package var postgres: String?

  package init(endpoint: String, region: String, folder: String) {
    (self.endpoint, self.region, self.folder) = (endpoint, region, folder)
  }

  /// Has the settings file and the log. It stays if ``folder`` is a disk that is not mounted.
  package var parentFolder: String { folder.split(separator: "/").dropLast().map { "/\($0)" }.joined() }

  /// Of a service that speaks HTTP. Nil if the topology lacks it.
  package func url(of role: String) -> String? {
    peers[role].map { "\(certificate == nil ? "http" : "https")://\($0)" }
  }

  /// The settings `endpoint` and `region`.
  package var api: [ServiceSetting] { [.init("endpoint", endpoint), .init("region", region)] }
}

/// One line of a settings file. A nil value leaves the line out.
package struct ServiceSetting: Sendable {
  package let line: String

  package init(_ key: String, _ text: String?) { self.init(key, yaml: text.map { JSONValue.text($0).compact }) }
  package init(_ key: String, _ number: Int?) { self.init(key, yaml: number?.description) }
  package init(_ key: String, _ flag: Bool) { self.init(key, yaml: flag.description) }
  package init(_ key: String, _ texts: [String]) {
    self.init(key, yaml: JSONValue.array(texts.map { .text($0) }).compact)
  }

  package init(_ encryption: MasterKeySource?) { line = encryption?.yaml ?? "" }
  package init(_ key: String, yaml: String?) { line = yaml.map { "\(key): \($0)\n" } ?? "" }
}

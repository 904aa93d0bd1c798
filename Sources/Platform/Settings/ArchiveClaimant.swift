internal import OS

/// The cluster in whose name a process writes to a region's archive.
package struct ArchiveClaimant: Equatable, Sendable {
  /// The region's cluster id. Empty before a first start.
  package var cluster: String
  /// Nil on several hosts.
  package var folder: String?
  /// Nil in the settings that a supervisor of release 0.4.0 wrote.
  package var region: String?
  /// On several hosts: the data directory of the node that writes.
  package var nodeData: String?
  /// The nodes' addresses. Empty for a local cluster.
  package var nodes: [String] = []
  /// How many parts lie between the region's archive and the store that has this claimant.
  var depth = 0

  static let key = SettingKey(
    "claimant", .any("{cluster, folder, region, depth}"), default: "null",
    "Set by the supervisor: the cluster that writes.")
  private static let keys = [
    SettingKey("cluster", .text("a cluster's id"), "The region's id."),
    SettingKey("folder", .text("a folder"), "The cluster's folder."),
    SettingKey("region", .text("a region name"), default: "none", "The region's name."),
    SettingKey("depth", .integer(unit: "parts", 0...8), "How far below the region's archive this store lies."),
  ]

  package init(cluster: String, folder: String, region: String?) {
    self.cluster = cluster
    self.folder = folder
    self.region = region
  }

  /// For a node or coordinator. In a local cluster, its settings are `FOLDER/NAME/settings.yaml`.
  package init(cluster: String, nodes: [NodeAddress], settingsPath: String?) {
    self.cluster = cluster
    let parent = settingsPath?.split(separator: "/").dropLast(2).map { "/\($0)" }.joined()
    if let parent, Files.exists("\(parent)/state.json") {
      folder = parent
    } else {
      self.nodes = nodes.map(\.address)
    }
  }

  static func read(_ parent: SettingsSection) throws(SettingsError) -> ArchiveClaimant? {
    guard parent.has(key.name), let section = try parent.section(key.name, keys: keys) else { return nil }
    var claimant = ArchiveClaimant(
      cluster: try section.text("cluster"), folder: try section.text("folder"),
      region: section.has("region") ? try section.text("region") : nil)
    claimant.depth = try section.integer("depth")
    return claimant
  }

  /// The file in a local cluster's folder that says why a region may not write. It is missing while the region may.
  package static func refusalPath(of region: String, in folder: String) -> String {
    "\(folder)/archive-refusal.\(region)"
  }

  /// The file in a local cluster's folder that says why a region does not find its archive. It is missing while it does.
  package static func doubtPath(of region: String, in folder: String) -> String {
    "\(folder)/archive-doubt.\(region)"
  }

  /// The file in which a local cluster remembers a region's archive.
  package static func identityPath(of region: String, in folder: String) -> String {
    "\(folder)/archive-identity.\(region)"
  }

  /// Where the archive's identity is remembered. Nil for a coordinator on several hosts, which keeps no files.
  package var identityPath: String? {
    guard let folder else { return nodeData.map { "\($0)/archive-identity" } }
    return region.map { Self.identityPath(of: $0, in: folder) }
  }

  var yaml: String? {
    guard let folder else { return nil }
    let named = [("cluster", cluster), ("folder", folder)] + (region.map { [("region", $0)] } ?? [])
    let fields = named.map { "\($0): \(SettingsValue.quoted($1))" } + ["depth: \(depth)"]
    return "claimant: {\(fields.joined(separator: ", "))}"
  }
}

extension NodeSettings {
  /// The archive as this node writes to it.
  package func claimedArchive(settingsPath: String?) -> ArchiveSettings? {
    var claimant = ArchiveClaimant(cluster: cluster, nodes: peers, settingsPath: settingsPath)
    claimant.region = region
    claimant.nodeData = data
    return archive?.claimed(by: claimant)
  }
}

extension CoordinatorSettings {
  /// The archive as this coordinator writes to it.
  package func claimedArchive(settingsPath: String?) -> ArchiveSettings? {
    var claimant = ArchiveClaimant(cluster: cluster, nodes: nodes, settingsPath: settingsPath)
    claimant.region = region
    return archive?.claimed(by: claimant)
  }
}

package import Items
package import OS

/// `salvage.d/REGION.json`: how far the region's last salvage is. It stays, to keep earlier data directories out.
package struct SalvageRecord: Sendable {
  /// The raw values are stored.
  package enum Phase: String {
    /// The new directories are complete, and are taking the place of the old ones.
    case installing
    case starting
    /// ``SalvageRecord/sources`` is known.
    case refilling
    case done
  }

  package var cluster: String
  package var region: String
  package var atMs: Int
  package var nodes: [String]
  package var phase = Phase.installing
  /// What the command prints.
  package var report: JSONValue
  /// Global tables that had a replica here, each with a region that still has it.
  package var sources: [(table: String, region: String)] = []

  package init(
    cluster: String, region: String, atMs: Int, nodes: [String], phase: Phase = .installing, report: JSONValue,
    sources: [(table: String, region: String)] = []
  ) {
    self.cluster = cluster
    self.region = region
    self.atMs = atMs
    self.nodes = nodes
    self.phase = phase
    self.report = report
    self.sources = sources
  }

  private static let format = 1

  /// Those of the folder's present cluster.
  package static func all(in folder: DataFolder) throws(CommandError) -> [SalvageRecord] {
    var records: [SalvageRecord] = []
    for name in Files.names(in: folder.salvagePath).sorted() where name.hasSuffix(".json") {
      let path = "\(folder.salvagePath)/\(name)"
      guard let bytes = try Files.read(path), let record = (try? JSONValue(parsing: bytes)).flatMap(Self.read) else {
        throw CommandError("\(path) is damaged or of a newer release; put it back, or use that release")
      }
      if record.cluster == (try ClusterState.load(folder))?.cluster { records.append(record) }
    }
    return records
  }

  private static func read(_ json: JSONValue) -> SalvageRecord? {
    guard json["format"]?.integer == format, let cluster = json["cluster"]?.text, let region = json["region"]?.text,
      let atMs = json["atMs"]?.integer, let nodes = json["nodes"]?.elements, let report = json["report"],
      let phase = json["phase"]?.text.flatMap(Phase.init), let sources = json["sources"]?.elements
    else { return nil }
    return SalvageRecord(
      cluster: cluster, region: region, atMs: atMs, nodes: nodes.compactMap(\.text), phase: phase, report: report,
      sources: sources.map { ($0["table"]?.text ?? "", $0["region"]?.text ?? "") })
  }

  package mutating func save(as phase: Phase, in folder: DataFolder) throws(CommandError) {
    self.phase = phase
    let json = JSONValue.members([
      "format": .integer(Self.format), "cluster": .text(cluster), "region": .text(region), "atMs": .integer(atMs),
      "nodes": .array(nodes.map { .text($0) }), "phase": .text(phase.rawValue), "report": report,
      "sources": .array(sources.map { .members(["table": .text($0.table), "region": .text($0.region)]) }),
    ])
    try Files.makeFolder(folder.salvagePath)
    try Files.replace(path(in: folder), with: json.indented)
    for changed in [folder.salvagePath, folder.path] { try Files.syncNames(in: changed) }
  }

  private func path(in folder: DataFolder) -> String { "\(folder.salvagePath)/\(region).json" }

  /// Notes in a data directory that it is no older than this salvage.
  package func mark(_ directory: String) throws(CommandError) {
    try Files.makeFolder(directory)
    try Files.replace("\(directory)/salvaged", with: "\(atMs)\n")
    try Files.syncNames(in: directory)
  }

  /// Before a node starts. Two lost disks that come back would otherwise outvote the salvaged region.
  package static func admit(_ node: String, in folder: DataFolder) throws(CommandError) {
    guard let record = try all(in: folder).first(where: { $0.nodes.contains(node) }) else { return }
    guard record.phase != .installing else {
      throw CommandError("the salvage of \(record.region) is not finished; run: \(folder.command("salvage"))")
    }
    let data = folder.dataPath(of: node)
    if Files.isMissing("\(data)/identity") { return try record.mark(data) }
    guard Files.text("\(data)/salvaged") != "\(record.atMs)\n" else { return }
    throw CommandError(
      "\(data) is from before the salvage of \(record.region). Move it away, and \(node) joins anew. To give up the "
        + "salvaged region instead, put all old directories back and remove \(record.path(in: folder))")
  }
}

extension DataFolder {
  package var salvagePath: String { "\(path)/salvage.d" }
}

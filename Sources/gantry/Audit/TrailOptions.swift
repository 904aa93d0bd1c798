internal import Admin
internal import ArgumentParser
internal import Audit
internal import AuditFiles
internal import Client
internal import Items
internal import OS
internal import Topology

/// Where the audit commands find files, keys and anchors.
struct TrailOptions: ParsableArguments {
  /// A coordinator stores its first anchor a moment after its start.
  private static let anchorWaitSeconds: Int = 5
  private static let progressEntries = 250_000

  @OptionGroup var target: UsersTarget
  @Option(help: ArgumentHelp("A coordinator's audit folder; repeatable. Default: all under --data.", valueName: "dir"))
  var folder: [String] = []
  @Option(help: ArgumentHelp("A folder that older files were moved to; repeatable.", valueName: "dir"))
  var archive: [String] = []
  @Option(help: ArgumentHelp("Read only this chain, such as c1@us-east-1; repeatable.", valueName: "name"))
  var chain: [String] = []
  @Option(help: ArgumentHelp("Files before this time were deleted on purpose.", valueName: "time"))
  var keptSince: AuditTime?
  @Flag(help: "Do not ask the nodes. A missing end, and a missing or rebuilt chain, then go unnoticed.")
  var offline: Bool = false
  @OptionGroup var key: MasterKeyOptions
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func validate() throws {
    if target.endpoint != nil, folder.isEmpty { throw ValidationError("--endpoint needs --folder.") }
    guard chain.allSatisfy({ $0.contains("@") }) else {
      throw ValidationError("--chain takes COORDINATOR@REGION, such as c1@us-east-1.")
    }
  }

  func read(_ period: TrailPeriod = TrailPeriod(), _ visit: (ReadEntry) -> Void) async throws -> [ChainReport] {
    let folders: [String] = try folder.isEmpty ? target.folder()?.auditPaths ?? [] : folder
    let reader: TrailReader = TrailReader(folders: folders, archives: archive, only: chain)
    if offline {
      Terminal.note("The nodes are not asked: a missing end, and a missing or rebuilt chain, go unnoticed.")
    }
    for path in folder.isEmpty ? folders.flatMap(Self.earlierTrails) : [] {
      Terminal.note("warning: an earlier trail is not read; for that, add --offline --folder \(ShellWord.quoted(path))")
    }
    var count = 0
    let reports: [ChainReport] = try await reader.read(
      anchors: offline ? nil : anchors(for: reader), keptSince: keptSince?.text ?? "", period: period,
      master: { try key.source(of: (try? target.folder()) ?? DataFolder(existing: folders[0])) },
      { entry in
        count += 1
        if count.isMultiple(of: Self.progressEntries) { Terminal.note("checked \(count) entries, up to \(entry.time)") }
        visit(entry)
      })
    if reports.isEmpty { throw AuditError("there is no audit trail: add `audit: required` to the topology") }
    return reports
  }

  /// A restore puts the trails that no coordinator continues beside a coordinator's own.
  private static func earlierTrails(beside path: String) -> [String] {
    let home = String(path.dropLast("audit".count))
    return Files.names(in: home).sorted().filter { $0.hasPrefix("audit-") }.map { home + $0 }
  }

  private func anchors(for reader: TrailReader) async throws -> [AuditAnchor] {
    do {
      let regions: Set<String> = Set(try regions(of: reader))
      for _ in 0..<Self.anchorWaitSeconds {
        let found: [AuditAnchor] = try await anchors(in: regions)
        if try reader.isCovered(by: found) { return found }
        try await TaskTimer.sleep(for: .seconds(1))
      }
      return try await anchors(in: regions)
    } catch let error as CommandError {
      if error.message == UsersClient.noAuthentication.message, try reader.regions().isEmpty { return [] }
      throw AuditError("cannot get the anchors from the nodes (--offline reads only the files): \(error.message)")
    }
  }

  private func regions(of reader: TrailReader) throws -> [String] {
    guard chain.isEmpty else { return try reader.regions() }
    return try target.folder()?.runningRegions() ?? reader.regions() + [target.client().region]
  }

  private func anchors(in regions: Set<String>) async throws -> [AuditAnchor] {
    var found: [AuditAnchor] = []
    for region in regions { found += try await anchors(of: region) }
    return found
  }

  private func anchors(of region: String) async throws -> [AuditAnchor] {
    var regional: UsersTarget = target
    regional.region = region
    let answer: JSONValue = try await regional.call("ListRecords", ["Prefix": AuditAnchor.prefix])
    return try (answer["records"]?.elements ?? []).map { (record: JSONValue) throws -> AuditAnchor in
      let bytes: [UInt8] = try Base64.decode(Array((record["bytes"]?.text ?? "").utf8))
      return try AuditAnchor(name: record["name"]?.text ?? "", bytes: bytes)
    }
  }
}

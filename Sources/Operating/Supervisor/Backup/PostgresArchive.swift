internal import Environment
package import OS
internal import ObjectStores
package import Settings
package import Topology

/// PostgreSQL's part of a region's archive. Calls block.
/// ```
/// postgres/NAME/          a repository, in pgBackRest's own format
/// cluster/postgres/NAME   its record with the passphrase, sealed like all our objects; written after its first backup
/// ```
package struct PostgresArchive: Sendable {
  private static let recordPrefix = "cluster/postgres/"

  let settings: ArchiveSettings
  private let isOfTrial: Bool
  private let records: any ObjectStore
  private let files: any ObjectStore

  package init(_ region: ArchiveSettings) {
    // pgBackRest cannot see through a trial's archive.
    settings = region.origin ?? region
    isOfTrial = region.origin != nil
    records = openArchive(settings)
    files = openArchive(settings.part("postgres"))
  }

  func place(of name: PostgresRepository.Name) -> ArchiveSettings { settings.part("postgres").part("\(name)") }

  /// The repositories that have a backup, oldest first.
  func names() throws -> [PostgresRepository.Name] {
    var names: [PostgresRepository.Name] = []
    try records.forEach(prefix: Self.recordPrefix) {
      if let name = PostgresRepository.Name($0.name.dropFirst(Self.recordPrefix.count)) { names.append(name) }
    }
    return names
  }

  package func plainPlaces() throws -> [String] {
    try names().filter { !$0.isEncrypted }.map { place(of: $0).description }
  }

  func read(_ name: PostgresRepository.Name) throws -> PostgresRepository {
    let bytes = try records.get(Self.recordPrefix + "\(name)")
    guard let repository = try? JSONCoding.decode(PostgresRepository.self, from: bytes), repository.format == 1,
      repository.name == name, (1 << 20...1 << 30).contains(repository.segmentBytes)
    else { throw ObjectStoreError(.damaged, "\(Self.recordPrefix)\(name) is damaged, or of a newer release") }
    return repository
  }

  /// Whether the server's data has missed a failover or a restore that this repository has seen. A restore to an earlier
  /// time does that on purpose, and notes it. False if the record cannot be read.
  func isAhead(_ name: PostgresRepository.Name, of server: PostgresServer) -> Bool {
    guard let repository = try? read(name), server.timeline < repository.timeline else { return false }
    return Files.text("\(server.dataPath)/\(PostgresReplay.supersededFile)") != "\(name)"
  }

  /// Lets the folder's database begin a new repository, although another cluster's restore has gone ahead of it.
  package static func supersede(by folder: DataFolder, _ topology: Topology) throws(CommandError) {
    guard topology.backsUp, let settings = topology.archive(of: topology.regions[0].name, in: folder),
      let newest = try? PostgresArchive(settings).names().last
    else { return }
    for server in PostgresServer.all(of: topology, in: folder) where server.hasData {
      try PostgresServer.writeOwnedFile("\(server.dataPath)/\(PostgresReplay.supersededFile)", "\(newest)")
    }
  }

  func publish(_ repository: PostgresRepository) throws {
    try records.put(Self.recordPrefix + "\(repository.name)", Array(JSONCoding.encode(repository).utf8))
  }

  /// Whether pgBackRest's two lists are there.
  func holds(_ name: PostgresRepository.Name) throws -> Bool {
    try ["archive", "backup"].allSatisfy {
      try !files.list(prefix: "\(name)/\($0)/\(PgBackRest.stanza)/\($0).info", after: nil, limit: 1).isEmpty
    }
  }

  /// When each stored segment was written, from `first` on.
  func segments(of repository: PostgresRepository, from first: Int) throws -> [Int: Int] {
    let start = repository.file(ofSegment: first)
    let prefix = "\(repository.name)/archive/\(PgBackRest.stanza)/\(repository.version)-1/"
    var position = "\(prefix)\(start.prefix(16))/\(start)"
    var times: [Int: Int] = [:]
    while case let page = try files.list(prefix: prefix, after: position, limit: 1_000), let last = page.last {
      for object in page {
        guard let number = repository.segment(ofFile: object.name.split(separator: "/").last ?? "") else { continue }
        times[number] = Int(object.writtenAtMs)
      }
      position = last.name
    }
    return times
  }

  /// Also removes what a lost machine left of an unfinished repository.
  func expire() throws {
    guard let needed = PostgresRepository.oldestNeeded(of: try names(), nowMs: EpochTime.nowMs) else { return }
    for name in try names() where name.madeMs < needed.madeMs { try remove(name) }
    while let first = try files.list(prefix: "", after: nil, limit: 1).first,
      let name = PostgresRepository.Name(first.name.prefix { $0 != "/" }), name.madeMs < needed.madeMs
    {
      try remove(name)
    }
  }

  func remove(_ name: PostgresRepository.Name) throws {
    try records.delete(Self.recordPrefix + "\(name)")
    // A folder also has links, which a store does not list.
    if case .folder(let path) = place(of: name).place { return try Files.removeTree(path) }
    try files.forEach(prefix: "\(name)/") { object throws(ObjectStoreError) in try files.delete(object.name) }
  }

  /// Nil if the cluster uses no PostgreSQL.
  package func verify(for topology: Topology) -> StoreOutcome? {
    guard topology.postgres != nil || topology.sink != nil else { return nil }
    if isOfTrial { return StoreOutcome("postgres", .notCovered, "a trial makes no backup of it") }
    if let omission = PostgresBackup.omission(in: topology, archive: settings) {
      return StoreOutcome("postgres", .notCovered, omission)
    }
    do {
      try PgBackRest.requireAccess(to: settings)
      guard let name = try names().last else { throw CommandError("the archive has no backup of it") }
      return try verify(try read(name))
    } catch {
      return StoreOutcome("postgres", .failed, "\(error)")
    }
  }

  /// Reads every file of the repository, and writes nothing.
  private func verify(_ repository: PostgresRepository) throws -> StoreOutcome {
    try PgBackRestRelease.installed().require(forPostgres: repository.version)
    let tool = try PgBackRest(repository, in: self)
    let backups = try tool.backups()
    let log = try segments(of: repository, from: backups[0].segments.lowerBound)
    let last = max(log.keys.max() ?? 0, backups[backups.count - 1].segments.upperBound)
    // It exits with 0 whatever it finds.
    let isIntact = try tool.run("verify", "--output=text", "--verbose").contains("\nstatus: ok")
    guard isIntact, log.count == last - backups[0].segments.lowerBound + 1 else {
      throw CommandError(
        "files in \(place(of: repository.name)) are damaged or missing. If PostgreSQL is lost, try a restore. "
          + "Otherwise move that folder away, and the running cluster makes a new backup")
    }
    let detail = "\(backups.count) \(backups.count == 1 ? "backup" : "backups") and the log"
    return StoreOutcome("postgres", .restored, detail, timeMs: log[last])
  }
}

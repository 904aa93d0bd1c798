internal import Client
internal import Items
internal import OS
internal import Settings

/// Runs pgBackRest on one repository. The options go through the environment, because some are secret.
struct PgBackRest: Sendable {
  static let program = "pgbackrest"
  static let stanza = "gantry"

  private static let commonOptions = [
    "repo1-bundle": "y", "repo1-retention-full-type": "time", "repo1-retention-full": "\(PostgresRepository.keptDays)",
    // Unlike its zstd, this format has a checksum. PostgreSQL would take a damaged record for the end of the log.
    "compress-type": "lz4",
    // Beyond this it drops the log, so that a failing archive cannot fill the server's disk.
    "archive-push-queue-max": "1GB",
    "start-fast": "y", "resume": "n", "expire-auto": "n", "io-timeout": "20",
    "log-level-file": "off", "log-level-console": "off", "log-timestamp": "n",
    // The cause of an error is often in a warning before it.
    "log-level-stderr": "warn",
  ]

  struct Backup: Sendable {
    var label: String
    /// Rounded up.
    var endMs: Int
    /// The part of the log that makes it consistent.
    var segments: ClosedRange<Int>
  }

  let repository: PostgresRepository
  var options = commonOptions
  /// Where it runs.
  var directory = "/"
  /// The authority of the relay's certificate, as PEM. Nil for an archive in a folder.
  private var relayAuthority: String?

  init(_ repository: PostgresRepository, in archive: PostgresArchive) throws {
    try Self.requireAccess(to: archive.settings)
    self.repository = repository
    options["repo1-cipher-type"] = repository.passphrase == nil ? nil : "aes-256-cbc"
    options["repo1-cipher-pass"] = repository.passphrase
    let settings = archive.place(of: repository.name)
    switch settings.place {
    case .folder(let path): options["repo1-path"] = Files.resolvedParents(path)
    case .s3(let service):
      options["repo1-path"] = "/" + settings.prefix.dropLast()
      options["repo1-s3-bucket"] = settings.bucket
      try connect(to: service)
    }
  }

  static func requireProgram() throws(CommandError) {
    if !Program.canRun(program) { throw CommandError("pgBackRest is not installed (apt-get install pgbackrest)") }
  }

  /// Throws if it cannot work with that archive on this machine.
  static func requireAccess(to archive: ArchiveSettings) throws(CommandError) {
    try requireProgram()
    guard case .s3(let service) = archive.place, service.keyFile == nil, (try? AWSCredentials()) == nil else { return }
    throw CommandError("pgBackRest has no access key for S3 (give the archive a keyFile)")
  }

  private mutating func connect(to service: S3Service) throws {
    guard let endpoint = Endpoint(service.endpoint) else { throw CommandError("\(service.endpoint) is no endpoint") }
    let key = try service.keyFile.map { try AWSCredentials(keyFile: $0) } ?? AWSCredentials()
    options["repo1-type"] = "s3"
    options["repo1-s3-uri-style"] = "path"
    options["repo1-s3-endpoint"] = endpoint.host
    options["repo1-s3-region"] = service.region
    options["repo1-s3-key"] = key?.accessKey
    options["repo1-s3-key-secret"] = key?.secretKey
    options["repo1-s3-token"] = key?.sessionToken
    let relay = try TLSRelay.running(for: endpoint)
    relayAuthority = relay.authority
    options["repo1-storage-host"] = TLSRelay.host
    options["repo1-storage-port"] = "\(relay.port)"
    // This process holds the port for as long as its commands run.
    options["repo1-storage-verify-tls"] = "n"
  }

  /// For options that outlive this process. Another user could then take the relay's port, and get the log.
  mutating func verifyRelay(withFile path: String) throws(CommandError) {
    guard let relayAuthority else { return }
    if Files.text(path) != relayAuthority { try Files.replace(path, with: relayAuthority) }
    options["repo1-storage-verify-tls"] = "y"
    options["repo1-storage-ca-file"] = path
  }

  /// The options as a file, for the server's own calls.
  var configuration: String { "[\(Self.stanza)]\n" + options.map { "\($0.key)=\($0.value)\n" }.sorted().joined() }

  var variables: [String: String] {
    Dictionary(
      uniqueKeysWithValues: options.map { ("PGBACKREST_" + $0.key.uppercased().replacing("-", with: "_"), $0.value) })
  }

  static func words(_ arguments: [String]) -> [String] { [program, "--no-config", "--stanza=\(stanza)"] + arguments }

  func command(_ arguments: [String]) -> OwnerCommand {
    OwnerCommand(words: Self.words(arguments), directory: directory, variables: variables)
  }

  @discardableResult func run(_ arguments: String...) throws -> String { try command(arguments).run() }

  /// Oldest first. Throws if there is none.
  func backups() throws -> [Backup] {
    let output = try run("info", "--output=json", "--log-level-stderr=error")
    let report = try JSONValue(parsing: Array(output.utf8)).elements?.first
    let backups = (report?["backup"]?.elements ?? []).compactMap { entry -> Backup? in
      guard let label = entry["label"]?.text, let end = entry["timestamp"]?["stop"]?.integer,
        let first = repository.segment(ofFile: entry["archive"]?["start"]?.text ?? ""),
        let last = repository.segment(ofFile: entry["archive"]?["stop"]?.text ?? ""), first <= last
      else { return nil }
      return Backup(label: label, endMs: (Int(end) + 1) * 1_000, segments: first...last)
    }
    guard backups.isEmpty else { return backups }
    let cause = report?["repo"]?.elements?.first?["status"]?["message"]?.text ?? "it is empty"
    throw CommandError("pgBackRest finds no backup in postgres/\(repository.name): \(OwnerCommand.cause(in: cause))")
  }
}

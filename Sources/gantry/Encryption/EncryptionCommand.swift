internal import Admin
internal import ArgumentParser
internal import KeyRings
internal import Lifecycle
internal import Node
internal import OS
internal import ObjectStores
internal import Settings
internal import System
internal import Topology

struct EncryptionCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "encryption", abstract: "Encrypts the nodes' disks and replaces the master key.",
    discussion: """
      Examples:
        gantry encryption new-key ~/keys/master.key
        gantry encryption convert --master-key-file ~/keys/master.key
        gantry encryption rotate
      """,
    subcommands: [
      NewMasterKeyCommand.self, EncryptionStatusCommand.self, ConvertClusterCommand.self, RotateMasterKeyCommand.self,
    ])
}

struct MasterKeyOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("Holds the master key. Default: as in the settings of the cluster's nodes.", valueName: "file"))
  var masterKeyFile: String?
  @Option(help: ArgumentHelp("A shell command that prints the master key.", valueName: "command"))
  var masterKeyCommand: String?

  func given() throws -> MasterKeySource? {
    switch (masterKeyFile, masterKeyCommand) {
    case (let path?, nil): return .file(path)
    case (nil, let line?): return .command(line)
    case (_?, _?): throw ValidationError("Give either --master-key-file or --master-key-command.")
    case (nil, nil): return nil
    }
  }

  func source(of folder: DataFolder) throws -> MasterKeySource {
    if let source = try given() ?? folder.nodesMasterKey { return source }
    throw ValidationError("\(folder.path) holds no encrypted cluster: give --master-key-file or --master-key-command.")
  }
}

struct NewMasterKeyCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "new-key", abstract: "Writes a random master key to a new file.",
    discussion: "Keep it on another disk than the data.\nExample: gantry encryption new-key ~/keys/master.key")

  @Argument(help: "The file to make.") var file: String
  @Flag(help: "Answer in JSON.") var json: Bool = false

  func run() throws {
    guard try MasterKeys.createFile(file) else {
      throw KeyRingError("\(file) exists; to replace its key: gantry encryption rotate")
    }
    let fingerprint: String = try MasterKeys(.file(file)).fingerprints[0]
    let text: String = "\(file) holds the master key \(fingerprint). Keep a copy: without it the data is lost."
    Terminal.print(json ? "{\"masterKey\":\"\(fingerprint)\"}" : text)
  }
}

struct EncryptionStatusCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows what is encrypted and what is not, and which master key each key ring needs.",
    discussion: """
      It reads files, so it needs no key and no running node. --data may also be one node's data directory.
      Example: gantry encryption status --json
      """)

  @OptionGroup var options: ClusterOptions

  func run() throws {
    let folder = try options.folder()
    try EncryptionReport(of: folder).print(asJSON: options.json, with: UnencryptedPlaces(folder))
  }
}

struct ConvertClusterCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "convert", abstract: "Encrypts a running cluster, one node at a time.",
    discussion: """
      Each node restarts and rewrites its files while the others serve. If it is interrupted, run it again.
      Example: gantry encryption convert --master-key-file ~/keys/master.key
      """)

  @OptionGroup var key: MasterKeyOptions
  @OptionGroup var options: ClusterOptions

  func run() async throws {
    let folder: DataFolder = try options.folder()
    let source: MasterKeySource = try key.source(of: folder)
    // No node is stopped for a key that cannot be read.
    _ = try MasterKeys(source)
    let conversion: ClusterConversion = ClusterConversion(folder, source) { Terminal.note($0) }
    try await conversion.run { (try? DataEncryption.state(of: $0, on: RealDisk())) == .encrypted }
    if let documents = try ClusterDocuments(of: folder) {
      Terminal.note("encrypting the documents")
      try await documents.encrypt(with: source)
    }
    let report = try EncryptionReport(of: folder)
    report.print(asJSON: options.json, with: UnencryptedPlaces(folder))
    guard report.isEncrypted else { throw KeyRingError("not every node is encrypted yet; run this command again") }
    for path in report.plainDocuments { Terminal.note("\(path) stays unencrypted: no service writes there any more") }
  }
}

internal import ArgumentParser
internal import Environment
internal import KeyRings
internal import OS
internal import ObjectStores
internal import Settings
internal import Topology

struct RotateMasterKeyCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "rotate", abstract: "Replaces the master key, whether nodes run or not.",
    discussion: """
      It puts a new key at the top of the master key file, and wraps every key ring under --data with it. A master key \
      command must print the new key itself, and the earlier one on the next line. If it is interrupted, run it again.
      Copy the new key to its safe place, and then run it with --forget. That makes no new key. It is refused unless the \
      first key alone will open the nodes, the archive and the tiers of documents.
      Examples:
        gantry encryption rotate
        gantry encryption rotate --forget --dry-run
        gantry encryption rotate --forget --data /var/lib/gantry --master-key-file /etc/gantry/master.key
      """)

  @Flag(help: "Use the file's first key instead of making one.") var noNewKey: Bool = false
  @Flag(help: "Keep only the first key, and make none. Copies and clusters that need the others become unreadable.")
  var forget: Bool = false
  @Option(
    help: ArgumentHelp(
      "For --forget on several hosts: the settings of this host's node, coordinator or documents. Repeatable. Default: "
        + EarlierKeys.packagedSettings.joined(separator: " and ") + ".",
      valueName: "file"))
  var config: [String] = []
  @OptionGroup var loss: LossOptions
  @OptionGroup var key: MasterKeyOptions
  @OptionGroup var options: ClusterOptions

  func run() throws {
    let folder: DataFolder = try options.folder()
    let source: MasterKeySource = try key.source(of: folder)
    if forget || !noNewKey, case .file(let path) = source { try folder.checkTrialMayChange(path) }
    if forget { try forgetEarlierKeys(of: source, in: folder) } else { try rotate(source, in: folder) }
  }

  private func rotate(_ source: MasterKeySource, in folder: DataFolder) throws {
    let stores = sealedStores(folder.archives, DocumentKeys(folder), source, in: folder)
    for store in stores { _ = try ArchiveOwnership(store)?.confirmIdentity() }
    try loss.approve([], asJSON: options.json)
    let master = try rewrap(folder, stores, source, addsKey: !noNewKey)
    try EncryptionReport(of: folder).print(asJSON: options.json)
    guard master.fingerprints.count > 1 else {
      return Terminal.note("nothing was replaced: \(source) gives only one key; put the new one before it")
    }
    Terminal.note(
      "copy the master key \(master.fingerprints[0]) to its safe place. \(source) still gives earlier keys; "
        + "to remove them, then run: \(command(in: folder)) --forget")
  }

  private func forgetEarlierKeys(of source: MasterKeySource, in folder: DataFolder) throws {
    let master = try MasterKeys(source)
    guard master.fingerprints.count > 1 else {
      throw KeyRingError(
        "nothing was changed: \(source) gives only the present key, and --forget makes no new one. "
          + "To replace that key, first run: \(command(in: folder))")
    }
    let earlier = try EarlierKeys(folder, configs: config)
    let stores = sealedStores(earlier.archives, earlier.documents, source, in: folder)
    try loss.approve([try earlier.loss(of: master, stores: stores)], asJSON: options.json)
    guard try rewrap(folder, stores, source, addsKey: false).fingerprints == master.fingerprints else {
      throw KeyRingError("no key was forgotten, because \(source) has just changed. Copy its first key, and try again")
    }
    for store in stores { try checkArchiveKeys(store, withFirstKeyAlone: true) }
    for store in stores {
      // On several hosts, an unknown key may be another host's new one.
      try rewrapArchiveKeys(store) { master.fingerprints.contains($0) || folder.hasNodeSettings }
    }
    if case .file(let path) = source { try master.removeEarlierKeys(fromFile: path) }
    try EncryptionReport(of: folder).print(asJSON: options.json)
    Terminal.note("only the master key \(master.fingerprints[0]) opens the cluster and its archive now")
    if case .command = source { Terminal.note("now let \(source) print only its first key") }
  }

  /// Returns the keys whose first one wraps every ring now.
  private func rewrap(_ folder: DataFolder, _ stores: [ArchiveSettings], _ source: MasterKeySource, addsKey: Bool)
    throws -> MasterKeys
  {
    let rotation = try KeyRotation.run(under: folder.path, source: source, addsKey: addsKey)
    for store in stores { try rewrapArchiveKeys(store) }
    if let ring = rotation.skipped.first(where: { $0.hasSuffix("/" + MasterKeySource.nodeRing) }) {
      throw KeyRingError("\(source) lacks the key of \(ring): add it as a further line, and run this command again")
    }
    for ring in rotation.skipped { Terminal.note("\(ring) has another master key and was left alone") }
    return rotation.master
  }

  /// On several hosts a store may have a master key of its own, so it keeps the one in its settings.
  private func sealedStores(
    _ archives: [ArchiveSettings], _ documents: DocumentKeys, _ source: MasterKeySource, in folder: DataFolder
  ) -> [ArchiveSettings] {
    func sealed(_ stores: [ArchiveSettings], takeSource: Bool) -> [ArchiveSettings] {
      var stores = stores.filter { $0.encryption != nil }
      for index in stores.indices where takeSource { stores[index].encryption = source }
      return stores
    }
    return sealed(archives, takeSource: folder.hasNodeSettings)
      + sealed(documents.stores, takeSource: folder.hasNodeSettings && config.isEmpty)
  }

  /// A rotation with this one's folder and key, as a person types it.
  private func command(in folder: DataFolder) -> String {
    var words = ["--data", folder.path]
    if let file = key.masterKeyFile { words += ["--master-key-file", file] }
    // A key command may hold a secret.
    if key.masterKeyCommand != nil { words += ["--master-key-command", "COMMAND"] }
    for path in config { words += ["--config", path] }
    return "gantry encryption rotate " + words.map { ShellWord.quoted($0) }.joined(separator: " ")
  }
}

public import Environment
internal import Raft

/// Replaces an unencrypted journal by an encrypted one with the same entries, states and known damage.
///
/// The new one is built in a subfolder. An empty file there tells a later start how far the switch has come.
public struct JournalConversion {
  private let disk: any Disk
  private let directory: String
  private let configuration: JournalConfiguration

  static func staging(in directory: String) -> String { directory + "/encrypted" }

  private var staging: String { Self.staging(in: directory) }
  /// The new journal is complete, and the old one may have lost files.
  private var copiedMark: String { staging + "/copied" }
  /// The old journal is gone: the files in its folder belong to the new one.
  private var clearedMark: String { staging + "/cleared" }

  /// - Parameter configuration: with the cipher.
  public init(disk: any Disk, directory: String, configuration: JournalConfiguration) {
    self.disk = disk
    self.directory = directory
    self.configuration = configuration
  }

  /// Blocks. After a stop at any step, it must run again before the journal is opened. Does nothing to an encrypted journal.
  public func run() throws {
    if try !disk.exists(copiedMark), try !disk.exists(clearedMark), try isPlain() {
      try disk.createDirectory(staging)
      try removeFiles(in: staging)
      try copy()
      try disk.open(copiedMark, create: true).close()
    }
    guard try disk.exists(staging) else { return }
    try disk.syncDirectory(staging)
    if try disk.exists(copiedMark) {
      try removeFiles(in: directory)
      try disk.rename(copiedMark, to: clearedMark)
      try disk.syncDirectory(staging)
    }
    if try disk.exists(clearedMark) {
      for name: String in try segments(in: staging) {
        try disk.rename("\(staging)/\(name)", to: "\(directory)/\(name)")
      }
      try disk.syncDirectory(directory)
    }
    try removeFiles(in: staging)
    try disk.remove(staging)
  }

  private func isPlain() throws(DiskError) -> Bool {
    guard try disk.exists(directory) else { return false }
    let names: [String] = try segments(in: directory)
    for name: String in names {
      let file: any File = try disk.open("\(directory)/\(name)", create: false)
      defer { file.close() }
      var sector: [UInt8] = [UInt8](repeating: 0, count: Format.sectorBytes)
      _ = try readAll(file, into: &sector, at: 0)
      if let header = SegmentHeader(sector: sector) { return header.version == Format.version }
    }
    return !names.isEmpty
  }

  private func copy() throws(JournalError) {
    var (plain, encrypted): (JournalConfiguration, JournalConfiguration) = (configuration, configuration)
    plain.cipher = nil
    let old: Journal = try Journal.open(disk: disk, directory: directory, configuration: plain).journal
    encrypted.expectsRecords = false
    encrypted.segmentBytes = old.segmentBytes
    let new: Journal = try Journal.open(disk: disk, directory: staging, configuration: encrypted).journal
    for id: GroupID in old.groups.keys.sorted() {
      let state: GroupState = old.group(id).state
      new.groups[id] = Group(id: id, state: state, index: GroupIndex(first: state.compacted.index + 1))
      new.dirty.insert(id)
      try write(new)
      while new.last(of: id).index < old.last(of: id).index {
        new.append(id, entries: try old.read(id, from: new.last(of: id).index + 1, bytesMax: old.segmentBytes / 16))
        try write(new)
      }
    }
    new.damage = old.damage
    new.needsDamageRecord = true
    try write(new)
  }

  private func write(_ journal: Journal) throws(JournalError) {
    try journal.prepareSpares()
    guard let write = try journal.takeWrite() else {
      throw JournalError(DiskError(.noSpace, "\(staging): no space for a segment"))
    }
    try onDisk(write.perform)
    try journal.completed(write)
  }

  private func segments(in folder: String) throws(DiskError) -> [String] {
    try disk.list(folder).filter { Format.sequence(name: $0) != nil }
  }

  private func removeFiles(in folder: String) throws(DiskError) {
    for name: String in try disk.list(folder) where folder == staging || Format.sequence(name: name) != nil {
      try disk.remove("\(folder)/\(name)")
    }
    try disk.syncDirectory(folder)
  }
}

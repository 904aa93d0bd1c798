public import Environment

extension Journal {
  /// Opens the log in `directory`, making it where it is missing, and returns what it holds.
  ///
  /// Before it returns, the records that no later write proves synced are copied into a new segment and synced there:
  /// after the process was killed they may lie in the page cache only. Nobody else may have the directory open (the
  /// node's identity lock sees to that). Blocks; reads every needed segment once.
  public static func open(
    disk: any Disk, directory: String, configuration: JournalConfiguration
  ) throws(JournalError) -> (journal: Journal, recovery: Recovery) {
    try configuration.validate()
    var opening = Opening(disk: disk, directory: directory, configuration: configuration)
    try opening.scan()
    let chain = Chain(opening.segments, expectsRecords: configuration.expectsRecords)
    return try opening.finish(chain)
  }

  /// Whether the directory has no segment, and no conversion that is under way. Blocks, and changes nothing.
  public static func isAbsent(disk: any Disk, directory: String) throws(DiskError) -> Bool {
    guard try disk.exists(directory) else { return true }
    let hasSegments = try disk.list(directory).contains { Format.sequence(name: $0) != nil }
    let isConverting = try disk.exists(JournalConversion.staging(in: directory))
    return !hasSegments && !isConverting
  }

  /// Blocks. For the time before the journal has threads that work for it.
  func prepareSpares() throws(JournalError) {
    while !isNoSpace, let preparation = try takePreparation() {
      try onDisk(preparation.perform)
      try completed(preparation)
    }
  }
}

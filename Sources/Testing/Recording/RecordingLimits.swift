/// The bounds of a recording's memory, and of what its workload prepares.
enum RecordingLimits {
  static let tablesMax = 200
  /// Of one table. Further kinds of keys count as one.
  static let entitiesMax = 16
  static let namesPerEntityMax = 200
  static let familiesMax = 200
  /// Further wordings of one kind of call share a family.
  static let wordingsMax = 12
  static let samplesPerCellMax = 24
  /// Beyond it a cell keeps one sample, and beyond twice as much no family gets a new cell.
  static let sampleBytesMax = 32 << 20
  static let keyCountersMax = 400
  static let countedKeysMax = 20_000
  /// The hottest keys of a ranking, which patterns share.
  static let sharedKeysMax = 10
  /// The hot partitions of a queue. Each repeats the queue's patterns.
  static let hotLanesMax = 3
  /// How far sharing an item may move the costs of an operation on it.
  static let sharingTolerance = 0.07
  /// How far a representative may be from the mean of what it stands for.
  static let tolerance = 0.03
  /// Further entries of a map become one text of their size.
  static let mapEntriesMax = 100
  /// For one part of a pattern.
  static let preparedItemsMax = 20_000
  static let preparedBytesMax = 32 << 20
  /// The lead of puts over deletes. Chance uses it up after some millions of them.
  static let stockItemsMin = 2_000
  static let paddingBytesMax = 390_000
}

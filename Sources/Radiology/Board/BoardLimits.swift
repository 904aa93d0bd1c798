/// Every bound of the board.
enum BoardLimits {
  static let patientsMax: Int = 20_000
  static let chartItemsMax: Int = 5_000
  static let cardTextBytesMax: Int = 256
  static let cardAllergiesMax = 8
  static let mergesFollowedMax: Int = 16
  /// For each shard.
  static let chartReadsMax: Int = 8
  /// A page that has missed more changes gets the whole board.
  static let changesKeptMax: Int = 20_000
  static let olderOrdersPerPage: Int = 500
  /// How long the index may lack an order that was written before the load.
  static let indexLag = Duration.seconds(15)
  /// Between two later comparisons with the index.
  static let comparisonGap = Duration.seconds(300)
  /// How long a reported or cancelled order stays.
  static let finishedOrderMs: Int = 7 * 86_400_000
  /// Without a page for so long, the board stops reading.
  static let unwatched: Duration = .seconds(120)
  /// How long a request for changes waits for one.
  static let pollWait: Duration = .seconds(1)
  static let searchBytesMax = 200
  static let foundPatientsMax = 25
  /// For each patient.
  static let foundOrdersMax = 500
  static let searchConnectionsMax = 4
  static let searchTimeoutMs = 10_000
  /// The longest and the shortest time between two requests for the mirror's news.
  static let newsWaitMs = 400
  static let newsGapMs: UInt32 = 10
  static let documentReadsMax = 8
  static let previewReadsMax = 8
  static let cardSeriesMax = 3
  /// Of each kind on the list of doubts.
  static let listedRowsMax = 200
  /// The open doubts that a load looks for, and the patients whose doubts the board holds.
  static let doubtsMax = 5_000
  /// Each costs two queries. Further conflicts show only their patients' ids.
  static let namedConflictsMax = 25
  /// Of the details of a doubt, a fault, or all notices of a report.
  static let detailBytesMax = 1_024
  static let keyBytesMax = 1_024
  static let requestBytesMax: Int = 16 << 10
  static let passwordCharactersMin: Int = 12
  static let wrongPasswordsMax: Int = 5
  static let lockoutMs: Int = 30_000
  static let sessionSeconds: Int = 12 * 3_600
  static let wallSessionSeconds: Int = 365 * 86_400
}

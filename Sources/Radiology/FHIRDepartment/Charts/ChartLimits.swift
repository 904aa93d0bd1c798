enum ChartLimits {
  /// Of one chart.
  static let itemsMax = 10_000
  static let textBytesMax = 16 << 20
  /// PostgreSQL cannot index much longer ones.
  static let ownerBytesMax = 1_000
  /// Of an identifier or a code.
  static let tokenBytesMax = 800
  static let fileBytesMax = 64 << 20
  /// Users' writes wait for a commit, so it takes no further chart beyond these.
  static let commitChartsMax = 50
  static let commitBytesMax = 4 << 20
  /// In one round, so that failing charts do not delay the others.
  static let retriesMax = 4
  static let retryPauseMax = Duration.seconds(60)
  /// A merge that takes longer counts as a failure.
  static let mergeWaitMax = Duration.seconds(30)
  /// The resources of an order that has left a chart stay this long, for the chart that may have got it.
  static let moveWait = Duration.seconds(2)
  static let pageEntriesMax = 1_000
}

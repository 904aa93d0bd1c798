package enum FHIRLimits {
  /// Of a request, and of a line of an import.
  package static let bodyBytesMax = 64 << 20
  package static let bundleEntriesMax = 50_000
  /// Of the resources in one answer.
  package static let answerBytesMax = 2 * bodyBytesMax
  /// A request waits this long for an index that is behind.
  package static let indexWaitSecondsMax = 20
  package static let querySecondsMax = 30
  package static let connectionsMax = 8
}

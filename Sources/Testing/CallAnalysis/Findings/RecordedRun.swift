/// The calls of one run of the application. Each detector is a pure function of it.
struct RecordedRun {
  /// How long an application may take to come back to a call.
  static let patienceSeconds: Double = 30

  /// By their beginnings.
  let calls: [RecordedCall]
  /// Nil where the application ended by itself.
  private let cutAtSeconds: Double?
  private let lastOpaqueSeconds: Double

  init(_ calls: [RecordedCall], cutAtSeconds: Double? = nil) {
    self.calls = calls.filter { !$0.uses.isEmpty }.sorted { $0.fromSeconds < $1.fromSeconds }
    self.cutAtSeconds = cutAtSeconds
    lastOpaqueSeconds = calls.filter(\.isOpaque).map(\.fromSeconds).max() ?? -.infinity
  }

  var findings: [ApplicationFinding] {
    let detectors: [(RecordedRun) -> [ApplicationFinding]] = [
      FlatRetries.find, DroppedItems.find, RepeatedWrites.find, UnreadPages.find, HotKeys.find, NeedlessScans.find,
      BusyStreamReads.find,
    ]
    return detectors.flatMap { $0(self) }
  }

  /// Whether a call that follows up on this one would be in the record.
  func showsSequel(of call: RecordedCall) -> Bool {
    lastOpaqueSeconds < call.toSeconds && call.toSeconds + Self.patienceSeconds < cutAtSeconds ?? .infinity
  }

  /// Whether the application had several seconds for a follow-up, though less than it may take.
  func hadTime(after call: RecordedCall) -> Bool { call.toSeconds + 2 < cutAtSeconds ?? .infinity }
}

extension RecordedCall {
  /// Whether an SDK sent this as another attempt of the earlier call, which asks the same.
  func isAttempt(after earlier: RecordedCall) -> Bool {
    invocation == nil ? isMarkedAsRetry : invocation == earlier.invocation
  }
}

/// Where one operation has spent its time so far, over all its attempts.
struct TimedOperation {
  var parts: [TimePart: Double] = [:]
  /// That of its last attempt.
  private(set) var failure: TimePart?

  init(parts: [TimePart: Double] = [:]) { self.parts = parts }

  mutating func addAttempt(ms: Double, timing: ServerTiming?, failure refusal: WireFailure?) {
    failure = refusal.map(TimePart.init)
    guard let timing else {
      let wasted = refusal?.isTransient == true ? failure : nil
      parts[wasted ?? TimePart(.service), default: 0] += ms
      return
    }
    parts.merge(timing.parts, uniquingKeysWith: +)
    parts[TimePart(.network, at: timing.coordinator), default: 0] += max(0, ms - timing.totalMs)
  }

  /// The client waits before its next attempt. Without a failure, a batch has left items unprocessed.
  mutating func addBackOff(ms: Double) { parts[failure ?? TimePart(after: .unprocessed), default: 0] += ms }
}

/// Where one operation has spent its time so far, over all its attempts.
package struct TimedOperation {
  package var parts: [TimePart: Double] = [:]
  /// That of its last attempt.
  package private(set) var failure: TimePart?

  package init(parts: [TimePart: Double] = [:]) { self.parts = parts }

  /// - Parameter isTransient: whether the attempt failed so that the same call may succeed later.
  package mutating func addAttempt(ms: Double, timing: ServerTiming?, failure: TimePart?, isTransient: Bool) {
    self.failure = failure
    guard let timing else {
      let wasted = isTransient ? failure : nil
      parts[wasted ?? TimePart(.service), default: 0] += ms
      return
    }
    parts.merge(timing.parts, uniquingKeysWith: +)
    parts[TimePart(.network, at: timing.coordinator), default: 0] += max(0, ms - timing.totalMs)
  }

  /// The client waits before its next attempt. Without a failure, a batch has left items unprocessed.
  package mutating func addBackOff(ms: Double) {
    parts[failure ?? TimePart(afterError: TimePart.unprocessedCode), default: 0] += ms
  }
}

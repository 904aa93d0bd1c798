internal import ReportKit

/// Counts, times and units of all calls.
struct CallTally {
  struct Operation {
    var times: Times = Times()
    var failed: Int = 0
    var sdkRetries: Int = 0
    var errors: [String: Int] = [:]
    var cancellations: [String: Int] = [:]

    mutating func add(_ call: RecordedCall, error: String?, reasons: [String]) {
      times.record(UInt64(max(0, call.toSeconds - call.fromSeconds) * 1e9))
      if call.ending.isFailure { failed += 1 }
      if call.isMarkedAsRetry { sdkRetries += 1 }
      if let error { errors[error, default: 0] += 1 }
      for reason in Set(reasons) where reason != "None" { cancellations[reason, default: 0] += 1 }
    }
  }

  private(set) var operations: [String: Operation] = [:]
  /// By tenths of a second, because the report's origin is not known yet.
  private var tenths: [Int: ApplicationSecond] = [:]
  var service = ServiceTally()
  private(set) var tail = ObservedTail()
  private(set) var dataCalls: Int = 0
  private(set) var opaqueCalls: Int = 0
  private(set) var streamReads: Int = 0
  private(set) var units: [CallKind: Double] = [:]

  mutating func add(_ seen: SeenCall, _ call: RecordedCall) {
    let hasRoom: Bool = operations.count < ApplicationLimits.operationsMax || operations.keys.contains(call.operation)
    operations[hasRoom ? call.operation : "other", default: Operation()].add(
      call, error: seen.error, reasons: seen.reasons)
    service.add(call, error: seen.error)
    units[call.kind, default: 0] += call.units
    if call.kind != .control {
      dataCalls += 1
      tail.add(Self.attempt(seen, call))
    }
    if call.isOpaque { opaqueCalls += 1 }
    if call.operation == "GetRecords", call.ending == .done { streamReads += 1 }
    guard Int(call.toSeconds) < ApplicationLimits.secondsMax else { return }
    let one: ApplicationSecond = ApplicationSecond(
      calls: 1, failed: call.ending.isFailure ? 1 : 0, maxMs: (call.toSeconds - call.fromSeconds) * 1_000)
    tenths[Int(call.fromSeconds * 10), default: ApplicationSecond()].add(one)
  }

  private static func attempt(_ seen: SeenCall, _ call: RecordedCall) -> ObservedTail.Attempt {
    var attempt = ObservedTail.Attempt(
      kind: call.operation, seconds: call.fromSeconds...max(call.fromSeconds, call.toSeconds))
    attempt.operation = call.invocation
    attempt.timing = seen.timing
    if call.ending.isFailure { attempt.failure = (seen.error ?? "", seen.reasons) }
    return attempt
  }

  /// Without gaps, from the first call to the last.
  func seconds(origin: Double) -> [ApplicationSecond] {
    var seconds: [Int: ApplicationSecond] = [:]
    for (tenth, counts) in tenths {
      let second: Int = Int((Double(tenth + 1) / 10 - origin).rounded(.up)) - 1
      seconds[second, default: ApplicationSecond(second: second)].add(counts)
    }
    guard let first = seconds.keys.min(), let last = seconds.keys.max() else { return [] }
    return (first...last).map { seconds[$0] ?? ApplicationSecond(second: $0) }
  }
}

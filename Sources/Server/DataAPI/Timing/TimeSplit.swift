internal import Coordinator
internal import Environment
internal import Messages

/// One call of a request, with the attempts that it took.
struct TimedCall {
  let start: Instant
  let end: Instant
  let attempts: [CallAttempt]
}

/// Divides the time of a request among its causes. Of work that ran side by side, only that which ended last counts, so the
/// parts add up to the whole. Pure.
struct TimeSplit {
  /// The raw values are in the header.
  enum Cause: String {
    case queue, network, disk, followers, leader, delay
  }

  struct Part {
    let cause: Cause
    /// Names the node. Nil if the time passed in the coordinator.
    let attempt: CallAttempt?
    var time: Span
  }

  /// One for each cause and node.
  private(set) var parts: [Part] = []

  /// - Parameter isDelayed: an error rule has held the request back.
  init(_ calls: [TimedCall], from start: Instant, to end: Instant, isDelayed: Bool) {
    var time = end
    while let call = Self.last(of: calls, begunBefore: time, start: \.start, end: \.end) {
      let ended = min(call.end, time)
      add(.queue, time.since(ended).nanoseconds, nil)
      split(call, until: ended)
      time = call.start
    }
    add(isDelayed ? .delay : .queue, time.since(min(start, time)).nanoseconds, nil)
  }

  /// Goes backwards. A coordinator sends a call at once unless it lacks a leader, so that explains the gaps between attempts.
  private mutating func split(_ call: TimedCall, until end: Instant) {
    var time = end
    while let attempt = Self.last(of: call.attempts, begunBefore: time, start: \.sentAt, end: { $0.endedAt ?? end }) {
      let ended = min(attempt.endedAt ?? end, time)
      let gapNs = time.since(ended).nanoseconds
      let spentNs = ended.since(attempt.sentAt).nanoseconds
      if !attempt.isAnswered {
        add(.leader, spentNs + gapNs, attempt)
      } else {
        split(attempt, spentNs)
        switch attempt.refusal {
        case .overloaded: add(.queue, gapNs, attempt)
        case nil where time == end: add(.queue, gapNs, nil)
        default: add(.leader, gapNs, nil)
        }
      }
      time = attempt.sentAt
    }
    add(.leader, time.since(min(call.start, time)).nanoseconds, nil)
  }

  private mutating func split(_ attempt: CallAttempt, _ spentNs: UInt64) {
    guard let timing = attempt.timing else { return add(.queue, spentNs, attempt) }
    let servedNs = min(timing.answeredNs, spentNs)
    let networkNs = spentNs - servedNs
    guard timing.index > 0 else {
      add(.network, networkNs, attempt)
      return add(.queue, servedNs, attempt)
    }
    let appendedNs = min(timing.appendedNs, servedNs)
    func sinceAppend(_ stepNs: UInt64) -> UInt64 {
      max(stepNs == 0 ? servedNs : min(stepNs, servedNs), appendedNs) - appendedNs
    }
    let diskNs = sinceAppend(timing.syncedNs)
    let replicationNs = max(sinceAppend(timing.committedNs), diskNs) - diskNs
    // The leader cannot tell a follower's disk from the link to it. That link is taken to be like the coordinator's.
    let linksNs = min(replicationNs, networkNs)
    add(.network, networkNs + linksNs, attempt)
    add(.disk, diskNs, attempt)
    add(.followers, replicationNs - linksNs, attempt)
    add(.queue, servedNs - diskNs - replicationNs, attempt)
  }

  private mutating func add(_ cause: Cause, _ nanoseconds: UInt64, _ attempt: CallAttempt?) {
    guard nanoseconds > 0 else { return }
    let known = parts.firstIndex {
      $0.cause == cause && $0.attempt?.node == attempt?.node && $0.attempt?.isToQuorum == attempt?.isToQuorum
    }
    guard let known else {
      return parts.append(Part(cause: cause, attempt: attempt, time: Span(nanoseconds: nanoseconds)))
    }
    parts[known].time = Span(nanoseconds: parts[known].time.nanoseconds + nanoseconds)
  }

  private static func last<Work>(
    of all: [Work], begunBefore time: Instant, start: (Work) -> Instant, end: (Work) -> Instant
  ) -> Work? {
    all.filter { start($0) < time }.max { min(end($0), time) < min(end($1), time) }
  }
}

/// What can happen at a call, in the order in which it is tried. The raw values are on the command line and in reports.
package enum FailureKind: String, Sendable, CaseIterable {
  case lostAnswer = "lost-answer"
  case interleaved
  case redelivered
  case interrupted
  case newShard = "new-shard"
  case split
  case partialBatch = "partial-batch"
  case shortPage = "short-page"
  case emptyPage = "empty-page"
  case throttled
  case staleRead = "stale-read"
  case expired
  case killed
  case unknownOutcome = "unknown-outcome"
  case conflict
  case overtaken
  case laggingRead = "lagging-read"
  case slowBatch = "slow-batch"
  case cancelled
  case inProgress = "in-progress"
  case stalled
  case lateAnswer = "late-answer"
  case lateRequest = "late-request"

  /// The call takes effect, and the application may not learn that.
  var hidesEffect: Bool { [.lostAnswer, .unknownOutcome, .lateAnswer].contains(self) }

  var startsSecondCopy: Bool { self == .interleaved || self == .stalled }

  var isLate: Bool { self == .lateAnswer || self == .lateRequest }

  var repeatsBatch: Bool { self == .redelivered || self == .interrupted }

  var closesShard: Bool { self == .newShard || self == .split }

  var cutsPage: Bool { self == .shortPage || self == .emptyPage }

  /// The usual run does not show what such a case should leave. Its ``Counterparts`` do.
  var hasCounterparts: Bool { self == .expired || self == .overtaken }

  /// A variant is recorded, and so judged, as the failure that it varies.
  var recorded: FailureKind {
    switch self {
    case .laggingRead: .staleRead
    case .slowBatch: .partialBatch
    case .cancelled: .throttled
    case .inProgress: .unknownOutcome
    case .stalled: .interleaved
    default: self
    }
  }

  /// Only at the first of similar calls, because it takes long or tells nothing new at the others.
  var isTriedOnce: Bool { isLate || [.overtaken, .emptyPage, .slowBatch, .cancelled, .stalled].contains(self) }

  /// Whether it is tried as the second failure of a pair.
  var follows: Bool {
    self == recorded && !cutsPage && !hasCounterparts && !startsSecondCopy && !isLate
  }

  /// Completes a sentence about a call.
  var story: String {
    switch self {
    case .lostAnswer: "takes effect, but its answer is lost"
    case .interleaved: "waits while a second copy of the command runs"
    case .redelivered: "succeeds, and a new process of the handler gets the batch again"
    case .interrupted: "ends after half of its records, and a new process of the handler gets them all"
    case .partialBatch: "leaves items unprocessed"
    case .throttled: "is throttled until the SDK gives up"
    case .staleRead: "does not see the newest writes"
    case .killed: "takes effect, and the command is killed"
    case .unknownOutcome: "takes effect, but every attempt of the SDK fails"
    case .conflict: "conflicts with a transaction"
    case .newShard: "finds its stream shard closed, and a child shard follows"
    case .split: "finds its stream shard closed, and two child shards follow"
    case .shortPage: "gets only a part of its result, and further pages hold the rest"
    case .emptyPage: "gets an empty page, and further pages hold its result"
    case .expired: "meets an item that has expired, but is not deleted yet"
    case .overtaken: "waits while other threads of the command go on"
    case .laggingRead: "sees all writes but the last"
    case .slowBatch: "processes only one item, and so do the next batches with the rest"
    case .cancelled: "is cancelled because one of its items is throttled"
    case .inProgress: "takes effect, but its answer is lost, and its retries find it still in progress"
    case .stalled: "waits beyond the lease while a second copy of the command runs"
    case .lateAnswer: "takes effect, but its answer is late"
    case .lateRequest: "is delayed, and takes effect last if the client stops waiting for it"
    }
  }
}

/// A run that shows what a case should leave, where the usual run does not.
enum Counterpart: Hashable, Sendable {
  /// The expired items are gone, or live for another day.
  case deleted, renewed
  /// A thread reads an item only after the thread before it has written the item.
  case inTurn
}

/// A call by its place in a case: `UpdateItem.2`. The attempts of an SDK count as one call.
struct CallName: Hashable, Sendable, CustomStringConvertible {
  var operation: String
  var number: Int

  var description: String { "\(operation).\(number)" }

  /// A shard that closes at this call has closed before the command begins.
  static let firstListing = CallName(operation: "DescribeStream", number: 1)
}

/// The failures of one run: `lost-answer@UpdateItem.2,killed@PutItem.1`.
package struct FailureCase: Hashable, Sendable, CustomStringConvertible {
  struct Step: Hashable {
    var kind: FailureKind
    var call: CallName
  }

  var steps: [Step] = []
  /// The command runs two times in a row, so that the second run can miss the writes of the first.
  var runsTwice = false
  /// It takes the place of the failure.
  var counterpart: Counterpart?
  /// Before the last start of the command, so that an item expires.
  var secondsToPass = 0.0
  var work = WorkChoice()

  package var description: String {
    let words: [String] = work.words + (runsTwice ? ["twice"] : []) + steps.map { "\($0.kind.rawValue)@\($0.call)" }
    return words.isEmpty ? "none" : words.joined(separator: ",")
  }

  var story: String {
    let sentences = (runsTwice ? ["The command runs twice."] : []) + steps.map { "\($0.call) \($0.kind.story)." }
    let start = work.requests.first.map { "Request \($0): " } ?? ""
    return start + work.worded(sentences.isEmpty ? "No call fails." : sentences.joined(separator: " "))
  }

  /// Whether the command's work is asked for two times.
  var hasTwoCopies: Bool { runsTwice || hasSecondCopy }

  /// Two pieces of work run at once.
  var hasSecondCopy: Bool { steps.contains(where: \.kind.startsSecondCopy) }

  var closesShard: Bool { steps.contains(where: \.kind.closesShard) }

  var hasCounterparts: Bool { steps.contains(where: \.kind.hasCounterparts) }

  func has(_ kind: FailureKind) -> Bool { steps.contains { $0.kind == kind } }
}

extension FailureCase {
  package init?(_ text: String) {
    self.init()
    guard text != "none" else { return }
    for word in text.split(separator: ",") {
      let parts = word.split { $0 == "@" || $0 == "." }.map(String.init)
      if parts.count == 3, let kind = FailureKind(rawValue: parts[0]), let number = Int(parts[2]), number > 0 {
        steps.append(Step(kind: kind, call: CallName(operation: parts[1], number: number)))
      } else if parts.count == 2, parts[0] == "request", let number = Int(parts[1]), number > 0 {
        work.requests.append(number)
      } else if word == "twice" {
        runsTwice = true
      } else {
        return nil
      }
    }
    guard !hasCounterparts || steps.count == 1 else { return nil }
    guard !work.isMixed || has(.interleaved) else { return nil }
    guard !steps.isEmpty || work.isRequest, !hasSecondCopy || steps.count == 1 && !runsTwice else { return nil }
  }
}

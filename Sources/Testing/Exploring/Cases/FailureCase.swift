/// What can happen at a call, in the order in which it is tried. The raw values are on the command line and in reports.
package enum FailureKind: String, Sendable, CaseIterable {
  case lostAnswer = "lost-answer"
  case interleaved
  case newShard = "new-shard"
  case split
  case partialBatch = "partial-batch"
  case throttled
  case staleRead = "stale-read"
  case killed
  case unknownOutcome = "unknown-outcome"
  case conflict
  case lateAnswer = "late-answer"

  /// The call takes effect, and the application may not learn that.
  var hidesEffect: Bool { [.lostAnswer, .unknownOutcome, .lateAnswer].contains(self) }

  var closesShard: Bool { self == .newShard || self == .split }

  /// Completes a sentence about a call.
  var story: String {
    switch self {
    case .lostAnswer: "takes effect, but its answer is lost"
    case .interleaved: "waits while a second copy of the command runs"
    case .partialBatch: "leaves items unprocessed"
    case .throttled: "is throttled until the SDK gives up"
    case .staleRead: "does not see the newest writes"
    case .killed: "takes effect, and the command is killed"
    case .unknownOutcome: "takes effect, but every attempt of the SDK fails"
    case .conflict: "conflicts with a transaction"
    case .newShard: "finds its stream shard closed, and a child shard follows"
    case .split: "finds its stream shard closed, and two child shards follow"
    case .lateAnswer: "takes effect, but its answer is late"
    }
  }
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

  package var description: String {
    let words = (runsTwice ? ["twice"] : []) + steps.map { "\($0.kind.rawValue)@\($0.call)" }
    return words.isEmpty ? "none" : words.joined(separator: ",")
  }

  var story: String {
    let sentences = (runsTwice ? ["The command runs twice."] : []) + steps.map { "\($0.call) \($0.kind.story)." }
    return sentences.isEmpty ? "No call fails." : sentences.joined(separator: " ")
  }

  /// Whether the command's work is asked for two times.
  var hasTwoCopies: Bool { runsTwice || has(.interleaved) }

  var closesShard: Bool { steps.contains(where: \.kind.closesShard) }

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
      } else if word == "twice" {
        runsTwice = true
      } else {
        return nil
      }
    }
    guard !steps.isEmpty, !has(.interleaved) || steps.count == 1 && !runsTwice else { return nil }
  }
}

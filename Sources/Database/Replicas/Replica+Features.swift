import Bytes
import Environment
import Messages
import Raft
import Shards

/// A ``FeatureRequest`` that the leader evaluates, and that may add entries to the log.
protocol LeaderRequest: FeatureRequest {
  /// - Parameters:
  ///   - timeMs: when the request was issued, by the region's time.
  ///   - entryBytesMax: the size at which an entry should be split.
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict

  /// The same for a request with the trait ``RequestTraits/takesSteps``.
  func step(_ progress: TransactionProgress, on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int)
    -> FeatureVerdict
}

extension LeaderRequest {
  func step(_ progress: TransactionProgress, on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int)
    -> FeatureVerdict
  {
    evaluate(on: shard, timeMs: timeMs, entryBytesMax: entryBytesMax)
  }
}

extension LeaderRequest where Self: ShardEntry {
  /// A request that is its own entry is decided when it is applied.
  func evaluate(on shard: ShardMachine, timeMs: UInt64, entryBytesMax: Int) -> FeatureVerdict {
    .propose([self], answer: nil)
  }
}

/// A ``FeatureRequest`` that is answered like a strong read.
protocol LeaderRead: FeatureRequest {
  func answer(from shard: ShardMachine) -> Answer
}

extension Replica {
  func submit(
    feature: any FeatureRequest, _ request: Request, to: ReplyTo, now: Instant, _ progress: TransactionProgress?
  ) -> Answer? {
    guard let shard else { return Self.wrongGroup }
    guard let change = feature as? any LeaderRequest else {
      guard let question = feature as? any LeaderRead else { return Self.wrongGroup }
      return read(.feature(question), to: to, consistent: true, now: now)
    }
    var stamp: OperationStamp? = request.stamp
    if case .handled(let answer) = admit(request, &stamp, to: to, now: now) { return answer }
    let timeMs: UInt64 = issueTimeMs(stamp, now: now)
    let verdict: FeatureVerdict =
      if let progress {
        change.step(progress, on: shard, timeMs: timeMs, entryBytesMax: entryBytesMax / 2)
      } else {
        change.evaluate(on: shard, timeMs: timeMs, entryBytesMax: entryBytesMax / 2)
      }
    switch verdict {
    case .unfinished: break
    case .refuse(let refusal): answerWithoutEntry(.refused(refusal), after: nil, nil, to: to)
    case .answer(let answer, let after): answerWithoutEntry(answer, after: after, stamp, to: to)
    case .propose(let entries, let answer):
      guard let last = entries.last else { fatalError("A proposal has no entry.") }
      // Only the last entry carries the stamp: without it the request has not taken effect.
      let earlier: [[UInt8]] = entries.dropLast().map { Self.payload(of: $0, nil) }
      let stamped: [UInt8] = Self.payload(of: last, stamp)
      guard stamped.count <= changeBytesMax, earlier.allSatisfy({ $0.count <= changeBytesMax }) else {
        return refuseAsTooLarge(stamp, to: to)
      }
      for (number, entry) in entries.enumerated() {
        let payload: [UInt8] = number < earlier.count ? earlier[number] : stamped
        guard let position: LogPosition = append(payload) else { return notLeader }
        entry.proposed(to: shard, at: position.index)
      }
      let index: LogIndex = raft.last.index
      waiting.append(.init(index: index, to: to, answer: answer, isProposal: true))
      if let stamp { remembered.propose(stamp, at: index, answer) }
    }
    return nil
  }

  private static func payload(of entry: any ShardEntry, _ stamp: OperationStamp?) -> [UInt8] {
    let command: ShardCommand = .entry(entry)
    guard let stamp else { return command.encode() }
    return EntryEnvelope.encode(stamp, nil, sizeHint: command.sizeHint) { command.encode(into: &$0) }
  }
}

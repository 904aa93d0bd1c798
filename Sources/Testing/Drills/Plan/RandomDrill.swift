internal import Environment

/// Writes the file of a drill whose faults come from a seed.
///
/// The timeline is a row of episodes. Each strikes one node, often while a second fault lasts. A majority of the nodes and
/// one coordinator always stay, so the cluster has to keep serving.
public struct RandomDrill {
  public static let minutes: ClosedRange<Double> = 0.5...60

  private struct Step {
    var fault: String
    var at: Int
    var length: Int

    var end: Int { at + length }
  }

  private static let firstSecond: Int = 3
  private static let pauseSecondsMax = 6
  private static let shardTotals = Array(stride(from: 8, through: 32, by: 2))
  private static let itemOperations: String =
    "GetItem,PutItem,UpdateItem,DeleteItem,Query,Scan,BatchGetItem,BatchWriteItem,TransactGetItems,TransactWriteItems,"
    + "ExecuteStatement,BatchExecuteStatement,ExecuteTransaction"

  private var random: SeededRandom
  private let isForCommand: Bool

  /// The same arguments give the same text.
  ///
  /// - Parameters:
  ///   - isForCommand: adds errors on demand, and leaves out faults that an application which only reads cannot meet.
  ///   - splits: two shards split at the start of each early episode. The other steps stay the same.
  ///   - kept: the places of the only steps to write, in order.
  public static func text(
    seed: UInt64, minutes: Double, isForCommand: Bool, splits: Bool = false, keeping kept: [Int]? = nil
  ) -> String {
    var drill: RandomDrill = RandomDrill(random: SeededRandom(seed: seed), isForCommand: isForCommand)
    var seconds = Int(minutes * 60)
    var steps: [Step] = []
    var now: Int = firstSecond
    var totals = (splits ? shardTotals : []).makeIterator()
    while case let episode = drill.episode(at: &now), now <= seconds {
      if let total = totals.next() {
        steps.append(Step(fault: "split, shards: \(total)", at: episode[0].at, length: 0))
      }
      steps += episode
    }
    var lines: [String] = ["title: Random faults of seed \(seed)", "topology: ha"]
    if let kept {
      lines[0] += ", \(kept.count) of \(steps.count) steps"
      steps = closingGaps(kept.map { steps[$0] })
      seconds = (steps.map(\.end).max() ?? 0) + pauseSecondsMax
    }
    if !isForCommand { lines.append("load: {set: [keys=24], rate: 200, duration: \(seconds)s}") }
    lines.append("timeline:")
    lines += steps.map { "  - {at: \($0.at)s, fault: \($0.fault)\($0.length == 0 ? "" : ", duration: \($0.length)s")}" }
    lines.append("expect:")
    if !isForCommand {
      lines += ["  lost_acknowledged_writes: 0", "  linearizable: true", "  unavailable_ms_max: 5000"]
      if splits { lines.append("  stream_ordered: true") }
    }
    lines.append("  converged_within_s: 30\n")
    return lines.joined(separator: "\n")
  }

  /// Moves steps forward into the time of those that were left out. Steps that overlap stay together.
  private static func closingGaps(_ steps: [Step]) -> [Step] {
    var (shift, latest) = (0, firstSecond)
    return steps.map { step in
      shift = max(shift, step.at - latest)
      latest = max(latest, step.end - shift + pauseSecondsMax)
      return Step(fault: step.fault, at: step.at - shift, length: step.length)
    }
  }

  /// The second fault begins first and ends last: while a node is silent, orders to the cluster take longer.
  private mutating func episode(at now: inout Int) -> [Step] {
    let length: Int = pick([3, 4, 5, 6])
    let concernsLinks: Bool = random.chance(1, in: 3)
    let main: String = concernsLinks ? linkFault() : nodeFault()
    var steps = [Step(fault: main, at: now, length: length)]
    if random.chance(2, in: 3) {
      let second: String = secondFault(mayConcernLinks: !concernsLinks)
      steps = [Step(fault: second, at: now, length: length + 4), Step(fault: main, at: now + 2, length: length)]
      now += 4
    }
    now += length + pick([4, 5, 6])
    return steps
  }

  private mutating func node() -> String { isForCommand ? "leader" : pick(["leader", "leader", "follower"]) }

  private mutating func nodeFault() -> String { "\(pick(["kill", "kill", "stop", "pause"])), target: \(node())" }

  private mutating func linkFault() -> String {
    let node: String = node()
    return pick(["partition, groups: [\(node), others]", "isolate, from: \(node), to: others"])
  }

  private mutating func secondFault(mayConcernLinks: Bool) -> String {
    var faults: [String] = [
      "kill, target: \(pick(["c1", "c2"]))", "clock, target: leader, offset: \(pick(["30s", "-30s", "10m", "-10m"]))",
    ]
    if mayConcernLinks { faults.append("delay, groups: [n1, n2, n3, c1, c2], delay: \(pick([2, 5, 10]))ms") }
    if isForCommand {
      // Two calls: SDKs make three attempts or more.
      for error in ["ThrottlingException", "InternalServerError", "disconnect-before"] {
        faults.append("errors, rule: {error: \(error), calls: 2, operation: \"\(Self.itemOperations)\"}")
      }
    } else {
      faults.append("slow-disk, target: \(node()), delay: \(pick([5, 10, 20]))ms")
      if mayConcernLinks { faults.append("loss, groups: [n1, n2, n3], percent: 1") }
    }
    return pick(faults)
  }

  private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
    choices[Int(random.below(UInt64(choices.count)))]
  }
}

package import Items
internal import OS

/// Why the slowest operations of a run were slow.
package struct TailReport: Sendable, Equatable {
  private static let bandsMax = 12

  /// Those that had operations.
  let patterns: [PatternTail]
  /// Otherwise only the client's side is known.
  let isOfGantry: Bool
  let events: [ClusterEvent]
  /// How busy this machine's processors were, of 1. Nil unless they were a limit.
  package var busyShare: Double?

  /// Nil if no operation was timed.
  package init?(patterns: [PatternTail], events: [ClusterEvent], isOfGantry: Bool) {
    self.patterns = patterns.filter { $0.samples > 0 }
    guard !self.patterns.isEmpty else { return nil }
    self.isOfGantry = isOfGantry
    self.events = events.withoutEchoes
  }

  /// The pattern whose cause costs most. Failures come first.
  package func main(slowMs: Double = PatternTail.slowMs) -> (pattern: PatternTail, finding: PatternTail.Finding)? {
    func weight(_ pattern: PatternTail, _ finding: PatternTail.Finding) -> (Int, Double) {
      let operations = Double(pattern.operations) * finding.share
      return finding.isOfFailures ? (1, operations) : (0, operations * pattern.meanMs)
    }
    return patterns.compactMap { pattern in pattern.finding(slowMs: slowMs).map { (pattern: pattern, finding: $0) } }
      .max { weight($0.pattern, $0.finding) < weight($1.pattern, $1.finding) }
  }

  /// One sentence on the main cause.
  package var headline: String {
    if let sentence = sentence(slowMs: PatternTail.slowMs) { return sentence }
    let isSlow = patterns.contains { $0.isSlow() }
    return isSlow ? "No single cause stands out in the slowest 1 %." : "The slowest 1 % show no cause for concern."
  }

  /// Nil without a main cause.
  package func sentence(slowMs: Double) -> String? {
    guard let (pattern, finding) = main(slowMs: slowMs) else { return nil }
    let cause = Self.text(of: finding) + (pattern.keys[finding.cause].map { ", mostly at \($0.text)" } ?? "")
    let share = Decimals.percent(finding.share)
    if finding.isOfFailures { return "The main cause is \(cause): \(share) of \(pattern.kind) failed." }
    let isOfProcessors = [.generator, .network, .queue, .service].contains(finding.cause)
    let busy = isOfProcessors ? busyShare.map(Decimals.percent) : nil
    return "The main cause is \(cause): the slowest 1 % of \(pattern.kind) took "
      + "\(Decimals.fixed(pattern.meanMs, 0)) ms on average, and this explains \(share) of that."
      + (busy.map { " This machine's processors were \($0) busy." } ?? "")
  }

  private static func text(of finding: PatternTail.Finding) -> String {
    let list = NameList.text(finding.places)
    func placed(_ start: String, _ end: String = "") -> String { list.isEmpty ? "" : start + list + end }
    return switch finding.cause {
    case .generator: "the generator, which stood still or sent late"
    case .backlog: "the generator, whose connections or keys were all busy"
    case .network: "the network" + placed(" to ") + ", or a process that stood still"
    case .queue: "the queue and the work" + placed(" at ")
    case .disk: "the disk sync" + placed(" of ")
    case .followers: "the wait for the followers" + placed(" of ") + ", whose disks or links are slow"
    case .leader: "waiting for a leader" + placed(" while ", " gave no answer")
    case .locks: "the locks of transactions"
    case .throttling: "throttling" + placed(" (", ")")
    case .retries: (finding.isOfFailures ? "errors" : "retries") + placed(finding.isOfFailures ? " (" : " (after ", ")")
    case .delay: "a delay on purpose (an error rule, or the slow calls of --like-amazon)"
    case .service: "the service or the network to it"
    }
  }

  /// Those that any pattern spent time on.
  private var causes: [TailCause] {
    TailCause.allCases.filter { cause in patterns.contains { $0.ms(of: cause) >= 0.005 } }
  }

  private var header: [String] { ["kind", "samples", "mean"] + causes.map(\.rawValue) }

  private var rows: [[String]] {
    let causes = causes
    return patterns.map { pattern in
      [pattern.kind, "\(pattern.samples)"] + ([pattern.meanMs] + causes.map(pattern.ms)).map { Decimals.fixed($0, 2) }
    }
  }

  private var caption: String {
    "where the slowest 1 % spent their time (ms)" + (isOfGantry ? "" : ", as far as a client can see")
  }

  /// Each line ends in a line break.
  package var text: String {
    var table = TextTable(header)
    for row in rows { table.add(row) }
    return caption + ":\n" + table.text + headline + "\n"
  }

  package var html: String {
    "<section><h2>The slowest 1 %</h2>\n<p>\(HTMLText.escaped(headline))</p>\n"
      + "<h3>W\(caption.dropFirst())</h3>\n" + HTMLText.table(header, rows) + "</section>\n"
  }

  /// Events that follow each other closely share a band.
  package func bands(inSeconds length: Double) -> [ChartBand] {
    var groups: [[ClusterEvent]] = []
    for event in events {
      if let first = groups.last?[0], event.atSeconds - first.atSeconds < length / Double(Self.bandsMax) {
        groups[groups.count - 1].append(event)
      } else {
        groups.append([event])
      }
    }
    return groups.map { group in
      let counts = ClusterEvent.Kind.allCases.compactMap { kind -> String? in
        let count = group.count { $0.kind == kind }
        return count == 0 ? nil : "\(count) \(kind.rawValue)\(count == 1 ? "" : "s")"
      }
      return ChartBand(
        from: group[0].atSeconds, to: group[group.count - 1].atSeconds,
        label: group.count == 1 ? group[0].text : counts.joined(separator: ", "))
    }
  }

  package var json: JSONValue {
    let main = main()
    let listed = events.map {
      JSONValue.members(["atSeconds": .decimal($0.atSeconds), "kind": .text($0.kind.rawValue), "text": .text($0.text)])
    }
    return .members([
      "sentence": .text(headline), "cause": .text(main?.finding.cause.rawValue), "kind": .text(main?.pattern.kind),
      "isOfGantry": .bool(isOfGantry), "patterns": .array(patterns.map(Self.json)), "events": .array(listed),
    ])
  }

  private static func json(_ pattern: PatternTail) -> JSONValue {
    let finding = pattern.finding()
    let parts = TailCause.allCases.map {
      JSONValue.Member(name: Array($0.rawValue.utf8), value: .decimal(pattern.ms(of: $0)))
    }
    return .members([
      "kind": .text(pattern.kind), "samples": .integer(pattern.samples), "meanMs": .decimal(pattern.meanMs),
      "partsMs": .object(parts), "cause": .text(finding?.cause.rawValue),
      "places": .array((finding?.places ?? []).map { JSONValue.text($0) }),
      "key": finding.flatMap { pattern.keys[$0.cause] }?.json ?? .null,
    ])
  }
}

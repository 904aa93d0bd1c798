internal import Bytes
internal import CallAnalysis
internal import OS

extension RunRecord {
  /// A history with so few calls shows them all.
  private static let wholeHistoryCallsMax = 8

  private func name(of process: Int) -> String {
    guard failures.hasSecondCopy, process < 2 else { return "run \(process + 1)" }
    return failures.work.isMixed ? "request \(failures.work.request(of: process))" : "copy \(process + 1)"
  }

  private func ending(of process: Int) -> String {
    if let status = processes[process].status { return "got status \(status)" }
    if attempts.contains(where: { $0.process == process && $0.failure == .killed }) { return "was killed" }
    return failures.work.isRequest ? "got no response" : processes[process].end.text
  }

  var output: String {
    let runs = processes.indices.map { ("\(name(of: $0)) \(ending(of: $0))", processes[$0].output) }
    let check = checks.suffix(1).filter { !$0.end.isSuccess }.map { ("'afterwards' \($0.end.text)", $0.output) }
    return (runs + check).map { "[\($0)]\n\($1)\($1.isEmpty || $1.hasSuffix("\n") ? "" : "\n")" }.joined()
  }

  /// The calls on some items and on those of the failed calls, the changes of objects, the mocked calls like `blamed`,
  /// and each process's end.
  func history(of items: [ItemName], and blamed: Attempt?) -> [ItemDiagram.Step] {
    let ends = processes.indices.map { process in attempts.lastIndex { $0.process == process } }
    let isShort = attempts.count <= Self.wholeHistoryCallsMax
    var drawn = items
    for attempt in struck + (isShort ? attempts : []) where !attempt.items.contains(where: drawn.contains) {
      drawn += attempt.items.prefix(1)
    }
    var versions = drawn.map { _ in 0 }
    var objects: [ItemName: Int] = [:]
    var steps: [ItemDiagram.Step] = []
    for (place, attempt) in attempts.enumerated() {
      let actor = name(of: attempt.process)
      let covered = drawn.indices.filter { attempt.covers(drawn[$0]) }
      let isBlamed = attempt.mocked != nil && attempt.group == blamed?.group
      var states = attempt.objectStates(numbers: &objects)
      if states.isEmpty, isBlamed, attempt.hasWritten { states = ["the mock took it"] }
      for index in attempt.items.isEmpty ? Array(covered.prefix(1)) : covered {
        let label = index == 0 ? "" : "item \(index + 1): "
        states.append(label + attempt.state(of: drawn[index], &versions[index]))
      }
      let isLastOfFailedStart = ends.contains(place) && !processes[attempt.process].end.isSuccess
      if attempt.failure != nil || isShort || isLastOfFailedStart || !states.isEmpty {
        var step = ItemDiagram.Step(
          actor: actor, call: "\(attempt.call)\(attempt.isRetry ? " again" : "")", result: attempt.result,
          version: states.joined(separator: "; "), isMarked: attempt.failure != nil)
        step.expression = attempt.expression(on: covered.first.map { drawn[$0] })
        step.source = attempt.source
        steps.append(step)
      }
      if ends.contains(place) {
        steps.append(.init(actor: actor, call: "end", result: ending(of: attempt.process), version: ""))
      }
    }
    return steps
  }
}

extension Attempt {
  /// That of the part which has the item, or else those of all parts.
  func expression(on item: ItemName?) -> String? {
    let place = expressions.count == items.count ? items.firstIndex { $0 == item } : nil
    let text = place.map { expressions[$0] } ?? Set(expressions).subtracting([""]).sorted().joined(separator: "; ")
    return text.isEmpty ? nil : String(text.prefix(300)) + (text.count > 300 ? "…" : "")
  }

  /// What it made of objects in S3, or that one which the run has used is gone. Objects are numbered as they come.
  fileprivate func objectStates(numbers: inout [ItemName: Int]) -> [String] {
    guard let mocked else { return [] }
    if error == "status 404" { return mocked.objects.compactMap { numbers[$0] }.map { "object \($0): not there" } }
    let states = mocked.changes.map { change -> String in
      let number = numbers[change.item] ?? numbers.count + 1
      numbers[change.item] = number
      return "object \(number): \(change.old == nil ? "stored" : change.new == nil ? "deleted" : "replaced")"
    }
    return Array(states.prefix(4))
  }

  fileprivate func state(of item: ItemName, _ version: inout Int) -> String {
    let seen = failure == .staleRead && version > 0 ? "older than v\(version)" : "v\(version)"
    guard let change = change(of: item) else {
      return hasWritten && failure != .partialBatch ? "\(seen), written again" : seen
    }
    version += 1
    let what = change.old == nil ? ["created"] : change.new == nil ? ["deleted"] : change.attributes
    return "\(seen) → v\(version): \(what.prefix(4).joined(separator: ", ").printable)\(what.count > 4 ? ", …" : "")"
  }

  fileprivate var result: String {
    switch failure {
    case .lostAnswer: "answer lost"
    case .killed: "done, then killed"
    case .unknownOutcome: isRetry ? error ?? "server error" : "answer lost"
    case .lateAnswer: "answer late"
    case .lateRequest: hasFailedCondition ? "late, condition failed" : "arrived late"
    case .staleRead: "stale"
    case .partialBatch: "partly done"
    case .newShard: "shard closed"
    case .split: "shard split"
    case .expired: "expired item"
    case nil where delivery?.hasSucceeded == false: "handler failed"
    case .interleaved, nil: hasFailedCondition ? "condition failed" : error ?? "ok"
    case let other?: other.rawValue.replacing("-", with: " ")
    }
  }
}

/// Finds first pages without a `Limit` that were not continued. A caller that stops at a later page knows about pages.
enum UnreadPages {
  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    var open: [Int: [RecordedCall]] = [:]
    for call in run.calls where call.kind == .read {
      if let position = call.position {
        _ = open[position]?.popLast()
      } else if let next = call.nextPosition, !call.hasLimit {
        open[next, default: []].append(call)
      }
    }
    return open.values.joined().filter(run.hadTime).map { call in
      let isSeen: Bool = run.showsSequel(of: call)
      return ApplicationFinding(
        .pageNotContinued, call, isDoubtful: !isSeen,
        "the call had no Limit, and the next page was "
          + (isSeen ? "never read" : "not read, as far as the record goes"))
    }
  }
}

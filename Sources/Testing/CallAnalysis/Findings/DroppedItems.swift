/// Finds unprocessed items and keys that no later call named. Any read or write of the item counts, in any grouping.
enum DroppedItems {
  private struct Name: Hashable {
    var item: Int?
    var kind: CallKind
  }

  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    var open: [Name: (call: RecordedCall, use: ItemUse, wasRetried: Bool)] = [:]
    for call in run.calls {
      let retried: [Int?] = call.uses.map(\.item).filter {
        open.removeValue(forKey: Name(item: $0, kind: call.kind)) != nil
      }
      for use in call.unprocessed where use.item != nil {
        // The whole of a batch that came again may be the next turn of a loop.
        let wasRetried: Bool = retried.contains(use.item) && retried.count == call.uses.count
        open[Name(item: use.item, kind: call.kind)] = (call, use, wasRetried)
      }
    }
    return open.values.filter { run.hadTime(after: $0.call) }.map { call, use, wasRetried in
      let listed: String = call.kind == .write ? "UnprocessedItems" : "UnprocessedKeys"
      let member: String = call.operation == "BatchExecuteStatement" ? "statements that failed for the moment" : listed
      let isSeen: Bool = run.showsSequel(of: call)
      let fate: String =
        wasRetried
        ? "were sent again, then given up: check that the caller gets an error"
        : isSeen ? "were never sent again" : "were not sent again, as far as the record goes"
      return ApplicationFinding(
        .unprocessedDropped, call, on: use, isDoubtful: wasRetried || !isSeen, "\(member) \(fate)")
    }
  }
}

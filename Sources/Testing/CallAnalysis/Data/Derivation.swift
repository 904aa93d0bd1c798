/// Shows that the application computes an attribute from what it has read, as it does for a counter or a growing list.
struct Derivation {
  struct Link {
    var read: ItemEvent
    var write: ItemEvent
    var step: ValueStep
  }

  /// Each write with the read that it builds on. No read serves two writes.
  private(set) var links: [Link] = []
  /// Every write takes the same step. Otherwise the steps only have one direction, as those of a clock do too.
  private(set) var isExact = false
  /// Reads that no write builds on.
  private(set) var spareReads = 0
  /// How many different values the writes build on. With few, they may set fixed values.
  private(set) var bases = 0

  var isProven: Bool { isExact && bases >= 3 }

  /// For the attributes whose writes all fit.
  static func all(in item: ItemPast) -> [(name: String, derivation: Derivation)] {
    guard item.events.contains(where: \.isRead) else { return [] }
    let names = item.events.filter(\.isAcknowledged).flatMap {
      $0.access.values.filter { $0.value.number != nil || $0.value.members != nil }.keys
    }
    return Set(names).sorted().prefix(ApplicationLimits.namesPerItemMax).compactMap { name in
      let events = item.events.filter {
        $0.isRead ? $0.shows(name) : $0.isAcknowledged && $0.access.values[name] != nil
      }
      let steps = zip(events, events.dropFirst()).filter { $0.isRead && !$1.isRead }
        .compactMap { $1.access.values[name]?.step(from: $0.access.values[name]) }
      guard let usual = steps.groups(by: { $0 }).max(by: { $0.count < $1.count })?.first else { return nil }
      // Among many writers, the last read is seldom a write's own. At the first write, all have read the same.
      let exact = [steps[0], usual].lazy.compactMap { step in Derivation(name, events, isExact: true) { $0 == step } }
      let found = exact.first ?? Derivation(name, events, isExact: false) { $0.isDownward == usual.isDownward }
      return found.map { (name, $0) }
    }
  }

  private init?(_ name: String, _ events: [ItemEvent], isExact: Bool, fits: (ValueStep) -> Bool) {
    self.isExact = isExact
    for run in events.groups(by: \.run) {
      var reads: [ItemEvent] = []
      for event in run {
        guard !event.isRead else {
          reads = reads.suffix(ApplicationLimits.nearEventsMax) + [event]
          spareReads += 1
          continue
        }
        let value = event.access.values[name]
        func step(_ read: ItemEvent) -> ValueStep? { value?.step(from: read.access.values[name]) }
        if let place = reads.lastIndex(where: { step($0).map(fits) == true }), let step = step(reads[place]) {
          links.append(Link(read: reads.remove(at: place), write: event, step: step))
          spareReads -= 1
        } else if let last = reads.popLast(), last.access.values[name] != nil {
          // A write may give the first value, or carry the value along while it changes another.
          guard last.access.values[name] == value, !event.differences(from: last).isEmpty else { return nil }
        }
      }
    }
    bases = Set(links.map { $0.read.access.values[name] }).count
  }
}

/// Why one transaction precedes another in every serial order.
struct Dependency {
  enum Kind {
    case writeWrite
    case writeRead
    case readWrite
    case realTime
  }

  var from: Int
  var to: Int
  var kind: Kind
  /// The item and the version of it that `from` read or wrote. Real time has neither.
  var item: Int = 0
  var counter: Int64 = 0

  func sentence(in order: VersionOrder) -> String {
    let (first, second): (String, String) = (order.name(from), order.name(to))
    let version: String = "version \(counter) of \(order.items[item].key)"
    return switch kind {
    case .writeWrite: "ww: \(first) wrote \(version), and \(second) a later one."
    case .writeRead: "wr: \(first) wrote \(version), and \(second) read it."
    case .readWrite: "rw: \(first) read \(version), which lacks the write of \(second)."
    case .realTime: "rt: \(first) was answered before \(second) was sent."
    }
  }
}

extension TransactionAnomaly {
  private static let sentencesMax: Int = 12

  init(cycle: [Dependency], in order: VersionOrder) {
    var witness: [String] = cycle.prefix(Self.sentencesMax).map { $0.sentence(in: order) }
    if cycle.count > witness.count { witness.append("\(cycle.count - witness.count) more steps close the cycle.") }
    self.init(Self.kind(of: cycle, in: order), witness)
  }

  private static func kind(of cycle: [Dependency], in order: VersionOrder) -> Kind {
    let kinds: [Dependency.Kind] = cycle.map(\.kind)
    if kinds.count == 2 && kinds.contains(.writeRead) && kinds.contains(.readWrite) { return .halfApplied }
    guard kinds.contains(.realTime) else { return .cycle }
    let unseen: Dependency? = cycle.first {
      ($0.kind == .readWrite || $0.kind == .writeWrite) && order.items[$0.item].counters[$0.to] == nil
    }
    if let unseen { return order.items.contains { $0.counters[unseen.to] != nil } ? .halfApplied : .lost }
    return .realTime
  }
}

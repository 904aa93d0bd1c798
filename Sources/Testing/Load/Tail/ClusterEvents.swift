/// Something that happened in a cluster while a load ran.
struct ClusterEvent: Sendable, Equatable {
  enum Kind: String {
    case election, split
  }

  /// Of the measured time.
  let atSeconds: Double
  let kind: Kind
  let text: String
}

/// Notices elections and splits in the timings of answers.
struct ClusterWatch {
  private static let eventsMax = 1_000

  private(set) var events: [ClusterEvent] = []
  /// By coordinator, because each region numbers its own shards.
  private var leaders: [String: [Int: String]] = [:]
  private var shardCounts: [String: Int] = [:]

  mutating func see(_ timing: ServerTiming, atSeconds: Double) {
    guard events.count < Self.eventsMax else { return }
    for (shard, node) in timing.leaders {
      guard let earlier = leaders[timing.coordinator, default: [:]].updateValue(node, forKey: shard), earlier != node
      else { continue }
      events.append(ClusterEvent(atSeconds: atSeconds, kind: .election, text: "\(node) leads shard \(shard)"))
    }
    guard let count = timing.shardCount, count > shardCounts[timing.coordinator, default: 0] else { return }
    if shardCounts.updateValue(count, forKey: timing.coordinator) != nil {
      events.append(ClusterEvent(atSeconds: atSeconds, kind: .split, text: "split to \(count) shards"))
    }
  }
}

extension [ClusterEvent] {
  /// Each thread sees an event at each coordinator, within so many seconds.
  private static let echoSeconds = 3.0

  /// In order, and each once.
  var withoutEchoes: [ClusterEvent] {
    var lastSeen: [String: Double] = [:]
    return sorted { $0.atSeconds < $1.atSeconds }.filter { event in
      let earlier = lastSeen.updateValue(event.atSeconds, forKey: event.text)
      return event.atSeconds - (earlier ?? -.infinity) > Self.echoSeconds
    }
  }
}

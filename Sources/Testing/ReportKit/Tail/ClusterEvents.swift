/// Something that happened in a cluster while a load ran.
package struct ClusterEvent: Sendable, Equatable {
  enum Kind: String, CaseIterable {
    case election, split, merge
  }

  /// Of the measured time.
  var atSeconds: Double
  let kind: Kind
  /// Equal for all sightings of one event.
  let identity: String
  let text: String
}

/// Notices elections, splits and merges in the timings of answers.
package struct ClusterWatch {
  private struct View {
    var terms: [Int: Int] = [:]
    var shardCount: Int?
  }

  private static let eventsMax = 1_000

  package private(set) var events: [ClusterEvent] = []
  /// By coordinator, because each region numbers its own shards.
  private var views: [String: View] = [:]
  /// When each node was last seen merging.
  private var mergeSeconds: [String: Double] = [:]

  package init() {}

  package mutating func see(_ timing: ServerTiming, atSeconds: Double) {
    guard events.count < Self.eventsMax else { return }
    func note(_ kind: ClusterEvent.Kind, _ identity: String, _ text: String) {
      events.append(ClusterEvent(atSeconds: atSeconds, kind: kind, identity: identity, text: text))
    }
    // A replica that lags still tells an earlier term.
    if let term = timing.term, term.number > views[timing.coordinator]?.terms[term.shard] ?? 0,
      views[timing.coordinator, default: View()].terms.updateValue(term.number, forKey: term.shard) != nil
    {
      let text = timing.leader.map { "\($0) leads shard \(term.shard)" } ?? "election in shard \(term.shard)"
      note(.election, "shard \(term.shard), term \(term.number)", text)
    }
    if let count = timing.shardCount, count > views[timing.coordinator]?.shardCount ?? 0 {
      if views[timing.coordinator]?.shardCount != nil { note(.split, "\(count) shards", "split to \(count) shards") }
      views[timing.coordinator, default: View()].shardCount = count
    }
    if let node = timing.mergingNode,
      atSeconds - (mergeSeconds.updateValue(atSeconds, forKey: node) ?? -.infinity) > [ClusterEvent].echoSeconds
    {
      note(.merge, "merge at \(node)", "\(node) merges files")
    }
  }
}

extension [ClusterEvent] {
  /// Sightings of a merge that are closer than this belong to one.
  fileprivate static let echoSeconds = 3.0

  /// In order, and each once.
  var withoutEchoes: [ClusterEvent] {
    var lastSeen: [String: Double] = [:]
    return sorted { $0.atSeconds < $1.atSeconds }.filter { event in
      let earlier = lastSeen.updateValue(event.atSeconds, forKey: event.identity)
      guard let earlier else { return true }
      return event.kind == .merge && event.atSeconds - earlier > Self.echoSeconds
    }
  }
}

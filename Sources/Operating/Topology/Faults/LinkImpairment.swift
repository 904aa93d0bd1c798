/// What a command, or the topology, says of the links between groups of processes: how slow they are, what they lose.
///
/// It concerns each link between two of the groups, both ways. Of two that speak of one link the later one counts.
package struct LinkImpairment: Equatable, Sendable {
  package struct Delay: Equatable, Sendable {
    /// Added to each message; messages stay in order.
    package var ms: Int
    /// By how much a message's delay may differ, both ways.
    package var jitterMs = 0

    package init(ms: Int, jitterMs: Int = 0) {
      self.ms = ms
      self.jitterMs = jitterMs
    }
  }

  /// What all impairments together do to the messages for one peer.
  package struct Way: Equatable, Sendable {
    package var peer: String
    package var delay = Delay(ms: 0)
    package var lossPerMillion = 0
    package var frameBytesMax: Int?
    package var bitsPerSecond: Int?
  }

  static let delayMsMax = 60_000
  package static let mbitRange: ClosedRange<Double> = 0.1...100_000
  /// Up to the longest frame that a link takes.
  package static let frameBytesRange: ClosedRange<Int> = 1...(32 << 20)

  var groups: [[String]]
  /// Nil: nothing is said of it.
  var delay: Delay?
  /// Chance of losing a message, 0…1,000,000; nil: nothing is said of it.
  var lossPerMillion: Int?
  /// Longer messages are lost; nil: nothing is said of it.
  var frameBytesMax: Int?
  /// What each process may send to the other groups together; nil: nothing is said of it.
  var bitsPerSecond: Int?

  /// Which of the settings it speaks of.
  private var subjects: [Bool] { [delay != nil, lossPerMillion != nil, frameBytesMax != nil, bitsPerSecond != nil] }

  /// The order of groups and names means nothing. A loss of 0 % also ends that of large messages.
  func replaces(_ former: LinkImpairment) -> Bool {
    let endsLossOfLarge = lossPerMillion == 0 && former.frameBytesMax != nil
    let hasSameGroups = Set(groups.map { Set($0) }) == Set(former.groups.map { Set($0) })
    return hasSameGroups && (subjects == former.subjects || endsLossOfLarge)
  }

  package static func bitsPerSecond(mbit: Double) -> Int { Int((mbit * 1e6).rounded()) }

  /// Whom `name` has such links to.
  func peers(of name: String) -> [String] {
    guard groups.contains(where: { $0.contains(name) }) else { return [] }
    return groups.filter { !$0.contains(name) }.flatMap { $0 }
  }

  /// For people: `us-n1 | eu-n1: 50 ± 5 ms, 2 % lost`.
  package var text: String {
    let delay = delay.map { "\($0.ms)\($0.jitterMs > 0 ? " ± \($0.jitterMs)" : "") ms" }
    let loss = lossPerMillion.map { "\(Self.percent($0)) % lost" }
    let size = frameBytesMax.map { "messages above \($0) bytes lost" }
    let rate = bitsPerSecond.map { "\($0 % 1_000_000 == 0 ? "\($0 / 1_000_000)" : "\(Double($0) / 1e6)") Mbit/s" }
    return groups.map { $0.joined(separator: ",") }.joined(separator: " | ") + ": "
      + [delay, loss, size, rate].compactMap { $0 }.joined(separator: ", ")
  }

  static func percent(_ perMillion: Int) -> String {
    perMillion % 10_000 == 0 ? "\(perMillion / 10_000)" : "\(Double(perMillion) / 10_000)"
  }
}

extension [LinkImpairment] {
  /// What of all this concerns the messages that `name` sends, one entry a peer in the order of the list. Only the
  /// sender applies it: were both ends to do so, it would count twice.
  package func sending(from name: String) -> [LinkImpairment.Way] {
    var found: [LinkImpairment.Way] = []
    for impairment in self {
      for peer in impairment.peers(of: name) {
        let place = found.firstIndex { $0.peer == peer } ?? found.count
        if place == found.count { found.append(LinkImpairment.Way(peer: peer)) }
        if let delay = impairment.delay { found[place].delay = delay }
        if let loss = impairment.lossPerMillion { found[place].lossPerMillion = loss }
        if let bytes = impairment.frameBytesMax { found[place].frameBytesMax = bytes }
        if let rate = impairment.bitsPerSecond { found[place].bitsPerSecond = rate }
      }
    }
    return found.filter { $0 != LinkImpairment.Way(peer: $0.peer) }
  }
}

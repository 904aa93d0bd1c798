/// Finds ways around cut links, for a coordinator or a node.
///
/// A doubted peer is pinged in rounds. If it stays silent for a round, it is also pinged through other nodes, and the first
/// one that brings an answer becomes its relay. So a dead peer gets no detour. Rounds are counted instead of time: a process
/// that was paused must not find all its peers silent.
///
/// A link may pass small packets and lose large ones. So a direct ping and its answer are large, and only that
/// answer proves the link.
public struct Detours<Peer: Equatable> {
  public struct Ping {
    public let request: Request
    public let peer: Peer
    /// Nil if it goes directly.
    public let relay: Peer?
    fileprivate let round: Int
  }

  private struct Watch {
    let peer: Peer
    /// The round in which a direct ping was last answered, or else the doubt began.
    var provenRound: Int
    /// Something came directly in this round. The first round may be short, and counts as heard.
    var isHeard = true
    /// Rounds in a row.
    var heardRounds = 0
    var silentRounds = 0
    var detour: (relay: Peer, opened: Int, confirmed: Int)?
    var turn = 0
  }

  private var watches: [Watch] = []
  private var pings: [Ping] = []
  private var round = 0

  /// How often ``nextRound(relays:number:)`` is to be called.
  public static var roundMs: UInt64 { 250 }
  /// A link or a relay is given up after so many rounds without an answer.
  private static var silenceRounds: Int { 4 }
  /// So many rounds show that a link is whole again, or that a cut lasts.
  private static var steadyRounds: Int { 8 }
  private static var relaysPerRoundMax: Int { 3 }

  public init() {}

  public func relay(for peer: Peer) -> Peer? { place(of: peer).flatMap { watches[$0].detour?.relay } }

  /// Whether nothing has come directly from the peer for a second.
  public func isSilent(_ peer: Peer) -> Bool {
    place(of: peer).map { watches[$0].silentRounds >= Self.silenceRounds } ?? false
  }

  /// The peers that have answered only through a relay for two seconds.
  public var cutPeers: [Peer] {
    watches.filter { round - max($0.provenRound, $0.detour?.opened ?? round) >= Self.steadyRounds }.map(\.peer)
  }

  public mutating func doubt(_ peer: Peer) {
    if place(of: peer) == nil { watches.append(Watch(peer: peer, provenRound: round)) }
  }

  /// Something came directly from the peer.
  public mutating func heard(_ peer: Peer) {
    guard let place = place(of: peer) else { return }
    watches[place].isHeard = true
    watches[place].silentRounds = 0
  }

  public mutating func forget(where isMeant: (Peer) -> Bool) { watches.removeAll { isMeant($0.peer) } }

  /// A handshake is small. So a detour stays until the new connection has carried a ping.
  public mutating func linkUp(_ peer: Peer) {
    guard relay(for: peer) != nil, let place = place(of: peer) else { return forget { $0 == peer } }
    heard(peer)
    watches[place].heardRounds = Self.steadyRounds
  }

  public mutating func linkDown(_ peer: Peer) {
    for place in watches.indices where watches[place].detour?.relay == peer { watches[place].detour = nil }
  }

  /// Returns the pings to send.
  ///
  /// - Parameters:
  ///   - relays: the nodes that could pass a request on to a peer.
  ///   - number: gives a new number for a request.
  public mutating func nextRound(relays: (Peer) -> [Peer], number: () -> UInt64) -> [Ping] {
    let lastRound = round
    round += 1
    pings.removeFirst(pings.prefix { round - $0.round > Self.steadyRounds }.count)
    for place in watches.indices { endRound(at: place) }
    watches.removeAll { $0.heardRounds >= Self.steadyRounds && $0.provenRound == lastRound }
    var new: [Ping] = []
    for place in watches.indices {
      let peer = watches[place].peer
      var ways: [Peer?] = [nil]
      for relay in relaysToTry(at: place, among: relays(peer)) { ways.append(relay) }
      for relay in ways {
        new.append(Ping(request: .ping(id: number(), isLarge: relay == nil), peer: peer, relay: relay, round: round))
      }
    }
    pings += new
    return new
  }

  /// Takes the answer to a ping, and ignores others. Returns the peer to which it opens a detour.
  @discardableResult public mutating func answered(_ response: Response) -> Peer? {
    guard let ping = pings.first(where: { $0.request.id == response.id }), let place = place(of: ping.peer)
    else { return nil }
    guard let relay = ping.relay else {
      // This refusal may only stand for a lost request.
      if response.answer != .refused(.outcomeUnknown) { watches[place].provenRound = round }
      return nil
    }
    // A relay gives only other refusals of its own.
    let hasArrived = response.answer == .refused(.notLeader(leader: nil))
    if watches[place].detour?.relay == relay {
      if hasArrived { watches[place].detour?.confirmed = round } else { watches[place].detour = nil }
    }
    guard hasArrived, watches[place].detour == nil, failedRounds(of: watches[place]) > 0 else { return nil }
    watches[place].detour = (relay, round, round)
    return ping.peer
  }

  private func place(of peer: Peer) -> Int? { watches.isEmpty ? nil : watches.firstIndex { $0.peer == peer } }

  /// For how many rounds the direct link has been of no use. If other answers come, pings get some rounds of patience.
  private func failedRounds(of watch: Watch) -> Int {
    let unprovenRounds = round - watch.provenRound
    return watch.silentRounds > 0 ? watch.silentRounds : max(0, unprovenRounds - Self.silenceRounds)
  }

  private mutating func endRound(at place: Int) {
    var watch = watches[place]
    watch.heardRounds = watch.isHeard ? watch.heardRounds + 1 : 0
    watch.silentRounds = watch.isHeard ? 0 : watch.silentRounds + 1
    watch.isHeard = false
    if let detour = watch.detour, round - detour.confirmed > Self.silenceRounds { watch.detour = nil }
    watches[place] = watch
  }

  private mutating func relaysToTry(at place: Int, among all: [Peer]) -> [Peer] {
    let watch = watches[place]
    if let detour = watch.detour { return [detour.relay] }
    // A peer that nobody has reached for long is probably dead, and is searched less often.
    let failed = failedRounds(of: watch)
    let isDue = failed < Self.steadyRounds || failed % Self.silenceRounds == 0
    guard failed > 0, isDue else { return [] }
    let usable = all.filter { $0 != watch.peer && !isSilent($0) }
    let count = min(usable.count, Self.relaysPerRoundMax)
    watches[place].turn += count
    return (0..<count).map { usable[(watch.turn + $0) % usable.count] }
  }
}

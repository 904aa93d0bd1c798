import Catalog
import Environment
import Messages
import Raft
import Replicas

/// Decides which members are dead (``NodeConfiguration/repairAfter``). The plan of the members then moves their replicas.
///
/// Every node counts the silence of the others, so a new leader of the metadata group does not start from zero. That leader
/// asks the nodes that it reaches, because the fault may be in its own link.
final class RepairService: NodeService {
  private unowned let node: Node
  private var silence = PeerSilence()
  /// Whom the other nodes have heard, by their last answers.
  private var reports: [NodeID: (heard: [NodeID], at: Instant)] = [:]
  private var lookAt = Instant.zero
  private var numbers: RequestNumbers
  private var loggedVersion: UInt64 = 0
  private var loggedTexts: [NodeID: String] = [:]

  private static let interval = Span.milliseconds(250)
  /// Nodes compare their clocks once a second, so a shorter silence means nothing.
  private static let silenceMin = Span.seconds(3)
  private static let reportLifetime = Span.seconds(2)

  init(_ node: Node, firstRequest: UInt64) {
    self.node = node
    numbers = RequestNumbers(of: .repairs, from: firstRequest)
  }

  func heard(_ peer: NodeID) { silence.heard(peer) }

  func take(_ request: Request, to: ReplyTo, now: Instant) -> Bool {
    guard case .feature(let feature) = request.operation, let asked = feature as? AskHeardNodes else { return false }
    let heard = node.nodes.filter { silence.hasHeard($0, within: Span(nanoseconds: asked.withinNanoseconds)) }
    node.answer(to, HeardNodes(nodes: heard).answer)
    return true
  }

  func tick(now: Instant) {
    guard now >= lookAt else { return }
    // Ticks come late. The steps keep to the clock nevertheless, unless the process stood still.
    lookAt = (now.since(lookAt) < Self.interval ? lookAt : now) + Self.interval
    silence.pass(Self.interval, among: node.nodes)
    logChanges()
    if node.replica(.metadata)?.isServing == true { judge(now: now) }
  }

  private func logChanges() {
    guard let members = node.members, members.version != loggedVersion else { return }
    loggedVersion = members.version
    for member in members.members where member.node != node.configuration.node {
      let text = members.repairText(of: member)
      guard text != loggedTexts[member.node] else { continue }
      loggedTexts[member.node] = text
      node.notice(nil, (text ?? "\(member.name) is back, and gets its share of the replicas") + ".")
    }
  }

  // MARK: As leader of the metadata group

  private func judge(now: Instant) {
    guard let catalog = node.catalog else { return }
    let before = catalog.members?.deadNodes ?? []
    let dead = before.filter { !isBack($0) } + newlyDead(besides: before, now: now)
    guard dead != before, !node.membership.isChanging, let next = node.membership.changeable(catalog)?.withDead(dead)
    else { return }
    node.membership.propose(next, now: now)
  }

  /// A node first learns which replicas it has lost, and only then gets new ones.
  private func isBack(_ peer: NodeID) -> Bool {
    peer == node.configuration.node || silence.hasHeard(peer, within: Self.silenceMin) && node.membership.hasTold(peer)
  }

  private func newlyDead(besides dead: [NodeID], now: Instant) -> [NodeID] {
    #if GANTRY_PLANTS
      if Plants.planted == .deadNodeStays { return [] }
    #endif
    guard let setting = node.configuration.repairAfter else { return [] }
    let limit = max(setting, Self.silenceMin)
    let others = node.nodes.filter { $0 != node.configuration.node && !dead.contains($0) }
    let suspects = others.filter { silence.of($0) >= limit }
    guard !suspects.isEmpty else { return [] }
    let witnesses = others.filter { silence.hasHeard($0, within: Self.silenceMin) }
    // If half of the nodes fall silent together, this side may be the one that is cut off.
    guard 2 * witnesses.count >= others.count else { return [] }
    let question = AskHeardNodes(withinNanoseconds: limit.nanoseconds)
    for witness in witnesses {
      node.requests.send(Request(id: numbers.take(), shard: .metadata, operation: .feature(question)), to: witness)
    }
    let fresh = witnesses.compactMap { reports[$0] }.filter { now.since($0.at) < Self.reportLifetime }
    guard fresh.count == witnesses.count else { return [] }
    return suspects.filter { suspect in !fresh.contains { $0.heard.contains(suspect) } }
  }

  let asker: RequestNumbers.Asker? = .repairs

  func answered(_ response: Response, by peer: OpenRequests.Peer, now: Instant) {
    if let heard = HeardNodes(response.answer) { reports[peer.node] = (heard.nodes, now) }
  }
}

import Bytes
import Catalog
package import Coordinator
package import DataAPI
import Environment
package import Logging
package import Messages
package import NIOCore
package import Settings
package import Transport

/// The links of one coordinator loop to all nodes. Confined to its loop.
package final class CoordinatorLinks: DialerDelegate {
  private var names: [String: NodeID]
  /// Those that the settings name.
  private let nodes: [(node: NodeID, name: String, address: HostPort)]
  private var makeDialer: ((_ name: String, _ address: HostPort) -> Dialer)?
  private var followedVersion: UInt64 = 0
  /// The addresses of links that the settings do not name, as the members had them.
  private var memberAddresses: [NodeID: String] = [:]
  private let logger: Logger
  private var dialers: [NodeID: Dialer] = [:]
  /// Set once, before the dialers start.
  package var host: CoordinatorHost?

  package init(nodes: [(node: NodeID, name: String, address: HostPort)], logger: Logger) {
    self.nodes = nodes
    names = Dictionary(uniqueKeysWithValues: nodes.map { ($0.name, $0.node) })
    self.logger = logger
  }

  package func start(_ makeDialer: @escaping (_ name: String, _ address: HostPort) -> Dialer) {
    self.makeDialer = makeDialer
    for node in nodes { dial(node.node, node.name, node.address) }
  }

  private func dial(_ node: NodeID, _ name: String, _ address: HostPort) {
    guard let dialer = makeDialer?(name, address) else { return }
    names[name] = node
    dialers[node] = dialer
    dialer.start()
  }

  private static let readinessIntervalMs: Int64 = 20

  /// Shows whether the host is ready and which cuts it goes around, and follows its members, until the task is cancelled.
  package func watch(_ host: CoordinatorHost, on loop: any EventLoop, _ state: AdminState, decidesReadiness: Bool)
    -> RepeatedTask
  {
    let bound = NIOLoopBound((host, self), eventLoop: loop)
    let readiness = NIOLoopBoundBox(LoopReadiness(state), eventLoop: loop)
    return loop.scheduleRepeatedTask(initialDelay: .zero, delay: .milliseconds(Self.readinessIntervalMs)) { _ in
      let (host, links) = bound.value
      if decidesReadiness { readiness.value.update(host.isReady) }
      let names = host.nodesBehindCuts.compactMap { links.dialers[$0]?.expectedProcess }
      state.publish(nodesBehindCuts: names, of: ObjectIdentifier(links))
      if let members = host.catalog.members { links.follow(members) }
    }
  }

  /// Nodes that came are dialed, those that left no more. An address in the settings counts more than what the members
  /// say: a node may have been given another since.
  func follow(_ members: ClusterMembers) {
    guard members.version != followedVersion, makeDialer != nil else { return }
    followedVersion = members.version
    // It was corrected.
    for member in members.members where memberAddresses[member.node].map({ $0 != member.address }) ?? false {
      stop(member.node)
    }
    for member in members.members where dialers[member.node] == nil {
      let set = nodes.first { $0.node == member.node }
      guard let address = set?.address ?? HostPort(member.address) else { continue }
      if set == nil { memberAddresses[member.node] = member.address }
      dial(member.node, set?.name ?? member.name, address)
    }
    for node in dialers.keys.ordered() where members.member(node) == nil { stop(node) }
  }

  /// To be called once a second.
  package func search(_ search: MemberSearch, for coordinator: Coordinator) {
    let hasEnded: Bool = search.look(silentSince: coordinator.silentSince) { self.introduce($0, to: coordinator) }
    if hasEnded { followedVersion = 0 }
  }

  /// False if the node is known. Of two nodes with one name, the one with the higher number is the successor.
  private func introduce(_ listed: NodeAddress, to coordinator: Coordinator) -> Bool {
    let id: NodeID = NodeID(listed.node)
    guard dialers[id] == nil, let address: HostPort = HostPort(listed.address) else { return false }
    if let namesake: NodeID = names[listed.name], namesake != id {
      guard namesake < id else { return false }
      stop(namesake)
    }
    coordinator.introduce(id)
    dial(id, listed.name, address)
    return true
  }

  private func stop(_ node: NodeID) {
    memberAddresses[node] = nil
    dialers.removeValue(forKey: node)?.stop()
    // Its end is not told any more.
    host?.linkDown(node)
  }

  package func stop() {
    for dialer in dialers.values { dialer.stop() }
    dialers = [:]
    makeDialer = nil
    host = nil
  }

  package var sender: (NodeID, [UInt8]) -> Void { { self.send($0, $1) } }

  /// A frame for a node without a link is dropped, and a link without room ends: the machine hears of both.
  func send(_ node: NodeID, _ frame: [UInt8]) {
    guard let link = dialers[node]?.link, link.sendAtOnce(frame) == .queueFull else { return }
    logger.warning("a peer reads its link too slowly", metadata: ["peer": "\(link.peer.process)"])
    link.close()
  }

  package func linkUp(_ link: Link, peer: Handshake) {
    guard let node = names[peer.process] else { return }
    host?.linkUp(node, isOfEarlierRelease: link.protocolVersion < TransportLimits.protocolVersion)
  }

  package func linkDown(_ link: Link, reason: LinkFailure) {
    guard let node = names[link.peer.process] else { return }
    logger.info("link down", metadata: ["peer": "\(link.peer.process)", "reason": "\(reason)"])
    host?.linkDown(node)
  }

  package func dialFailed(_ dialer: Dialer, reason: LinkFailure) {}

  package func received(_ link: Link, frame: [UInt8]) {
    guard let node = names[link.peer.process] else { return }
    host?.received(frame, from: node)
  }

  package func receivedAll(_ link: Link) {}
}

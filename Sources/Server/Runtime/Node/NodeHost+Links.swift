import Bytes
import Environment
import Logging
import Messages
import NIOCore
import Node
import Telemetry
package import Transport

/// What the node is told of its links: handshakes, ends and frames.
extension NodeHost: DialerDelegate {
  package func linkUp(_ link: Link, peer: Handshake) {
    if !link.isDialed && link.transportClass == .operations {
      link.tag = Int(nextConnection)
      connections[nextConnection] = link
      nextConnection += 1
    }
    if link.transportClass == .consensus {
      peerProcesses.linkUp(peer.process, start: peer.start)
      if !link.isDialed, let node = peers[peer.process] { urgentLinks[node] = link }
    }
    if link.isDialed && link.transportClass == .operations, let node = peers[peer.process] {
      foreignPeers.remove(node)
      self.node.linkUp(node, now: clock.now)
      scheduleTurnEnd()
    }
    logger.debug(
      "link up", metadata: ["peer": "\(peer.process)", "class": "\(link.transportClass.name)"])
  }

  package func linkDown(_ link: Link, reason: LinkFailure) {
    if link.tag > 0 {
      connections[UInt64(link.tag)] = nil
      node.connectionEnded(UInt64(link.tag))
    }
    if link.isDialed && link.transportClass == .operations { answersEnd(on: link) }
    if link.transportClass == .consensus {
      urgentLinks = urgentLinks.filter { $0.value !== link }
      peerProcesses.linkDown(start: link.peer.start, now: clock.now)
      connectionFailed(to: link.peer.process)
    }
    logger.info(
      "link down",
      metadata: ["peer": "\(link.peer.process)", "class": "\(link.transportClass.name)", "reason": "\(reason)"])
  }

  package func dialFailed(_ dialer: Dialer, reason: LinkFailure) {
    switch reason {
    case .refused(status: HandshakeStatus.incarnation, _):
      node.wasRefused()
      stop(.oldCopy(node.configuration))
    case .refused(status: HandshakeStatus.founding, _): metOtherFounding(dialer.expectedProcess.flatMap { peers[$0] })
    default: if dialer.transportClass == .consensus { connectionFailed(to: dialer.expectedProcess) }
    }
  }

  /// Coordinators would mix the items of two foundings. So a lone newcomer ends, and of two sets only a larger one goes on.
  private func metOtherFounding(_ peer: NodeID?) {
    if let peer { foreignPeers.insert(peer) }
    let linked = links[.operations]?.values.count { $0.link != nil } ?? 0
    guard !node.hasCompany || foreignPeers.count > max(1, linked) else { return }
    // The start is not taken back: a node of this one's founding may have seen it, and would then refuse the directory.
    stop(.otherFounding(node.configuration))
  }

  private func connectionFailed(to process: String?) {
    guard let process, let peer = peers[process] else { return }
    let now = clock.now
    node.connectionFailed(to: peer, hasEnded: peerProcesses.haveEnded(process, now: now), now: now)
    scheduleTurnEnd()
  }

  /// The machine's word on another node's process: nil, or how to refuse it.
  package func admit(_ peer: Handshake) -> (status: Int, reason: String)? {
    guard let id = peers[peer.process] else { return nil }
    guard
      let reason: String = node.admit(
        id, incarnation: peer.incarnation, after: peer.formerIncarnations, start: peer.start)
    else { return nil }
    guard node.foundingConflict(with: id, incarnation: peer.incarnation) != nil else {
      return (HandshakeStatus.incarnation, reason)
    }
    // The peer may never have seen this node with data, and then refuses nothing itself.
    loop.assumeIsolated().execute { [self] in metOtherFounding(id) }
    return (HandshakeStatus.founding, reason)
  }

  /// A node that had no data has an incarnation once it found its part.
  func showIncarnation() {
    guard let listener, listener.local.incarnation != node.incarnation else { return }
    listener.local.incarnation = node.incarnation
    for dialer in dialers { dialer.local.incarnation = node.incarnation }
    untoldPeers = links[.bulk].map { Array($0.keys) } ?? []
  }

  /// Only a handshake tells the incarnation, so one link to each peer is made again. The bulk link is the least busy.
  func tellIncarnation() {
    untoldPeers.removeAll { (peer: NodeID) in
      guard let dialer: Dialer = links[.bulk]?[peer] else { return true }
      guard let link: Link = dialer.link else {
        if links[.operations]?[peer]?.link != nil { dialer.hurry() }
        return false
      }
      link.close()
      return true
    }
  }

  package func received(_ link: Link, frame: [UInt8]) {
    let now = clock.now
    switch link.transportClass {
    case .consensus:
      guard let from = peers[link.peer.process] else { return }
      node.receivedConsensus(frame, from: from, now: now)
    case .operations: receivedOperations(link, frame, now: now)
    case .bulk:
      guard let from = peers[link.peer.process] else { return }
      node.receivedBulk(frame, from: from, now: now)
    }
  }

  package func receivedAll(_ link: Link) { scheduleTurnEnd() }

  private func receivedOperations(_ link: Link, _ frame: [UInt8], now: Instant) {
    switch try? OperationFrame(frame) {
    case .requests(let requests) where !link.isDialed:
      counters.requests.add(UInt64(requests.count))
      node.received(requests, connection: UInt64(link.tag), now: now)
    case .timed(let requests) where !link.isDialed: node.startTiming(requests, connection: UInt64(link.tag), now: now)
    case .abandoned(let requests) where !link.isDialed: node.abandon(requests, connection: UInt64(link.tag))
    case .responses(let responses) where link.isDialed:
      if let other = regional[link.peer.process] {
        return node.received(responses, from: other.node, of: other.region, now: now)
      }
      guard let from = peers[link.peer.process] else { return }
      node.received(responses, from: from, now: now)
    default:
      logger.warning("an operations frame cannot be read", metadata: ["peer": "\(link.peer.process)"])
      link.close()
    }
  }
}

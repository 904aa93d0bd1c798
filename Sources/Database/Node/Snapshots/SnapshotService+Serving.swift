import Environment
import Messages
import Raft
import Replicas
import Store

/// Serves snapshots to other nodes.
extension SnapshotService {
  func received(_ frame: SnapshotFrame, from client: NodeID, now: Instant) {
    switch frame.body {
    case .open(let position): open(frame, atLeast: position, for: client, now: now)
    case .next(let sequence): serve(sequence, frame, to: client, now: now)
    case .keep: server.session(of: client, frame.group, frame.fetch)?.touchedAt = now
    case .close:
      if let session = server.session(of: client, frame.group, frame.fetch) { server.end(session, now: now) }
    case .header, .item, .refused: fetched(frame, from: client, now: now)
    }
  }

  private func open(_ frame: SnapshotFrame, atLeast position: LogPosition, for client: NodeID, now: Instant) {
    if let known = server.session(of: client, frame.group, frame.fetch) {
      known.touchedAt = now
      return answer(.header(known.header), to: frame, of: client)
    }
    server.endSessions(of: client, frame.group, now: now)
    guard let replica = node.replica(frame.group), !replica.isSwitching, replica.store.applied >= position else {
      return answer(.refused(.behind), to: frame, of: client)
    }
    if !leavesRoomForWrites { roomWantedUntil = now + Self.roomPatience }
    guard server.hasRoom, leavesRoomForWrites else { return answer(.refused(.busy), to: frame, of: client) }
    do throws(StoreError) {
      let session = SnapshotSession(
        client: client, group: frame.group, fetch: frame.fetch, identity: random.next(),
        view: try replica.store.view(), metadata: replica.storeMetadata(),
        chunkBytes: node.configuration.snapshotChunkBytes, now: now)
      server.add(session)
      servedCount += 1
      answer(.header(session.header), to: frame, of: client)
    } catch {
      readFailed(frame.group, error)
      answer(.refused(.failed), to: frame, of: client)
    }
  }

  /// A view keeps unflushed rows in memory until the follower is done. So a view is opened only while these rows fill
  /// at most half of the memory for writes. Above that, flushes are due.
  private var leavesRoomForWrites: Bool { node.overlayBytes <= node.configuration.overlayBytesMax / 2 }

  /// A follower that was refused asks again within this time.
  private static let roomPatience: Span = .seconds(5)

  private func serve(_ sequence: UInt64, _ frame: SnapshotFrame, to client: NodeID, now: Instant) {
    guard let session = server.session(of: client, frame.group, frame.fetch) else {
      return answer(.refused(.unknown), to: frame, of: client)
    }
    session.touchedAt = now
    // Its answer is on its way.
    if session.isReading { return }
    if let newest = session.newest, sequence <= newest.sequence {
      // An older question comes late.
      guard sequence == newest.sequence else { return }
      return answer(.item(sequence, newest.bytes), to: frame, of: client)
    }
    guard session.mayRead(sequence) else { return answer(.refused(.unknown), to: frame, of: client) }
    node.run(on: .background, storeOf: session.group, session.read(sequence)) { [unowned self] error, now in
      readEnded(session, error, now: now)
    }
  }

  private func readEnded(_ session: SnapshotSession, _ error: (any Error)?, now: Instant) {
    server.readEnded(session)
    let frame = SnapshotFrame(group: session.group, fetch: session.fetch, body: .keep)
    if let error {
      server.end(session, now: now)
      readFailed(session.group, error)
      return answer(.refused(.failed), to: frame, of: session.client)
    }
    guard server.session(of: session.client, session.group, session.fetch) === session,
      let newest = session.newest
    else { return }
    answer(.item(newest.sequence, newest.bytes), to: frame, of: session.client)
  }

  private func readFailed(_ group: GroupID, _ error: any Error) {
    guard let error = error as? StoreError, error.isDamage else { return }
    node.losses.note(group, "Its store is damaged: \(error).")
  }

  private func answer(_ body: SnapshotFrame.Body, to frame: SnapshotFrame, of client: NodeID) {
    send(SnapshotFrame(group: frame.group, fetch: frame.fetch, body: body), to: client)
  }
}

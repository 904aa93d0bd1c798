import Bytes
import Catalog
import Environment
internal import HTTPServer
import Messages
import Synchronization

/// The newest writes through all coordinators of the region. Items never go to another region.
final class SharedHistory: Sendable {
  private static let path: String = "/peers/1/changes"

  private let history: Mutex<ChangeHistory> = Mutex(ChangeHistory())
  private let peers: PeerLinks
  private let clock: any Clock

  init(peers: PeerLinks, clock: any Clock) {
    self.peers = peers
    self.clock = clock
  }

  var route: AdminServer.Route {
    PeerLinks.route(Self.path) { [self] reader in
      while !reader.isAtEnd { add(try RecordedChange(from: &reader)) }
      return []
    }
  }

  func add(_ change: RecordedChange) { history.withLock { $0.add(change, at: clock.now) } }

  func share(_ changes: [RecordedChange]) async {
    guard !peers.neighbours.isEmpty else { return }
    var writer: ByteWriter = ByteWriter()
    for change in changes {
      if writer.count + change.bytes > InterceptionLimits.peerMessageBytesMax {
        await peers.tellNeighbours(Self.path, writer.bytes)
        writer = ByteWriter()
      }
      change.encode(into: &writer)
    }
    await peers.tellNeighbours(Self.path, writer.bytes)
  }

  /// The changes that the read would see, and must not.
  func hidden(from read: StaleRead) -> [RecordedChange] {
    let (table, cutoff): (TableID, Instant) = (read.source.table.id, read.cutoff)
    switch read.rows {
    case .item(let key): return history.withLock { $0.change(of: key, since: cutoff) }.map { [$0] } ?? []
    case .range(let range):
      return history.withLock { $0.changes(in: table, since: cutoff) }.filter { read.touches($0, range) }
    }
  }
}

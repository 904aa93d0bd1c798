internal import Environment
internal import OS
package import Settings
internal import Synchronization

/// Shows other machines that the owner of an archive lives. It also notices a takeover and a missing archive.
/// Each node has one.
package final class OwnerHeartbeat: Sendable {
  private struct State {
    var hasEnded = false
    var lastSeen: String?
    var refusal: String?
    var doubt: String?
  }

  private static let intervalMs: UInt32 = 5_000

  private let ownership: ArchiveOwnership
  private let state = Mutex(State())

  package init?(_ archive: ArchiveSettings) {
    guard let ownership = ArchiveOwnership(archive) else { return nil }
    self.ownership = ownership
  }

  /// After a takeover, waits until a former owner that still runs has noticed it.
  package static func awaitNotice() { Pause.milliseconds(intervalMs + 1_000) }

  /// - Parameter adopts: whether to claim an archive with objects and no record, as earlier releases leave it.
  package func start(region: String, adopts: Bool, warn: @escaping @Sendable (String) -> Void) {
    BackgroundThread.start {
      while true {
        self.state.withLock { state in
          guard !state.hasEnded, self.findsArchive(&state, region: region, warn: warn) else { return }
          // The node's own writes report a store that takes none.
          try? self.beat(&state, region: region, adopts: adopts, warn: warn)
        }
        Pause.milliseconds(Self.intervalMs)
      }
    }
  }

  /// Notes that the cluster has stopped with its data. Nodes that still run take that back.
  package func stop() { end(as: .stopped) }

  /// For a cluster whose data was removed on purpose.
  package func release() { end(as: .released) }

  private func end(as last: OwnerRecord.State) {
    _ = BackgroundThread.result(within: .seconds(2)) { [self] in
      state.withLock { $0.hasEnded = true }
      // A copy of the owner's folder has the same id.
      while let entry = try? ownership.log.newest(), ownership.verdict(on: entry) == .own,
        entry.record.folder == ownership.claimant.folder, entry.record.state != last
      {
        if (try? ownership.write(last, after: entry)) != false { break }
      }
    }
  }

  private func findsArchive(_ state: inout State, region: String, warn: (String) -> Void) -> Bool {
    var doubt: String?
    do { try ownership.confirmIdentity() } catch { doubt = error.description }
    if let doubt, state.doubt == nil { warn(doubt) }
    state.doubt = doubt
    try? publish(doubt) { ArchiveClaimant.doubtPath(of: region, in: $0) }
    return doubt == nil
  }

  private func beat(_ state: inout State, region: String, adopts: Bool, warn: (String) -> Void) throws {
    let entry = try ownership.log.newest()
    // One node's beat is enough.
    let isDue = state.lastSeen == nil || state.lastSeen == entry?.object.name || entry?.record.state != .running
    state.lastSeen = entry?.object.name
    var refusal: String?
    switch ownership.verdict(on: entry) {
    case .own:
      try? ownership.identity.remember()
      if isDue { _ = try ownership.write(.running, after: entry) }
    case .free: if adopts, entry == nil, try ownership.isUsed() { try ownership.require() }
    case .undecided: return
    case .refused(let reason): refusal = reason
    }
    if let refusal, refusal != state.refusal { warn("\(refusal). \(ownership.advice)") }
    state.refusal = refusal
    try publish(refusal) { ArchiveClaimant.refusalPath(of: region, in: $0) }
  }

  /// Keeps a file in a local cluster's folder for as long as there is a text.
  private func publish(_ text: String?, at path: (_ folder: String) -> String) throws {
    guard let path = ownership.claimant.folder.map(path), Files.text(path) != text else { return }
    if let text { try Files.replace(path, with: text) } else { try Files.removeTree(path) }
  }
}

internal import Client
internal import Load
internal import OS
internal import ReportKit
internal import Synchronization

/// Writes items in each region while a drill runs, one after the other whatever becomes of them, and looks how long each
/// takes until another region has it.
final class ReplicationWatch: Sendable {
  /// The slowest item; one that never arrived counts with the time that it was waited for.
  struct Finding: Sendable, Equatable, CustomStringConvertible {
    var items = 0
    var longestMs = 0.0
    /// The way that it took: `eu-west-1 to us-east-1`.
    var way = ""
    /// When it was written, from the beginning of the watch.
    var atSeconds = 0.0
    var hasArrived = true

    var description: String {
      "\(items) items; the slowest was written at \(Decimals.fixed(atSeconds, 1)) s, from \(way)"
        + (hasArrived ? "" : ", and has not arrived")
    }
  }

  /// Fewer items let a region that takes none go unseen.
  static let itemsMin = 100

  private struct State {
    var isStopped = false
    var finding = Finding()
  }

  /// Between two items of a region.
  private static let interval = Duration.milliseconds(100)
  private static let lookInterval = Duration.milliseconds(20)
  /// Then an item counts as one that does not arrive.
  private static let patience = Duration.seconds(60)

  private let clients: [DynamoClient]
  private let state = Mutex(State())

  /// - Parameter clients: one for each region; of less than two nothing is watched.
  init(_ clients: [DynamoClient]) { self.clients = clients }

  /// Nil where nothing was watched.
  var finding: Finding? { clients.count > 1 ? state.withLock { $0.finding } : nil }

  func stop() { state.withLock { $0.isStopped = true } }

  /// Until it is stopped and every item has arrived or was waited for in vain.
  func run() async {
    guard clients.count > 1 else { return }
    let start = ContinuousClock.now
    await withTaskGroup { group in
      var number = 0
      while !state.withLock({ $0.isStopped }), !Task.isCancelled {
        number += 1
        for source in clients {
          for target in clients where target.region != source.region {
            let id = "watch-\(source.region)-\(target.region)-\(number)"
            group.addTask { await self.follow(id, from: source, to: target, since: start) }
          }
        }
        try? await TaskTimer.sleep(for: Self.interval)
      }
    }
  }

  /// The time counts from the answer to the write. An item that could not be written says nothing.
  private func follow(
    _ id: String, from source: DynamoClient, to target: DynamoClient, since start: ContinuousClock.Instant
  ) async {
    let put = #"{"TableName":"\#(Ledger.table)","Item":{"id":{"S":"\#(id)"}}}"#
    guard (try? await source.call("PutItem", body: Array(put.utf8))) != nil else { return }
    let written = ContinuousClock.now
    var hasArrived = false
    while !hasArrived, ContinuousClock.now - written < Self.patience, !Task.isCancelled {
      hasArrived = await target.has(id, in: Ledger.table)
      if !hasArrived { try? await TaskTimer.sleep(for: Self.lookInterval) }
    }
    let took = Clocks.seconds(ContinuousClock.now - written) * 1_000
    state.withLock { state in
      state.finding.items += 1
      guard took > state.finding.longestMs else { return }
      state.finding.longestMs = took
      state.finding.way = "\(source.region) to \(target.region)"
      state.finding.atSeconds = Clocks.seconds(written - start)
      state.finding.hasArrived = hasArrived
    }
  }
}

extension Drill {
  /// Whether it expects something of tables that are in several regions.
  var needsRegions: Bool { asks(.regionsEqual) || asks(.replicatedMsMax) || load.globalTables != .none }
}

extension DynamoClient {
  /// By a strong read; false where it cannot be read either.
  fileprivate func has(_ id: String, in table: String) async -> Bool {
    let get = #"{"TableName":"\#(table)","ConsistentRead":true,"Key":{"id":{"S":"\#(id)"}}}"#
    guard let answer = try? await call("GetItem", body: Array(get.utf8)) else { return false }
    return String(decoding: answer, as: UTF8.self).contains("\"Item\"")
  }
}

import Coordinator
public import Environment
import Messages
import Node

/// Measures each node of a region without faults. The region has one table and one coordinator.
public final class ScaleRun {
  public struct Failure: Error, CustomStringConvertible {
    public var description: String
  }

  private let cluster: SimulatedCluster
  /// Calls of the measured time that succeeded, and that did not.
  public private(set) var calls = (succeeded: 0, failed: 0)

  /// Longer than the delay of an idle flush.
  private static let warmUp = Span.seconds(10)
  private static let patience = Span.seconds(120)
  private static let bodyBytes = 200

  /// Nodes have the timers and memory limits of a real one. Only the journal's segments are small.
  public init(nodes: Int, shards: Int, seed: UInt64) {
    let real = NodeConfiguration(cluster: "", node: NodeID(1), nodes: [], shards: 1, replication: 1, dataDirectory: "")
    var options = SimulationOptions(seed: seed)
    (options.nodes, options.shards, options.replication) = (nodes, shards, min(nodes, 3))
    (options.overlayBytesMax, options.storageFlushBytesMin) = (real.overlayBytesMax, real.storageFlushBytesMin)
    (options.idleFlushDelay, options.tickInterval) = (real.idleFlushDelay, .milliseconds(20))
    cluster = SimulatedCluster(options: options)
  }

  /// Ends the region, so it can be called only once.
  ///
  /// - Parameters:
  ///   - callsPerSecond: puts of new items and strong reads, in turn.
  ///   - heapBytes: what this process has allocated at the moment.
  public func measure(for length: Span, callsPerSecond: Int, heapBytes: () -> Int) throws(Failure) -> [NodeCost] {
    defer { cluster.end() }
    let table = try makeTable()
    if callsPerSecond > 0 { call(0, table, every: Span(nanoseconds: 1_000_000_000 / UInt64(callsPerSecond))) }
    cluster.run(for: Self.warmUp)
    calls = (0, 0)
    var costs = cluster.machines.map { _ in NodeCost() }
    cluster.onTurn = { node, effects in costs[Int(node.rawValue) - 1].count(effects) }
    cluster.run(for: length)
    for (place, machine) in cluster.machines.enumerated() {
      costs[place].replicas = machine.node?.status.count ?? 0
      costs[place].resting = machine.node?.replicasResting ?? 0
      let before = heapBytes()
      (machine.node, machine.jobs) = (nil, [:])
      costs[place].heapBytes = before - heapBytes()
    }
    return costs
  }

  private func makeTable() throws(Failure) -> SimulatedTable {
    let maker = TableMaker(cluster)
    maker.begin()
    cluster.run(for: Self.patience) { maker.made != nil }
    guard let id = maker.made else {
      throw Failure(description: "The region made no table in two simulated minutes. Try fewer shards.")
    }
    return SimulatedTable(id: id)
  }

  private func call(_ number: Int, _ table: SimulatedTable, every gap: Span) {
    cluster.schedule(after: gap) { [self] in call(number + 1, table, every: gap) }
    let key = "k\(number / 2)"
    let put = ItemWrite(key: table.row(key), action: .put(SimulatedTable.item(key, 0, bodyBytes: Self.bodyBytes)))
    let read = Call.get(table.row("k\(number / 4)"), consistent: true)
    cluster.submit(number.isMultiple(of: 2) ? .write(put) : read) { [self] outcome in
      if case .failed = outcome { calls.failed += 1 } else { calls.succeeded += 1 }
    }
  }
}

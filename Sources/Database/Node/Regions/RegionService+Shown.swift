import Catalog
import Environment
public import Messages
import Replicas
import Shards

/// Status and metrics of the replication to other regions.
extension RegionService {
  /// How far each other region is behind what this node leads, by table: one seek for each pair of table and shard.
  var lags: [RegionLag] {
    let wallTimeMs = node.clocks.wallTimeMs
    var lags: [RegionLag] = []
    var positions: [OutgoingFeed: Int] = [:]
    for replica in node.replicas {
      guard let shard = replica.shard, replica.isServing else { continue }
      let senders = led.state(of: replica.group)?.senders ?? []
      for table in shard.regions.tables {
        guard let regions = shard.feed(of: table)?.regions else { continue }
        for region in regions {
          let sender = senders.first { $0.table == table && $0.region == region.name }
          let place = max(region.cursor, sender?.feed.arrivedThrough ?? 0)
          // If the store cannot be read, its other readers report it.
          guard let waiting = try? backlogs.missing(in: region.name, of: table, after: place, replica) else { continue }
          let lag: RegionLag = RegionLag(
            table: table, region: region.name, waiting: waiting, wallTimeMs: wallTimeMs,
            standstill: backlogs.standstill(for: region.name, of: table, replica, now: node.time))
          if let known = positions[OutgoingFeed(table, to: region.name)] {
            lags[known].add(lag)
          } else {
            positions[OutgoingFeed(table, to: region.name)] = lags.count
            lags.append(lag)
          }
        }
      }
    }
    return lags
  }
}

extension Node {
  /// Replaces the list of paused tables and regions. Local writes go on, and their changes wait in the feeds.
  public func pauseReplication(_ pauses: [ReplicationPause]) { regions.pauses = pauses }

  /// How often another region lagged so far that it was sent a full copy.
  public var regionRefills: UInt64 { regions.backlogs.refills }

  /// Tombstones that this node's leaders removed.
  public var tracesForgotten: UInt64 { regions.tracesForgotten }

  /// How far each other region is behind what this node leads, by table.
  public var regionLags: [RegionLag] { regions.lags }

  /// How long changes took since the last call.
  public func takeRegionDelays() -> RegionDelays {
    defer { regions.delays = RegionDelays() }
    return regions.delays
  }

  /// Changes that this node's leaders brought to other regions, and those that still wait.
  public var regionChanges: (carried: UInt64, waiting: Int) { (regions.changesCarried, regions.led.waitingCount()) }

  /// The name of a replicated table; its number if no catalog that this node knows has the table.
  public func name(ofReplicated table: TableID) -> String {
    if let name = catalog?.table(table)?.name { return name }
    let unique = replicas.lazy.compactMap { $0.shard?.settings(of: table)?.replication?.table }.first
    let known = unique.flatMap { unique in
      regions.others.lazy.compactMap { $0.catalog?.table(uniqueID: unique) }.first
    }
    return known?.name ?? "table \(table.rawValue)"
  }
}

public import Bytes
import Catalog
public import Messages
import Store

/// The version that stays when an item is deleted.
public struct Tombstone: Equatable, Sendable {
  public var key: RowKey
  public var versions: GroupVersions

  public init(key: RowKey, versions: GroupVersions) {
    self.key = key
    self.versions = versions
  }
}

/// Removes tombstones that no region needs any more. A tombstone stays if it has changed since the leader listed it.
public struct ForgottenTraces: ShardEntry, Equatable {
  public static let kind: UInt8 = 25
  public static let changesItems = false

  public var table: TableID
  public var traces: [Tombstone]

  public init(table: TableID, traces: [Tombstone]) {
    self.table = table
    self.traces = traces
  }

  /// ```
  /// table (u32) | traces (array): row key (blob), versions (blob)
  /// ```
  public func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.array(traces) { writer, trace in
      writer.rowKey(trace.key)
      writer.blob(VersionRow.encode(trace.versions))
    }
  }

  public init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    traces = try reader.array { (input) throws(MalformedBytes) in
      let key = try input.rowKey()
      return Tombstone(key: key, versions: try VersionRow.decode(try input.blob()))
    }
  }

  public func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard shard.serves(table) else { return nil }
    do {
      for trace in traces where trace.key.table == table {
        let row = VersionRow.key(trace.key)
        guard let bytes = try shard.store.get(row), try VersionRow.decode(bytes) == trace.versions,
          try shard.store.get(trace.key.bytes) == nil
        else { continue }
        shard.store.delete(row)
      }
    } catch {
      shard.cannotApply(error)
    }
    return nil
  }
}

/// Local writes of the table are above that hybrid time from here on.
///
/// ```
/// table id (u32) | time (u64)
/// ```
struct RaiseClock: ShardEntry {
  static let kind: UInt8 = 24
  static let changesItems = false

  var table: TableID
  var time: UInt64

  func encode(into writer: inout ByteWriter) {
    writer.table(table)
    writer.u64(time)
  }

  func apply(to shard: ShardMachine, at moment: EntryMoment) -> ShardMachine.Effect? {
    guard let table = shard.tables[table], table.settings.replication != nil, table.feed.clock < time else {
      return nil
    }
    table.feed.clock = time
    shard.keep(table)
    return nil
  }
}

extension RaiseClock {
  init(from reader: inout ByteReader) throws(MalformedBytes) {
    table = try reader.table()
    time = try reader.u64()
  }
}

extension ShardCommand {
  public static func forgetTraces(_ forgotten: ForgottenTraces) -> ShardCommand { .entry(forgotten) }

  public static func raiseClock(_ table: TableID, to time: UInt64) -> ShardCommand {
    .entry(RaiseClock(table: table, time: time))
  }
}

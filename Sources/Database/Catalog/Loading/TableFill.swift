import Bytes
import Messages

/// Marks a table that a job is filling. The shards serve it, but clients see it as `CREATING` and cannot use it.
public struct TableFill: Equatable, Sendable {
  /// The raw values are stored.
  public enum Stage: UInt8, Sendable {
    /// The shards take ``LoadItems``.
    case loading = 1
    /// All items are in. The shards refuse more, and build the global indexes.
    case sealed = 2
    /// The job failed. This deletes the table, by its id: its name may be another table's by then.
    case abandoned = 3
  }

  /// A reset abandons tables under this name. Their streams go with them.
  public static let resetJob = "reset"

  /// The name of the job's record.
  public var job: String
  public var stage: Stage

  public init(job: String, stage: Stage = .loading) {
    self.job = job
    self.stage = stage
  }

  func encode(into writer: inout ByteWriter) {
    writer.string(job)
    writer.u8(stage.rawValue)
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    job = try reader.string()
    stage = try reader.stored("an unknown stage of filling a table")
  }
}

extension Table {
  public var fill: TableFill? { definition.details.fill }

  /// The table as clients see it.
  public var shown: Table {
    guard fill != nil, status != .deleting else { return self }
    var table: Table = self
    table.status = .creating
    return table
  }
}

extension Catalog {
  mutating func abandon(at position: Int) -> CatalogOutcome {
    guard tables[position].fill != nil else { return .tableChanged }
    tables[position].status = .deleting
    tables[position].version += 1
    return .table(tables[position])
  }
}

import Bytes
import Messages

/// The records of one ``RecordChange/Scope``.
public struct RecordSet: Equatable, Sendable {
  /// Raised by every change. Each region counts by itself.
  public private(set) var version: UInt64 = 0
  /// Ascending by the bytes of their names.
  public private(set) var records: [CatalogRecord] = []

  /// The whole catalog travels in one frame.
  static let bytesMax: Int = 8 << 20

  public init() {}

  public var size: Int { records.reduce(0) { $0 + $1.size } }

  /// O(log n).
  public subscript(name: String) -> CatalogRecord? {
    let place: Int = position(of: name)
    return place < records.count && records[place].name.utf8.elementsEqual(name.utf8) ? records[place] : nil
  }

  /// The records that would change `other`. The list ends with the record that reaches `bytesMax`.
  public func news(for other: RecordSet, bytesMax: Int) -> [CatalogRecord] {
    var news: [CatalogRecord] = []
    var bytes: Int = 0
    for record in records where bytes < bytesMax && record.replaces(other[record.name]) {
      news.append(record)
      bytes += record.size
    }
    return news
  }

  mutating func apply(_ change: RecordChange) -> CatalogOutcome {
    guard change.expectedVersion ?? version == version else { return .recordsRefused }
    var next: RecordSet = self
    for record in change.records where record.replaces(next[record.name]) {
      let place: Int = next.position(of: record.name)
      if next[record.name] != nil { next.records.remove(at: place) }
      if change.scope == .shared || !record.bytes.isEmpty { next.records.insert(record, at: place) }
      next.version = version + 1
    }
    guard next.size <= Self.bytesMax else { return .recordsRefused }
    self = next
    return .done
  }

  private func position(of name: String) -> Int {
    var (low, high): (Int, Int) = (0, records.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if records[middle].name.utf8.lexicographicallyPrecedes(name.utf8) { low = middle + 1 } else { high = middle }
    }
    return low
  }

  func encode(into writer: inout ByteWriter) {
    writer.varint(version)
    writer.array(records) { $1.encode(into: &$0) }
  }

  init(from reader: inout ByteReader) throws(MalformedBytes) {
    version = try reader.varint()
    records = try CatalogRecord.list(from: &reader)
  }
}

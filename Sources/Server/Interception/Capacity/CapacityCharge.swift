import Bytes
import Messages

/// Units that are taken from one bucket. It describes the bucket too, so that the ledger needs no catalog.
struct CapacityCharge: Equatable, Sendable {
  struct Bucket: Hashable, Sendable {
    /// A table or a global index.
    var resource: TableID
    var isWrite: Bool
    var limit: CapacityLimit
    /// The hash of the partition key, for ``CapacityLimit/partition``.
    var partition: UInt64 = 0
  }

  var bucket: Bucket
  var unitsPerSecond: Double
  /// Negative for a refund.
  var units: Double

  var refund: CapacityCharge {
    CapacityCharge(bucket: bucket, unitsPerSecond: unitsPerSecond, units: -units)
  }
}

extension CapacityCharge {
  func encode(into writer: inout ByteWriter) {
    writer.u32(bucket.resource.rawValue)
    writer.bool(bucket.isWrite)
    writer.u8(bucket.limit.rawValue)
    writer.u64(bucket.partition)
    writer.u64(unitsPerSecond.bitPattern)
    // Reserved. Release 0.4.0 expects these bytes, and ignores them.
    writer.u64(0)
    writer.u64(units.bitPattern)
  }

  init(from reader: inout ByteReader) throws {
    let (resource, isWrite): (TableID, Bool) = (TableID(try reader.u32()), try reader.bool())
    guard let limit = CapacityLimit(rawValue: try reader.u8()) else { throw MalformedBytes("a limit is unknown") }
    let bucket: Bucket = Bucket(resource: resource, isWrite: isWrite, limit: limit, partition: try reader.u64())
    let unitsPerSecond = Double(bitPattern: try reader.u64())
    _ = try reader.u64()
    let units = Double(bitPattern: try reader.u64())
    guard unitsPerSecond.isFinite, units.isFinite else { throw MalformedBytes("a charge is no number") }
    self.init(bucket: bucket, unitsPerSecond: unitsPerSecond, units: units)
  }
}

/// Charges, summed by bucket.
struct ChargeSums: Sendable {
  private var sums: [CapacityCharge.Bucket: CapacityCharge] = [:]

  init(_ charges: [CapacityCharge] = []) { add(charges) }

  /// In no order.
  var all: [CapacityCharge] { Array(sums.values) }

  mutating func add(_ charges: [CapacityCharge]) {
    for var charge in charges {
      charge.units += sums[charge.bucket]?.units ?? 0
      sums[charge.bucket] = charge
    }
  }
}

import Catalog
import Coordinator
import DataAPI
import Expressions
import Items
import Messages
import TableAPI

/// Capacity units of a table or an index.
struct CapacityUse {
  let source: RowSource
  let isWrite: Bool
  /// Nil if the partition is not known, as for a scan.
  let row: RowKey?
  let units: Double

  var isProvisioned: Bool { source.table.definition.billingMode == .provisioned }

  /// One for each limit that applies. A local index uses the capacity of its table, and a vector index uses none.
  var charges: [CapacityCharge] {
    guard source.index?.layout.vector == nil else { return [] }
    let resource: TableID = source.globalIndex == nil ? source.table.id : source.id
    var limits: [(CapacityLimit, Double)] = resourceLimits
    if row != nil { limits.append((.partition, PublishedUnits.partition.units(isWrite: isWrite))) }
    return limits.map { limit, rate in
      var bucket: CapacityCharge.Bucket = CapacityCharge.Bucket(resource: resource, isWrite: isWrite, limit: limit)
      if limit == .partition, let row { bucket.partition = row.hash }
      return CapacityCharge(bucket: bucket, unitsPerSecond: rate, units: units)
    }
  }

  private var resourceLimits: [(CapacityLimit, Double)] {
    let table: TableDefinition = source.table.definition
    if isProvisioned, let throughput: Throughput = source.globalIndex?.throughput ?? table.throughput {
      return [(.provisioned, rate(throughput))]
    }
    let details: CapacityDetails = source.globalIndex.map { table.details[index: $0.name] } ?? table.details.capacity
    let warm: Double = rate(details.warmUnits(beside: nil))
    let limits: [(CapacityLimit, Double)] = [(.account, max(warm, CapacityLimit.accountUnits)), (.ramp, warm)]
    guard let maximum: UInt64 = isWrite ? details.limits.writeUnits : details.limits.readUnits else { return limits }
    return [(.onDemandMaximum, Double(maximum))] + limits
  }

  private func rate(_ throughput: Throughput) -> Double {
    Double(isWrite ? throughput.writeUnits : throughput.readUnits)
  }
}

extension RowAccess {
  /// What is known before the call runs. A global index is listed even without units: its debt stops the table's writes.
  var estimatedUses: [CapacityUse] {
    guard let write else { return [read(bytes: 0)] }
    guard case .put(let item) = write.action else { return written(WriteAnswer(oldBytes: 0, newBytes: 0)) }
    return written(WriteAnswer(oldBytes: 0, newBytes: UInt32(clamping: item.sizeBytes), new: item))
  }

  /// - Parameter position: of this access in its transaction.
  func uses(_ outcome: CallOutcome, position: Int) -> [CapacityUse] {
    switch outcome {
    case .written(let answer): written(answer)
    case .conditionFailed(_, let bytes): written(WriteAnswer(oldBytes: bytes, newBytes: 0))
    case .item(let item): [read(bytes: item?.sizeBytes ?? 0)]
    case .itemPart(_, let wholeBytes): [read(bytes: wholeBytes)]
    case .page(let page): [read(bytes: Int(page.scannedBytes) + Int(page.fetchedSteps) * 4_096)]
    case .transaction(.committed(let answers)): written(answers[position])
    case .transaction(.read(let items)): [read(bytes: items[position]?.sizeBytes ?? 0)]
    case .transaction(.repeated(let sizes)): sizes.dropFirst(position).prefix(1).map { read(bytes: Int($0)) }
    case .transaction(.cancelled): Array(estimatedUses.prefix(1))
    default: []
    }
  }

  private var factor: Double { isTransactional ? 2 : 1 }

  private func read(bytes: Int) -> CapacityUse {
    let units: Double = factor * ConsumedCapacity.read(bytes: bytes, consistent: isConsistent)
    return CapacityUse(source: source, isWrite: false, row: key, units: units)
  }

  /// The table first.
  private func written(_ answer: WriteAnswer) -> [CapacityUse] {
    let units: Double = factor * ConsumedCapacity.write(answer, vectors: source.table.definition.vectorIndexes)
    let indexes: [CapacityUse] = source.indexes.map { index in
      let row = key.flatMap { index.rowKey(of: answer.new ?? answer.old, itemKey: $0) }
      return CapacityUse(
        source: index, isWrite: true, row: row ?? updatedPartition(of: index),
        units: index.index?.writeUnits(from: answer.old, to: answer.new) ?? 0)
    }
    return [CapacityUse(source: source, isWrite: true, row: key, units: units)] + indexes
  }

  /// Before an update runs, only its expression can tell the partition of an index that it moves the item into.
  private func updatedPartition(of index: RowSource) -> RowKey? {
    guard case .update(let update, _)? = write?.action, let layout = index.index?.layout, !layout.isLocal,
      layout.vector == nil
    else { return nil }
    let values = layout.partition.compactMap { attribute in
      update.argument(for: attribute.name).flatMap { KeyType(of: $0) == attribute.type ? $0 : nil }
    }
    return values.count == layout.partition.count ? layout.prefix(values) : nil
  }
}

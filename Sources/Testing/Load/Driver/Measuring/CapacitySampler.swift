internal import Items
internal import NIOCore
internal import ReportKit

/// Counts the billed requests of one loop, and chooses those that ask for their consumed capacity.
///
/// Only the service knows the sizes of stored items and index entries. To ask with every request would change what is
/// measured: a put would have to read the item that it replaces.
struct CapacitySampler {
  /// The first steps of all kinds, then their second ones, and so on.
  private(set) var calls: [BilledCalls]
  /// Operations by kind.
  private var begun: [Int]

  init(kinds: Int) {
    calls = Array(repeating: BilledCalls(), count: kinds)
    begun = Array(repeating: 0, count: kinds)
  }

  /// Whether the operation that begins now is a sample.
  mutating func choosesNext(of kind: Int) -> Bool {
    begun[kind] += 1
    return calls[kind].succeeded < LoadLimits.firstCapacitySamples
      || begun[kind] % LoadLimits.operationsPerCapacitySample == 0
  }

  /// Counts the answer to one attempt of a measured operation. Returns the units that it reports.
  mutating func count(_ answer: borrowing WireAnswer, of client: borrowing DriverClient) -> Double {
    let kind = client.operation?.kind ?? 0
    let place = client.step * begun.count + kind
    while calls.count <= place { calls.append(BilledCalls()) }
    if let failure: WireFailure = answer.failure {
      if failure.type == ItemRefusals.conditionFailedType { calls[place].failedConditions += 1 }
      if !failure.reasons.isEmpty, ItemRefusals(failure) != nil { calls[place].cancelled += 1 }
      return 0
    }
    calls[place].succeeded += 1
    var units: Double = answer.capacityUnits
    if client.capacityQuestion != nil {
      let bySource = answer.body.withUnsafeReadableBytes { Self.units(in: $0.assumingMemoryBound(to: UInt8.self)) }
      units = bySource.values.reduce(0, +)
      if !bySource.isEmpty { calls[place].splitSamples += 1 }
      calls[place].unitsBySource.merge(bySource, uniquingKeysWith: +)
    }
    guard units > 0 else { return 0 }
    if calls[place].samples == 0 {
      calls[place].method = client.call.method
      calls[place].isRead = client.call.isRead
      calls[place].kind = kind
      calls[place].step = client.step
    }
    calls[place].samples += 1
    calls[place].sampledUnits += units
    return units
  }

  private static func units(in body: UnsafeBufferPointer<UInt8>) -> [SourceName: Double] {
    guard let consumed = (try? AnswerReading.tree(body, withItems: false))?["ConsumedCapacity"] else { return [:] }
    var units: [SourceName: Double] = [:]
    for entry in consumed.elements ?? [consumed] {
      let table = entry["TableName"]?.text ?? ""
      var own = entry["CapacityUnits"]?.double ?? 0
      for index in entry["GlobalSecondaryIndexes"]?.fields ?? [] {
        let taken = index.value["CapacityUnits"]?.double ?? 0
        units[SourceName(table: table, index: String(decoding: index.name, as: UTF8.self)), default: 0] += taken
        own -= taken
      }
      units[SourceName(table: table), default: 0] += own
    }
    return units
  }
}

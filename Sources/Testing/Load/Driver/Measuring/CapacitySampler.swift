internal import NIOCore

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

  /// Counts the answer to one attempt of a measured operation.
  mutating func count(_ answer: borrowing WireAnswer, of client: borrowing DriverClient) {
    let place = client.step * begun.count + (client.operation?.kind ?? 0)
    while calls.count <= place { calls.append(BilledCalls()) }
    if let failure: WireFailure = answer.failure {
      if failure.type == WireFailure.conditionFailedType { calls[place].failedConditions += 1 }
      if !failure.reasons.isEmpty, ItemRefusals(failure) != nil { calls[place].cancelled += 1 }
      return
    }
    calls[place].succeeded += 1
    var units: Double = answer.capacityUnits
    if client.isSample { units = answer.body.withUnsafeReadableBytes { ConsumedUnits.sum(in: $0) } }
    guard units > 0 else { return }
    if calls[place].samples == 0 {
      (calls[place].method, calls[place].isRead) = (client.call.method, client.call.isRead)
    }
    calls[place].samples += 1
    calls[place].sampledUnits += units
  }
}

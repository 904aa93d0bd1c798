internal import Items
internal import TableKit

/// The capacity units that one operation of a run takes on average, from each table, index and frequent key. Pure.
struct CapacityDemand {
  struct Use: Hashable {
    let source: SourceName
    /// Nil for all keys together.
    var key: PartitionName?
    let isWrite: Bool
  }

  private struct Step: Hashable {
    let kind: Int
    let number: Int
  }

  /// A key in a sampled call.
  private struct Sighting {
    let name: PartitionName
    /// Nil unless the call puts the whole item.
    let putUnits: Double?
  }

  /// The share of a rarer key is chance.
  private static let keySamplesMin = 20

  private(set) var units: [Use: Double] = [:]
  private var keySamples: [Use: Int] = [:]

  /// The service's answers tell the units of each step of a pattern, and the samples tell its keys.
  init(_ report: RunReport, designs: [TableDesign]) {
    let steps = Dictionary(grouping: report.billedCalls.filter { $0.samples > 0 }) {
      Step(kind: $0.kind, number: $0.step)
    }
    var seen: [Step: [[Sighting]]] = [:]
    for sample in report.samples {
      for call in sample.calls {
        seen[Step(kind: sample.kind, number: call.step), default: []].append(Self.sightings(in: call, designs))
      }
    }
    for (step, calls) in steps {
      let operation = report.operations[step.kind]
      let succeeded = calls.reduce(0) { $0 + $1.succeeded }
      let billed = calls.reduce(succeeded) { $0 + $1.failedConditions + $1.cancelled }
      // A failed operation would have taken what the others took.
      let runs = max(operation.count - operation.errors, min(billed, operation.count), 1)
      let share = Double(operation.count) / Double(max(report.total.count, 1)) / Double(runs)
      for (source, unitsPerCall) in Self.unitsPerCall(calls) {
        // A refused write reaches no index.
        let callsPerOperation = share * Double(source.index == nil ? billed : succeeded)
        let keyed = (seen[step] ?? []).map { $0.filter { $0.name.source == source } }
        add(Use(source: source, isWrite: !calls[0].isRead), unitsPerCall, times: callsPerOperation, keyed)
      }
    }
    for (use, count) in keySamples where count < Self.keySamplesMin { units[use] = nil }
  }

  /// A put tells its own units. The other items of a call share the rest.
  private mutating func add(_ use: Use, _ unitsPerCall: Double, times: Double, _ calls: [[Sighting]]) {
    let sightings = calls.joined()
    let putUnits = sightings.compactMap(\.putUnits)
    let rest = unitsPerCall * Double(calls.count) - putUnits.reduce(0, +)
    let otherUnits = max(rest / Double(max(sightings.count - putUnits.count, 1)), 1)
    let sum = sightings.reduce(0) { $0 + ($1.putUnits ?? otherUnits) }
    units[use, default: 0] += unitsPerCall * times
    for sighting in sightings {
      var keyUse = use
      keyUse.key = sighting.name
      units[keyUse, default: 0] += unitsPerCall * times * (sighting.putUnits ?? otherUnits) / sum
      keySamples[keyUse, default: 0] += 1
    }
  }

  private static func sightings(in call: WireCall, _ designs: [TableDesign]) -> [Sighting] {
    let factor = call.method.contains("Transact") ? 2 : 1
    return RequestPart.all(in: JSONValue(filled: call.body)).flatMap { part in
      let units = part.itemBytes.map { Double(factor * (($0 + 1_023) / 1_024)) }
      return part.partitions(among: designs).map { Sighting(name: $0, putUnits: units) }
    }
  }

  private static func unitsPerCall(_ calls: [BilledCalls]) -> [SourceName: Double] {
    let samples = Double(calls.reduce(0) { $0 + $1.splitSamples })
    return calls.reduce(into: [:]) { $0.merge($1.unitsBySource.mapValues { $0 / samples }, uniquingKeysWith: +) }
  }
}

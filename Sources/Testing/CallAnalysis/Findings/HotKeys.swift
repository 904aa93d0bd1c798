internal import Items

/// Finds a partition key that takes most of a table's calls, or more than one partition can serve.
enum HotKeys {
  private static let callsMin: Int = 300
  /// A test that uses few keys says nothing about their distribution.
  private static let partitionsMin: Int = 10
  private static let callsPerSecondMin: Int = 10
  private static let secondsOverLimitMin: Int = 3

  private struct Heat {
    var finding: ApplicationFinding
    var operations: [String: Int] = [:]
    /// For each second: its calls, and the share of a partition's capacity that they took.
    var seconds: [Int: (calls: Int, load: Double)] = [:]

    var calls: Int { operations.values.reduce(0, +) }

    mutating func add(_ call: RecordedCall, items: Int) {
      let units: Double = (call.units - call.globalIndexUnits) * Double(items) / Double(call.uses.count)
      operations[call.operation, default: 0] += 1
      seconds[Int(call.fromSeconds), default: (0, 0)].calls += 1
      let limit = PublishedUnits.partition.units(isWrite: call.kind != .read)
      seconds[Int(call.fromSeconds), default: (0, 0)].load += units / limit
      finding.toSeconds = call.toSeconds
    }
  }

  static func find(_ run: RecordedRun) -> [ApplicationFinding] {
    var tables: [UsedTable: [Int: Heat]] = [:]
    // Failed attempts and further pages would make a key look more popular than it is.
    for call in run.calls where !call.ending.isFailure && call.position == nil {
      for case (let partition?, let uses) in Dictionary(grouping: call.uses, by: \.partition) {
        let use: ItemUse = uses[0]
        tables[use.table, default: [:]][
          partition, default: Heat(finding: ApplicationFinding(.hotKey, call, on: use, ""))
        ]
        .add(call, items: uses.count)
      }
    }
    return tables.values.flatMap { (partitions: [Int: Heat]) -> [ApplicationFinding] in
      let total: Int = partitions.values.reduce(0) { $0 + $1.calls }
      return partitions.values.compactMap { judge($0, total: total, partitions: partitions.count) }
    }
  }

  private static func judge(_ heat: Heat, total: Int, partitions: Int) -> ApplicationFinding? {
    var finding: ApplicationFinding = heat.finding
    if heat.seconds.values.count(where: { $0.load > 1 }) >= secondsOverLimitMin {
      finding.detail = "one partition key took more units a second than a partition serves"
    } else if heat.calls >= callsMin, heat.calls * 5 >= total * 3, partitions >= partitionsMin,
      heat.seconds.values.contains(where: { $0.calls >= callsPerSecondMin })
    {
      finding.detail = "one partition key took most of the table's calls"
    } else {
      return nil
    }
    finding.count = heat.calls
    finding.operation = heat.operations.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? finding.operation
    return finding
  }
}

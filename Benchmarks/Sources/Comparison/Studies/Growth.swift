internal import Load

/// What operations on random keys cost as a table grows. Each size has a cluster of its own, and they take turns.
struct Growth {
  static let title: String = "Growth"

  struct Cluster {
    var items: Int
    var system: GantryCluster
  }

  struct Row {
    var items: Int
    var put: Measurement
    var get: Measurement
    /// Of the node that has the most resident.
    var memory: ProcessMemory
  }

  /// A turn of puts that is long enough to put about as many items as the table has.
  struct LongTurn {
    var items: Int
    var seconds: Int
    var put: Measurement
  }

  /// After a long turn, all rows of a large table are merged.
  static let restTimeoutMs: Int = 900_000

  let turns: Turns
  let clusters: [Cluster]
  let clients: Int
  let seconds: Int
  let rounds: Int

  var conditions: String {
    "\nClosed loop, \(clients) clients, random keys, 512-byte values, strong reads; puts for \(seconds) s and gets for "
      + "\(getSeconds) s, \(rounds == 1 ? "one round" : "means of \(rounds) rounds in turns"). CPU is that of all nodes and "
      + "the coordinator, with what was flushed after the last answer. Memory is that of the largest node after the last "
      + "turn; its peak includes the filling. The tables were filled in the order in which they are stored.\n"
  }

  /// Reads leave nothing to flush, so their cost shows sooner.
  private var getSeconds: Int { max(1, seconds / 4) }

  func run() throws -> [Row] {
    var puts: [[Measurement]] = clusters.map { _ in [] }
    var gets: [[Measurement]] = puts
    for round in 0..<rounds {
      for (place, cluster) in clusters.enumerated() {
        puts[place].append(try turn(cluster, .put, seconds: seconds, seed: 500 + round))
        gets[place].append(try turn(cluster, .get, seconds: getSeconds, seed: 5_000 + round))
      }
    }
    return try clusters.enumerated().map { place, cluster in
      let nodes: [ProcessMemory] = cluster.system.nodePIDs.map(ProcessMemory.init(pid:))
      guard let memory = nodes.max(by: { $0.residentBytes < $1.residentBytes }),
        nodes.allSatisfy({ $0.residentBytes > 0 })
      else { throw ComparisonError("a node of the cluster with \(cluster.system.name) has ended") }
      return Row(
        items: cluster.items, put: Measurement(rounds: puts[place]), get: Measurement(rounds: gets[place]),
        memory: memory)
    }
  }

  /// A short turn leaves a large table with a merge that writes a page for almost every put. Under a lasting load, each page
  /// takes many puts. The first size has a turn before and after the others, because a machine's speed changes.
  func runLong(after rows: [Row]) throws -> [LongTurn] {
    let perSecond: Double = max(rows[0].put.perSecond, 1)
    var found: [LongTurn] = try (clusters + [clusters[0]]).map { (cluster: Cluster) in
      let length: Int = max(seconds, Int(Double(cluster.items) / perSecond))
      return LongTurn(
        items: cluster.items, seconds: length, put: try turn(cluster, .put, seconds: length, seed: 50_000))
    }
    let again: LongTurn = found.removeLast()
    found[0].put = Measurement(rounds: [found[0].put, again.put])
    return found
  }

  private func turn(_ cluster: Cluster, _ verb: Verb, seconds: Int, seed: Int) throws -> Measurement {
    let space: KeySpace = .random(count: cluster.items, seed: UInt64(seed))
    let measured: Measurement = try turns.turn(cluster.system, .closed(clients: clients, seconds: seconds), verb, space)
    turns.note(
      "\(cluster.system.name), \(verb.rawValue): \(Numbers.grouped(measured.perSecond))/s, "
        + "\(Numbers.grouped(measured.systemCPUMicroseconds)) µs" + (measured.errorText.map { "; errors: \($0)" } ?? "")
    )
    return measured
  }

  private static let heading: String = """
    | items | operation | ops/s | CPU µs/op | CPU ÷ first size | p50 ms | p99 ms | p99.9 ms | errors |
    | --: | --- | --: | --: | --: | --: | --: | --: | --: |

    """

  static func table(_ turns: [LongTurn]) -> String {
    "\nUnder a lasting load. Each turn is as long as the first size needs for as many puts as the table has items. The first "
      + "row is the mean of a turn before and a turn after the others.\n\n" + heading
      + turns.map { line($0.items, "put for \($0.seconds) s", $0.put, first: turns[0].put) }.joined()
  }

  static func table(_ rows: [Row]) -> String {
    var text: String = heading
    for row in rows { text += line(row.items, "put", row.put, first: rows[0].put) }
    for row in rows { text += line(row.items, "get", row.get, first: rows[0].get) }
    text += "\n| items | a node's resident MiB | of these anonymous | peak MiB |\n| --: | --: | --: | --: |\n"
    for row in rows {
      let sizes: [Int] = [row.memory.residentBytes, row.memory.anonymousBytes, row.memory.peakBytes].map { $0 >> 20 }
      text += "| " + ([row.items] + sizes).map { Numbers.grouped(Double($0)) }.joined(separator: " | ") + " |\n"
    }
    return text
  }

  private static func line(_ items: Int, _ operation: String, _ value: Measurement, first: Measurement) -> String {
    var cells: [String] = [Numbers.grouped(Double(items)), operation, Numbers.grouped(value.perSecond)]
    cells.append(Numbers.grouped(value.systemCPUMicroseconds))
    cells.append(Numbers.ratio(value.systemCPUMicroseconds / first.systemCPUMicroseconds))
    cells += [value.p50Ms, value.p99Ms, value.p999Ms].map(Numbers.milliseconds) + ["\(value.errors)"]
    return "| " + cells.joined(separator: " | ") + " |\n"
  }
}

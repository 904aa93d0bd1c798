internal import ArgumentParser
internal import CMalloc
internal import Environment
internal import Simulation

/// The options of `simulate --scale`, and its report.
struct ScaleStudy: ParsableArguments {
  @Flag(help: "Measure messages and memory for each node of one region without faults: idle, then under load.")
  var scale = false
  @Option(help: "With --scale: nodes, 1 to 200. Default: 50.") var nodes: Int?
  @Option(help: "With --scale: shards, 1 to 4096. Default: 1000.") var shards: Int?
  @Option(help: "With --scale: calls a second under load, 1 to 100000. Half are puts. Default: 200.") var rate: Int?

  private typealias Figure = (name: String, title: String, values: [Int])

  private static let memoryNote =
    "Memory is the heap that a node frees when it ends. Code, threads, connections and files do not count."

  func validate() throws {
    for (name, value, most) in [("nodes", nodes, 200), ("shards", shards, 4_096), ("rate", rate, 100_000)] {
      guard let value else { continue }
      guard scale else { throw ValidationError("--\(name) needs --scale.") }
      guard (1...most).contains(value) else { throw ValidationError("--\(name) must be 1 to \(most).") }
    }
  }

  /// False if a call failed.
  func run(seed: UInt64, seconds: UInt64, json: Bool) throws -> Bool {
    let (nodes, shards) = (nodes ?? 50, shards ?? 1_000)
    var isSound = true
    for rate in [0, rate ?? 200] {
      let run = ScaleRun(nodes: nodes, shards: shards, seed: seed)
      let costs = try run.measure(for: .seconds(seconds), callsPerSecond: rate, heapBytes: Self.heapBytes)
      let figures = Self.figures(costs, seconds: Int(seconds))
      let (succeeded, failed) = run.calls
      let load = rate == 0 ? "idle" : "\(rate) calls a second (\(succeeded) succeeded, \(failed) failed)"
      Terminal.print(
        json
          ? """
          {"shards":\(shards),"seconds":\(seconds),"callsPerSecond":\(rate),"succeeded":\(succeeded),\
          "failed":\(failed),"nodes":[\(costs.indices.map { Self.json(figures, at: $0) }.joined(separator: ","))]}
          """ : "\(nodes) nodes, \(shards) shards, \(load):\n\(Self.table(figures))\n")
      if failed > 0 { isSound = false }
    }
    if !json { Terminal.print(Self.memoryNote) }
    return isSound
  }

  private static func heapBytes() -> Int {
    let heap = mallinfo2()
    return heap.uordblks + heap.hblkhd
  }

  private static func figures(_ costs: [NodeCost], seconds: Int) -> [Figure] {
    func rates(_ total: (NodeCost) -> Int) -> [Int] { costs.map { (total($0) + seconds / 2) / seconds } }
    return [
      ("replicas", "replicas", costs.map(\.replicas)),
      ("resting", "resting replicas", costs.map(\.resting)),
      ("consensusMessagesPerSecond", "consensus messages sent a second", rates(\.consensusMessages)),
      ("otherMessagesPerSecond", "other messages sent a second", rates(\.otherMessages)),
      ("sentBytesPerSecond", "bytes sent a second", rates(\.sentBytes)),
      ("heapBytes", "bytes of memory", costs.map(\.heapBytes)),
    ]
  }

  private static func json(_ figures: [Figure], at place: Int) -> String {
    "{\"node\":\(place + 1)\(figures.map { ",\"\($0.name)\":\($0.values[place])" }.joined())}"
  }

  private static func table(_ figures: [Figure]) -> String {
    func line(_ cells: [String], _ title: String) -> String {
      cells.map { String(repeating: " ", count: max(1, 12 - $0.count)) + $0 }.joined() + "  \(title)"
    }
    let lines = figures.map { figure in
      let values = figure.values.sorted()
      return line([0, values.count / 2, values.count - 1].map { String(values[$0]) }, figure.title)
    }
    return ([line(["least", "median", "most"], "of a node")] + lines).joined(separator: "\n")
  }
}

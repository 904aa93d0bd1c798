internal import Environment

/// Draws the patterns of a ``RequestWorkload``, and makes the first request of each.
struct RequestSource: OperationSource {
  private let patterns: [AccessPattern]
  private let mix: WeightedRanges
  /// Equal slices of the weights. Each round deals all in a random order, so that short runs keep the mix too.
  private var slices = Array(0..<1_000)
  private var dealt = 0
  private var filler: TemplateFiller
  /// The size of each pattern's last request.
  private var sizes: [Int]

  init(_ workload: RequestWorkload, at place: SourcePlace) {
    patterns = workload.patterns
    mix = WeightedRanges(patterns.indices.map { $0...$0 }, weights: patterns.map(\.weight))
    filler = TemplateFiller(workload.values, random: place.random())
    sizes = patterns.map { _ in 0 }
  }

  var kinds: [String] { patterns.map(\.name) }

  mutating func next() -> LoadOperation {
    let kind = dealPattern()
    filler.reset()
    let body = filler.filled(patterns[kind].steps[0].request, capacity: sizes[kind] + 32)
    sizes[kind] = body.count
    var operation = LoadOperation(kind: kind, patterns[kind].steps[0].call(body))
    guard patterns[kind].mayGoOn else { return operation }
    // Later steps get randomness of their own, so that answers do not change the sequence of operations.
    var later = filler
    later.random = SeededRandom(seed: filler.random.next())
    operation.run = PatternRun(patterns[kind].steps, first: operation.call, later)
    return operation
  }

  private mutating func dealPattern() -> Int {
    defer { dealt = (dealt + 1) % slices.count }
    slices.swapAt(dealt, filler.random.number(in: dealt...slices.count - 1))
    return mix.range(at: (Double(slices[dealt]) + filler.random.unit()) / Double(slices.count)).lowerBound
  }
}

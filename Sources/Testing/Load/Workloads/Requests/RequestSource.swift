internal import Environment

/// Draws the patterns of a ``RequestWorkload``, and makes the first request of each.
struct RequestSource: OperationSource {
  let kinds: [String]
  private let patterns: [AccessPattern]
  /// The kind of each pattern.
  private let patternKinds: [Int]
  private let mix: WeightedRanges
  /// Equal slices of the weights. Each round deals all in a random order, so that short runs keep the mix too.
  private var slices = Array(0..<1_000)
  private var dealt = 0
  private var filler: TemplateFiller
  /// The size of each pattern's last request.
  private var sizes: [Int]

  init(_ workload: RequestWorkload, at place: SourcePlace) {
    let names = workload.kinds
    kinds = names
    patterns = workload.patterns
    patternKinds = patterns.map { names.firstIndex(of: $0.name) ?? 0 }
    mix = WeightedRanges(patterns.indices.map { $0...$0 }, weights: patterns.map(\.weight))
    filler = TemplateFiller(workload.values, random: place.random())
    sizes = patterns.map { _ in 0 }
  }

  mutating func next() -> LoadOperation {
    let place = dealPattern()
    filler.reset()
    let body = filler.filled(patterns[place].steps[0].request, capacity: sizes[place] + 32)
    sizes[place] = body.count
    var operation = LoadOperation(kind: patternKinds[place], patterns[place].steps[0].call(body))
    guard patterns[place].mayGoOn else { return operation }
    // Later steps get randomness of their own, so that answers do not change the sequence of operations.
    var later = filler
    later.random = SeededRandom(seed: filler.random.next())
    operation.run = PatternRun(patterns[place].steps, first: operation.call, later)
    return operation
  }

  private mutating func dealPattern() -> Int {
    defer { dealt = (dealt + 1) % slices.count }
    slices.swapAt(dealt, filler.random.number(in: dealt...slices.count - 1))
    return mix.range(at: (Double(slices[dealt]) + filler.random.unit()) / Double(slices.count)).lowerBound
  }
}

internal import Environment
internal import Glibc
internal import Items

/// A call that may become a pattern.
struct Sample: Sendable {
  var accesses: [Access]
  var usage: Usage

  /// An estimate of its memory. A value takes several times its size.
  var heldBytes: Int {
    let items = accesses.flatMap { [$0.keyed, $0.before, $0.after].compactMap(\.self) + $0.page.rows.map(\.item) }
    return 1024 * accesses.count + usage.requestBytes + items.sum(\.sizeBytes)
  }
}

/// Calls of one wording and outcome. It counts all, and keeps a random sample for each magnitude of cost.
struct Family: Sendable {
  private struct Cell {
    var usage = Usage()
    var samples: [Sample] = []
  }

  let kind: RecordedKind
  private let outcome: [String]
  private var cells: [Int: Cell] = [:]
  private var random = SeededRandom(seed: 1)

  init(kind: RecordedKind, outcome: [String]) {
    self.kind = kind
    self.outcome = outcome
  }

  var usage: Usage { Usage(sumOf: cells.values.map(\.usage)) }

  /// - Parameter isSound: false counts the call, and does not keep it.
  mutating func add(_ sample: Sample, isSound: Bool, heldBytes: inout Int) {
    let usage = sample.usage
    let bytes = max(usage.requestBytes + usage.answerBytes + usage.itemBytes + usage.reversalBytes, 1)
    let own = Int(3 * log2(1 + 2 * usage.units)) * 100 + Int(2 * log2(Double(bytes)))
    let mayOpen = isSound && heldBytes < 2 * RecordingLimits.sampleBytesMax
    let place = mayOpen ? own : cells.keys.min { abs($0 - own) < abs($1 - own) } ?? own
    var cell = cells.removeValue(forKey: place) ?? Cell()
    defer { cells[place] = cell }
    cell.usage = Usage(sumOf: [cell.usage, usage])
    guard isSound, place == own else { return }
    let slot = Int(random.below(UInt64(cell.usage.calls)))
    if cell.samples.count < (heldBytes < RecordingLimits.sampleBytesMax ? RecordingLimits.samplesPerCellMax : 1) {
      cell.samples.append(sample)
      heldBytes += sample.heldBytes
    } else if slot < cell.samples.count {
      heldBytes += sample.heldBytes - cell.samples[slot].heldBytes
      cell.samples[slot] = sample
    }
  }

  /// - Parameter total: of all families of its operation.
  func patterns(among total: Usage) -> [Pattern] {
    // Items that only grow cost what their new size says.
    let alternates = usage.reversalBytes > -usage.requestBytes / 10
    let cells = cells.sorted { $0.key < $1.key }.map(\.value)
    let strata = cells.map { cell in
      Representatives.Stratum(
        count: cell.usage.calls, sums: cell.usage.figures(alternates: alternates),
        candidates: cell.samples.map { ($0, $0.usage.figures(alternates: alternates)) })
    }
    let patterns = Representatives.choose(strata, totals: total.figures()).map { sample, range in
      Pattern(
        kind: kind, outcome: outcome, sample: sample, recorded: Usage(sumOf: cells[range].map(\.usage)),
        reversal: alternates && sample.usage.reversalBytes != 0 ? sample.accesses[0].reversal : nil)
    }
    return kind.operation == "Scan" ? patterns.blendingScans : patterns.balanced
  }
}

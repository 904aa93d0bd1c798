internal import Settings

extension Template {
  /// The API's limit for a request.
  private static let bytesMax = 16 << 20
  /// Large templates get fewer samples.
  private static let sampledBytesMax = 64 << 10

  /// Some of its fillings, for a check.
  func samples(_ values: [NamedValue], count: Int) -> [[UInt8]] {
    var filler = TemplateFiller(values, isCheck: true)
    var samples: [[UInt8]] = []
    var total = 0
    while samples.count < count, total < Self.sampledBytesMax {
      filler.reset()
      let bytes = filler.filled(self)
      samples.append(bytes)
      total += bytes.count
    }
    return samples
  }

  /// Repeats and patterns multiply, so a short file could ask for terabytes.
  func checkSize(_ scope: PlaceholderScope, line: Int) throws(SettingsError) {
    guard estimatedBytes(scope.values) > Self.bytesMax else { return }
    throw scope.refusal(line, "this can grow beyond \(Self.bytesMax >> 20) MB, the limit of a request")
  }

  private func estimatedBytes(_ values: [NamedValue]) -> Int {
    parts.reduce(0) { sum, part in
      switch part {
      case .bytes(let bytes): return sum + bytes.count
      case .random(_, let length): return sum + length.upperBound + 1
      case .repeated(let list):
        let count = if case .count(let range) = list.elements { range.upperBound } else { 1 }
        return sum + count * list.each.estimatedBytes(values)
      case .value(let place):
        if case .pattern(let text) = values[place].form { return sum + text.estimatedBytes(values) }
        guard case .letters = values[place].form else { return sum + 1 }
        return sum + (values[place].numbers.ranges.map(\.upperBound).max() ?? 0) + 1
      default: return sum + 1
      }
    }
  }
}

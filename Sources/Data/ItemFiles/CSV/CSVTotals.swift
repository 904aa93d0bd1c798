/// Finds the row of totals of a spreadsheet. Its label proves nothing, since "Total" may be a key, so the columns are added up.
struct CSVTotals {
  enum Finding { case ordinary, labelled, addsUp }

  private static let labels = [
    "total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "gesamtsumme", "ergebnis", "gesamtergebnis",
    "totale", "totaal", "totalt", "somme", "suma", "summa",
  ].map { Array($0.utf8) }
  private static let amountBytesMax = 24

  private var sums: [SIMD2<Double>]
  private var rowCount = 0

  init(columnCount: Int) { sums = Array(repeating: .zero, count: columnCount) }

  mutating func take(_ cells: [[UInt8]]) -> Finding {
    guard let first = cells.first(where: { !$0.isEmpty }), Self.isLabel(first[...].trimmed) else {
      for (index, cell) in zip(sums.indices, cells) { sums[index] += Self.amount(cell) }
      rowCount += 1
      return .ordinary
    }
    let addsUp = zip(sums, cells.map(Self.amount)).contains { sum, amount in
      sum.indices.contains { abs(sum[$0] - amount[$0]) < abs(amount[$0]) * 1e-9 }
    }
    return addsUp && rowCount > 1 ? .addsUp : .labelled
  }

  private static func isLabel(_ cell: ArraySlice<UInt8>) -> Bool {
    let word = cell.dropLast(cell.last == UInt8(ascii: ":") ? 1 : 0)
    return labels.contains { $0.count == word.count && $0.elementsEqual(word) { $0 == $1 | 0x20 } }
  }

  /// The cell read with a decimal point, and with a decimal comma. Currency signs do not matter, and text is zero.
  private static func amount(_ cell: [UInt8]) -> SIMD2<Double> {
    guard cell.count <= amountBytesMax else { return .zero }
    var (digits, sign, divisor, step) = (0.0, 1.0, SIMD2<Double>.one, SIMD2<Double>.one)
    for byte in cell {
      switch Unicode.Scalar(byte) {
      case "0"..."9":
        digits = digits * 10 + Double(byte & 0x0F)
        divisor *= step
      case ".": step.x = 10
      case ",": step.y = 10
      case "-": sign = -1
      case "A"..."Z", "a"..."z": return .zero
      default: continue
      }
    }
    return sign * digits / divisor
  }
}

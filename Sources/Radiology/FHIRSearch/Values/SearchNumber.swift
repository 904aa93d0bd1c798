/// A decimal number that knows its precision. Nothing is rounded.
struct SearchNumber {
  private static let digitsMax = 110
  private static let exponentMax = 9_999

  private var isNegative: Bool
  private var digits: [UInt8]
  /// Of the last digit.
  private var exponent: Int

  init?(_ text: [UInt8]) {
    isNegative = text.first == UInt8(ascii: "-")
    let unsigned = text.dropFirst(isNegative ? 1 : 0)
    let halves = unsigned.split(maxSplits: 1, omittingEmptySubsequences: false) { $0 | 0x20 == UInt8(ascii: "e") }
    let parts = halves[0].split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
    digits = parts.joined().map { $0 &- UInt8(ascii: "0") }
    guard let power = halves.count > 1 ? Int(String(decoding: halves[1], as: UTF8.self)) : 0,
      power.magnitude <= Self.exponentMax, (1...Self.digitsMax).contains(digits.count), digits.allSatisfy({ $0 < 10 })
    else { return nil }
    exponent = power - (parts.count > 1 ? parts[1].count : 0)
  }

  /// Sorts as the number does: the sign, the first digit's place, the digits and an end mark.
  var key: [UInt8] {
    guard let first = digits.firstIndex(where: { $0 > 0 }), let last = digits.lastIndex(where: { $0 > 0 }) else {
      return [2]
    }
    let place = 0x8000 + exponent + digits.count - first
    var size = [UInt8(place >> 8), UInt8(place & 0xFF)]
    size += digits[first...last].map { $0 + 1 }
    size.append(0)
    return isNegative ? [1] + size.map(~) : [3] + size
  }

  /// Half of the last digit's unit below and above.
  var precision: (low: Self, high: Self) {
    let outer = tenth(times: 10, plus: 5)
    guard digits.allSatisfy({ $0 == 0 }) else { return ordered(tenth(times: 10, plus: -5), outer) }
    var opposite = outer
    opposite.isNegative.toggle()
    return ordered(opposite, outer)
  }

  /// Ten per cent below and above.
  var surroundings: (low: Self, high: Self) { ordered(tenth(times: 9), tenth(times: 11)) }

  private func ordered(_ inner: Self, _ outer: Self) -> (Self, Self) { isNegative ? (outer, inner) : (inner, outer) }

  /// Calculates on the digits, and moves the point one place to the left.
  private func tenth(times factor: Int, plus addend: Int = 0) -> Self {
    var (result, carry) = (self, addend)
    (result.digits, result.exponent) = ([0, 0] + digits, exponent - 1)
    for index in result.digits.indices.reversed() {
      // The borrowed ten keeps the sum positive.
      let sum = Int(result.digits[index]) * factor + carry + 10
      (result.digits[index], carry) = (UInt8(sum % 10), sum / 10 - 1)
    }
    return result
  }
}

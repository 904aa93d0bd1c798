public import Items

/// Numbers as PartiQL reads them: exponent and scale are 32-bit integers. Other operations accept longer exponents.
public enum NumberLiteral {
  public static func number(_ text: [UInt8]) throws(NumberError) -> Number {
    guard let scale = scale(of: text) else { throw .notNumeric(text) }
    do throws(NumberError) {
      return try Number(parsing: text)
    } catch {
      // The service's magnitude wraps around.
      let digits: Int = mantissa(of: text).drop { $0 <= UInt8(ascii: "0") }.count { $0 != UInt8(ascii: ".") }
      throw error == .overflow && digits - Int(scale) > Int(Int32.max) ? .underflow : error
    }
  }

  /// The digits after the point, less the exponent; nil if that or the exponent does not fit.
  static func scale(of text: [UInt8]) -> Int32? {
    let front: ArraySlice<UInt8> = mantissa(of: text)
    let exponent: Int32? = front.count == text.count ? 0 : Int32(Array(text.dropFirst(front.count + 1)).text)
    let fraction: ArraySlice<UInt8> = front.drop { $0 != UInt8(ascii: ".") }.dropFirst()
    return exponent.flatMap { Int32(exactly: fraction.count - Int($0)) }
  }

  private static func mantissa(of text: [UInt8]) -> ArraySlice<UInt8> {
    text.prefix { $0 != UInt8(ascii: "e") && $0 != UInt8(ascii: "E") }
  }
}

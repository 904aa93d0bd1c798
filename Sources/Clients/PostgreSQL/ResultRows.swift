internal import CPostgreSQL

/// What a statement answered, in text form. It lives on its connection's thread.
package final class ResultRows {
  private let functions: gantry_libpq
  private let result: OpaquePointer
  package let count: Int

  init(_ functions: gantry_libpq, _ result: OpaquePointer) {
    self.functions = functions
    self.result = result
    count = Int(functions.ntuples(result))
  }

  deinit { functions.clear(result) }

  /// How many rows a command changed.
  package var affected: Int { Int(String(cString: functions.cmdTuples(result)!)) ?? 0 }

  package func isNull(_ row: Int, _ column: Int) -> Bool { functions.getisnull(result, Int32(row), Int32(column)) == 1 }

  package func bytes(_ row: Int, _ column: Int) -> [UInt8]? {
    guard !isNull(row, column) else { return nil }
    let length = Int(functions.getlength(result, Int32(row), Int32(column)))
    let start = UnsafeRawPointer(functions.getvalue(result, Int32(row), Int32(column))!)
    return Array(UnsafeRawBufferPointer(start: start, count: length))
  }

  package func text(_ row: Int, _ column: Int) -> String? {
    bytes(row, column).map { String(decoding: $0, as: UTF8.self) }
  }

  package func integer(_ row: Int, _ column: Int) -> Int? { text(row, column).flatMap { Int($0) } }

  package func flag(_ row: Int, _ column: Int) -> Bool { text(row, column) == "t" }

  /// A `bytea` in its form `\x…`.
  package func binary(_ row: Int, _ column: Int) -> [UInt8]? {
    bytes(row, column).map { HexText.decode($0.dropFirst(2)) }
  }
}

package enum HexText {
  private static let digits = Array("0123456789abcdef".utf8)

  package static func encode(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
  }

  /// Digits that the server or ``encode(_:)`` wrote.
  package static func decode(_ text: ArraySlice<UInt8>) -> [UInt8] {
    // Letters have the bit 0x40, and their low bits count from 1.
    func value(_ digit: UInt8) -> UInt8 { (digit & 15) &+ 9 &* (digit >> 6) }
    return [UInt8](unsafeUninitializedCapacity: text.count / 2) { bytes, count in
      count = text.count / 2
      for index in 0..<count {
        let place: Int = text.startIndex + 2 * index
        bytes[index] = value(text[place]) << 4 | value(text[place + 1])
      }
    }
  }
}

internal import Load

struct KeyedValue: Sendable {
  var key: [UInt8]
  var value: [UInt8]
}

/// The calls that write each row once, several rows a call.
struct FillSource: OperationSource {
  let kinds: [String] = ["fill"]
  private let order: [Int]
  private let rowsPerCall: Int
  private let call: @Sendable (ArraySlice<Int>) -> WireCall
  private var done: Int = 0

  /// - Parameter order: the numbers of the rows.
  init(order: [Int], rowsPerCall: Int, callForNumbers: @escaping @Sendable (ArraySlice<Int>) -> WireCall) {
    self.order = order
    self.rowsPerCall = rowsPerCall
    call = callForNumbers
  }

  /// With the keys and values of a comparison.
  init(order: [Int], rowsPerCall: Int, call: @escaping @Sendable ([KeyedValue]) -> WireCall) {
    self.init(
      order: order, rowsPerCall: rowsPerCall,
      callForNumbers: { numbers in
        call(numbers.map { KeyedValue(key: KeySpace.key($0), value: ComparisonSource.value(UInt64($0))) })
      })
  }

  var callCount: Int { (order.count + rowsPerCall - 1) / rowsPerCall }

  mutating func next() -> LoadOperation {
    let first: Int = done % callCount * rowsPerCall
    done += 1
    return LoadOperation(kind: 0, call(order[first...].prefix(rowsPerCall)))
  }
}

/// Finds many byte strings in one pass over a text (Aho and Corasick, 1975).
///
/// All searches together take time in proportion to the total length of needles and texts, whatever they hold. A state
/// stands for a prefix of a needle. State 0 is the empty prefix.
struct NeedleSet {
  private struct State {
    /// Negative: no prefix is one byte longer. Below 256: only this byte leads on, to the next state in `states`.
    /// Otherwise the offset of a table in `branches`.
    var edge: Int32 = -1
    /// The longest proper suffix that is a state too. Negative until a text has reached this state.
    var fallback: Int32 = -1
    /// The number of the longest needle that ends here.
    var needle: Int32 = 0
  }

  /// For each needle, its index in the result of ``search(_:)``. Equal needles share one, and the empty needle has 0.
  private(set) var numbers: [Int] = []
  private var states: [State] = [State(edge: 256, fallback: 0)]
  /// Tables of the next state for each byte, or 0. A needle adds at most one table. The first is unused.
  private var branches: [Int32] = [Int32](repeating: 0, count: 512)
  /// For each number, that of the longest needle which is a proper suffix.
  private var suffixes: [Int32] = [0]
  /// States that wait for their fallback, the shortest last.
  private var unlinked: [Int32] = []

  init(_ needles: [[UInt8]]) {
    states.reserveCapacity(needles.reduce(1) { $0 + $1.count })
    for needle in needles { numbers.append(insert(needle)) }
  }

  /// Whether each needle occurs in `text`, by its number.
  mutating func search(_ text: [UInt8]) -> [Bool] {
    var found: [Bool] = [Bool](repeating: false, count: suffixes.count)
    found[0] = true
    var state: Int32 = 0
    for byte in text {
      state = advance(state, by: byte)
      var needle: Int = Int(states[Int(state)].needle)
      while !found[needle] {
        found[needle] = true
        needle = Int(suffixes[needle])
      }
    }
    return found
  }

  /// 0 if there is none.
  @inline(__always) private func child(of state: Int32, by byte: UInt8) -> Int32 {
    let edge: Int = Int(states[Int(state)].edge)
    return edge >= 256 ? branches[edge + Int(byte)] : edge == Int(byte) ? state + 1 : 0
  }

  /// The longest state that ends with `byte` after `start`.
  ///
  /// Fallbacks are found here, when they are first needed. To find all of them beforehand takes several times as long.
  @inline(__always) private mutating func advance(_ start: Int32, by byte: UInt8) -> Int32 {
    var state: Int32 = start
    var next: Int32 = 0
    while true {
      next = child(of: state, by: byte)
      if next != 0 {
        if states[Int(next)].fallback >= 0 { break }
        unlinked.append(next)
        next = 0
      }
      if state == 0 { break }
      state = states[Int(state)].fallback
    }
    while let longer = unlinked.popLast() {
      let (own, suffix): (Int32, Int32) = (states[Int(longer)].needle, states[Int(next)].needle)
      if own == 0 { states[Int(longer)].needle = suffix } else { suffixes[Int(own)] = suffix }
      states[Int(longer)].fallback = next
      next = longer
    }
    return next
  }

  private mutating func insert(_ needle: [UInt8]) -> Int {
    var state: Int32 = 0
    var known: Int = 0
    while known < needle.count, case let next = child(of: state, by: needle[known]), next != 0 {
      (state, known) = (next, known + 1)
    }
    if known < needle.count {
      branches[table(of: state) + Int(needle[known])] = Int32(states.count)
      for byte in needle[(known + 1)...] { states.append(State(edge: Int32(byte))) }
      state = Int32(states.count)
      states.append(State())
    }
    if state != 0, states[Int(state)].needle == 0 {
      states[Int(state)].needle = Int32(suffixes.count)
      suffixes.append(0)
    }
    return Int(states[Int(state)].needle)
  }

  /// The offset of the state's table, which is made if it has none.
  private mutating func table(of state: Int32) -> Int {
    let edge: Int = Int(states[Int(state)].edge)
    if edge >= 256 { return edge }
    let offset: Int = branches.count
    branches += [Int32](repeating: 0, count: 256)
    if edge >= 0 { branches[offset + edge] = state + 1 }
    states[Int(state)].edge = Int32(offset)
    return offset
  }
}

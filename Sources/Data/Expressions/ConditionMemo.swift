internal import Items

/// What one evaluation of a condition has found out about the large values of its item.
///
/// A condition may have thousands of operands, and a list 200,000 elements. One pass over the list for each operand would
/// hold a node's event loop long enough for an election. So only the first passes are made directly, and ordinary
/// conditions allocate nothing here.
///
/// Comparisons with a literal need no memo: they cost at most the literal's size, which the request pays for. A search
/// for a literal costs the size of the text: see ``TextSearches``.
struct ConditionMemo {
  private static let shortBytesMax: Int = 256
  private static let shortListMax: Int = 32

  let condition: Condition.Node
  var searches: TextSearches = TextSearches()
  private var directPassesLeft: Int = 2
  /// Equal values have the same id.
  private var ids: [AttributeValue: Int] = [:]
  private var idsByPath: [DocumentPath: Int] = [:]
  private var elementsByPath: [DocumentPath: Set<Int>] = [:]
  private var sizesByPath: [DocumentPath: Int] = [:]
  private var answers: [Condition.Node: Bool] = [:]

  init(of condition: Condition.Node) { self.condition = condition }

  /// An operand's value in the item, and its path if it has one.
  struct Found {
    let value: AttributeValue
    let path: DocumentPath?

    /// Nil for a literal, and for a value that is quick to compare.
    fileprivate var pathIfLarge: DocumentPath? {
      switch value {
      case .number, .bool, .null: nil
      case .string(let bytes), .binary(let bytes): bytes.count > ConditionMemo.shortBytesMax ? path : nil
      case .stringSet, .numberSet, .binarySet, .list, .map: path
      }
    }
  }

  mutating func find(_ operand: Condition.Operand, in item: AttributeMap) -> Found? {
    switch operand {
    case .path(let path): path.value(in: item).map { Found(value: $0, path: path) }
    case .value(let value): Found(value: value, path: nil)
    case .size(let inner):
      find(inner, in: item).flatMap { size(of: $0) }.map { Found(value: .number(Number($0)), path: nil) }
    }
  }

  mutating func areEqual(_ left: Found, _ right: Found) -> Bool {
    guard left.pathIfLarge != nil, right.pathIfLarge != nil, !takeDirectPass() else { return left.value == right.value }
    return id(of: left) == id(of: right)
  }

  /// - Parameter elements: those of the list at `path`.
  mutating func list(_ elements: [AttributeValue], at path: DocumentPath?, contains part: Found) -> Bool {
    guard let path, elements.count > Self.shortListMax || part.pathIfLarge != nil, !takeDirectPass() else {
      return elements.contains(part.value)
    }
    let known: Set<Int> = elementsByPath[path] ?? Set(elements.map { id(ofValue: $0) })
    elementsByPath[path] = known
    return known.contains(id(of: part))
  }

  /// Runs `test` once for each term on two large attributes.
  ///
  /// - Parameter term: made of the two paths, it identifies the test.
  mutating func answer(
    _ left: Found, _ right: Found, term: (Condition.Operand, Condition.Operand) -> Condition.Node, test: () -> Bool
  ) -> Bool {
    guard let one = left.pathIfLarge, let other = right.pathIfLarge, !takeDirectPass() else { return test() }
    let key: Condition.Node = term(.path(one), .path(other))
    let answer: Bool = answers[key] ?? test()
    answers[key] = answer
    return answer
  }

  /// Only the size of a string takes a pass.
  private mutating func size(of found: Found) -> Int? {
    guard case .string = found.value, let path = found.pathIfLarge, !takeDirectPass() else {
      return found.value.expressionSize
    }
    let size: Int? = sizesByPath[path] ?? found.value.expressionSize
    sizesByPath[path] = size
    return size
  }

  private mutating func takeDirectPass() -> Bool {
    directPassesLeft -= 1
    return directPassesLeft >= 0
  }

  private mutating func id(of found: Found) -> Int {
    guard let path = found.path else { return id(ofValue: found.value) }
    if let known = idsByPath[path] { return known }
    let new: Int = id(ofValue: found.value)
    idsByPath[path] = new
    return new
  }

  private mutating func id(ofValue value: AttributeValue) -> Int {
    if let known = ids[value] { return known }
    let new: Int = ids.count
    ids[value] = new
    return new
  }
}

internal import Items

/// What one evaluation of a condition has found out about large attributes and literals.
///
/// A condition may have thousands of operands, and a list 200,000 elements. One pass over the list for each operand would
/// hold a node's event loop long enough for an election. So only the first passes are made directly, and ordinary
/// conditions allocate nothing here.
///
/// A large literal is treated like an attribute from its third use on. For searches in texts, see ``TextSearches``.
struct ConditionMemo {
  private static let shortBytesMax: Int = 256
  private static let shortListMax: Int = 32

  let condition: Condition.Node
  private let isCheap: Bool
  var searches: TextSearches = TextSearches()
  private var directPassesLeft: Int = 2
  /// Equal values have the same id.
  private var ids: [AttributeValue: Int] = [:]
  private var idsByPlace: [Int: Int] = [:]
  private var elementsByPlace: [Int: Set<Int>] = [:]
  private var sizesByPlace: [Int: Int] = [:]
  private var usesByPlace: [Int: Int] = [:]
  private var answers: [Question: Bool] = [:]

  init(of condition: Condition.Node, isCheap: Bool) { (self.condition, self.isCheap) = (condition, isCheap) }

  enum Term: Hashable {
    case order(Comparator)
    case prefix
    case member
  }

  private struct Question: Hashable {
    let term: Term
    let left: Int
    let right: Int
  }

  /// An operand's value in the item.
  struct Found {
    let value: AttributeValue
    /// Nil if nothing is remembered about the value.
    let place: Int?
  }

  mutating func find(_ operand: Condition.Operand, in item: AttributeMap) -> Found? {
    switch operand {
    case .path(let path): path.value(in: item).map { Found(value: $0, place: Self.place(of: $0)) }
    case .value(let value): Found(value: value, place: isCheap ? nil : place(ofLiteral: value))
    case .size(let inner):
      find(inner, in: item).flatMap { size(of: $0) }.map { Found(value: .number(Number($0)), place: nil) }
    }
  }

  /// Identifies a value by its address and type. The condition and the item keep the address valid.
  ///
  /// Nil for a value that is quick to compare.
  private static func place(of value: AttributeValue) -> Int? {
    let address: Int? =
      switch value {
      case .number, .bool, .null: nil
      case .string(let bytes), .binary(let bytes): bytes.count > shortBytesMax ? bytes.address : nil
      case .stringSet(let members), .binarySet(let members): members.address
      case .numberSet(let members): members.address
      case .list(let elements): elements.address
      case .map(let map): map.elements.address
      }
    return address.map { ($0 &<< 4) | Int(ValueType(of: value).rawValue) }
  }

  private mutating func place(ofLiteral value: AttributeValue) -> Int? {
    guard let place = Self.place(of: value) else { return nil }
    let uses: Int = (usesByPlace[place] ?? 0) + 1
    usesByPlace[place] = uses
    return uses > 2 ? place : nil
  }

  mutating func areEqual(_ left: Found, _ right: Found) -> Bool {
    guard left.place != nil, right.place != nil, !takeDirectPass() else { return left.value == right.value }
    return id(of: left) == id(of: right)
  }

  /// - Parameter elements: those of the list at `place`.
  mutating func list(_ elements: [AttributeValue], at place: Int?, contains part: Found) -> Bool {
    guard let place, elements.count > Self.shortListMax || part.place != nil, !takeDirectPass() else {
      return elements.contains(part.value)
    }
    let known: Set<Int> = elementsByPlace[place] ?? Set(elements.map { id(ofValue: $0) })
    elementsByPlace[place] = known
    return known.contains(id(of: part))
  }

  /// Runs `test` once for each term on two large values.
  mutating func answer(_ left: Found, _ right: Found, term: Term, test: () -> Bool) -> Bool {
    guard let one = left.place, let other = right.place, !takeDirectPass() else { return test() }
    let key: Question = Question(term: term, left: one, right: other)
    let answer: Bool = answers[key] ?? test()
    answers[key] = answer
    return answer
  }

  /// Only the size of a string takes a pass.
  private mutating func size(of found: Found) -> Int? {
    guard case .string = found.value, let place = found.place, !takeDirectPass() else {
      return found.value.expressionSize
    }
    let size: Int? = sizesByPlace[place] ?? found.value.expressionSize
    sizesByPlace[place] = size
    return size
  }

  private mutating func takeDirectPass() -> Bool {
    directPassesLeft -= 1
    return directPassesLeft >= 0
  }

  private mutating func id(of found: Found) -> Int {
    guard let place = found.place else { return id(ofValue: found.value) }
    if let known = idsByPlace[place] { return known }
    let new: Int = id(ofValue: found.value)
    idsByPlace[place] = new
    return new
  }

  private mutating func id(ofValue value: AttributeValue) -> Int {
    if let known = ids[value] { return known }
    let new: Int = ids.count
    ids[value] = new
    return new
  }
}

internal import Bytes
internal import Items

extension Condition.Node {
  func holds(_ item: AttributeMap, isCheap: Bool) -> Bool {
    var memo: ConditionMemo = ConditionMemo(of: self, isCheap: isCheap)
    return memo.holds(self, item)
  }
}

extension ConditionMemo {
  fileprivate mutating func holds(_ node: Condition.Node, _ item: AttributeMap) -> Bool {
    switch node {
    case .all(let terms): terms.allSatisfy { holds($0, item) }
    case .any(let terms): terms.contains { holds($0, item) }
    case .not(let term): !holds(term, item)
    case .compare(let comparator, let left, let right): compare(comparator, find(left, in: item), find(right, in: item))
    case .between(let operand, let low, let high): isBetween(operand, low, high, item)
    case .isIn(let operand, let candidates): isIn(operand, candidates, item)
    case .exists(let path): path.value(in: item) != nil
    case .notExists(let path): path.value(in: item) == nil
    case .hasType(let operand, let type): find(operand, in: item).map { ValueType(of: $0.value) == type } ?? false
    case .beginsWith(let operand, let prefix): beginsWith(find(operand, in: item), find(prefix, in: item))
    case .contains(let operand, let part): contains(find(operand, in: item), find(part, in: item), item)
    }
  }

  private mutating func compare(_ comparator: Comparator, _ left: Found?, _ right: Found?) -> Bool {
    guard let left, let right else { return comparator == .notEqual }
    guard comparator.needsOrder else { return areEqual(left, right) == (comparator == .equal) }
    return answer(left, right, term: .order(comparator), test: { comparator.orders(left.value, right.value) })
  }

  private mutating func isBetween(
    _ operand: Condition.Operand, _ low: Condition.Operand, _ high: Condition.Operand, _ item: AttributeMap
  ) -> Bool {
    guard let found = find(operand, in: item), compare(.lessOrEqual, find(low, in: item), found) else { return false }
    return compare(.lessOrEqual, found, find(high, in: item))
  }

  private mutating func isIn(
    _ operand: Condition.Operand, _ candidates: [Condition.Operand], _ item: AttributeMap
  ) -> Bool {
    guard let found = find(operand, in: item) else { return false }
    return candidates.contains { compare(.equal, found, find($0, in: item)) }
  }

  private mutating func beginsWith(_ whole: Found?, _ prefix: Found?) -> Bool {
    guard let whole, let prefix else { return false }
    switch (whole.value, prefix.value) {
    case (.string(let bytes), .string(let start)), (.binary(let bytes), .binary(let start)):
      return answer(whole, prefix, term: .prefix, test: { bytes.starts(with: start) })
    default: return false
    }
  }

  /// A part of a string or binary, or a member of a set or list.
  private mutating func contains(_ whole: Found?, _ part: Found?, _ item: AttributeMap) -> Bool {
    guard let whole, let part else { return false }
    switch (whole.value, part.value) {
    case (.string(let bytes), .string(let wanted)), (.binary(let bytes), .binary(let wanted)):
      return searches.text(bytes, holds: wanted, in: condition, item)
    case (.stringSet(let members), .string(let member)), (.binarySet(let members), .binary(let member)):
      return answer(whole, part, term: .member, test: { members.has(member, sortedBy: ByteOrder.precedes) })
    case (.numberSet(let members), .number(let member)): return members.has(member, sortedBy: <)
    case (.list(let elements), _): return list(elements, at: whole.place, contains: part)
    default: return false
    }
  }
}

extension Array where Element: Equatable {
  /// A binary search.
  func has(_ member: Element, sortedBy precedes: (Element, Element) -> Bool) -> Bool {
    var (low, high): (Int, Int) = (0, count)
    while low < high {
      let middle: Int = (low + high) / 2
      if precedes(self[middle], member) { low = middle + 1 } else { high = middle }
    }
    return low < count && self[low] == member
  }
}

extension Comparator {
  /// For a comparator that needs an order. False if the values have none.
  fileprivate func orders(_ left: AttributeValue, _ right: AttributeValue) -> Bool {
    guard let order = left.order(to: right) else { return false }
    switch self {
    case .less: return order < 0
    case .lessOrEqual: return order <= 0
    case .greater: return order > 0
    default: return order >= 0
    }
  }
}

internal import Items

enum PathOperator: String {
  case implies, or, xor, and, `in`
  case equal = "="
  case unequal = "!="
  case greater = ">"
  case atLeast = ">="
  case atMost = "<="
  case union = "|"
  case plus = "+"
  case join = "&"

  var precedence: Int {
    switch self {
    case .implies: 1
    case .or, .xor: 2
    case .and: 3
    case .in: 4
    case .equal, .unequal: 5
    case .greater, .atLeast, .atMost: 6
    case .union: 7
    case .plus, .join: 8
    }
  }

  func apply(_ left: [FHIRNode], _ right: () -> [FHIRNode]) -> [FHIRNode] {
    switch self {
    case .implies: return Self.logic(decidedBy: true, left.single?.bool.map(!), right)
    case .or: return Self.logic(decidedBy: true, left.single?.bool, right)
    case .and: return Self.logic(decidedBy: false, left.single?.bool, right)
    case .in: return .truth(left.single.map { value in right().contains { $0.value == value } })
    case .union: return left + right()
    case .join: return .text((left.single?.text ?? "") + (right().single?.text ?? ""))
    case .plus: return .number((left + right()).compactMap(\.value.integer).reduce(0, &+))
    case .equal, .unequal, .xor:
      let right = right()
      if self == .equal, left.isEmpty || right.isEmpty { return .truth(false) }
      guard let left = left.single, let right = right.single else { return [] }
      return .truth((left == right) == (self == .equal))
    case .greater: return .truth(Self.isLess(right().single, left.single))
    case .atLeast: return .truth(Self.isLess(left.single, right().single).map(!))
    case .atMost: return .truth(Self.isLess(right().single, left.single).map(!))
    }
  }

  /// Logic with three values: nil is unknown.
  private static func logic(decidedBy decisive: Bool, _ left: Bool?, _ right: () -> [FHIRNode]) -> [FHIRNode] {
    if left == decisive { return .truth(decisive) }
    let right = right().single?.bool
    return .truth(right == decisive || left != nil ? right : nil)
  }

  /// Compares numbers, times, and quantities of the same unit.
  private static func isLess(_ left: JSONValue?, _ right: JSONValue?) -> Bool? {
    guard let left, let right else { return nil }
    if let left = left.double, let right = right.double { return left < right }
    if case (.string(let left), .string(let right)) = (left, right) {
      return FHIRTime(right).flatMap { FHIRTime(left)?.isBefore($0) }
    }
    return (left["code"] ?? left["unit"]) == (right["code"] ?? right["unit"])
      ? isLess(left["value"], right["value"]) : nil
  }
}

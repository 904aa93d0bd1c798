internal import Items

/// One operator with one key and its values.
struct PolicyCondition: Sendable {
  /// A comparison that is no wildcard match costs about as much as this many characters of one.
  private static let comparisonSteps: Int = 4

  /// Operator and key as they are written.
  let title: String
  let comparison: ConditionOperator
  let key: String
  /// The values. Which list has them depends on the operator.
  private var literals: Set<[UInt8]> = []
  private var templates: [PolicyTemplate] = []
  private var numbers: [Number] = []
  private var networks: [AddressRange] = []

  init(title: String, _ comparison: ConditionOperator, key: String) {
    self.title = title
    self.comparison = comparison
    self.key = ConditionKeys.canonical(key)
  }

  /// Its own key, and those of its variables.
  var keys: [String] { [key] + templates.flatMap(\.variables) }

  /// The values of an operator on strings or ARNs.
  var texts: [String] { literals.map { String(decoding: $0, as: UTF8.self) }.sorted() + templates.map(\.text) }

  mutating func add(_ element: PolicyElement, hasVariables: Bool) throws(PolicyError) {
    let text: String = try element.scalar()
    let isVariable: Bool = hasVariables && text.contains("${")
    switch comparison.test {
    case .like,
      .equal where isVariable, .equalIgnoringCase where isVariable, .bool where isVariable:
      templates.append(try element.template(hasVariables: hasVariables, hasWildcards: comparison.test == .like))
    case .equal, .equalIgnoringCase: literals.insert(folded(text))
    case .bool, .null: literals.insert(folded(String(try element.require(Bool(text.lowercased()), "true or false"))))
    case .binary: literals.insert(Base64.encode(try element.require(try? Base64.decode(Array(text.utf8)), "Base64")))
    case .number: numbers.append(try element.require(number(text), "a number"))
    case .date: numbers.append(try element.require(number(text), "a time such as 2030-01-31T12:00:00Z"))
    case .address: networks.append(try element.require(AddressRange(text), "an address or a range such as 10.0.0.0/8"))
    }
  }

  func holds(_ evaluation: PolicyEvaluation, inAllow: Bool) -> Bool {
    let values: [String] = evaluation.values(of: key)
    if case .null = comparison.test { return literals.contains(folded(String(values.isEmpty))) }
    if values.isEmpty { return comparison.holdsWithoutKey }
    let patterns: [WildcardPattern] = templates.compactMap { $0.resolved(evaluation) }
    // IAM leaves several values without a quantifier undefined. Here they get the reading that allows less.
    let needsAll: Bool = comparison.quantifier.map { $0 == .all } ?? inAllow
    let steps: Int = Self.comparisonSteps * (1 + patterns.count + numbers.count + networks.count)
    for value in values {
      guard evaluation.spend(steps + value.utf8.count) else { return false }
      let passes: Bool = isListed(value, patterns, evaluation) != comparison.isNegated
      if passes != needsAll { return passes }
    }
    return needsAll
  }

  private func isListed(_ value: String, _ patterns: [WildcardPattern], _ evaluation: PolicyEvaluation) -> Bool {
    let bytes: [UInt8] = folded(value)
    switch comparison.test {
    case .like, .equal, .binary:
      return literals.contains(bytes) || patterns.contains { $0.matches(bytes, evaluation) }
    case .equalIgnoringCase, .bool, .null:
      return literals.contains(bytes)
        || patterns.contains {
          evaluation.spend($0.bytes.count) && folded(String(decoding: $0.bytes, as: UTF8.self)) == bytes
        }
    case .number(let signs), .date(let signs):
      guard let given = number(value) else { return false }
      return numbers.contains { signs.contains(given < $0 ? -1 : given == $0 ? 0 : 1) }
    case .address:
      guard let address = AddressRange(value) else { return false }
      return networks.contains { $0.contains(address) }
    }
  }

  /// Texts are compared as bytes: `String` takes a composed and a decomposed letter for equal, and keys differ by that.
  private func folded(_ text: String) -> [UInt8] {
    switch comparison.test {
    case .equalIgnoringCase, .bool: Array(text.lowercased().utf8)
    default: Array(text.utf8)
    }
  }

  private func number(_ text: String) -> Number? {
    if case .date = comparison.test { return PolicyTime.milliseconds(text).map { Number($0) } }
    return try? Number(parsing: Array(text.utf8))
  }
}

internal import Expressions
internal import Items

extension UpdateEffect {
  /// Whether the term can be expected to stop a repeat of this update. True where that is unknown.
  func falsifies(_ term: ConditionTerm) -> Bool {
    guard term.names.contains(where: changed.contains) else { return false }
    if case .comparison(_, let path, _) = term.form, !mayChange(path) { return false }
    return !canGoOn(under: term)
  }

  /// Whether the term is false after this update, whatever the item was.
  func surelyFalsifies(_ term: ConditionTerm) -> Bool {
    guard term.names.count == 1, changed.contains(term.names[0]) else { return false }
    // Legacy parameters name only whole attributes.
    func writes(_ path: DocumentPath?) -> Bool {
      guard let path, !actions.isEmpty else { return true }
      return actions.contains { path.components.starts(with: $0.path.components) }
    }
    let accumulates: Bool = accumulated.contains(term.names[0])
    switch term.form {
    case .comparison(.equal, let path, _): return writes(path) && !canGoOn(under: term)
    case .absent: return writes(term.path) && !canGoOn(under: term)
    case .present: return !accumulates && actions.contains { $0.path == term.path && Self.isRemoval($0.change) }
    case .comparison, .other: return !accumulates && isFalseOnOwnValues(term)
    }
  }

  private static func isRemoval(_ change: UpdateExpression.Change) -> Bool {
    if case .remove = change { true } else { false }
  }

  /// As `seen < :now` is after `SET seen = :now`, and `NOT contains(ids, :id)` after `ADD ids :ids`.
  private func isFalseOnOwnValues(_ term: ConditionTerm) -> Bool {
    let own: [(path: DocumentPath, change: UpdateExpression.Change)] = actions.filter {
      term.names == [$0.path.topLevelName]
    }
    guard let condition: Condition = term.condition,
      let item: AttributeMap = try? UpdateExpression(changes: own).apply(to: AttributeMap())
    else { return false }
    let replaces: Bool = own.allSatisfy { if case .set(.operand(.value)) = $0.change { true } else { false } }
    return !condition.evaluate(item) && (replaces || condition.evaluate(AttributeMap()))
  }

  private func mayChange(_ path: DocumentPath) -> Bool {
    // A removal from a list moves the other elements.
    actions.isEmpty
      || actions.contains { action in
        zip(action.path.components.prefix { Self.name(of: $0) != nil }, path.components).allSatisfy { $0 == $1 }
      }
  }

  /// Tries the update on a few likely values. The term must hold three times in a row, which no check of a version does.
  /// Versions move by one, so twice is enough if a number moves by more.
  private func canGoOn(under term: ConditionTerm) -> Bool {
    let own: [(path: DocumentPath, change: UpdateExpression.Change)] = actions.filter {
      term.names == [$0.path.topLevelName]
    }
    guard own.count == 1, let condition: Condition = term.condition,
      let update: UpdateExpression = try? UpdateExpression(changes: own)
    else { return false }
    var starts: [AttributeValue] = [0, 1, 5].map { .number(Number($0)) }
    // `attribute_not_exists(log[7])` holds for a short list, but it protects the append of that element.
    if !term.isAbsence { starts += [.list([]), .list([.null])] }
    if case .set(.operand(.value(let value))) = own[0].change { starts = [value] }
    var components: ArraySlice<DocumentPath.Component> = own[0].path.components.dropFirst()
    if case .remove = own[0].change, let last: DocumentPath.Component = components.last, Self.name(of: last) == nil {
      components.removeLast()
      starts = [.list([.null, .null, .null])]
    }
    func item(with value: AttributeValue) -> AttributeMap {
      Self.item(with: value, at: components, of: own[0].path.topLevelName)
    }
    return starts.contains { (start: AttributeValue) -> Bool in
      let items: [AttributeMap] = Array(sequence(first: item(with: start)) { try? update.apply(to: $0) }.prefix(3))
      guard items.count == 3 else { return false }
      let isLargeStep: Bool =
        start == .number(.zero) && [-1, 0, 1].allSatisfy { items[1] != item(with: .number(Number($0))) }
      return items.prefix(isLargeStep ? 2 : 3).allSatisfy { condition.evaluate($0) }
    }
  }

  private static func item(
    with value: AttributeValue, at components: ArraySlice<DocumentPath.Component>, of attribute: [UInt8]
  ) -> AttributeMap {
    var inner: AttributeValue = value
    for component in components.reversed() {
      guard let name: [UInt8] = name(of: component) else { return AttributeMap() }
      inner = .map(AttributeMap([AttributeMap.Element(name: name, value: inner)]))
    }
    return AttributeMap([AttributeMap.Element(name: attribute, value: inner)])
  }

  private static func name(of component: DocumentPath.Component) -> [UInt8]? {
    if case .name(let name) = component { name } else { nil }
  }
}

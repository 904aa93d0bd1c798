internal import Expressions
internal import Items

extension UpdateEffect {
  /// Whether the term can be expected to stop a repeat of this update. True where that is unknown.
  func falsifies(_ term: ConditionTerm) -> Bool {
    guard term.names.contains(where: changed.contains) else { return false }
    if case .comparison(_, let path, _) = term.form, !mayChange(path) { return false }
    return !canGoOn(under: term)
  }

  private func mayChange(_ path: DocumentPath) -> Bool {
    // A removal from a list moves the other elements.
    actions.isEmpty
      || actions.contains { action in
        zip(action.path.components.prefix { $0.name != nil }, path.components).allSatisfy { $0 == $1 }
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
    var path: DocumentPath = own[0].path
    if case .remove = own[0].change, case .index? = path.components.last {
      path = DocumentPath(Array(path.components.dropLast())) ?? path
      starts = [.list([.null, .null, .null])]
    }
    return starts.contains { (start: AttributeValue) -> Bool in
      let items: [AttributeMap] = Array(sequence(first: path.item(with: start)) { try? update.apply(to: $0) }.prefix(3))
      guard items.count == 3 else { return false }
      let isLargeStep: Bool =
        start == .number(.zero) && [-1, 0, 1].allSatisfy { items[1] != path.item(with: .number(Number($0))) }
      return items.prefix(isLargeStep ? 2 : 3).allSatisfy { condition.evaluate($0) }
    }
  }
}

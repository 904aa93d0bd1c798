internal import Expressions
internal import Items

/// Proves that a condition is false after an update. Where no proof is found, the condition's protection is only assumed.
/// Paths into lists prove nothing, because elements move.
extension UpdateEffect {
  /// Whether the term is false after this update, for every item that it was true for.
  /// - Parameter needsNewItem: whether a term holds only where the item does not exist.
  func surelyFalsifies(_ term: ConditionTerm, needsNewItem: (ConditionTerm) -> Bool) -> Bool {
    func isAlwaysFalse(_ term: ConditionTerm) -> Bool {
      guard term.alternatives.isEmpty else { return term.alternatives.allSatisfy { $0.contains(where: isAlwaysFalse) } }
      return needsNewItem(term) || overrules(term)
    }
    if isAlwaysFalse(term) || movesOn(from: term, orFromNothing: false) { return true }
    // As in `attribute_not_exists(version) OR version = :v`.
    guard term.alternatives.count == 2 else { return false }
    return zip(term.alternatives, term.alternatives.reversed()).contains { (versions, others) in
      versions.contains { (version: ConditionTerm) in
        movesOn(from: version, orFromNothing: true)
          && others.contains { needsNewItem($0) || ($0.isAbsence && $0.path == version.path && overrules($0)) }
      }
    }
  }

  /// Whether the update alone decides that the term is false, as `SET seen = :now` does for `seen < :now`.
  private func overrules(_ term: ConditionTerm) -> Bool {
    guard term.names.count == 1 else { return false }
    let read: DocumentPath = term.path ?? DocumentPath(name: term.names[0])
    return actions.contains { (path, change) in
      guard !path.entersList else { return false }
      let covers: Bool = read.components.starts(with: path.components)
      switch change {
      case .remove: return covers && term.isFalse(for: AttributeMap())
      case .set(.operand(.value(let value))) where covers: return term.isFalse(for: path.item(with: value))
      case .add(let members) where term.isExclusion: return path == read && term.isFalse(for: path.item(with: members))
      case .set, .add, .legacyAdd: return term.isAbsence && path.components.starts(with: read.components)
      case .delete, .legacyDelete: return false
      }
    }
  }

  /// Whether the term names a value, and the update makes another one of it, as `ADD version :one` does.
  private func movesOn(from term: ConditionTerm, orFromNothing: Bool) -> Bool {
    guard case .comparison(.equal, let path, let value) = term.form, !path.entersList,
      let action = actions.first(where: { $0.path == path }), Self.reads(only: path, action.change),
      let update: UpdateExpression = try? UpdateExpression(changes: [action])
    else { return false }
    let parent: AttributeMap? = DocumentPath(Array(path.components.dropLast()))?.item(with: .map(AttributeMap()))
    let starts: [AttributeMap] = [path.item(with: value)] + (orFromNothing ? [parent ?? AttributeMap()] : [])
    // An update that fails on an item was not applied to it.
    return starts.allSatisfy { (try? update.apply(to: $0)).map(term.isFalse) ?? true }
  }

  private static func reads(only path: DocumentPath, _ change: UpdateExpression.Change) -> Bool {
    func isOwn(_ operand: UpdateExpression.Operand) -> Bool {
      switch operand {
      case .path(let other): other == path
      case .value: true
      case .ifNotExists(let other, let fallback): other == path && isOwn(fallback)
      case .listAppend(let left, let right): isOwn(left) && isOwn(right)
      }
    }
    switch change {
    case .set(.operand(let operand)): return isOwn(operand)
    case .set(.sum(let left, let right)), .set(.difference(let left, let right)): return isOwn(left) && isOwn(right)
    case .remove, .add, .delete, .legacyAdd, .legacyDelete: return true
    }
  }
}

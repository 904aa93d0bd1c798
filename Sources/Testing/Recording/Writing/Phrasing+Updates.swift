internal import Expressions
internal import Items

/// An update is phrased so that it can be applied for ever, at the same cost.
extension Phrasing {
  var update: String? {
    var appended: [JSONValue] = []
    var clauses = access.changes.map { clause($0.path, $0.change, &appended) }
    if templates.needsStirring { appended.append(Disguise.letters(2)) }
    if let first = appended.first {
      let value = appended.count == 1 ? first : .members(["L": .array(appended)])
      clauses.append(("SET", "\(Disguise.spare) = \(parameter(value))"))
    }
    let sections = access.isStatement ? clauses.map { [$0] } : clauses.groups(by: \.verb)
    let texts = sections.map { "\($0[0].verb) \($0.map(\.text).joined(separator: ", "))" }
    return texts.isEmpty ? nil : texts.joined(separator: " ")
  }

  /// - Parameter appended: takes the elements that a list would gain.
  private func clause(_ target: DocumentPath, _ change: UpdateExpression.Change, _ appended: inout [JSONValue]) -> (
    verb: String, text: String
  ) {
    let name = path(target)
    func set(_ text: String) -> (String, String) { ("SET", "\(name)=\(text)") }
    func term(_ operand: UpdateExpression.Operand) -> String {
      text(operand) { .members(["N": .text($0 == .number(.zero) ? "0" : "1")]) }
    }
    switch change {
    case .set(.operand(let operand)):
      guard case .listAppend = operand, access.target == .present, change.sources.contains(target) else {
        return set(text(operand) { value($0, for: target) })
      }
      for case .value(let list) in operand.appendedParts { appended.append(value(list, for: target)) }
      let exists = access.before.flatMap(target.value) != nil
      return set(exists ? name : parameter(.members(["L": .array([])])))
    case .set(.sum(let left, let right)): return set("\(term(left)) + \(term(right))")
    case .set(.difference(let left, let right)): return set("\(term(left)) - \(term(right))")
    case .remove:
      guard let before = access.before, target.value(in: before) != nil else { return ("REMOVE", name) }
      if let key = templates.indexKey(target.topLevelName, like: before) {
        return set(
          access.flips(target.topLevelName) || access.reversal != nil || access.crossedIndexes.isEmpty
            ? parameter(key) : name)
      }
      return target.hasIndex ? set(name) : ("REMOVE", name)
    case .legacyAdd(.list(let list)):
      let old = UpdateExpression.Operand.ifNotExists(target, .value(.list([])))
      return clause(target, .set(.operand(.listAppend(old, .value(.list(list))))), &appended)
    case .add(.number(let step)), .legacyAdd(.number(let step)):
      return ("ADD", "\(name) \(term(.value(.number(step))))")
    case .add(let members), .legacyAdd(let members):
      let added = parameter(value(members, for: target))
      return access.isStatement ? set("set_add(\(name), \(added))") : ("ADD", "\(name) \(added)")
    case .delete(let members), .legacyDelete(let members):
      let taken = parameter(value(members, for: target))
      return access.isStatement ? set("set_delete(\(name), \(taken))") : ("DELETE", "\(name) \(taken)")
    }
  }

  private func value(_ value: AttributeValue, for target: DocumentPath) -> JSONValue {
    let name = target.topLevelName
    return templates.indexKey(name, like: AttributeMap([.init(name: name, value: value)]))
      ?? templates.disguise.value(value, isSteady: templates.isSteady(name))
  }

  private func text(_ operand: UpdateExpression.Operand, _ template: (AttributeValue) -> JSONValue) -> String {
    switch operand {
    case .path(let source):
      // An attribute that the update moves away would be missing the next time.
      let isMoved = access.changes.contains { $0.path == source && $0.change == .remove }
      guard isMoved, let old = access.before.flatMap(source.value) else { return path(source) }
      return parameter(template(old))
    case .value(let value): return parameter(template(value))
    case .ifNotExists(let source, let other): return "if_not_exists(\(path(source)), \(text(other, template)))"
    case .listAppend(let left, let right): return "list_append(\(text(left, template)), \(text(right, template)))"
    }
  }
}

extension UpdateExpression.Operand {
  fileprivate var appendedParts: [Self] {
    if case .listAppend(let left, let right) = self { left.appendedParts + right.appendedParts } else { [self] }
  }
}

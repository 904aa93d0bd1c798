internal import Expressions
internal import Items
internal import TableKit

/// Writes the expressions or the statement of one access anew, so that no recorded text reaches the file.
///
/// PartiQL counts its parameters, so a statement must be phrased from left to right.
final class Phrasing {
  let templates: ItemTemplates
  private(set) var names: [String] = []
  private(set) var values: [JSONValue] = []

  init(_ templates: ItemTemplates) { self.templates = templates }

  var access: Access { templates.access }

  func parameter(_ value: JSONValue) -> String {
    if access.hasLiterals, let literal = value.text.map({ "'\($0)'" }) ?? value["N"]?.text { return literal }
    values.append(value)
    return access.isStatement ? "?" : ":\(values.count - 1)"
  }

  func path(_ path: DocumentPath) -> String {
    path.components.enumerated().map { place, component in
      switch component {
      case .index(let index): "[\(index)]"
      case .name(let name): (place > 0 ? "." : "") + self.name(name, isNested: place > 0)
      }
    }.joined()
  }

  func name(_ name: AttributeName, isNested: Bool = false) -> String {
    let shown = Self.literal(templates.disguise.name(name, isNested: isNested))
    if isBare(name) { return shown }
    if access.isStatement { return "\"\(shown.replacing("\"", with: "\"\""))\"" }
    if !names.contains(shown) { names.append(shown) }
    return "#\(names.prefix { $0 != shown }.count)"
  }

  func isBare(_ name: AttributeName) -> Bool {
    access.escapedNames?.contains(name) == false && name.decoded.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
  }

  static func literal(_ text: String) -> String { text.replacing("{", with: "{{").replacing("}", with: "}}") }

  var projection: String? { access.projection.isEmpty ? nil : access.projection.map(path).joined(separator: ", ") }

  /// The condition or filter, with a term that gives it the recorded outcome whatever the values are.
  var condition: String? {
    guard let node = access.condition else { return nil }
    if !access.isRange, testsOnlyExistence(node),
      Condition(node).evaluate(access.before) != (access.outcome == .refused)
    {
      return text(node, within: true)
    }
    let (absent, present) =
      access.isStatement
      ? ("\(Disguise.absent) IS MISSING", "\(Disguise.absent) IS NOT MISSING")
      : ("attribute_not_exists(\(Disguise.absent))", "attribute_exists(\(Disguise.absent))")
    let own = text(node, within: access.outcome == .refused)
    // A comparison with any value says the same in fewer bytes.
    let compares = !access.isStatement && !access.isRange && !values.isEmpty
    if access.outcome == .refused { return "\(own) AND \(compares ? "\(Disguise.absent)=:0" : present)" }
    let passing = "\(own) OR \(compares ? "\(Disguise.absent)<>:0" : absent)"
    if access.page.rows.contains(where: { $0.isFilteredOut && mayPass($0.item, node) }) {
      return "(\(passing)) AND \(absent)"
    }
    return access.isStatement ? "(\(passing))" : passing
  }

  /// A row that is filtered out has only keys.
  private func mayPass(_ row: AttributeMap, _ node: Condition.Node) -> Bool {
    Condition(node).referencedTopLevelNames.contains { row[$0] != nil } || Condition(node).evaluate(row)
  }

  private func testsOnlyExistence(_ node: Condition.Node) -> Bool {
    // The stock of items to delete may run out.
    access.target != .deleted && !access.ignoresExistence
      && node.conjuncts.allSatisfy {
        switch $0 {
        case .exists(let path), .notExists(let path):
          access.table.primary.hasKey(path.topLevelName) || access.before == nil
        default: false
        }
      }
  }

  /// - Parameter within: whether it stands beside an `AND`.
  private func text(_ node: Condition.Node, within: Bool = false) -> String {
    switch node {
    case .all(let terms): return terms.map { text($0, within: within || terms.count > 1) }.joined(separator: " AND ")
    case .any(let terms):
      let joined = terms.map { text($0) }.joined(separator: " OR ")
      return within ? "(\(joined))" : joined
    case .not(let term): return "NOT (\(text(term)))"
    case .compare(let comparator, let left, let right): return "\(text(left)) \(comparator.symbol) \(text(right))"
    case .between(let subject, let low, let high):
      // Disguised bounds could be in the wrong order.
      let upper = if case .value = low, case .value = high { low } else { high }
      return "\(text(subject)) BETWEEN \(text(low)) AND \(text(upper))"
    case .isIn(let subject, let choices):
      let (left, list) = (text(subject), choices.map(text).joined(separator: ", "))
      return access.isStatement ? "\(left) IN [\(list)]" : "\(left) IN (\(list))"
    case .exists(let subject):
      return access.isStatement ? "\(path(subject)) IS NOT MISSING" : "attribute_exists(\(path(subject)))"
    case .notExists(let subject):
      return access.isStatement ? "\(path(subject)) IS MISSING" : "attribute_not_exists(\(path(subject)))"
    case .hasType(let subject, let type): return "attribute_type(\(text(subject)), \(parameter(.text(type.name))))"
    case .beginsWith(let subject, let prefix): return "begins_with(\(text(subject)), \(text(prefix)))"
    case .contains(let subject, let part): return "contains(\(text(subject)), \(text(part)))"
    }
  }

  private func text(_ operand: Condition.Operand) -> String {
    switch operand {
    case .path(let subject): path(subject)
    case .value(let value): parameter(templates.disguise.value(value, isSteady: true))
    case .size(let inner): "size(\(text(inner)))"
    }
  }
}

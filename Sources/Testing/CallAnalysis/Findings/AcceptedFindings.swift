internal import Settings

/// The findings that a user has looked at and lives with: the file of `--accept`.
package struct AcceptedFindings: Sendable {
  private struct Entry {
    var kind: FindingKind
    var table: String
    var operation: String?
    var attribute: String?
    var reason: String
  }

  private static let keys = [SettingKey("accept", .sections("findings (kind, table, reason, …)"), "What is accepted.")]
  private static let entryKeys = [
    SettingKey("kind", .choice(FindingKind.allCases.map(\.rawValue)), "The finding's kind."),
    SettingKey("table", .text("a table's name"), "The finding's table."),
    SettingKey("operation", .text("an operation such as UpdateItem"), default: "any", "The finding's operation."),
    SettingKey("attribute", .text("an attribute's name"), default: "any", "The only attribute that may be wrong."),
    SettingKey("reason", .text("a sentence"), "Why it does no harm. Reports show it."),
  ]

  private var entries: [Entry] = []

  package init() {}

  package init(path: String) throws { try self.init(yaml: TextFile.read(path), file: path) }

  init(yaml: String, file: String) throws {
    let all = try SettingsSection.parse(yaml, file: file, keys: Self.keys)
    entries = try all.sections("accept", keys: Self.entryKeys).map { section in
      func optional(_ name: String) throws -> String? { section.has(name) ? try section.text(name) : nil }
      let reason = try section.text("reason")
      guard !reason.allSatisfy(\.isWhitespace) else { throw section.refusal(of: "reason", "must say why") }
      return try Entry(
        kind: section.choice("kind", as: FindingKind.self), table: section.text("table"),
        operation: optional("operation"),
        attribute: optional("attribute"), reason: reason)
    }
  }

  /// Nil unless an entry names no attribute, or each of the attributes has an entry.
  package func reason(for kind: FindingKind, table: String, operation: String, attributes: [String]) -> String? {
    let fitting = entries.filter { $0.kind.covers(kind) && $0.table == table && $0.operation ?? operation == operation }
    if let whole = fitting.first(where: { $0.attribute == nil }) { return whole.reason }
    var reasons: [String] = []
    for attribute in attributes {
      guard let entry = fitting.first(where: { $0.attribute == attribute }) else { return nil }
      if !reasons.contains(entry.reason) { reasons.append(entry.reason) }
    }
    return reasons.isEmpty ? nil : reasons.joined(separator: "; ")
  }
}

extension FindingKind {
  /// These two are the risk and the proof of one mistake. Chance decides which of them a run shows.
  fileprivate func covers(_ other: FindingKind) -> Bool {
    self == other || Set([self, other]) == [.repeatedWrite, .appliedTwice]
  }
}

internal import Settings

/// Something that a topology switches on, and that no later topology may drop unless a flag names it.
///
/// Encryption is none, because encrypted nodes and archives stay encrypted.
package struct Protection: Codable, Hashable, Sendable {
  /// The raw values are stored, and `--without` takes them.
  package enum Kind: String, Codable, CaseIterable, Sendable {
    case authentication, tls, audit, backup, residency
  }

  package let kind: Kind
  /// What a residency rule is about.
  private var subject: String?

  package init(_ kind: Kind) { self.kind = kind }

  var title: String { subject.map { "the \(kind) rule for \($0)" } ?? kind.rawValue }

  /// - Parameter keys: of the topology. Those that are no protections are left out.
  static func all(keys: [String], backsUp: Bool, residency: [ResidencySettings]) -> [Protection] {
    let kinds = keys.compactMap(Kind.init) + (backsUp ? [.backup] : [])
    return kinds.map(Protection.init)
      + residency.map { rule in
        var protection = Protection(.residency)
        protection.subject = "\(rule.table) in \(rule.region)"
        return protection
      }
  }
}

/// Attributes of which a new mapping shows more than the stored one. The next load copies their values to PostgreSQL, and
/// nobody can take them back from its log or its backups.
struct LiftedRules {
  let attributes: [String]
  /// The stored mapping; nil if this release cannot read it.
  let old: Mapping?
  private let new: Mapping

  /// - Parameter stored: the text of the stored mapping. A later release may have written it, with keys that are unknown here.
  init(from stored: String, to new: Mapping) {
    self.new = new
    old = try? Mapping.parse(stored, file: "")
    guard let old else {
      attributes = stored.split(separator: ":").contains { $0.hasSuffix("residency") } ? ["some attributes"] : []
      return
    }
    attributes = old.residency
      .filter { (rule: ResidencyRule) in
        !new.residency.contains { $0.attribute == rule.attribute && $0.shownCharacters <= rule.shownCharacters }
      }
      .map { String(decoding: $0.attribute, as: UTF8.self) }
  }

  /// Refuses a mapping that does not mention residency: it may be the wrong file, or a forgotten option.
  func check(table: String) throws(SinkError) {
    guard !attributes.isEmpty, !new.mentionsResidency else { return }
    let cause: String = new.text.isEmpty ? "no mapping was given" : "\(new.file) has no key 'residency'"
    throw SinkError(
      "the mirror of \(table) hides \(attributes.joined(separator: ", ")), but \(cause). Give the sink the mapping with these "
        + "rules. To copy these attributes in clear text, write 'residency: []' in the mapping")
  }
}

extension ResidencyRule {
  fileprivate var shownCharacters: Int { action == .mask ? keep : 0 }
}

internal import SinkRows

/// Attributes that the stored mapping hides and a new one does not. The next load copies their values to PostgreSQL, and
/// nobody can take them back from its log or its backups.
struct LiftedRules {
  let attributes: [String]
  private let new: Mapping

  init(from old: Mapping, to new: Mapping) {
    self.new = new
    attributes = old.residency.map(\.attribute)
      .filter { (attribute: [UInt8]) in !new.residency.contains { $0.attribute == attribute } }
      .map { String(decoding: $0, as: UTF8.self) }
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

internal import Streams

extension MappingResidency {
  static let keyVariable = "GANTRY_RESIDENCY_KEY"
  static let keyBytesMin = 16

  /// - Parameter key: from the environment; needed only where a rule hashes.
  init(_ rules: [ResidencyRule], key: String?, file: String) throws(SinkError) {
    let hashes = rules.contains { $0.action == .hash }
    guard !hashes || (key?.utf8.count ?? 0) >= Self.keyBytesMin else {
      throw SinkError(
        "\(file) hashes attributes; set \(Self.keyVariable) to a secret of at least \(Self.keyBytesMin) characters")
    }
    self.init(rules: rules, key: hashes ? key.map { Array($0.utf8) } : nil)
  }

  /// Refuses rules on the table's keys: two items could become one, and keys leave in clear as `pk` and `sk`.
  func check(_ table: TableShape, file: String) throws(SinkError) {
    for rule in rules where rule.attribute == table.partitionKey || rule.attribute == table.sortKey {
      let name = String(decoding: rule.attribute, as: UTF8.self)
      throw SinkError("\(file):\(rule.line): '\(name)' is a key of \(table.name); residency rules cannot change keys")
    }
  }

}

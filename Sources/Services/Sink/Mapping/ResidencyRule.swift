internal import Bytes
internal import Digests
package import Items
internal import PostgreSQL
internal import Streams

/// What becomes of an attribute before anything leaves the sink.
package struct ResidencyRule: Sendable {
  package enum Action: String, CaseIterable, Sendable {
    /// It is left out.
    case drop
    /// HMAC-SHA-256 of its value, in hexadecimal: equal values stay equal, and without the key nobody can try values.
    case hash
    /// A star for each character, but for the last `keep` ones; a value that is no text becomes `***`.
    case mask
  }

  package var attribute: [UInt8]
  package var action: Action
  package var keep: Int
  /// The user says that few items, or none, have the attribute.
  package var isRare: Bool
  package var line: Int

  package var name: String { String(decoding: attribute, as: UTF8.self) }

  package init(attribute: [UInt8], action: Action, keep: Int, isRare: Bool = false, line: Int) {
    self.attribute = attribute
    self.action = action
    self.keep = keep
    self.isRare = isRare
    self.line = line
  }
}

/// The rules of a mapping, with the key that hashing needs.
package struct MappingResidency: Sendable {
  package let rules: [ResidencyRule]
  private let key: HMAC256?

  package static let none = MappingResidency(rules: [], key: nil)

  /// - Parameter key: must be there if a rule hashes.
  package init(rules: [ResidencyRule], key: [UInt8]?) {
    self.rules = rules
    self.key = key.map { HMAC256(key: $0) }
  }

  /// Tells one key from another without revealing it. Nil if no rule hashes.
  package var keyCheck: [UInt8]? { key == nil ? nil : hash(.text("key check")) }

  package func apply(_ item: AttributeMap) -> AttributeMap {
    guard !rules.isEmpty else { return item }
    var result = item
    for rule in rules {
      guard let value = result[rule.attribute] else { continue }
      switch rule.action {
      case .drop: result[rule.attribute] = nil
      case .hash: result[rule.attribute] = .string(hash(value))
      case .mask: result[rule.attribute] = .string(Self.mask(value, keep: rule.keep))
      }
    }
    return result
  }

  package func apply(encoded item: EncodedItem) -> EncodedItem {
    rules.isEmpty ? item : EncodedItem(apply(item.decoded()))
  }

  private func hash(_ value: AttributeValue) -> [UInt8] {
    guard let key else { fatalError("A hashing rule was made without a key.") }
    var writer = ByteWriter()
    value.encode(into: &writer)
    return HexText.encode(key.code(of: writer.bytes))
  }

  private static func mask(_ value: AttributeValue, keep: Int) -> [UInt8] {
    guard case .string(let bytes) = value else { return Array("***".utf8) }
    let text = String(decoding: bytes, as: UTF8.self)
    let hidden = max(0, text.count - keep)
    return Array((String(repeating: "*", count: hidden) + text.suffix(text.count - hidden)).utf8)
  }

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

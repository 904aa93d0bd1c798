internal import Digests
internal import Items

/// The key of an item of the department's table.
package struct RecordKey: Hashable, Sendable {
  package static let profileSort: String = "PATIENT#PROFILE"

  package let partition: String
  package let sort: String

  init(_ partition: String, _ sort: String) { (self.partition, self.sort) = (partition, sort) }

  init(patient: String, _ sort: String = profileSort) { self.init("PATIENT#\(patient)", sort) }

  /// Of the item that reserves an `mrn` for one patient.
  init(mrn: String) { self.init("MRN#\(Self.digest([mrn]))", "MRN") }

  /// Of the item that lists the orders with this number.
  init(orderNumber: String, _ attribute: String) {
    self.init("NUMBER#\(Self.digest([attribute, orderNumber]))", "NUMBER")
  }

  /// A name of fixed length for a list of texts. It keeps patients' numbers out of keys, which logs may show.
  package static func digest(_ parts: [String]) -> String { digest(bytes: parts.flatMap { Array($0.utf8) + [0xFF] }) }

  static func digest(bytes: [UInt8]) -> String {
    SHA256.hash(bytes).prefix(12).map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
  }
}

/// An item as it was read, and as it is to become.
package final class RecordItem {
  package let key: RecordKey
  /// Nil if the table has no such item.
  let stored: [String: AttributeValue]?
  /// Without the key.
  var attributes: [String: AttributeValue]
  private var isDeleted = false

  init(_ key: RecordKey, stored: [String: AttributeValue]?) {
    self.key = key
    self.stored = stored
    attributes = stored ?? [:]
  }

  /// The item is absent, or has only its key.
  var isBlank: Bool { attributes.isEmpty }
  /// Whether the table has the item after a commit.
  var exists: Bool { !isBlank || (stored != nil && !isDeleted) }
  var isChanged: Bool { (exists ? attributes : nil) != stored }

  func delete() { (attributes, isDeleted) = ([:], true) }

  func discardChanges() { (attributes, isDeleted) = (stored ?? [:], false) }

  package subscript(name: String) -> String? {
    get { attributes[name]?.recordText }
    set { attributes[name] = newValue.map(AttributeValue.text) }
  }

  package subscript(number name: String) -> Int {
    get { attributes[name]?.recordInteger ?? 0 }
    set { attributes[name] = .number(Number(newValue)) }
  }

  /// A text, or the digits of a number.
  package subscript(printed name: String) -> String? {
    if case .number(let number)? = attributes[name] { number.description } else { self[name] }
  }

  /// A list of maps of texts.
  package subscript(list name: String) -> [[String: String]] {
    get {
      guard case .list(let entries)? = attributes[name] else { return [] }
      return entries.map { $0.recordMembers.compactMapValues(\.recordText) }
    }
    set {
      let entries: [AttributeValue] = newValue.map { .map(AttributeMap(record: $0.mapValues(AttributeValue.text))) }
      attributes[name] = entries.isEmpty ? nil : .list(entries)
    }
  }

  /// The time of the message that last set an attribute; 0 if that message had no say over others.
  package func timeMs(of name: String) -> Int { fieldTimes[Array(name.utf8)]?.recordInteger ?? 0 }

  private var fieldTimes: AttributeMap {
    get { if case .map(let times)? = attributes["fieldTimes"] { times } else { AttributeMap() } }
    set { attributes["fieldTimes"] = .map(newValue) }
  }

  /// Sets an attribute unless a later message has set it. Nil leaves it alone, and an empty text deletes it.
  func set(_ name: String, _ change: String?, asOf ms: Int) {
    guard let change, ms >= timeMs(of: name) else { return }
    self[name] = change.isEmpty ? nil : change
    fieldTimes[Array(name.utf8)] = .number(Number(ms))
  }

  /// Makes absent attributes empty texts, for columns of the mirror that take no NULL.
  func require(_ names: String...) {
    for name: String in names where self[name] == nil { self[name] = "" }
  }
}

extension AttributeValue {
  var recordText: String? {
    if case .string(let bytes) = self { String(decoding: bytes, as: UTF8.self) } else { nil }
  }

  var recordInteger: Int? {
    if case .number(let number) = self { number.integer } else { nil }
  }

  var recordMembers: [String: AttributeValue] {
    guard case .map(let map) = self else { return [:] }
    return Dictionary(map.elements.map { (String(decoding: $0.name, as: UTF8.self), $0.value) }) { $1 }
  }
}

extension AttributeMap {
  init(record: [String: AttributeValue]) {
    self.init(record.map { Element(name: Array($0.key.utf8), value: $0.value) })
  }
}

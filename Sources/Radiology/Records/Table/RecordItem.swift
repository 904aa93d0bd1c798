package import Items

/// An item as it was read, and as it is to become. An ``Entity`` gives its attributes their names and types.
package final class RecordItem {
  /// For each attribute, the time of the message that last set it.
  static let timesName = "fieldTimes"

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

  /// As the table gave it, with its key.
  package convenience init(_ item: AttributeMap) {
    var attributes = AttributeValue.map(item).recordMembers
    let partition = String?(stored: attributes.removeValue(forKey: RecordKey.names.partition))
    let sort = String?(stored: attributes.removeValue(forKey: RecordKey.names.sort))
    self.init(RecordKey(partition ?? "", sort ?? ""), stored: attributes)
  }

  /// An image in a stream's record.
  package convenience init(json: JSONValue) throws {
    let encoded = try JSONReader.read(json.serialized) { (reader) throws(ItemError) in try reader.readItem() }
    self.init(try encoded.decode())
  }

  /// The item is absent, or has only its key.
  var isBlank: Bool { attributes.isEmpty }
  /// Whether the table has the item after a commit.
  var exists: Bool { !isBlank || (stored != nil && !isDeleted) }
  var isChanged: Bool { (exists ? attributes : nil) != stored }
  /// Of an item in a patient's partition.
  package var patientID: String { key.patient ?? "" }

  func delete() {
    attributes = [:]
    isDeleted = true
  }

  func discardChanges() {
    attributes = stored ?? [:]
    isDeleted = false
  }

  /// For lists of attributes with different types. Nil unless the value is a text.
  package func text(_ attribute: some NamedAttribute) -> String? { text(named: attribute.name) }

  /// A text, or the digits of a number.
  package func printed(_ attribute: some NamedAttribute) -> String? {
    Number?(stored: attributes[attribute.name])?.description ?? text(attribute)
  }

  /// Takes the other item's values of these attributes, whatever their types.
  func copy(_ copied: [any NamedAttribute], from other: RecordItem) {
    for attribute in copied { attributes[attribute.name] = other.attributes[attribute.name] }
  }

  /// Whether one of these attributes differs from what was read.
  func hasChanged(_ watched: [any NamedAttribute]) -> Bool {
    watched.contains { attributes[$0.name] != stored?[$0.name] }
  }

  func text(named name: String) -> String? { String?(stored: attributes[name]) }

  func timeMs(named name: String) -> Int { Int(stored: times[Array(name.utf8)]) }

  /// The attributes that messages have set, also the deleted ones.
  var timedNames: [String] { times.elements.map { String(decoding: $0.name, as: UTF8.self) } }

  /// For times of one clock. It sets an attribute unless a later time has. Nil leaves it alone, and an empty text deletes it.
  func set(named name: String, _ change: String?, asOf ms: Int) {
    if let change, ms >= timeMs(named: name) { overwrite(named: name, change, at: ms) }
  }

  func overwrite(named name: String, _ text: String, at ms: Int) {
    attributes[name] = text.isEmpty ? nil : .text(text)
    times[Array(name.utf8)] = ms.stored
  }

  private var times: AttributeMap {
    get { Self.members(of: attributes[Self.timesName]) }
    set { attributes[Self.timesName] = .map(newValue) }
  }

  static func members(of value: AttributeValue?) -> AttributeMap {
    if case .map(let members)? = value { members } else { AttributeMap() }
  }
}

extension AttributeValue {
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

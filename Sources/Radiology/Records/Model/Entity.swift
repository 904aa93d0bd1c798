internal import Items

/// The attributes of one kind of item. A property has the name under which its attribute is stored.
package protocol ItemSchema: Sendable {
  init()
}

extension ItemSchema {
  package var entityType: TextAttribute { Attribute("entityType") }
  package var createdAt: TextAttribute { Attribute("createdAt") }
  package var updatedAt: TextAttribute { Attribute("updatedAt") }
  /// Each write of Gantry's raises it.
  package var revision: Attribute<Int> { Attribute("revision") }
}

/// For an item of unknown kind.
package struct CommonSchema: ItemSchema {
  package init() {}
}

/// A typed view of a ``RecordItem``. All views of one item see each other's changes, and other attributes stay as they are.
@dynamicMemberLookup
package struct Entity<Schema: ItemSchema>: Equatable {
  package typealias Field<Value: AttributeContent> = KeyPath<Schema, Attribute<Value>>
  package typealias TextField = Field<String?>

  package let item: RecordItem

  package init(_ item: RecordItem) { self.item = item }

  package static func == (left: Entity, right: Entity) -> Bool { left.item === right.item }

  package static var schema: Schema { Schema() }

  package var key: RecordKey { item.key }
  /// Whether the table has the item after a commit.
  package var exists: Bool { item.exists }
  /// The item is absent, or has only its key.
  var isBlank: Bool { item.isBlank }
  var isChanged: Bool { item.isChanged }
  /// The table did not have it when it was read.
  var isNew: Bool { item.stored == nil }
  /// A copy without the changes; nil if it is new.
  var asRead: Entity? { item.stored.map { Entity(RecordItem(key, stored: $0)) } }

  func delete() { item.delete() }

  package subscript<Value>(dynamicMember field: Field<Value>) -> Value {
    get { self[field] }
    nonmutating set { self[field] = newValue }
  }

  package subscript<Value>(field: Field<Value>) -> Value {
    get { Value(stored: item.attributes[Self.name(field)]) }
    nonmutating set { item.attributes[Self.name(field)] = newValue.stored }
  }

  /// Whether it has the attribute, with any value.
  package func has<Value>(_ field: Field<Value>) -> Bool { item.attributes[Self.name(field)] != nil }

  /// Also a status that Gantry does not know.
  package func text<Value>(_ field: Field<Value>) -> String? { item.text(named: Self.name(field)) }

  /// A text, or the digits of a number.
  package func printed<Value>(_ field: Field<Value>) -> String? { item.printed(Self.schema[keyPath: field]) }

  /// The time of the message that last set the attribute; 0 if that message had no say over others.
  package func timeMs<Value>(of field: Field<Value>) -> Int { item.timeMs(named: Self.name(field)) }

  /// For times that are in order already, such as those of one sender. Others need a ``Stamp``.
  func set(_ field: TextField, _ change: String?, asOf ms: Int) { item.set(named: Self.name(field), change, asOf: ms) }

  /// Sets a word unless a later message has set it. Nil leaves it alone.
  func set<Word: SingleContent & RawRepresentable<String>>(_ field: Field<Word?>, to word: Word?, asOf ms: Int) {
    item.set(named: Self.name(field), word?.rawValue, asOf: ms)
  }

  func remove<Value>(_ field: Field<Value>) { item.attributes[Self.name(field)] = nil }

  /// Makes absent attributes empty texts, for columns of the mirror that take no NULL.
  func require(_ fields: TextField...) {
    for field in fields where self[field] == nil { self[field] = "" }
  }

  package static func name<Value>(_ field: Field<Value>) -> String { schema[keyPath: field].name }

  /// Lets a scan or a query pass only the items that have the attribute.
  package static func with<Value>(_ field: Field<Value>) -> RecordFilter { .has([name(field)]) }

  package static func without<Value>(_ field: Field<Value>) -> RecordFilter { .lacks(name(field)) }

  /// Passes the items in which a message has set the attribute.
  static func withTime<Value>(of field: Field<Value>) -> RecordFilter { .has([RecordItem.timesName, name(field)]) }
}

extension RecordItem {
  /// The attributes that all items have.
  package var common: Entity<CommonSchema> { Entity(self) }
}

package import Items

/// The members that the entries of a list can have. Each is a text.
package protocol EntrySchema: Sendable {
  init()
}

/// An entry of a list attribute, such as one step of a status. It keeps the texts that its schema does not know.
@dynamicMemberLookup
package struct ListEntry<Schema: EntrySchema>: SingleContent, Hashable, Sendable {
  package typealias Member = KeyPath<Schema, TextAttribute>

  private var texts: [String: String] = [:]

  /// Leaves out the members that are nil.
  package init(_ members: KeyValuePairs<Member, String?> = [:]) {
    for (member, text) in members { self[dynamicMember: member] = text }
  }

  package init(value: AttributeValue) { texts = value.recordMembers.compactMapValues(String.init(value:)) }

  package var value: AttributeValue { .map(AttributeMap(record: texts.mapValues(AttributeValue.text))) }

  package subscript(dynamicMember member: Member) -> String? {
    get { texts[Schema()[keyPath: member].name] }
    set { texts[Schema()[keyPath: member].name] = newValue }
  }
}

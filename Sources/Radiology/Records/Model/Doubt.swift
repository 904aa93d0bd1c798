/// Something in a chart that a person must look at. It stays in the chart after it is settled.
package typealias Doubt = Entity<DoubtSchema>

package struct DoubtSchema: ChartSchema, MessageSchema {
  package static let kind = ChartKind.doubt

  package let doubtId = TextAttribute("doubtId")
  package let doubtKind = Attribute<DoubtKind?>("doubtKind")
  /// For readers that do not know the kinds. It quotes no value.
  package let explanation = TextAttribute("explanation")
  /// The values in question, such as the name that a message had.
  package let doubtDetail = TextAttribute("doubtDetail")
  /// What a person can have billed.
  let heldCharge = Attribute<ChargeCopy?>("heldCharge")

  package let settledAt = TextAttribute("settledAt")
  /// The person. Nil if the cause has gone by itself.
  package let settledBy = TextAttribute("settledBy")

  /// Only an open doubt has these keys.
  let listKey = Order.schema.statusKey
  let listPlace = Order.schema.statusPlace

  package init() {}
}

extension Doubt {
  /// The partition of the open doubts in the index by status. Its sort keys begin with a time.
  package static let list = "DOUBT#OPEN"

  package var isOpen: Bool { self.doubtId != nil && self.settledAt == nil }
}

/// Profiles and orders list their open doubts. So a reader of these needs no further item.
package protocol DoubtedSchema: ChartSchema {}

extension DoubtedSchema {
  package var openDoubts: Attribute<[DoubtLink]> { Attribute("openDoubts") }
}

extension PatientSchema: DoubtedSchema {}
extension OrderSchema: DoubtedSchema {}

package typealias DoubtLink = ListEntry<DoubtLinkSchema>

package struct DoubtLinkSchema: EntrySchema {
  package let id = TextAttribute("id")
  /// A ``DoubtKind``.
  package let kind = TextAttribute("kind")

  package init() {}
}

extension Entity where Schema: DoubtedSchema {
  /// The kinds of its open doubts, each once, the gravest first.
  package var doubtKinds: [DoubtKind] {
    DoubtKind.ranked(self.openDoubts.compactMap { DoubtKind(rawValue: $0.kind ?? "") })
  }
}

package import Items

/// One item's part of a transaction. An update names only what changed, so other applications keep their attributes.
package struct GuardedWrite: Sendable {
  package enum Change: Sendable {
    case none
    case put([String: AttributeValue])
    case update(set: [String: AttributeValue], removed: [String])
    case delete
  }

  package enum Condition: Sendable {
    case has(String)
    case lacks(String)
    case equals(String, AttributeValue)
  }

  private static let revision = Order.name(\.revision)
  /// Gateways raise `revision`. The others show the writes of applications that do not.
  private static let guards = [
    revision, Order.name(\.updatedAt), Order.name(\.orderStatus), Report.name(\.reportStatus),
    Encounter.name(\.encounterStatus), Charge.name(\.paymentStatus),
  ]
  /// What other applications add. A condition can rule out a new attribute only by its name.
  private static let additions = [
    Charge.name(\.updatedAt), Charge.name(\.claimNumber), Charge.name(\.insuranceAmount),
    Charge.name(\.patientResponsibility),
  ]

  package let key: RecordKey
  package private(set) var change = Change.none
  package private(set) var conditions: [Condition] = []

  init(_ item: RecordItem) {
    key = item.key
    var attributes = item.attributes
    attributes[Self.revision] = (Int(stored: item.stored?[Self.revision]) &+ 1).stored
    guard let stored = item.stored else {
      conditions = [.lacks(RecordKey.names.partition)]
      if item.exists { change = .put(attributes) }
      return
    }
    if stored[Self.revision] == nil { conditions = [.has(RecordKey.names.partition), .lacks(Self.revision)] }
    for name in Self.guards {
      if let value = stored[name] { conditions.append(.equals(name, value)) }
    }
    if !item.exists {
      change = .delete
      guardRest(of: stored)
    } else if item.isChanged {
      change = .update(
        set: attributes.filter { stored[$0.key] != $0.value }, removed: stored.keys.filter { attributes[$0] == nil })
    }
  }

  /// A delete takes other applications' attributes with it, so these must be unchanged too.
  private mutating func guardRest(of stored: [String: AttributeValue]) {
    let rest = stored.filter { !Self.guards.contains($0.key) }.prefix(RecordLimits.guardedAttributesMax)
    conditions += rest.map { .equals($0.key, $0.value) }
    conditions += Self.additions.filter { stored[$0] == nil }.map(Condition.lacks)
  }
}

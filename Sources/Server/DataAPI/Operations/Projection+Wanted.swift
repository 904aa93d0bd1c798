internal import Catalog
internal import Expressions
internal import Items
internal import Messages

extension Projection {
  /// What a node has to send of each item. The audit trail needs the keys, whatever the client asks for.
  func wanted(with keys: [KeyAttribute]) -> WantedAttributes { WantedAttributes(topLevelNames + keys.map(\.name)) }
}

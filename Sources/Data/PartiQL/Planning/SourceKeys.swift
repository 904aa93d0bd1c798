public import Expressions
public import Items

/// The key attributes of the table or index that a statement names.
public struct SourceKeys: Sendable {
  public let partition: QueryKey
  public let sort: QueryKey?

  public init(partition: QueryKey, sort: QueryKey?) {
    self.partition = partition
    self.sort = sort
  }

  /// In the order in which the service checks them.
  var all: [QueryKey] { sort.map { [$0, partition] } ?? [partition] }

  /// - Throws: a key attribute that `item` lacks, or has with another type.
  public func check(_ item: AttributeMap) throws(StatementError) {
    for key in all {
      guard let value = item[key.name] else {
        throw StatementError("The item lacks the key attribute \(key.name.text); add it")
      }
      try key.check(value)
    }
  }

  func checkScalar(in condition: Condition.Node) throws(StatementError) {
    for key in all where condition.hasPath(where: { !$0.isTopLevel && $0.topLevelName == key.name }) {
      throw StatementError(
        "The key \(key.name.text) has no members or elements; use its name alone"
      )
    }
  }
}

extension QueryKey {
  func fits(_ value: AttributeValue) -> Bool { KeyType(of: value) == type }

  func check(_ value: AttributeValue) throws(StatementError) {
    if fits(value) { return }
    throw StatementError(
      "The key \(name.text) cannot be of type \(value.typeName); use the type that the table defines")
  }
}

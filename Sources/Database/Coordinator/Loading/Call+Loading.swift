public import Messages

extension Call {
  /// Ends with ``CallOutcome/step(_:by:)`` once the rows are durable. A table that is being filled proves that every node
  /// reads the request.
  public static func load(_ items: LoadItems, into shard: ShardID) -> Call { .step(ProcedureStep(items, to: shard)) }
}

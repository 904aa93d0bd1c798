import Catalog
public import Messages

/// Sends a ``StopReplication`` to every shard. It reports no failure, because its caller repeats it anyway.
public struct AnnounceStops: Procedure {
  private let request: StopReplication

  public init(_ links: [StopReplication.Link]) { request = StopReplication(links) }

  public mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    results.isEmpty ? .ask(context.map.allShards.map { ProcedureStep(request, to: $0.id) }) : .finish(.refreshed)
  }
}

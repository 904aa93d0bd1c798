import Catalog
public import Messages

/// A call that takes several rounds of requests to shards, such as a transaction.
///
/// The coordinator sends the requests of a round at once, finds their leaders and repeats lost requests. When each has an
/// answer or has failed, it asks for the next round. After the call's deadline every request fails at once.
public protocol Procedure: Sendable {
  /// - Parameter results: of the last round, in the order of its requests; empty at the start.
  mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound

  /// Nil unless it reads or writes items for a client. Then it is admitted as other such calls are.
  var load: ProcedureLoad? { get }
}

extension Procedure {
  public var load: ProcedureLoad? { nil }
}

/// What a transaction waits for admission with.
public struct ProcedureLoad: Sendable {
  /// Its first item. It waits in the queue of that item's table, for that item's leader.
  let key: RowKey
  let bytesCarried: Int
}

/// One request of a ``Procedure``.
public struct ProcedureStep: Sendable {
  public var request: any FeatureRequest
  public var shard: ShardID

  init(_ request: any FeatureRequest, to shard: ShardID) {
    self.request = request
    self.shard = shard
  }
}

/// The sender of an answer, with the term that its replica had then.
public struct NodeInTerm: Equatable, Sendable {
  let node: NodeID
  let term: UInt64
}

public enum StepResult: Sendable {
  case answered(Answer, by: NodeInTerm)
  case failed(CallFailure)
}

public enum ProcedureRound: Sendable {
  case ask([ProcedureStep])
  /// Answers the call. Nobody waits for the requests of `afterwards`.
  case finish(CallOutcome, afterwards: [ProcedureStep] = [])
}

public struct ProcedureContext {
  let coordinator: Coordinator
  let map: ShardMap
  /// The last number that ``takeNumber()`` returned.
  var number: UInt64

  /// Names the coordinator for one life.
  var origin: UInt64 { coordinator.numbers.origin }

  /// The shard's leader; nil unless it has answered.
  func leader(of shard: ShardID) -> NodeInTerm? {
    guard let leader = coordinator.leaders[shard], leader.isCertain else { return nil }
    return NodeInTerm(node: leader.node, term: leader.term)
  }

  /// A number that this origin never returns again.
  mutating func takeNumber() -> UInt64 {
    number += 1
    return number
  }
}

import Catalog
public import Messages

/// Asks whether a restore of the whole region would have every write that was acknowledged before the question. It ends with
/// ``CallOutcome/checkpoint(_:)``.
///
/// The node holds the question for a moment. While its answer waits, the caller asks again with the answer's time.
public struct AwaitCheckpoint: Procedure {
  private var question: ArchiveQuestion

  /// - Parameter askedAtMs: nil at first.
  public init(table: TableID, askedAtMs: UInt64?) {
    question = ArchiveQuestion(table: table, wait: .checkpoint)
    question.askedAtMs = askedAtMs
  }

  public mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    guard let result = results.first else {
      if context.coordinator.links.contains(where: { $0.isUp && $0.isOfEarlierRelease }) {
        return .finish(.failed(.unavailable("A node of the earlier release cannot tell what is archived. Upgrade it.")))
      }
      return .ask([ProcedureStep(question, to: .metadata)])
    }
    guard case .answered(let bytes, _) = result, let answer = ArchiveAnswer(bytes) else {
      return .finish(result.failureWithoutEffect(at: .metadata))
    }
    return .finish(.checkpoint(answer))
  }
}

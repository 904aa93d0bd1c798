import Catalog
public import Messages

/// Asks for the period to which a table can be restored. It ends with ``CallOutcome/archive(_:)``.
///
/// After about 3 s it stops waiting, and answers with the period as it is then.
public struct AskArchive: Procedure {
  private var question: ArchiveQuestion
  /// A node holds each question for up to 300 ms.
  private var roundsLeft: Int = 10

  public init(table: TableID, wait: ArchiveWait) { question = ArchiveQuestion(table: table, wait: wait) }

  public mutating func next(after results: [StepResult], _ context: inout ProcedureContext) -> ProcedureRound {
    if let result: StepResult = results.first {
      guard case .answered(let bytes, _) = result, let answer: ArchiveAnswer = ArchiveAnswer(bytes) else {
        return .finish(result.failureWithoutEffect(at: .metadata))
      }
      guard answer.isWaiting, roundsLeft > 0 else {
        var period: ArchivePeriod? = answer.period
        period?.isBehind = answer.isWaiting
        return .finish(.archive(period))
      }
      question.askedAtMs = answer.askedAtMs
    }
    roundsLeft -= 1
    return .ask([ProcedureStep(question, to: .metadata)])
  }
}

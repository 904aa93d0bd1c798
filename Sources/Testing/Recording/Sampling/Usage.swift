/// What calls have cost. Bytes of requests and answers are those of JSON without blanks.
struct Usage: Sendable {
  var calls = 0
  var units = 0.0
  var requestBytes = 0
  var answerBytes = 0
  var itemBytes = 0
  /// Items that were created, and items that were deleted.
  var turnover = (created: 0, deleted: 0)
  /// How much larger the requests of ``Access/reversal`` would be.
  var reversalBytes = 0

  init() {}

  init(sumOf all: [Usage]) {
    (calls, units, itemBytes) = (all.sum(\.calls), all.sum(\.units), all.sum(\.itemBytes))
    (requestBytes, answerBytes) = (all.sum(\.requestBytes), all.sum(\.answerBytes))
    turnover = (all.sum(\.turnover.created), all.sum(\.turnover.deleted))
    reversalBytes = all.sum(\.reversalBytes)
  }

  var unitsPerCall: Double { (10 * units / Double(calls)).rounded() / 10 }

  /// What a replay must keep. The first three are visible to a client.
  ///
  /// - Parameter alternates: whether half of the calls will be reversals.
  func figures(alternates: Bool = false) -> [Double] {
    let shift = alternates ? reversalBytes / 2 : 0
    let counts = [requestBytes + shift, answerBytes, itemBytes + shift, turnover.created, turnover.deleted]
    return [units] + counts.map(Double.init)
  }
}

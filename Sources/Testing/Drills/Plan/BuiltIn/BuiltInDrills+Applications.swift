/// Errors on demand, for a user's application.
extension BuiltInDrills {
  static let applicationTexts: [(name: String, text: String)] = [
    ("lost-answers", lostAnswers), ("throttling", throttling),
  ]

  private static let lostAnswers: String = """
    # A write takes effect, and the connection breaks before its answer. SDKs send it again, so it must be safe to repeat.
    title: Answers to writes are lost
    topology: bare
    timeline:
      - at: 2s
        fault: errors
        rule:
          error: disconnect-after
          operation: PutItem,UpdateItem,DeleteItem,BatchWriteItem,TransactWriteItems,ExecuteStatement,BatchExecuteStatement,ExecuteTransaction
          share: 0.2
        duration: 12s
    expect:
      findings_max: 0
      finding_kinds: [repeated-write]

    """

  private static let throttling: String = """
    # Some calls are throttled, then eight in a row: fewer show no missing back-off. An SDK may give up then.
    title: Calls are throttled
    topology: bare
    timeline:
      - {at: 2s, fault: errors, rule: {error: ProvisionedThroughputExceededException, share: 0.2}, duration: 6s}
      # boto3 pauses for up to 7 s before it gives up. A shorter step would let it pass by chance.
      - {at: 12s, fault: errors, rule: {error: ProvisionedThroughputExceededException, calls: 8}, duration: 8s}
    expect:
      findings_max: 0
      finding_kinds: [retry-without-backoff]

    """
}

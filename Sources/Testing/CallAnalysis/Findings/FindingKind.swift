/// The raw values are in reports.
public enum FindingKind: String, Sendable, CaseIterable {
  case repeatedWrite = "repeated-write"
  case unprocessedDropped = "unprocessed-dropped"
  case pageNotContinued = "page-not-continued"
  case retryWithoutBackoff = "retry-without-backoff"
  case hotKey = "hot-key"
  case scanForQuery = "scan-for-query"
  case streamReadTooOften = "stream-read-too-often"

  var title: String {
    switch self {
    case .repeatedWrite: "A repeated write can count twice"
    case .unprocessedDropped: "Unprocessed items were not sent again"
    case .pageNotContinued: "A result was cut at the end of a page"
    case .retryWithoutBackoff: "Retries without growing pauses"
    case .hotKey: "One hot key"
    case .scanForQuery: "A scan where a query would do"
    case .streamReadTooOften: "A stream is read too often"
    }
  }

  /// What a finding counts.
  var unit: String {
    switch self {
    case .repeatedWrite, .retryWithoutBackoff: "repeat"
    case .unprocessedDropped: "item"
    case .pageNotContinued: "result"
    case .scanForQuery: "scan"
    case .hotKey, .streamReadTooOften: "call"
    }
  }

  var advice: String {
    switch self {
    case .repeatedWrite:
      "A write may have taken effect although it got no answer or a server error. Add a condition that the write itself "
        + "makes false, such as a version. Or use a transaction, with the same ClientRequestToken in every attempt."
    case .unprocessedDropped:
      "A batch succeeds even if it did only a part of its work. Send UnprocessedItems or UnprocessedKeys again, with "
        + "growing pauses, until none are left."
    case .pageNotContinued:
      "One call reads at most 1 MB. Pass LastEvaluatedKey as ExclusiveStartKey (NextToken in PartiQL) until the answer "
        + "has none, or use a paginator. Set Limit if you want only the first items."
    case .retryWithoutBackoff:
      "Quick retries keep an overloaded table overloaded. Double the pause after each failure, make it partly random, "
        + "and give up at some point. The SDKs do that for errors, but not for unprocessed items."
    case .hotKey:
      "One partition serves at most 3,000 read units and 1,000 write units a second, however large the table is. Spread "
        + "writes over more partition keys, for example with a suffix, and cache reads."
    case .scanForQuery:
      "A scan reads every item, and is billed for those that its filter drops too. Use Query with a key condition."
    case .streamReadTooOften:
      "Empty reads are billed too, and more than two readers of a shard can be throttled. Wait 250 ms or longer after "
        + "an empty answer."
    }
  }

  /// The page of DynamoDB's Developer Guide.
  var link: String {
    let page: String =
      switch self {
      case .repeatedWrite: "WorkingWithItems.html"
      case .unprocessedDropped: "Programming.Errors.html#Programming.Errors.BatchOperations"
      case .pageNotContinued: "Query.Pagination.html"
      case .retryWithoutBackoff: "Programming.Errors.html#Programming.Errors.RetryAndBackoff"
      case .hotKey: "bp-partition-key-design.html"
      case .scanForQuery: "bp-query-scan.html"
      case .streamReadTooOften: "Streams.html"
      }
    return "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/" + page
  }
}

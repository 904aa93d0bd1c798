/// The retries that one rule has caused, and that the SDKs' retry quotas have not got back.
///
/// An SDK pays for each retry from a quota, and gives up when that is empty. A call that succeeds gets back the price of
/// its last retry. This counts as if all calls came from one client, so no client can be worse off.
///
/// Source: "Retry behavior", AWS SDKs and Tools reference guide; botocore's `RetryQuotaChecker`.
struct RetryDebt: Sendable {
  private static let quotaTokens = 500
  /// The highest price. Throttling costs 5 tokens, and before 2026 no retry cost more than 10.
  private static let retryTokens = 14
  /// Left for retries that have another cause.
  private static let spareTokens = 80
  static let retriesMax = (quotaTokens - spareTokens) / retryTokens

  private var retries = 0
  /// The failed attempts of each call that has not succeeded yet. It has at most ``retriesMax`` entries.
  private var failures: [UInt64: Int] = [:]

  func allowsFailure(of attempt: SDKAttempt, attemptsMax: Int) -> Bool {
    let number = max(attempt.number, failures[attempt.call, default: 0] + 1)
    return number <= attemptsMax && !attempt.isLast && retries < Self.retriesMax
  }

  mutating func noteFailure(of attempt: SDKAttempt) {
    failures[attempt.call, default: 0] += 1
    retries += 1
  }

  mutating func noteSuccess(of attempt: SDKAttempt) {
    if failures.removeValue(forKey: attempt.call) != nil { retries -= 1 }
  }
}

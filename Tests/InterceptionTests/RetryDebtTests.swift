import Environment
import Settings
import Testing

@testable import Interception

@Suite struct RetryDebtTests {
  private func book(_ text: String) throws -> RuleBook {
    var book = RuleBook(life: .init(name: "c1", number: 1))
    _ = book.add(try rule(text), id: "a", at: .zero)
    return book
  }

  private func attempt(_ request: String?, id: Int) -> SDKAttempt {
    let headers = request.map { ["amz-sdk-request": $0, "amz-sdk-invocation-id": "\(id)"] } ?? [:]
    return SDKAttempt(body: Array("the same for all".utf8)) { headers[$0] }
  }

  /// The model is an SDK in standard mode with 100 threads. Some of its calls end with a failed condition.
  @Test(arguments: ["{attempts: 1, share: 0.2}", "{attempts: 1}", "{attempts: 8}"], [2, 3, 4, 10])
  func anSDKNeverGivesUp(text: String, attemptsMax: Int) throws {
    var book = try book(text)
    var random = SeededRandom(seed: 1)
    var threads = (0..<100).map { (id: $0, number: 1) }
    var tokens = 500
    var failures = 0
    for nextID in 100..<20_000 {
      let thread = Int(random.below(100))
      let (id, number) = threads[thread]
      let sent = attempt("attempt=\(number); max=\(attemptsMax)", id: id)
      if book.draw("a", for: sent, at: .zero) != nil {
        tokens -= 14
        failures += 1
        try #require(number < attemptsMax && tokens >= 0)
        threads[thread].number += 1
        continue
      }
      threads[thread] = (nextID, 1)
      guard random.below(10) > 0 else { continue }
      book.noteSuccess(of: sent)
      if number > 1 { tokens += 14 }
    }
    #expect(failures >= RetryDebt.retriesMax)
  }

  @Test func aRuleGoesOnWhileRetriesSucceed() throws {
    var book = try book("{attempts: 1}")
    for id in 0..<1_000 {
      try #require(book.draw("a", for: attempt("attempt=1", id: id), at: .zero) != nil)
      let retry = attempt("attempt=2; max=3", id: id)
      try #require(book.draw("a", for: retry, at: .zero) == nil)
      book.noteSuccess(of: retry)
    }
  }

  @Test(arguments: [nil, "attempt=1; max=1"])
  func anApplicationsOwnRetriesAreKnownByTheirBody(header: String?) throws {
    var book = try book("{attempts: 3}")
    let failed = (0..<5).map { book.draw("a", for: attempt(header, id: $0), at: .zero) != nil }
    #expect(failed == [true, true, true, false, false])
  }
}

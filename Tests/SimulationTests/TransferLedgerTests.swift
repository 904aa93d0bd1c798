import Environment
import Messages
import Testing

@testable import Simulation

/// The ledger finds each kind of wrong history, and accepts its nearest right one.
@Suite struct TransferLedgerTests {
  private let both = BankTransfer(parts: [.init(account: "a"), .init(account: "b")])

  /// All transfers run at the same time.
  private func ledger(_ transfers: [BankTransfer], _ outcome: TransferLedger.Outcome) -> TransferLedger {
    var ledger = TransferLedger(tokenLifetime: .seconds(1))
    let numbers = transfers.map { ledger.begin($0, now: .zero) }
    for number in numbers { ledger.end(number, outcome, now: .zero) }
    return ledger
  }

  private func accepts(_ ledger: TransferLedger, _ a: [Int], _ b: [Int], now: Instant = .zero) -> Bool {
    ledger.fault(ending: ["a": a, "b": b], now: now) == nil
  }

  @Test func aTransferIsBookedAsItsAnswerSays() {
    #expect(accepts(ledger([both], .unknown), [], []))
    #expect(accepts(ledger([both], .unknown), [0], [0]))
    #expect(!accepts(ledger([both], .unknown), [0], []))
    #expect(!accepts(ledger([both], .committed), [], []))
    #expect(!accepts(ledger([both], .committed), [0, 0], [0, 0]))
    #expect(!accepts(ledger([both], .refused), [0], [0]))
    #expect(!accepts(ledger([both], .repeated), [], []))
  }

  @Test func aTokenIsAppliedOnceWhileItLasts() {
    let transfer = BankTransfer(parts: both.parts, token: ClientToken(text: [1], digest: 1))
    let twice = ledger([transfer, transfer], .unknown)
    #expect(!accepts(twice, [0, 1], [0, 1]))
    #expect(accepts(twice, [0, 1], [0, 1], now: Instant.zero + .seconds(2)))
  }

  @Test func transfersHaveOneOrder() {
    #expect(accepts(ledger([both, both], .committed), [1, 0], [1, 0]))
    #expect(!accepts(ledger([both, both], .committed), [0, 1], [1, 0]))
    let first = BankTransfer(parts: [.init(account: "a"), .init(account: "b", writes: false, expected: 0)])
    let second = BankTransfer(parts: [.init(account: "b"), .init(account: "a", writes: false, expected: 0)])
    #expect(!accepts(ledger([first, second], .committed), [0], [1]))
  }

  @Test(arguments: [false, true], [false, true])
  func onlyPlainReadsBeforeTheAnswerMaySeeHalf(isTransaction: Bool, isAnswered: Bool) {
    var history = ledger([both], isAnswered ? .committed : .unknown)
    let begun = history.moment(.zero)
    history.read([("a", [0]), ("b", [])], isTransaction: isTransaction, begun: begun, now: .zero)
    #expect(accepts(history, [0], [0]) == (!isTransaction && !isAnswered))
  }
}

import Coordinator
import Environment
import Items
import Messages

/// Sends transfers and reads of accounts to coordinators, and enters them in a ledger.
final class Bank {
  private(set) var ledger: TransferLedger
  /// The bookings that the last read of each account showed.
  private(set) var books: TransferLedger.Books = [:]
  private(set) var underWay: Int = 0
  private let cluster: SimulatedCluster
  private let table: SimulatedTable

  init(_ cluster: SimulatedCluster, table: SimulatedTable) {
    self.cluster = cluster
    self.table = table
    // A node's clock may run fast.
    ledger = TransferLedger(tokenLifetime: Span(nanoseconds: cluster.options.tokenLifetime.nanoseconds / 10 * 8))
  }

  /// Valid once nothing is under way and every account was read again.
  var fault: String? { ledger.fault(ending: books, now: cluster.now) }

  func send(_ transfer: BankTransfer, via router: Int, _ completion: @escaping (CallOutcome) -> Void = { _ in }) {
    let number: Int = ledger.begin(transfer, now: cluster.now)
    let begun: Int = ledger.moment(cluster.now)
    note(number, "\(transfer.parts.map(\.account)) by \(Process.coordinator(router))")
    let call: Call = .transactWrite(transfer.actions(number: number, in: table), token: transfer.token)
    submit(call, via: router) { [self] outcome in
      end(number, outcome)
      if case .transaction(.cancelled(let findings)) = outcome {
        for case (let part, .conditionFailed(let old, _)) in zip(transfer.parts, findings) {
          saw([old], of: [part.account], isTransaction: false, begun: begun)
        }
      }
      completion(outcome)
    }
  }

  /// A booking by a plain write.
  func write(_ account: String, via router: Int) {
    let number: Int = ledger.begin(BankTransfer(parts: [BankTransfer.Part(account: account)]), now: cluster.now)
    note(number, "plain write of \(account) by \(Process.coordinator(router))")
    submit(.write(SimulatedAccount.book(number, on: account, in: table)), via: router) { [self] in end(number, $0) }
  }

  func get(_ account: String, via router: Int) {
    let begun: Int = ledger.moment(cluster.now)
    submit(.get(table.row(account), consistent: true), via: router) { [self] outcome in
      if case .item(let item) = outcome { saw([item], of: [account], isTransaction: false, begun: begun) }
    }
  }

  /// A transactional read. `completion` is told whether it succeeded.
  func read(_ accounts: [String], via router: Int, _ completion: @escaping (Bool) -> Void = { _ in }) {
    let begun: Int = ledger.moment(cluster.now)
    submit(.transactGet(accounts.map(table.row)), via: router) { [self] outcome in
      guard case .transaction(.read(let items)) = outcome else { return completion(false) }
      saw(items, of: accounts, isTransaction: true, begun: begun)
      completion(true)
    }
  }

  private func submit(_ call: Call, via router: Int, _ completion: @escaping (CallOutcome) -> Void) {
    underWay += 1
    cluster.submit(call, via: router) { [self] outcome in
      underWay -= 1
      completion(outcome)
    }
  }

  private func end(_ number: Int, _ outcome: CallOutcome) {
    let result: TransferLedger.Outcome =
      switch outcome {
      case .written, .transaction(.committed): .committed
      case .transaction(.repeated): .repeated
      case .failed(.outcomeUnknown): .unknown
      default: .refused
      }
    ledger.end(number, result, now: cluster.now)
    note(number, "→ \(result)")
  }

  private func saw(_ items: [EncodedItem?], of accounts: [String], isTransaction: Bool, begun: Int) {
    let seen: [(account: String, bookings: [Int])] = zip(accounts, items).map {
      ($0, SimulatedAccount.bookings(of: $1))
    }
    for (account, bookings) in seen { books[account] = bookings }
    ledger.read(seen, isTransaction: isTransaction, begun: begun, now: cluster.now)
  }

  private func note(_ number: Int, _ what: @autoclosure () -> String) {
    cluster.trace.note(cluster.now, "transfer \(number)", what())
  }
}

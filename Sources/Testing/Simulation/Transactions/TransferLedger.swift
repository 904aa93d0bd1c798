import Bytes
import Environment
import History
import Messages

/// What clients asked of accounts and were told, judged against the bookings that the accounts have in the end.
struct TransferLedger {
  enum Outcome {
    case unknown, committed, refused
    /// It had no effect, because another request with its token has committed.
    case repeated
  }

  /// The bookings of each account.
  typealias Books = [String: [Int]]

  private struct Write {
    var transfer: BankTransfer
    var outcome: Outcome = .unknown
    var begun: Int
    /// Nil while it may still take effect.
    var ended: Int?
  }

  private struct Read {
    var seen: [(account: String, bookings: [Int])]
    var isTransaction: Bool
    var begun: Int
    var ended: Int
  }

  /// For how long after its first use a token is surely remembered.
  let tokenLifetime: Span
  private var writes: [Write] = []
  private var reads: [Read] = []
  /// The time of each moment. Moments also order what happens at one time.
  private var times: [Instant] = []

  init(tokenLifetime: Span) { self.tokenLifetime = tokenLifetime }

  mutating func moment(_ now: Instant) -> Int {
    times.append(now)
    return times.count - 1
  }

  /// Returns the number that the request books.
  mutating func begin(_ transfer: BankTransfer, now: Instant) -> Int {
    let begun: Int = moment(now)
    writes.append(Write(transfer: transfer, begun: begun))
    return writes.count - 1
  }

  mutating func end(_ number: Int, _ outcome: Outcome, now: Instant) {
    guard outcome != .unknown else { return }
    let ended: Int = moment(now)
    writes[number].outcome = outcome
    writes[number].ended = ended
  }

  mutating func read(_ seen: [(account: String, bookings: [Int])], isTransaction: Bool, begun: Int, now: Instant) {
    let ended: Int = moment(now)
    reads.append(Read(seen: seen, isTransaction: isTransaction, begun: begun, ended: ended))
  }

  // MARK: The verdict

  /// The first thing that is wrong; nil if nothing is.
  func fault(ending books: Books, now: Instant) -> String? {
    var booked: [[String]] = writes.map { _ in [] }
    for account in books.keys.ordered() {
      for number in books[account, default: []] {
        guard writes.indices.contains(number) else { return "\(account) has a booking that nobody made" }
        booked[number].append(account)
      }
    }
    let applied: [Int] = writes.indices.filter { !booked[$0].isEmpty }
    var ledger: TransferLedger = self
    if let fault = atomicityFault(booked) ?? tokenFault(applied, now: now) { return fault }
    if let fault = ledger.acknowledgeRepeated(applied) { return fault }
    return ledger.readFault(books) ?? ledger.orderFault(applied, books)
  }

  private func atomicityFault(_ booked: [[String]]) -> String? {
    for (number, write) in writes.enumerated() {
      let mayBeApplied: Bool = write.outcome == .committed || write.outcome == .unknown
      let isWhole: Bool = booked[number] == write.transfer.written.ordered()
      if booked[number].isEmpty ? write.outcome != .committed : mayBeApplied && isWhole { continue }
      return "transfer \(number) of \(write.transfer.written) is \(write.outcome), and booked on \(booked[number])"
    }
    return nil
  }

  private func tokenFault(_ applied: [Int], now: Instant) -> String? {
    var firstUse: [[UInt8]: Instant] = [:]
    for write in writes.reversed() {
      if let token = write.transfer.token { firstUse[token.text] = times[write.begun] }
    }
    var owners: [[UInt8]: Int] = [:]
    for number in applied {
      let latest: Instant = writes[number].ended.map { times[$0] } ?? now
      guard let text = writes[number].transfer.token?.text, let first = firstUse[text],
        latest.since(first) < tokenLifetime, let other = owners.updateValue(number, forKey: text)
      else { continue }
      return "transfers \(other) and \(number) have one token, and both are applied"
    }
    return nil
  }

  /// The answer to a repeat acknowledges the request that was applied. Returns a fault if none was.
  private mutating func acknowledgeRepeated(_ applied: [Int]) -> String? {
    for (number, write) in writes.enumerated() where write.outcome == .repeated {
      let originals: [Int] = applied.filter { writes[$0].transfer.token == write.transfer.token }
      guard let original = originals.first else { return "transfer \(number) repeats one that was never applied" }
      guard originals.count == 1, let ended = write.ended else { continue }
      writes[original].ended = min(writes[original].ended ?? ended, ended)
    }
    return nil
  }

  private func readFault(_ books: Books) -> String? {
    for read in reads {
      for (account, seen) in read.seen {
        let all: [Int] = books[account, default: []]
        guard all.starts(with: seen) else { return "\(name(read)) saw \(seen) on \(account), which ends as \(all)" }
        guard let missed = all[seen.count...].first(where: { (writes[$0].ended ?? .max) < read.begun }) else {
          continue
        }
        return "\(name(read)) of \(account) misses transfer \(missed), which was acknowledged before"
      }
    }
    return nil
  }

  /// Plain reads take no part in the serial order: they may see half of a transaction.
  private func orderFault(_ applied: [Int], _ books: Books) -> String? {
    var history: [RecordedTransaction] = applied.map { recorded($0, books) }
    for (number, read) in reads.enumerated() where read.isTransaction {
      let versions: [RecordedTransaction.Read] = read.seen.map { version($0.bookings.count, of: $0.account, books) }
      history.append(
        RecordedTransaction(
          id: UInt64(writes.count + number), invoked: Int64(read.begun), returned: Int64(read.ended),
          outcome: .committed, reads: versions))
    }
    do throws(HistoryError) {
      guard case .violation(let anomaly) = try SerializabilityChecker.check(history).judgement else { return nil }
      return anomaly.description
    } catch {
      return "the history cannot be judged: \(error)"
    }
  }

  /// An applied transfer. Its conditions are its reads.
  private func recorded(_ number: Int, _ books: Books) -> RecordedTransaction {
    let write: Write = writes[number]
    var recorded: RecordedTransaction = RecordedTransaction(
      id: UInt64(number), invoked: Int64(write.begun), returned: Int64(write.ended ?? times.count), outcome: .committed)
    for part in write.transfer.parts {
      if let count = part.expected { recorded.reads.append(version(count, of: part.account, books)) }
      guard let place = books[part.account]?.firstIndex(of: number) else { continue }
      recorded.writes.append(RecordedTransaction.Write(key: part.account, counter: Int64(place + 1)))
    }
    return recorded
  }

  private func version(_ count: Int, of account: String, _ books: Books) -> RecordedTransaction.Read {
    let writer: Int? = books[account]?.prefix(count).last
    return RecordedTransaction.Read(key: account, counter: Int64(count), writers: writer.map { [UInt64($0)] } ?? [])
  }

  private func name(_ read: Read) -> String { "the read at \(times[read.begun].nanoseconds / 1_000_000) ms" }
}

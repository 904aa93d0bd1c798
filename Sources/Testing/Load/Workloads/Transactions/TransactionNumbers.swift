/// Hands out the ids and client tokens of one thread's transactions.
struct TransactionNumbers: Sendable {
  private let step: UInt64
  private var nextID: UInt64
  /// Nil: transactions have no tokens.
  private let tokenPrefix: String?

  /// - Parameter tokenTimeMs: part of every token, or a service would take a second run for repeats of the first.
  init(at place: SourcePlace, tokenTimeMs: UInt64?) {
    step = UInt64(place.threads)
    nextID = UInt64(place.thread + 1)
    tokenPrefix = tokenTimeMs.map { "\(String($0, radix: 36))-\(String(place.seed, radix: 36))-" }
  }

  mutating func next() -> UInt64 {
    defer { nextID += step }
    return nextID
  }

  /// A `TransactWriteItems` request up to its first action.
  func head(of id: UInt64) -> [UInt8] {
    let token: String = tokenPrefix.map { #""ClientRequestToken":"\#($0)\#(String(id, radix: 36))","# } ?? ""
    return Array(#"{\#(token)"TransactItems":["#.utf8)
  }
}

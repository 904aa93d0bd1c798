internal import Environment

/// What a driver knows of one client.
struct DriverClient {
  /// Among all clients of the load.
  let number: Int
  private(set) var operation: LoadOperation?
  private(set) var isMeasured = false
  /// Where its latency counts from.
  private(set) var intended = Instant.zero
  /// Where its service time counts from.
  private(set) var began = Instant.zero
  private var isSecond = false
  /// Whether its operation asks for consumed capacity.
  private(set) var isSample: Bool = false
  /// The place of its call in ``CapacitySampler/calls``.
  private(set) var callPlace: Int = 0
  /// From 1, of each call.
  var attempt = 1
  /// When the attempt under way was sent.
  var sent = Instant.zero
  /// Of the attempt under way; `distantFuture` where there is none.
  var deadline = Instant.distantFuture
  /// How many names it has given up in a history.
  var lives = 0
  /// The attempts of its transaction so far.
  var trace: TransactionTrace?

  init(number: Int) { self.number = number }

  mutating func begin(_ operation: LoadOperation, intended: Instant, _ now: Instant, isMeasured: Bool) {
    self.operation = operation
    self.isMeasured = isMeasured
    self.intended = intended
    began = now
    isSecond = false
    isSample = false
    callPlace = operation.kind * 2
    attempt = 1
  }

  /// All attempts ask, since a repeated transaction must have the same parameters.
  mutating func askForCapacity() {
    isSample = true
    if let body: [UInt8] = operation?.call.body { operation?.call.body = RequestWriter.askingForCapacity(body) }
    if let body: [UInt8] = operation?.then?.body { operation?.then?.body = RequestWriter.askingForCapacity(body) }
  }

  /// Goes on to the operation's second call; false where there is none, or it was this one.
  mutating func beginSecond() -> Bool {
    guard operation?.then != nil, !isSecond else { return false }
    isSecond = true
    callPlace += 1
    attempt = 1
    return true
  }

  mutating func end() {
    operation = nil
    deadline = .distantFuture
  }

  /// The call that the client is at.
  var call: WireCall {
    guard let operation else { fatalError("A client without an operation has no call.") }
    guard isSecond, let second = operation.then else { return operation.call }
    return second
  }

  /// As a history calls it: a new one after each call whose outcome stays open.
  var name: String { lives == 0 ? "c\(number)" : "c\(number).\(lives)" }
}

internal import Environment

/// What a driver knows of one client.
struct DriverClient {
  enum CapacityQuestion {
    case total
    /// Some services refuse it.
    case byIndex
  }

  /// Among all clients of the load.
  let number: Int
  private(set) var operation: LoadOperation?
  private(set) var isMeasured = false
  /// Where its latency counts from.
  private(set) var intended = Instant.zero
  /// Where its service time counts from.
  private(set) var began = Instant.zero
  /// Of its operation, from 0.
  private(set) var step = 0
  /// The call before the present one, of an operation without a pattern.
  private(set) var earlierCall: WireCall?
  /// Whether one of the operation's reads found nothing.
  private(set) var isEmpty = false
  /// Whether a page of this step had an item.
  private var hasFound = false
  /// Nil unless its operation asks for consumed capacity.
  private(set) var capacityQuestion: CapacityQuestion?
  /// Whether its operation counts for the explanation of the tail.
  private(set) var isTimed = false
  /// When its last operation ended.
  var freedAt = Instant.zero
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
    (step, isEmpty, hasFound) = (0, false, false)
    earlierCall = nil
    capacityQuestion = nil
    isTimed = false
    attempt = 1
  }

  /// All attempts ask, since a repeated transaction must have the same parameters.
  mutating func askForCapacity(_ question: CapacityQuestion) {
    capacityQuestion = question
    let body = RequestWriter.askingForCapacity(call.body, byIndex: question == .byIndex)
    operation?.call.body = body
    operation?.call.asksForCapacity = true
  }

  mutating func askForTiming() {
    isTimed = true
    operation?.call.asksForTiming = true
  }

  /// Takes a successful answer. If a call follows, the client is then at it.
  mutating func advance(_ answer: UnsafeBufferPointer<UInt8>) -> PatternRun.Next {
    let isRead = operation?.call.isRead == true
    if isRead, !hasFound { hasFound = AnswerReading.hasItem(answer) }
    let next = operation?.run?.advance(answer) ?? (step == 0 && operation?.then != nil ? .step : .done)
    if next == .nothingFound || (isRead && !hasFound && (next == .step || next == .done)) { isEmpty = true }
    if next == .step { (step, hasFound) = (step + 1, false) }
    if next == .step || next == .page || next == .remainder, let call = operation?.run?.call ?? operation?.then {
      if operation?.run == nil { earlierCall = operation?.call }
      operation?.call = call
      operation?.call.step = step
      attempt = 1
      if let capacityQuestion { askForCapacity(capacityQuestion) }
      if isTimed { askForTiming() }
    }
    return next
  }

  mutating func end() {
    operation = nil
    deadline = .distantFuture
  }

  /// The call that the client is at.
  var call: WireCall {
    guard let call = operation?.call else { fatalError("A client without an operation has no call.") }
    return call
  }

  /// As a history calls it: a new one after each call whose outcome stays open.
  var name: String { lives == 0 ? "c\(number)" : "c\(number).\(lives)" }
}

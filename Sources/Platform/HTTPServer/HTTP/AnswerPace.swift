/// How much is asked for one connection at a time. A client that sends many requests and reads no answers would otherwise
/// fill memory, and keep the process busy with answers that nobody takes.
struct AnswerPace {
  /// Answers under way and unsent ones together. One request may always be under way.
  private static let bytesMax = 2 << 20
  /// Connections with less are left out of what the process counts.
  static let countedBytesMin = 64 << 10

  /// The size of the next answer, as the last ones let expect. Before the first one it is that of a full page.
  private var expectedBytes = 1 << 20
  private var hasAnswered = false
  private var underWay = 0
  /// Answers that wait for the client to read, or for their turn.
  private var unsentBytes = 0
  private var countedBytes = 0
  private var load: ServerLoad?

  init(_ load: ServerLoad? = nil) { self.load = load }

  var mayAsk: Bool {
    underWay + unsentBytes == 0 || unsentBytes + (underWay + 1) * expectedBytes <= Self.bytesMax
  }

  mutating func asked() { underWay += 1 }

  mutating func answered(bytes: Int) {
    underWay -= 1
    expectedBytes = hasAnswered ? max(bytes, expectedBytes / 2) : bytes
    hasAnswered = true
  }

  mutating func holds(bytes: Int) {
    unsentBytes += bytes
    count()
  }

  mutating func sent(bytes: Int) {
    unsentBytes -= bytes
    count()
  }

  private mutating func count() {
    let bytes = unsentBytes >= Self.countedBytesMin ? unsentBytes : 0
    guard bytes != countedBytes, let load else { return }
    load.add(answerBytes: bytes - countedBytes)
    countedBytes = bytes
  }

  /// The connection is over: nothing waits for its client any more.
  mutating func end() {
    load?.add(answerBytes: -countedBytes)
    load = nil
  }
}

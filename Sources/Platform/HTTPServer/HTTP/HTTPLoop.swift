package import Environment
package import NIOCore
internal import NIOHTTP1
internal import Telemetry

/// What the connections of one event loop share. Confined to that loop.
package final class HTTPLoop {
  let eventLoop: any EventLoop
  let clock: any Clock
  let limits: HTTPLimits
  let hosts: HostPolicy
  let cors: CORSPolicy
  let load: ServerLoad
  let metrics: HTTPMetrics
  /// If set, only the owner and root are served. It makes the answer to others from the reason.
  package var refuseOtherUser: ((String) -> HTTPAnswer)?
  private(set) var isShuttingDown = false

  private var date = HTTPDate()
  private var random: SeededRandom
  private var connections: [ObjectIdentifier: HTTPConnection] = [:]
  private var dirty: [HTTPConnection] = []
  /// Those that speak HTTP/2.
  private var connections2: [ObjectIdentifier: HTTP2Connection] = [:]
  private var dirty2: [HTTP2Connection] = []
  private var flushIsScheduled = false
  private var sweeper: RepeatedTask?

  package init(
    eventLoop: any EventLoop, clock: any Clock, limits: HTTPLimits, hosts: HostPolicy, cors: CORSPolicy,
    load: ServerLoad, metrics: HTTPMetrics, seed: UInt64
  ) {
    self.eventLoop = eventLoop
    self.clock = clock
    self.limits = limits
    self.hosts = hosts
    self.cors = cors
    self.load = load
    self.metrics = metrics
    random = SeededRandom(seed: seed)
  }

  func startSweeping() {
    let interval = TimeAmount.milliseconds(Int64(limits.sweepIntervalMs))
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    sweeper = eventLoop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in bound.value.sweep() }
  }

  func stopSweeping() { sweeper?.cancel() }

  /// Closes what is past its deadline.
  func sweep() {
    let now = clock.now
    for connection in Array(connections.values) { connection.sweep(now) }
    for connection in Array(connections2.values) { connection.sweep(now) }
  }

  /// Lets every connection finish what it has under way and close.
  func beginShutdown() {
    isShuttingDown = true
    for connection in Array(connections.values) { connection.serverStops() }
    for connection in Array(connections2.values) { connection.finishAndClose() }
  }

  func closeAll() {
    for connection in Array(connections.values) { connection.abandon() }
    for connection in Array(connections2.values) { connection.abandon() }
  }

  var isEmpty: Bool { connections.isEmpty && connections2.isEmpty }

  /// Whether the process has no room for this request.
  func isFull(for head: HTTPRequestHead, _ responder: any HTTPResponder) -> Bool {
    load.requestsInFlight > limits.inFlightPerProcessMax || load.bodyBytesInFlight > limits.bodyBytesInFlightMax
      || load.answerBytesWaiting > limits.answerBytesWaitingMax && responder.mayAnswerAtLength(to: head)
  }

  /// Whether a request is within all bounds and its answer needs no further headers.
  func hasRoomForPlainRequest(bodyBytes: Int) -> Bool {
    bodyBytes <= limits.bodyBytesMax && !isShuttingDown && cors.isOff
      && load.requestsInFlight < limits.inFlightPerProcessMax && load.bodyBytesInFlight <= limits.bodyBytesInFlightMax
      && load.answerBytesWaiting <= limits.answerBytesWaitingMax
  }

  func opened(_ connection: HTTPConnection) { connections[ObjectIdentifier(connection)] = connection }

  func closed(_ connection: HTTPConnection) { connections[ObjectIdentifier(connection)] = nil }

  func opened(_ connection: HTTP2Connection) { connections2[ObjectIdentifier(connection)] = connection }

  func closed(_ connection: HTTP2Connection) { connections2[ObjectIdentifier(connection)] = nil }

  /// Flushes `connection` at the end of this turn, together with all others that got answers in it.
  func flushLater(_ connection: HTTPConnection) {
    dirty.append(connection)
    scheduleFlush()
  }

  func flushLater(_ connection: HTTP2Connection) {
    dirty2.append(connection)
    scheduleFlush()
  }

  private func scheduleFlush() {
    guard !flushIsScheduled else { return }
    flushIsScheduled = true
    eventLoop.assumeIsolated().execute { [self] in flushDirty() }
  }

  private func flushDirty() {
    flushIsScheduled = false
    let waiting = dirty
    dirty.removeAll(keepingCapacity: true)
    for connection in waiting { connection.flushNow() }
    guard !dirty2.isEmpty else { return }
    let waiting2 = dirty2
    dirty2.removeAll(keepingCapacity: true)
    for connection in waiting2 { connection.flushNow() }
  }

  func dateBytes() -> [UInt8] { date.bytes(at: clock.wallTimeMs) }

  static let requestIDBytes: Int = 52

  /// Upper-case letters and digits, like those of DynamoDB.
  package func requestID() -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: Self.requestIDBytes) { text, count in
      writeRequestID(to: UnsafeMutableRawBufferPointer(text))
      count = Self.requestIDBytes
    }
  }

  func writeRequestID(to text: UnsafeMutableRawBufferPointer) {
    let ones: UInt64 = 0x0101_0101_0101_0101
    // Eight digits of base 32 at a time. The last eight overlap those before.
    for start: Int in stride(from: 0, to: Self.requestIDBytes, by: 8) {
      let digits: UInt64 = random.next() & (ones * 31)
      let letters: UInt64 = (digits + ones * 22) >> 5 & ones
      let place: Int = min(start, Self.requestIDBytes - 8)
      text.storeBytes(of: digits + ones * 0x30 + letters * 7, toByteOffset: place, as: UInt64.self)
    }
  }
}

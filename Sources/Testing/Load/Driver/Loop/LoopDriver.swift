internal import Environment
internal import NIOCore

/// The clients of one event loop: begins what is due, sends it, and measures what comes back. Confined to its loop; one
/// synchronous run from an answer to the next request.
final class LoopDriver<W: Wire, Source: OperationSource> {
  let loop: any EventLoop
  let settings: LoadSettings
  let meter: Meter
  let share: Dispatch.Share
  private(set) var wire: W!
  private(set) var source: Source
  let kinds: [String]
  var clients: [DriverClient]
  var dispatch: Dispatch
  /// Where a history is kept: it has to be judged.
  var queues: KeyQueues?
  /// Clients that are connected at the beginning.
  let firstClients: Int
  var window: Dispatch.Window
  var backoff: Backoff
  var sampler: CapacitySampler
  var samples: OperationSamples?
  var tail: TailRecorder?
  var conflicts: ConflictAllowance
  var tick: RepeatedTask?
  var stoppedAt: Instant?
  /// Measured operations that an interrupted load has not waited for, by kind.
  var givenUp: [Int]
  var lastAnswerAt = Instant.zero
  private var wakeAt: Instant?
  var finished: EventLoopPromise<Void>?

  init(
    _ settings: LoadSettings, _ wireSettings: W.Settings, _ source: Source, meter: Meter, share: Dispatch.Share,
    loop: any EventLoop
  ) {
    self.settings = settings
    self.source = source
    kinds = source.kinds
    samples = settings.sampledShare.map { OperationSamples(share: $0, threads: settings.threads) }
    tail = settings.timedTables == nil ? nil : TailRecorder(kinds: source.kinds.count, threads: settings.threads)
    conflicts = ConflictAllowance(kinds: source.kinds.count)
    givenUp = source.kinds.map { _ in 0 }
    sampler = CapacitySampler(kinds: source.kinds.count)
    self.meter = meter
    self.share = share
    self.loop = loop
    let clientsMax = settings.isOpenLoop ? settings.clientsMax ?? settings.clients : settings.clients
    let numbers = Array(stride(from: share.thread, to: clientsMax, by: share.threads))
    firstClients = numbers.count { $0 < settings.clients }
    queues = settings.isOpenLoop && settings.keepsHistory ? KeyQueues(runningMax: settings.keyOperationsMax) : nil
    clients = numbers.map { DriverClient(number: $0) }
    backoff = Backoff(seed: settings.seed &* 0x9E37_79B9 &+ UInt64(share.thread))
    window = Dispatch.Window(start: .distantFuture, measuredStart: .distantFuture, end: .distantFuture)
    dispatch = Dispatch(nil, clients: 0, window: window)
    wire = W(wireSettings, clients: numbers, on: loop) { [unowned self] client, answer in
      answered(client, answer)
    }
  }

  /// Begins with the window. The future tells when everything that was begun has come to an end.
  func begin(_ window: Dispatch.Window) -> EventLoopFuture<Void> {
    self.window = window
    let share = settings.share(ofThread: self.share.thread)
    let operations = settings.operations.map { ($0 - share.thread + share.threads - 1) / share.threads }
    dispatch = Dispatch(
      settings.schedule, clients: firstClients, clientsMax: clients.count, window: window, share: share,
      operations: operations)
    wake(at: window.start, LoadClock.now())
    startTicking()
    let finished = loop.makePromise(of: Void.self)
    self.finished = finished
    return finished.futureResult
  }

  /// Begins all that is due and finds a client.
  func pump(_ now: Instant) {
    var hasSent = false
    dispatch.mayAddClients = !wire.isConnecting
    while !isFull, let start = dispatch.next(at: now) {
      begin(start)
      hasSent = true
      dispatch.mayAddClients = !wire.isConnecting
    }
    if hasSent { wire.flush() }
    // Where it is full, the next operation that ends goes on from here.
    if !isFull, let next = dispatch.wakeAt(now) { wake(at: next, now) }
  }

  /// So many operations wait for others of their keys that no more are taken up.
  private var isFull: Bool { queues?.count ?? 0 >= LoadLimits.heldOperationsMax }

  /// A timer fires some tens of microseconds late, which would be measured as if the service had taken them. So it is
  /// set that much too early, and the rest is waited out with turns of the loop, which go on receiving. A timer may outlast
  /// the load, so it holds the driver.
  private func wake(at instant: Instant, _ now: Instant) {
    if let wakeAt, wakeAt <= instant { return }
    wakeAt = instant
    let lead = min(LoadLimits.wakeLeadNanosecondsMax, instant.since(now).nanoseconds / 4)
    loop.assumeIsolated().scheduleTask(deadline: .uptimeNanoseconds(instant.nanoseconds - lead)) { [self] in
      wakeUp()
    }
  }

  private func wakeUp() {
    let now = LoadClock.now()
    if let wakeAt, now < wakeAt {
      loop.assumeIsolated().execute { [unowned self] in wakeUp() }
    } else {
      wakeAt = nil
      pump(now)
    }
  }

  /// The kinds of so many operations that would have come next.
  func kindsOfNext(_ count: Int) -> [Int] {
    var source = source
    var kinds = source.kinds.map { _ in 0 }
    for _ in 0..<min(count, LoadLimits.unsentMadeMax) { kinds[source.next().kind] += 1 }
    guard count > LoadLimits.unsentMadeMax else { return kinds }
    return kinds.map { Int(Double($0) * Double(count) / Double(LoadLimits.unsentMadeMax)) }
  }

  private func begin(_ start: Dispatch.Start) {
    let operation = source.next()
    let now = LoadClock.now()
    let due = KeyQueues.Held(operation: operation, intended: start.intended ?? now, isMeasured: start.isMeasured)
    if let key = operation.call.history?.key, queues?.begin(due, on: key) == false {
      dispatch.release(start.client)
    } else {
      begin(due, start.client, now)
    }
  }

  func begin(_ due: KeyQueues.Held, _ client: Int, _ now: Instant) {
    clients[client].begin(due.operation, intended: due.intended, now, isMeasured: due.isMeasured)
    if settings.samplesCapacity, due.isMeasured, sampler.choosesNext(of: due.operation.kind) {
      clients[client].askForCapacity(settings.samplesIndexes ? .byIndex : .total)
    }
    if tail?.begins(clients[client]) == true { clients[client].askForTiming() }
    conflicts.countOperation(of: due.operation.kind)
    send(client, now)
  }

  /// Sends the call that the client is at.
  func send(_ client: Int, _ now: Instant) {
    clients[client].sent = now
    clients[client].deadline = now + settings.timeout
    wire.send(clients[client].call, client: client)
  }
}

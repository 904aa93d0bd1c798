internal import Environment
internal import NIOCore

extension LoopDriver {
  /// One look at all deadlines now and then costs less than a timer for each request.
  func startTicking() {
    let interval = TimeAmount.milliseconds(LoadLimits.tickMs)
    let driver = NIOLoopBound(self, eventLoop: loop)
    tick = loop.scheduleRepeatedTask(initialDelay: interval, delay: interval) { _ in
      driver.value.lookAtDeadlines(LoadClock.now())
    }
  }

  private func lookAtDeadlines(_ now: Instant) {
    meter.note(waiting(at: now))
    tail?.isAlive(at: now)
    for client in 0..<dispatch.clients where clients[client].deadline <= now {
      wire.abandon(client: client)
      answered(client, WireAnswer(.timeout))
    }
    // What was due may have waited for connections.
    if settings.isOpenLoop { pump(now) }
    if let stoppedAt, now.since(stoppedAt) > .milliseconds(LoadLimits.interruptedWaitMs) { giveUp(now) }
    if dispatch.isIdle, dispatch.isSpent(at: now) {
      tick?.cancel()
      finished?.succeed()
    }
  }

  private func waiting(at now: Instant) -> Waiting {
    var waiting = Waiting(operations: queues?.count ?? 0, unsent: queues?.count ?? 0, oldest: queues?.oldest)
    if let overdue = dispatch.overdue(at: now) {
      waiting.add(Waiting(operations: overdue.operations, unsent: overdue.operations, oldest: overdue.since))
    }
    for client in 0..<dispatch.clients where clients[client].operation != nil {
      waiting.operations += 1
      waiting.oldest = min(waiting.oldest ?? .distantFuture, clients[client].intended)
    }
    return waiting
  }

  /// Begins nothing more; what is under way has a little time left.
  func stop() {
    guard stoppedAt == nil else { return }
    let now = LoadClock.now()
    stoppedAt = now
    dispatch.stop(at: now)
  }

  /// What has not been answered has no latency that could be counted; of an open loop it counts as missed.
  private func giveUp(_ now: Instant) {
    for client in clients.indices where clients[client].operation != nil {
      if clients[client].deadline < .distantFuture {
        wire.abandon(client: client)
        if settings.keepsHistory { _ = record(client, WireAnswer(.timeout), now) }
      }
      if settings.isOpenLoop, clients[client].isMeasured, let kind = clients[client].operation?.kind {
        givenUp[kind] += 1
      }
      release(client)
    }
  }

  /// What is known when everything has ended.
  func end() -> DriverEnd {
    let end = dispatch.hasBegunAll ? lastAnswerAt : min(window.end, stoppedAt ?? .distantFuture)
    let unsent = unsent(before: end)
    let missed = dispatch.takeMissed(at: LoadClock.now()) + (queues?.measuredCount ?? 0) + givenUp.reduce(0, +)
    return DriverEnd(
      missed: missed, unsent: unsent, at: end, billedCalls: sampler.calls, samples: samples?.kept ?? [], tail: tail)
  }

  /// Measured operations, by kind, that were too late at the end and had not even been sent, and those that were given up.
  /// What was due shortly before the end could still have been answered in time. That margin stays short, or it would
  /// hide an outage at the end.
  private func unsent(before end: Instant) -> [Int] {
    let margin: Span = min(settings.answerWithin, .milliseconds(250))
    let limit = Instant(nanoseconds: end.nanoseconds - min(end.nanoseconds, margin.nanoseconds))
    var copy = dispatch
    let overdue = kindsOfNext(copy.takeMissed(at: limit))
    let held = queues?.measured(before: limit) ?? []
    return givenUp.indices.map { kind in givenUp[kind] + overdue[kind] + held.count { $0.kind == kind } }
  }
}

struct DriverEnd: Sendable {
  var missed: Int
  /// By kind.
  var unsent: [Int]
  /// Where the measured time ended.
  var at: Instant
  var billedCalls: [BilledCalls]
  var samples: [OperationSample]
  var tail: TailRecorder?
}

internal import Environment
internal import NIOCore
internal import ReportKit

extension LoopDriver {
  func answered(_ client: Int, _ answer: borrowing WireAnswer) {
    let now = LoadClock.now()
    clients[client].deadline = .distantFuture
    let units = clients[client].isMeasured ? sampler.count(answer, of: clients[client]) : 0
    if clients[client].isTimed { tail?.answered(clients[client], answer, now: now, since: window.measuredStart) }
    let wrong = settings.keepsHistory ? record(client, answer, now) : trace(client, answer, now)
    if let failure = answer.failure ?? wrong { return failed(client, failure, now) }
    if answer.capacityUnits > 0, clients[client].isMeasured { meter.count(capacityUnits: units) }
    let next = answer.body.withUnsafeReadableBytes { clients[client].advance($0.assumingMemoryBound(to: UInt8.self)) }
    switch next {
    case .step, .page:
      send(client, LoadClock.now())
      wire.flush()
    case .remainder: retry(client, now)
    case .done, .nothingFound: finish(client, clients[client].isEmpty ? .empty : .done, now)
    case .failed(let failure): failed(client, failure, now)
    }
  }

  private func failed(_ client: Int, _ failure: WireFailure, _ now: Instant) {
    if failure.type == ItemRefusals.conditionFailedType, clients[client].call.mayFailCondition {
      finish(client, .foreseen(failure.type), now)
    } else if let cancellation: String = clients[client].call.transaction?.cancellation(failure) {
      finish(client, .foreseen(cancellation), now)
    } else if let refusals = ItemRefusals(failure), expects(refusals, client) {
      finish(client, .foreseen("\(kinds[clients[client].operation?.kind ?? 0]) refused (\(refusals.name))"), now)
    } else if failure.isTransient, clients[client].attempt <= settings.retries, stoppedAt == nil {
      retry(client, now)
    } else {
      finish(client, .failed(failure.type), now)
    }
  }

  private func expects(_ refusals: ItemRefusals, _ client: Int) -> Bool {
    let call = clients[client].call
    guard call.expected.isSuperset(of: refusals), let kind = clients[client].operation?.kind else { return false }
    return !refusals.contains(.conflict) || conflicts.allowsConflict(of: kind, shareMax: call.conflictShareMax)
  }

  private func retry(_ client: Int, _ now: Instant) {
    if clients[client].isMeasured { meter.countRetry() }
    let delay = backoff.delay(after: clients[client].attempt)
    clients[client].attempt += 1
    if clients[client].isTimed { tail?.backsOff(clients[client], for: delay) }
    loop.assumeIsolated().scheduleTask(deadline: .uptimeNanoseconds((now + delay).nanoseconds)) { [self] in
      // An interrupted load has given it up meanwhile.
      guard clients[client].operation != nil else { return }
      send(client, LoadClock.now())
      wire.flush()
    }
  }

  private func finish(_ client: Int, _ ending: Tally.Ending, _ now: Instant) {
    let done = clients[client]
    guard let kind = done.operation?.kind else { fatalError("Only an operation that has begun ends.") }
    meter.record(
      kind: kind, ending, latency: now.since(done.intended).nanoseconds,
      // A closed loop's is its latency.
      serviceTime: settings.isOpenLoop ? now.since(done.began).nanoseconds : nil, isMeasured: done.isMeasured)
    if done.isMeasured {
      lastAnswerAt = now
      samples?.offer(done, ending, now)
    }
    if done.isTimed { tail?.ends(done, ending, now: now) }
    clients[client].freedAt = now
    if let key = done.operation?.call.history?.key, mayBegin(now), let next = queues?.end(key) {
      clients[client].end()
      begin(next, client, now)
      wire.flush()
    } else {
      release(client)
    }
    pump(now)
  }

  private func mayBegin(_ now: Instant) -> Bool { now < window.end && stoppedAt == nil }

  func release(_ client: Int) {
    closeTrace(client)
    clients[client].end()
    dispatch.release(client)
  }
}

internal import NIOCore
internal import Telemetry

/// The way out: what is queued in a turn leaves in one write at its end.
extension LinkHandler {
  /// Queues a frame of a link that is up.
  func enqueue(_ frame: [UInt8]) {
    exchange.send(frame)
    metrics?.framesSent.add()
    metrics?.bytesSent.add(UInt64(frame.count))
  }

  func scheduleFlush() {
    guard !flushIsScheduled else { return }
    flushIsScheduled = true
    loop.assumeIsolated().execute { [self] in
      flushIsScheduled = false
      pump()
    }
  }

  /// Hands the socket what it takes. A cut peer's output is held back: its frames have vanished before.
  func pump() {
    guard let context, !isPumping, exchange.wantsWrite, !isCut(.sending) else { return }
    if case .down = phase { return }
    isPumping = true
    defer { isPumping = false }
    do throws(ExchangeFault) {
      var wrote = false
      repeat {
        wrote = false
        while exchange.wantsWrite, context.channel.isWritable, let bytesMax = takeAllowedBytes(),
          let bytes = try exchange.produce(bytesMax: bytesMax)
        {
          context.write(wrapOutboundOut(bytes), promise: nil)
          // TLS holds writes until a flush, and `isWritable` does not count them.
          if options.tls != nil { context.flush() }
          wrote = true
        }
        if wrote { context.flush() }
      } while wrote && exchange.queuedBytes > 0
    } catch {
      finish(.malformed(error.reason))
    }
    reportDrained()
  }

  /// How many bytes of frames may go now. Nil while a link with a limited rate waits for its turn, which pumps again.
  private func takeAllowedBytes() -> Int? {
    guard let faults, let faultName, let rate = faults.fault(peer: faultName, .sending)?.bitsPerSecond, queuedBytes > 0
    else { return TransportLimits.writeBytesMax }
    let now = NIODeadline.now()
    let turn = bookedTurn ?? faults.pacer.book(waitingBytes: queuedBytes, bitsPerSecond: rate, now: now)
    guard now < turn.begin else {
      bookedTurn = nil
      return turn.bytes
    }
    if bookedTurn == nil { loop.assumeIsolated().scheduleTask(deadline: turn.begin) { [weak self] in self?.pump() } }
    bookedTurn = turn
    return nil
  }

  private func reportDrained() {
    guard case .up(let link, _) = phase, link.takeDrained() else { return }
    loop.assumeIsolated().execute { [self] in
      if case .up(let link, let delegate) = phase { delegate.linkWritable(link) }
    }
  }
}

internal import Environment
internal import NIOCore
internal import NIOHTTP1
internal import Telemetry

extension HTTPConnection {
  /// Fills a request's slot and writes every answer whose turn has come. Ignored once the connection is gone.
  func answer(_ sequence: UInt64, with answer: HTTPAnswer) {
    guard let context, sequence >= firstSequence else { return }
    let position = Int(sequence - firstSequence)
    guard position < slots.count, case let slot = slots[offset: position], slot.answer == nil else {
      fatalError("A request was answered twice.")
    }
    release(slot)
    var options = slot.options
    if answer.closes || closesAfterRefusal(position) { options.closes = true }
    var answer = answer
    answer.pack(options.coding)
    if position == 0, !options.closes, output.hasRoom(forBody: answer.body.count) {
      return gather(answer, options)
    }
    slots[offset: position].options.closes = options.closes
    slots[offset: position].bodyBytes = 0
    var buffer = context.channel.allocator.buffer(capacity: 0)
    options.encode(answer, loop, into: &buffer)
    if slots[offset: position].isAsked { pace.answered(bytes: buffer.readableBytes) }
    pace.holds(bytes: buffer.readableBytes)
    slots[offset: position].answer = buffer
    slots[offset: position].wantsContinue = false
    writeReadyAnswers()
  }

  /// A short answer whose turn has come needs no buffer of its own.
  private func gather(_ answer: HTTPAnswer, _ options: AnswerEncoder) {
    let bytes: Int = options.encode(answer, loop, into: &output.gathered)
    if slots.removeFirst().isAsked { pace.answered(bytes: bytes) }
    firstSequence += 1
    loop.metrics.bytesSent.add(UInt64(bytes))
    scheduleFlush()
    writeReadyAnswers()
  }

  /// The last slot when no further request is taken is the one that ends the connection.
  private func closesAfterRefusal(_ position: Int) -> Bool {
    guard position == slots.count - 1, case .finished = receiving else { return false }
    return true
  }

  func writeReadyAnswers() {
    guard let context else { return }
    while !slots.isEmpty, !isDraining, let slot = slots.first {
      guard let buffer = slot.answer else {
        if slot.wantsContinue { writeContinue(context) }
        break
      }
      slots.removeFirst()
      firstSequence += 1
      let written = written(buffer.readableBytes)
      loop.metrics.bytesSent.add(UInt64(buffer.readableBytes))
      if slot.options.closes {
        writeLast(buffer, written, context)
      } else {
        output.write(buffer, context, promise: written)
        scheduleFlush()
      }
    }
    if slots.isEmpty { becomeIdle() }
    askForHeldRequests()
    resumeReading()
  }

  /// A short answer counts as sent at once. A long one does when the client has taken it.
  private func written(_ bytes: Int) -> EventLoopPromise<Void>? {
    guard bytes >= AnswerPace.countedBytesMin else {
      pace.sent(bytes: bytes)
      return nil
    }
    let written = loop.eventLoop.makePromise(of: Void.self)
    written.futureResult.assumeIsolated().whenComplete { [self] _ in
      pace.sent(bytes: bytes)
      askForHeldRequests()
    }
    return written
  }

  private func becomeIdle() {
    idleSince = loop.clock.now
    if case .finished = receiving, !isDraining { startDraining() }
  }

  private func writeContinue(_ context: ChannelHandlerContext) {
    slots[offset: 0].wantsContinue = false
    let line = context.channel.allocator.buffer(staticString: "HTTP/1.1 100 Continue\r\n\r\n")
    output.write(line, context)
    scheduleFlush()
  }

  private func writeLast(
    _ buffer: ByteBuffer, _ written: EventLoopPromise<Void>?, _ context: ChannelHandlerContext
  ) {
    output.write(buffer, context, promise: written)
    receiving = .finished
    startDraining()
  }

  /// Closes once everything is written.
  private func startDraining() {
    guard let context, !isDraining else { return }
    isDraining = true
    forgetRequests()
    bodySince = nil
    headSince = nil
    needsFlush = false
    let written = loop.eventLoop.makePromise(of: Void.self)
    written.futureResult.assumeIsolated().whenComplete { [self] _ in closeAfterWriting() }
    // Completes after every write before it.
    output.write(ByteBuffer(), context, promise: written)
    output.flush(context)
    resumeReading()
  }

  /// Where the client may still be sending, only the write side is closed, and the input is read and dropped for a
  /// while.
  private func closeAfterWriting() {
    guard let context else { return }
    if leavesInputUnread {
      drainingSince = loop.clock.now
      context.close(mode: .output, promise: nil)
    } else {
      context.close(promise: nil)
    }
  }

  private func scheduleFlush() {
    guard !needsFlush else { return }
    needsFlush = true
    loop.flushLater(self)
  }

  func flushNow() {
    guard needsFlush, let context else { return }
    needsFlush = false
    output.flush(context)
  }

  var isWritable: Bool { context != nil && (output.isDirect || context?.channel.isWritable == true) }

  /// True while the client has enough under way, or does not read its answers.
  var mustHoldReads: Bool {
    guard !isDraining, context != nil else { return false }
    return slots.count >= loop.limits.inFlightPerConnectionMax || !isWritable
  }

  func resumeReading() {
    guard readIsHeld, !mustHoldReads, let context else { return }
    readIsHeld = false
    context.read()
  }
}

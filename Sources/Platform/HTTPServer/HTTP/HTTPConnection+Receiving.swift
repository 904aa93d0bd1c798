internal import Environment
internal import NIOCore
internal import NIOHTTP1
internal import OS
internal import Telemetry

extension HTTPConnection {
  func receive(_ head: HTTPRequestHead) {
    guard case .head = receiving else { return }
    headSince = nil
    undecodedBytes = 0
    let sequence = openSlot(for: head)
    if let refusal = refusal(of: head) {
      loop.metrics.malformedRequests.add()
      receiving = .finished
      leavesInputUnread = true
      return answer(sequence, with: refusal)
    }
    if let answerNow = overload(head) ?? loop.cors.preflight(head) {
      receiving = .skippedBody
      bodySince = loop.clock.now
      return answer(sequence, with: answerNow)
    }
    bodySince = loop.clock.now
    receiving = .body(PartialRequest(head: head, body: nil, sequence: sequence))
    // HTTP/1.0 has no interim answers (RFC 9110, section 10.1.1).
    if head.headers.contains(name: "expect"), head.version.minor > 0 { answerExpectation(sequence) }
  }

  /// Whether nothing refuses the request or makes it wait. Then ``askAtOnce(_:body:)`` may take it.
  func mayAskAtOnce(_ plain: PlainHead) -> Bool {
    guard case .head = receiving, slots.count < loop.limits.queuedPerConnectionMax, heldRequests.isEmpty, !isAsking,
      pace.mayAsk, isWritable
    else { return false }
    return plain.host == allowedHost && loop.hasRoomForPlainRequest(bodyBytes: plain.bodyBytes)
  }

  /// Takes a whole request in one step.
  func askAtOnce(_ plain: PlainHead, body: ByteBuffer) {
    slots.append(Slot(options: AnswerEncoder(coding: plain.coding), bodyBytes: plain.bodyBytes, isAsked: true))
    loop.load.addRequest()
    loop.load.add(bodyBytes: plain.bodyBytes)
    ask(plain.head, body, target: plain.target, sequence: firstSequence + UInt64(slots.count - 1))
  }

  private func ask(_ head: HTTPRequestHead, _ body: ByteBuffer, target: String? = nil, sequence: UInt64) {
    pace.asked()
    let reply: HTTPReply = HTTPReply(connection: self, sequence: sequence)
    if let target, responder.respondDirectly(to: target, body: body, reply: reply) { return }
    let request: ReceivedRequest = ReceivedRequest(head: head, body: body, receivedAt: loop.clock.now)
    responder.respond(to: request, reply: reply)
  }

  /// Every request opens a slot, whatever becomes of it, so that its answer keeps its place.
  private func openSlot(for head: HTTPRequestHead) -> UInt64 {
    var options = AnswerEncoder()
    options.omitsBody = head.method == .HEAD
    // The decoder stops after a request that asks for another protocol.
    options.closes = !head.isKeepAlive || head.headers.contains(name: "upgrade") || head.method == .CONNECT
    // A proxy that speaks HTTP/1.0 may see the end of such a request elsewhere (RFC 9112, section 6.1).
    if head.version.minor == 0, head.headers.contains(name: "transfer-encoding") { options.closes = true }
    options.announcesKeepAlive = head.version.minor == 0 && head.version.major == 1
    options.coding = head.headers.first(name: "accept-encoding").flatMap(ContentCoding.preferred)
    if !loop.cors.isOff { options.headers = loop.cors.headers(for: head) }
    slots.append(Slot(options: options, bodyBytes: 0))
    loop.load.addRequest()
    return firstSequence + UInt64(slots.count - 1)
  }

  /// The answer to a request that ends the connection, or nil.
  private func refusal(of head: HTTPRequestHead) -> HTTPAnswer? {
    // This comes before the host is allowed, so that no request of another user is taken at once.
    if let refuse = loop.refuseOtherUser, let reason = peer.refusal { return closing(refuse(reason)) }
    guard head.version.major == 1, head.version.minor <= 1 else {
      return HTTPAnswer(status: 400, text: "Only HTTP/1.0 and HTTP/1.1 are served here.\n")
    }
    guard head.uri.utf8.count <= loop.limits.headerBlockBytesMax else { return .longHead(loop.limits) }
    if !repeatsAllowedHost(head), let refusal = hostRefusal(of: head) { return refusal }
    if let expectation = head.headers.first(name: "expect"), expectation.lowercased() != "100-continue" {
      return HTTPAnswer(status: 417, text: "Only 100-continue can be expected.\n")
    }
    // The decoder refuses a request that has both a length and a coding.
    if let length = head.headers.first(name: "content-length").flatMap({ UInt64($0) }) {
      return length > loop.limits.bodyBytesMax ? responder.tooLargeAnswer() : nil
    }
    guard head.headers[canonicalForm: "transfer-encoding"].allSatisfy({ $0.lowercased() == "chunked" }) else {
      return HTTPAnswer(status: 501, text: "The only transfer coding that is served here is chunked.\n")
    }
    return nil
  }

  private func repeatsAllowedHost(_ head: HTTPRequestHead) -> Bool {
    var count: Int = 0
    for (name, value) in head.headers where name.utf8.count == 4 {
      guard name == "Host" || name == "host", value == allowedHost else { return false }
      count += 1
    }
    return count == 1
  }

  private func hostRefusal(of head: HTTPRequestHead) -> HTTPAnswer? {
    let hosts = head.headers[canonicalForm: "host"]
    guard hosts.count == 1 || (hosts.isEmpty && head.version.minor == 0) else {
      return HTTPAnswer(status: 400, text: "A request must have exactly one Host header.\n")
    }
    if let host = hosts.first, !loop.hosts.allows(String(host), local: localAddress) {
      return .strangeHost(String(host))
    }
    allowedHost = hosts.first.map(String.init)
    return nil
  }

  private func overload(_ head: HTTPRequestHead) -> HTTPAnswer? {
    guard slots.count > loop.limits.queuedPerConnectionMax || loop.isFull(for: head, responder) else { return nil }
    loop.metrics.overloaded.add()
    return responder.overloadAnswer(to: head)
  }

  private func answerExpectation(_ sequence: UInt64) {
    slots[offset: Int(sequence - firstSequence)].wantsContinue = true
    writeReadyAnswers()
    flushNow()
  }

  func receive(_ bytes: ByteBuffer) {
    guard case .body(var partial) = receiving else { return }
    // Owned by `partial` alone while it grows, so that appending does not copy what is there.
    receiving = .skippedBody
    let total = (partial.body?.readableBytes ?? 0) + bytes.readableBytes
    guard total <= loop.limits.bodyBytesMax else {
      receiving = .finished
      leavesInputUnread = true
      return answer(partial.sequence, with: closing(responder.tooLargeAnswer()))
    }
    guard loop.load.bodyBytesInFlight <= loop.limits.bodyBytesInFlightMax else {
      loop.metrics.overloaded.add()
      return answer(partial.sequence, with: responder.overloadAnswer(to: partial.head))
    }
    loop.load.add(bodyBytes: bytes.readableBytes)
    slots[offset: Int(partial.sequence - firstSequence)].bodyBytes += bytes.readableBytes
    append(bytes, to: &partial)
    receiving = .body(partial)
  }

  /// The first piece is kept as it was read; only a body of several reads is copied together.
  private func append(_ bytes: ByteBuffer, to partial: inout PartialRequest) {
    guard var body = partial.body else {
      partial.body = bytes
      return
    }
    partial.body = nil
    if body.writableBytes < bytes.readableBytes {
      let announced = partial.head.headers.first(name: "content-length").flatMap { Int($0) } ?? 0
      // Only bytes that have arrived are counted, so an announced length alone must not reserve memory.
      let arrived: Int = body.readableBytes + bytes.readableBytes
      body.reserveCapacity(max(min(announced, 4 * arrived), arrived))
    }
    body.writeImmutableBuffer(bytes)
    partial.body = body
  }

  func receiveEnd() {
    bodySince = nil
    switch receiving {
    case .head, .finished: return
    case .skippedBody: receiving = nextState()
    case .body(let partial):
      receiving = nextState()
      heldRequests.append(partial)
      askForHeldRequests()
    }
  }

  /// Hands requests to the responder, in order, as long as the client takes its answers. The responder may answer at once.
  func askForHeldRequests() {
    guard !isAsking, !heldRequests.isEmpty else { return }
    isAsking = true
    defer { isAsking = false }
    while isWritable, pace.mayAsk, let next = heldRequests.popFirst() {
      slots[offset: Int(next.sequence - firstSequence)].isAsked = true
      ask(next.head, next.body ?? ByteBuffer(), sequence: next.sequence)
    }
  }

  /// After a request that ends the connection nothing more is taken.
  private func nextState() -> Receiving {
    if context == nil || loop.isShuttingDown { return .finished }
    return slots.last?.options.closes == true || isDraining ? .finished : .head
  }

  func closing(_ answer: HTTPAnswer) -> HTTPAnswer {
    var answer = answer
    answer.closes = true
    return answer
  }

  /// Answers what could not be read as a request, after all requests before it, and closes.
  func refuseInput(_ answer: HTTPAnswer) {
    guard context != nil else { return }
    loop.metrics.malformedRequests.add()
    leavesInputUnread = true
    switch receiving {
    case .finished: return
    case .body(let partial):
      receiving = .finished
      self.answer(partial.sequence, with: closing(answer))
    case .skippedBody:
      finishAndClose()
    case .head:
      receiving = .finished
      slots.append(Slot(options: AnswerEncoder(), bodyBytes: 0))
      loop.load.addRequest()
      self.answer(firstSequence + UInt64(slots.count - 1), with: closing(answer))
    }
    bodySince = nil
    headSince = nil
    flushNow()
  }

  func count(receivedBytes bytes: Int) { loop.metrics.bytesReceived.add(UInt64(bytes)) }

  /// Bytes go to the decoder now. Those that do not complete a header block count against its bound.
  func willDecode(_ count: Int) {
    guard case .head = receiving else { return }
    if headSince == nil { headSince = loop.clock.now }
    undecodedBytes += count
  }

  /// Bytes have come that may be the beginning of a request or of another protocol.
  func headBegins() {
    if headSince == nil { headSince = loop.clock.now }
  }

  func didDecode() {
    guard case .head = receiving else { return }
    // The decoder bounds header fields; this bounds a request line without end.
    guard undecodedBytes > 2 * loop.limits.headerBlockBytesMax else { return }
    refuseInput(.longHead(loop.limits))
  }
}

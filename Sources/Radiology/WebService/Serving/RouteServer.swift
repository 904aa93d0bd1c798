internal import Client
internal import Dates
internal import DocumentKit
internal import Environment
internal import HTTPServer
internal import HTTPTypes
internal import HummingbirdCore
internal import Items
package import Logging
internal import OS
package import Telemetry

/// The way of every request: find its route, pass the gate, serve it, record it, and answer.
package struct RouteServer: Sendable {
  /// Amazon's clients put these before the endpoint's name.
  private static let hostPrefixes = ["", "runtime-", "dicom-"]

  private let routes: RouteTable
  private let gate: ServiceGate
  private let listener: WebListener
  private let logger: Logger
  private let known: @Sendable (any Error) -> WebError?
  private let errorAnswer: @Sendable (WebError) -> WebAnswer
  private var requests: [String: Counter] = [:]
  private let failures: Counter

  /// - Parameter routes: the first that matches is taken.
  /// - Parameter headBytesMax: of a request's address and headers together.
  /// - Parameter refusal: the answer to one of the service's own errors. Others are logged as failures.
  /// - Parameter errorAnswer: forms the errors of requests without a target.
  package init(
    name: String, routes: [WebRoute], gate: ServiceGate, registry: inout MetricRegistry, logger: Logger,
    headBytesMax: Int = WebListener.usualHeadBytesMax, refusal: @escaping @Sendable (any Error) -> WebError?,
    errorAnswer: @escaping @Sendable (WebError) -> WebAnswer = { WebAnswer($0) }
  ) throws {
    (self.routes, self.gate, self.logger, known) = (RouteTable(routes), gate, logger, refusal)
    self.errorAnswer = errorAnswer
    listener = try WebListener(gate, headBytesMax: headBytesMax, logger: logger)
    failures = registry.counter("gantry_\(name)_failures_total", help: "HTTP requests that the service failed.")
    for operation in Set(routes.map(\.operation)).sorted() {
      requests[operation] = registry.counter(
        "gantry_\(name)_requests_total", help: "HTTP requests.", labels: [("operation", operation)])
    }
  }

  /// - Parameter announce: gets the URL once requests are served.
  package func run(announce: @escaping @Sendable (String) -> Void) async throws {
    try await gate.prepare(logger: logger)
    try await listener.run(responder: { try await respond(to: $0, on: WebLine($0, $1, $2)) }, announce: announce)
  }

  /// If it throws, the connection is closed.
  private func respond(to request: Request, on line: WebLine) async throws {
    let (id, pass) = (String(UInt128.random(in: 1 << 100..<1 << 101), radix: 32), ServicePass(gate))
    (line.headers["x-amzn-requestid"], line.headers["date"]) = (id, CalendarTime(ms: EpochTime.nowMs).httpDate)
    line.headers["vary"] = "Accept-Encoding"
    if allowPage(of: request, on: line), request.method == .options { return try await line.finish(WebAnswer(204)) }
    do {
      let head = try WebHead(request.head)
      let answer = try await serve(head, on: line, pass)
      try await send(AnswerPacking.packed(answer, accepted: head.headers["accept-encoding"] ?? ""), on: line, pass)
    } catch  where !line.isBroken {
      var failure = refusal(for: error, id: id)
      failure = (pass.injected.laterError ?? failure).inJSON
      do { try await pass.record(status: failure.status, error: failure.code) } catch {
        failure = refusal(for: error, id: id)
      }
      if line.hasAnswered {
        logger.warning("an answer was cut", metadata: ["request": "\(id)", "reason": "\(failure.message)"])
      }
      if line.hasAnswered || pass.injected.breaksConnection { throw failure }
      try await line.finish(answer(to: request, with: failure))
    }
  }

  private func allowPage(of request: Request, on line: WebLine) -> Bool {
    guard let origin = request.headers[.origin], gate.cors.allows(origin) else { return false }
    line.headers["access-control-allow-origin"] = origin
    line.headers["vary"] = "Origin, Accept-Encoding"
    (line.headers["access-control-expose-headers"], line.headers["access-control-max-age"]) = ("*", "3600")
    line.headers["access-control-allow-methods"] = request.headers[.accessControlRequestMethod]
    line.headers["access-control-allow-headers"] = request.headers[.accessControlRequestHeaders]
    return true
  }

  /// Without users, any page can make up a signature.
  private func requireListedPage(of head: WebHead) throws {
    let onlyReads = head.sent.method == .get || head.sent.method == .head
    guard !onlyReads, let origin = head.headers["origin"], !gate.cors.allows(origin) else { return }
    throw WebError.denied("Without users, a write from a web page needs its origin in the setting corsOrigins.")
  }

  private func serve(_ head: WebHead, on line: WebLine, _ pass: ServicePass) async throws
    -> WebAnswer
  {
    let host = head.sent.authority ?? ""
    let names = Self.hostPrefixes.filter(host.hasPrefix).map { String(host.dropFirst($0.count)) }
    let caller = try gate.caller(of: head, to: names, on: line.channel)
    let (route, parameters) = try routes.route(of: head, on: line)
    requests[route.operation]?.add()
    let call = AdmittedCall(head, parameters, from: caller, on: line, pass)
    try await call.admit(to: route.operation)
    if pass.principal == nil { try requireListedPage(of: head) }
    line.headers["x-gantry-injected"] = pass.injected.header
    try await pass.injected.applyBeforeServing()
    return try await route.serve(call)
  }

  private func answer(to request: Request, with failure: WebError) -> WebAnswer {
    var answer =
      routes.target(of: request.head) == nil
      ? errorAnswer(failure)
      : WebAnswer(failure.status, rpc: .members(["__type": .text(failure.code), "Message": .text(failure.message)]))
    answer.headers["x-amzn-errortype"] = failure.code
    if failure.status == 401 { answer.headers["www-authenticate"] = #"Basic realm="Gantry""# }
    return answer
  }

  /// No byte leaves before the audit trail has what it shows.
  private func send(_ answer: WebAnswer, on line: WebLine, _ pass: ServicePass) async throws {
    func record() async throws {
      guard pass.hasAllowedAccess || answer.status >= 400 else { throw CommandError("the route has checked no right") }
      if let failure = pass.injected.laterFailure { throw failure }
      try await pass.record(status: answer.status, error: nil)
    }
    if case .pieces(let produce) = answer.body {
      try await produce { piece in
        if piece.isEmpty { return }
        try await record()
        try await line.send(piece, of: answer)
      }
    }
    try await record()
    try await line.finish(answer)
  }

  private func refusal(for error: any Error, id: String) -> WebError {
    if let refusal = error as? WebError { return refusal }
    let own = known(error)
    if own?.status ?? 500 >= 500 { failures.add() }
    if let own { return own }
    logger.warning("a request failed", metadata: ["request": "\(id)", "reason": "\(error)"])
    let rest = "so the outcome of a write is unknown. The service's log has the cause under \(id)."
    return switch error {
    case is ServicePass.Failure:
      WebError(503, "ServiceUnavailable", "The cluster could not check or record the request, \(rest)")
    case is CallError, is ObjectStoreError, is DocumentCatalogue.Contention:
      WebError(503, "ServiceUnavailable", "The storage failed, \(rest)")
    default: WebError(500, "InternalServerException", "The request failed, \(rest)")
    }
  }
}

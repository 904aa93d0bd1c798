package import Environment
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import OS
package import TLS
internal import Telemetry

package struct WebRequest: Sendable {
  package let method: String
  package let path: String
  package let body: [UInt8]
  fileprivate let headers: HTTPHeaders

  /// The values of a repeated header are joined as cookies are.
  package func header(_ name: String) -> String? {
    headers.contains(name: name) ? headers[name].joined(separator: "; ") : nil
  }
}

/// An HTTP server whose requests an asynchronous function answers. It checks `Host` and has deadlines as the API does.
package struct WebServer: Sendable {
  package typealias Handler = @Sendable (WebRequest) async -> HTTPAnswer

  /// For a page that loads only its own files, and shows all data as text.
  package static let pageHeaders: [(name: String, value: String)] = [
    (
      "content-security-policy",
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
    ),
    ("cache-control", "no-store"), ("x-content-type-options", "nosniff"), ("referrer-policy", "no-referrer"),
    ("cross-origin-resource-policy", "same-origin"),
  ]

  private let server: HTTPServer

  /// - Parameter isPrivate: serves only programs of this process's user, and no browsers.
  /// - Parameter guardsPosts: a POST must come from this process's user, and from a page of this server.
  /// - Parameter servesOtherUsers: if false, they are told to set `localUsers`.
  package init(
    host: String, port: Int, allowedHosts: [String] = [], tls: ServerTLS? = nil, isPrivate: Bool = false,
    guardsPosts: Bool = false, servesOtherUsers: Bool = true, bodyBytesMax: Int, clock: any Clock,
    handler: @escaping Handler
  ) async throws {
    var limits: HTTPLimits = AdminServer.limits
    limits.bodyBytesMax = bodyBytesMax
    limits.inFlightPerProcessMax = limits.connectionsMax
    var registry: MetricRegistry = MetricRegistry()
    let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
    let started: EventLoopFuture<HTTPServer> = HTTPServer.start(
      name: "web", host: host, port: port, allowedHosts: allowedHosts, tls: tls, eventLoop: loop, clock: clock,
      limits: limits, registry: &registry, servesOtherUsers: servesOtherUsers
    ) { WebResponder(loop: loop, isPrivate: isPrivate, guardsPosts: guardsPosts, handler: handler) }
    server = try await started.get()
  }

  package var port: Int { server.localAddress?.port ?? 0 }

  package func shutDown() async { try? await server.shutDown().get() }
}

private final class WebResponder: HTTPResponder {
  private let loop: any EventLoop
  private let isPrivate: Bool
  private let guardsPosts: Bool
  private let handler: WebServer.Handler

  init(loop: any EventLoop, isPrivate: Bool, guardsPosts: Bool, handler: @escaping WebServer.Handler) {
    self.loop = loop
    self.isPrivate = isPrivate
    self.guardsPosts = guardsPosts
    self.handler = handler
  }

  func respond(to received: ReceivedRequest, reply: HTTPReply) {
    let request: WebRequest = WebRequest(
      method: received.method.rawValue, path: String(received.path), body: Array(received.body.readableBytesView),
      headers: received.head.headers)
    if let refusal = refusal(of: request, reply) { return reply.send(refusal) }
    let bound: NIOLoopBound<HTTPReply> = NIOLoopBound(reply, eventLoop: loop)
    Task { [loop, handler] in
      let answer: HTTPAnswer = await handler(request)
      loop.execute { bound.value.send(answer) }
    }
  }

  private func refusal(of request: WebRequest, _ reply: HTTPReply) -> HTTPAnswer? {
    if guardsPosts, request.method == "POST" {
      guard let host: String = request.header("host"), request.header("origin") == "http://\(host)" else {
        return HTTPAnswer(status: 403, text: "Only this server's own page may ask for this.\n")
      }
      return reply.peer == .owner ? nil : .onlyOwner
    }
    guard isPrivate else { return nil }
    guard request.header("origin") == nil, request.header("sec-fetch-site") == nil else { return .onlyOwner }
    return reply.peer == .owner || reply.peer == .remote ? nil : .onlyOwner
  }

  func mayAnswerAtLength(to head: HTTPRequestHead) -> Bool { true }

  func overloadAnswer(to head: HTTPRequestHead) -> HTTPAnswer {
    HTTPAnswer(status: 503, text: "Too many requests are under way.\n")
  }

  func tooLargeAnswer() -> HTTPAnswer { HTTPAnswer(status: 413, text: "The body is too large.\n") }
}

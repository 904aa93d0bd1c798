internal import Client
internal import HTTPServer
internal import NIOCore
internal import NIOHTTP1
internal import Synchronization
public import TLS
public import Telemetry

/// The regions of the topology, of which this process serves one: where a request goes that is signed for another one.
///
/// Shared by the loops of a process. Every request that is passed on is a task of its own over a client with a thread of
/// its own: it costs what it costs, and a region that does not answer keeps no loop waiting.
public final class OtherRegions: Sendable {
  public struct Region: Sendable {
    public var name: String
    /// `host:port` of its coordinators.
    public var endpoints: [String]

    public init(name: String, endpoints: [String]) {
      self.name = name
      self.endpoints = endpoints
    }
  }

  private struct KnownRegion: Sendable {
    var name: String
    var coordinators: RegionCoordinators
    var requests: Counter
  }

  private let own: String
  /// The first one takes what is signed for none of them.
  private let regions: [KnownRegion]
  private let client: HTTPClient
  private let callTimeoutMs: Int
  private let underWay = Atomic<Int>(0)
  private let isUnknownNoted = Atomic<Bool>(false)
  private let noteUnknown: @Sendable (String) -> Void

  /// More at once are refused as overloaded.
  private static let underWayMax = 512
  /// The other region may need the whole time of a call to say that a write had no effect. So a write waits this much
  /// longer: enough for the probe of one silent coordinator, and for the way there and back.
  private static let writeMarginMs = 2_000
  /// Operations that begin so change nothing, and may be sent twice.
  private static let readPrefixes: [String] = [
    "Get", "BatchGet", "TransactGet", "Query", "Scan", "Search", "Describe", "List",
  ]
  /// Marks a request that came from a coordinator of another region: it goes no further.
  static let mark = "x-gantry-from-region"
  /// Asks the coordinator that passed a request on to close the connection of its client.
  private static let disconnectHeader: String = "x-gantry-disconnect"
  /// Of the connection, not of the request.
  private static let hopHeaders: Set<String> = [
    "host", "connection", "keep-alive", "te", "trailer", "transfer-encoding", "upgrade", "content-length", "expect",
    "accept-encoding",
  ]

  /// - Parameters:
  ///   - regions: of the topology, `own` among them.
  ///   - callTimeoutMs: a read that is passed on is answered within that time. A write gets a margin.
  ///   - noteUnknown: told once, of the first request that is signed for none of them.
  public init(
    own: String, regions: [Region], member: MemberFiles? = nil, callTimeoutMs: Int = 10_000,
    registry: inout MetricRegistry, noteUnknown: @escaping @Sendable (String) -> Void
  ) {
    self.own = own
    self.callTimeoutMs = callTimeoutMs
    self.regions = regions.map { region in
      KnownRegion(
        name: region.name,
        coordinators: RegionCoordinators(region.endpoints.compactMap { Endpoint($0)?.reached(as: member) }),
        requests: registry.counter(
          "gantry_requests_passed_on_total",
          help: "API requests that were passed on to the region that they are signed for.",
          labels: [("region", region.name)]))
    }
    self.noteUnknown = noteUnknown
    client = HTTPClient()
  }

  /// In the order of the topology.
  var otherNames: [String] { regions.map(\.name).filter { $0 != own } }

  /// Ends what is under way.
  public func shutDown() async { await client.shutDown() }

  /// Passes the request on where it belongs elsewhere; false where it is served here. `reply` is called on the loop.
  func take(_ request: ReceivedRequest, on loop: any EventLoop, _ reply: @escaping (HTTPAnswer) -> Void) -> Bool {
    guard let place = place(of: request), place.name != own else { return false }
    place.requests.add()
    guard underWay.add(1, ordering: .relaxed).newValue <= Self.underWayMax else {
      underWay.subtract(1, ordering: .relaxed)
      reply(ErrorBody.answer(.overloaded))
      return true
    }
    let outgoing = outgoing(request)
    let isRead = Self.isRead(request)
    let timeoutMs = isRead ? callTimeoutMs : callTimeoutMs + Self.writeMarginMs
    let deadline = ContinuousClock.now + .milliseconds(timeoutMs)
    let outcome = loop.makePromise(of: RegionCoordinators.Outcome.self)
    // The client's timeouts do not cover the making of a connection.
    let timer = loop.scheduleTask(in: .milliseconds(Int64(timeoutMs))) {
      outcome.succeed(isRead ? .noEffect : .unknown)
    }
    let reply = NIOLoopBound(reply, eventLoop: loop)
    outcome.futureResult.whenSuccess {
      timer.cancel()
      reply.value(Self.answer($0, from: place.name))
    }
    Task {
      let result = await place.coordinators.ask(outgoing, isRead: isRead, by: client, until: deadline)
      underWay.subtract(1, ordering: .relaxed)
      outcome.succeed(result)
    }
    return true
  }

  /// The other region that serves the request; nil if this one does.
  func destination(of request: ReceivedRequest) -> String? {
    place(of: request).flatMap { $0.name == own ? nil : $0.name }
  }

  private func place(of request: ReceivedRequest) -> KnownRegion? {
    guard let authorization = request.header("authorization"), request.header(Self.mark) == nil,
      request.header("x-amz-target") != nil, let name = SigningScope.region(of: authorization)
    else { return nil }
    if let known = regions.first(where: { $0.name == name }) { return known }
    if !isUnknownNoted.exchange(true, ordering: .relaxed) { noteUnknown(String(name)) }
    return regions.first
  }

  private func outgoing(_ request: ReceivedRequest) -> HTTPRequest {
    var headers = request.head.headers
      .filter { !Self.hopHeaders.contains($0.name.lowercased()) && !$0.name.hasPrefix(":") }
      .map { (name: $0.name, value: $0.value) }
    headers.append((name: Self.mark, value: own))
    return HTTPRequest("POST", request.head.uri, headers: headers, body: Array(buffer: request.body))
  }

  private static func isRead(_ request: ReceivedRequest) -> Bool {
    guard case .served(let operation)? = request.header("x-amz-target").map(OperationName.target) else { return false }
    return readPrefixes.contains(where: operation.rawValue.hasPrefix)
  }

  private static func answer(_ outcome: RegionCoordinators.Outcome, from region: String) -> HTTPAnswer {
    switch outcome {
    case .answered(let response): answer(response, from: region)
    case .noEffect:
      ErrorBody.answer(
        APIError(.serviceUnavailable, "No coordinator of the region \(region) can be reached. \(APIError.noEffect)."))
    case .unknown:
      ErrorBody.answer(
        APIError(
          .internalServer, "The answer of the region \(region) was lost: the request may or may not have taken effect.")
      )
    }
  }

  private static func answer(_ response: Client.HTTPResponse, from region: String) -> HTTPAnswer {
    guard [200, 400, 403, 404, 413, 500, 503].contains(response.status) else {
      return ErrorBody.answer(
        APIError(.internalServer, "The region \(region) answered with the HTTP status \(response.status)."))
    }
    var answer: HTTPAnswer = HTTPAnswer(
      status: response.status, style: .amazon, contentType: response.header("content-type") ?? HTTPAnswer.jsonType,
      body: response.body)
    answer.headers = response.headers.filter { $0.name == HTTPAnswer.injectedHeader }
    answer.breaksConnection = response.header(disconnectHeader) != nil
    return answer
  }

  /// The answer that closes the client's connection, also if the request was passed on.
  static func disconnection(of request: ReceivedRequest) -> HTTPAnswer {
    var answer: HTTPAnswer = ErrorBody.answer(APIError(.internalServer, nil))
    answer.headers = [(disconnectHeader, "true")]
    answer.breaksConnection = request.header(mark) == nil
    return answer
  }
}

internal import Delegation
internal import Environment
internal import HTTPServer
internal import Items
internal import NIOCore
internal import NIOHTTP1

/// Takes the requests of one loop's connections to the operations.
final class Dispatcher: HTTPResponder {
  let service: Service
  /// Where the topology has several regions.
  let regions: (others: OtherRegions, loop: any EventLoop)?
  let interception: (interceptor: any CallInterceptor, loop: any EventLoop)?
  private let interceptorSwitch: InterceptorSwitch?
  private let gate: (any AccessGate)?
  private let tracer: (any RequestTracer)?
  private let names: ProcessNames
  /// There is neither a gate, nor a tracer, nor another region.
  private let readsNoOtherHeaders: Bool
  private let imitatesLocal: Bool
  /// Nil unless the data is disposable.
  var resetRoute: ResetRoute?
  let requestID: () -> [UInt8]
  /// What a packed body may unpack to.
  private let bodyBytesMax: Int
  /// Comparing a header is quicker than hashing it.
  private var lastTarget: (header: String, meaning: OperationName.Target) = ("", .unknown)

  init(
    service: Service, bodyBytesMax: Int = HTTPLimits().bodyBytesMax,
    regions: (others: OtherRegions, loop: any EventLoop)? = nil,
    interception: (interceptor: any CallInterceptor, loop: any EventLoop)? = nil, gate: (any AccessGate)? = nil,
    tracer: (any RequestTracer)? = nil, names: ProcessNames = ProcessNames(), imitatesLocal: Bool = false,
    requestID: @escaping () -> [UInt8]
  ) {
    self.service = service
    self.regions = regions
    self.gate = gate
    self.tracer = tracer
    self.names = names
    self.imitatesLocal = imitatesLocal
    readsNoOtherHeaders = gate == nil && tracer == nil && regions == nil
    self.interception = interception
    interceptorSwitch = interception?.interceptor.activity
    self.bodyBytesMax = bodyBytesMax
    self.requestID = requestID
  }

  func respond(to request: ReceivedRequest, reply: HTTPReply) {
    if request.head.uri != "/", request.path == ResetRoute.path {
      return resetRoute?.respond(to: request) { reply.send($0) } ?? reply.send(ResetRoute.absent)
    }
    if request.head.uri != "/", request.isSignedTwice {
      return exchange(.other, request, reply.send).fail(APIError(.invalidSignature, nil))
    }
    guard let gate, request.method == .POST else { return respond(to: request) { reply.send($0) } }
    gate.take(GatedCall(request, reply, self))
  }

  /// Takes small gets and puts, unless a feature has to see their headers or their calls.
  func respondDirectly(to target: String, body: ByteBuffer, reply: HTTPReply) -> Bool {
    guard readsNoOtherHeaders, body.readableBytes < ServedBodies.countedBytesMin,
      interceptorSwitch?.isOn(for: body) != true,
      case .served(let operation) = meaning(of: target), operation == .getItem || operation == .putItem
    else { return false }
    let receivedAt: Instant = service.clock.now
    return body.withUnsafeReadableBytes { (bytes: UnsafeRawBufferPointer) in
      let members: RequestMembers = operation == .getItem ? .getItem : .putItem
      guard let request: ItemRequest = try? .parse(bytes.assumingMemoryBound(to: UInt8.self), members) else {
        return false
      }
      if PlainCall(operation, request)?.start(in: service, receivedAt: receivedAt, reply: reply) != true {
        // The check of an ARN needs the signature.
        if request.tableName?.hasPrefix("arn:") == true { return false }
        PlainCall.runInFull(
          request, Exchange(service: service, operation: operation, receivedAt: receivedAt, reply: reply.send))
      }
      return true
    }
  }

  private func meaning(of target: String) -> OperationName.Target {
    if target != lastTarget.header { lastTarget = (target, OperationName.target(target)) }
    return lastTarget.meaning
  }

  /// Apart from the connection, so that it can be used without one.
  func respond(to request: ReceivedRequest, _ reply: @escaping (HTTPAnswer) -> Void) {
    switch request.method {
    case .POST:
      if let regions, regions.others.take(request, on: regions.loop, reply) { return }
      post(request, nil, reply)
    case .GET, .HEAD: reply(page(request.path, host: request.header("host")))
    default:
      var answer = HTTPAnswer(status: 405, text: "Only GET, HEAD and POST are served here.\n")
      answer.headers = [("allow", "GET, HEAD, POST")]
      reply(answer)
    }
  }

  private func page(_ path: Substring, host: String?) -> HTTPAnswer {
    switch path {
    case _ where imitatesLocal && ["/shell", "/shell/"].contains(path) && service.target.isReady:
      HTTPAnswer(status: 200, text: "Gantry is ready, but it has no shell.\n")
    case _ where imitatesLocal && path != "/healthz" && path != "/readyz":
      service.target.isReady ? Self.missingToken : page("/readyz", host: host)
    // DynamoDB answers with the name that the client has for it.
    case "/": HTTPAnswer(status: 200, text: "healthy: \(host ?? "dynamodb.\(service.region).amazonaws.com") ")
    case "/healthz": HTTPAnswer(status: 200, text: "ok\n")
    case "/readyz":
      service.target.isReady
        ? HTTPAnswer(status: 200, text: "ready\n")
        : HTTPAnswer(status: 503, text: "Not every shard has a leader that this coordinator reaches.\n")
    default: HTTPAnswer(status: 404, text: "There is nothing here.\n")
    }
  }

  /// The health checks of DynamoDB Local's users wait for this answer.
  private static var missingToken: HTTPAnswer {
    var writer = JSONWriter()
    writer.beginObject()
    writer.member("__type", "com.amazonaws.dynamodb.v20120810#MissingAuthenticationToken")
    writer.member("Message", "Gantry is ready. Call it with a DynamoDB client and any access key.")
    writer.endObject()
    return HTTPAnswer(status: 400, style: .amazon, contentType: HTTPAnswer.jsonType, body: writer.bytes)
  }

  func post(_ request: ReceivedRequest, _ warden: (any AccessWarden)?, _ reply: @escaping (HTTPAnswer) -> Void) {
    guard request.header("content-encoding") != nil else { return postUnpacked(request, warden, reply) }
    switch unpacked(request) {
    case .success(let unpacked): postUnpacked(unpacked, warden, reply)
    case .failure(.tooLarge): reply(tooLargeAnswer())
    // The service answers so: clients do not send this by accident.
    case .failure(.malformed):
      exchange(.other, request, reply).fail(APIError(.internalServer, "The request's body cannot be unpacked."))
    }
  }

  func unpacked(_ request: ReceivedRequest) -> Result<ReceivedRequest, ContentCoding.Fault> {
    var request = request
    do throws(ContentCoding.Fault) {
      if let coding = try ContentCoding.named(by: request.header("content-encoding") ?? "") {
        request.body = try coding.unpack(request.body, bytesMax: bodyBytesMax)
      }
      return .success(request)
    } catch { return .failure(error) }
  }

  private func postUnpacked(
    _ request: ReceivedRequest, _ warden: (any AccessWarden)?, _ reply: @escaping (HTTPAnswer) -> Void
  ) {
    guard let target = request.header("x-amz-target") else { return form(request, reply) }
    guard request.head.uri == "/" || request.path == "/" else {
      return reply(HTTPAnswer(status: 404, text: "There is nothing here.\n"))
    }
    switch meaning(of: target) {
    case .served(let operation) where request.body.readableBytes >= ServedBodies.countedBytesMin:
      guard let counted = service.bodies.admit(request.body.readableBytes, reply) else {
        return exchange(operation, request, reply).fail(.overloaded)
      }
      run(operation, request, warden, counted)
    case .served(let operation): run(operation, request, warden, reply)
    case .unknown where gate == nil && DelegatedOperation(target: target) == .check: admitAnybody(request, reply)
    case .unknown: exchange(.other, request, reply).fail(APIError(.unknownOperation, nil))
    }
  }

  private func form(_ request: ReceivedRequest, _ reply: @escaping (HTTPAnswer) -> Void) {
    guard request.header("content-type")?.lowercased().hasPrefix("application/x-www-form-urlencoded") == true else {
      return exchange(.other, request, reply).fail(APIError(.unknownOperation, nil))
    }
    let answer: HTTPAnswer = request.withBody { service.controlPlane.answer(form: $0, requestID: requestID) }
    let isIdentity: Bool = answer.status == 200
    service.metrics.finished(
      isIdentity ? .getCallerIdentity : .other, isIdentity ? .success : .refused, since: request.receivedAt,
      at: service.clock.now)
    reply(answer)
  }

  private func exchange(
    _ operation: OperationName, _ request: ReceivedRequest, _ reply: @escaping (HTTPAnswer) -> Void
  ) -> Exchange {
    Exchange(service: service, operation: operation, receivedAt: request.receivedAt, reply: reply)
  }

  private func run(
    _ operation: OperationName, _ request: ReceivedRequest, _ warden: (any AccessWarden)?,
    _ reply: @escaping (HTTPAnswer) -> Void
  ) {
    let isTimed = request.header(TimingHeader.requestName) != nil
    let trace = tracer.flatMap { tracer in
      request.header("traceparent").flatMap { tracer.begin($0, operation, receivedAt: request.receivedAt) }
    }
    guard isTimed || trace != nil, let host = service.target as? CoordinatorHost else {
      return run(operation, request, warden, in: service, reply)
    }
    let watched = WatchedRequest(
      host, clock: service.clock, names: names, receivedAt: request.receivedAt, isTimed: isTimed, trace: trace)
    run(operation, request, warden, in: Service(service, target: watched)) { reply(watched.end(with: $0)) }
  }

  private func run(
    _ operation: OperationName, _ request: ReceivedRequest, _ warden: (any AccessWarden)?, in service: Service,
    _ reply: @escaping (HTTPAnswer) -> Void
  ) {
    guard interceptorSwitch?.isOn(for: request.body) == true || operation == .getInsightRuleReport, let interception
    else {
      return Self.start(
        Exchange(service: service, operation: operation, receivedAt: request.receivedAt, reply: reply), request, warden)
    }
    interception.interceptor.take(
      InterceptedCall(
        operation: operation, loop: interception.loop, request: request, warden: warden, service: service, reply: reply)
    )
  }

  static func start(_ exchange: Exchange, _ request: ReceivedRequest, _ warden: (any AccessWarden)?) {
    let operation: OperationName = exchange.operation
    exchange.warden = warden
    exchange.authorization = request.header("authorization")
    guard Self.isJSON(request.header("content-type")) else {
      return exchange.fail(APIError(.serialization, "The content type must be \(HTTPAnswer.jsonType)"))
    }
    exchange.attempt { () throws(APIError) in
      do throws(APIError) {
        try request.withBody { (body) throws(APIError) in try Self.run(operation, body, request, exchange) }
      } catch {
        throw error.worded(for: operation)
      }
    }
  }

  /// Absent is taken: nothing but JSON can follow an `X-Amz-Target`. Upper and lower case mean the same (RFC 9110,
  /// section 8.3.1).
  private static func isJSON(_ contentType: String?) -> Bool {
    // What every SDK sends.
    guard let contentType, contentType != HTTPAnswer.jsonType else { return true }
    let type = contentType.lowercased()
    return type.hasPrefix("application/x-amz-json-1.") || type.hasPrefix("application/json")
  }

  private static func run(
    _ operation: OperationName, _ body: UnsafeBufferPointer<UInt8>, _ request: ReceivedRequest, _ exchange: Exchange
  ) throws(APIError) {
    func parsed(_ members: RequestMembers) throws(APIError) -> ItemRequest {
      let request = try ItemRequest.parse(body, members)
      try exchange.checkPlace(ofTable: request.tableName)
      return request
    }
    switch operation {
    case .getItem: try GetItem.run(parsed(.getItem), exchange)
    case .putItem: try PutItem.run(parsed(.putItem), exchange)
    case .updateItem: try UpdateItem.run(parsed(.updateItem), exchange)
    case .deleteItem: try DeleteItem.run(parsed(.deleteItem), exchange)
    case .query: try Query.run(parsed(.query), exchange)
    case .scan: try Scan.run(parsed(.scan), exchange)
    case .searchVectors: try SearchVectors(body, exchange).run()
    case .batchGetItem: try BatchGetItem.run(body, exchange)
    case .batchWriteItem: try BatchWriteItem.run(body, exchange)
    case .transactGetItems: try TransactGetItems.run(body, exchange)
    case .transactWriteItems: try TransactWriteItems.run(body, exchange)
    case .executeStatement: try ExecuteStatement.run(body, exchange)
    case .batchExecuteStatement: try BatchExecuteStatement.run(body, exchange)
    case .executeTransaction: try ExecuteTransaction.run(body, exchange)
    case .getShardIterator: try GetShardIterator.run(body, exchange)
    case .getRecords: try GetRecords.run(body, exchange)
    default:
      try exchange.checkPlace(ofTableIn: body)
      try exchange.service.controlPlane.run(body, host: request.header("host"), exchange)
    }
  }

  func overloadAnswer(to head: HTTPRequestHead) -> HTTPAnswer { ErrorBody.answer(.overloaded) }

  private static let longReads: [String] = [
    ".BatchGetItem", ".Query", ".Scan", ".SearchVectors", ".GetRecords", ".TransactGetItems", ".ExecuteStatement",
    ".BatchExecuteStatement", ".ExecuteTransaction",
  ]

  func mayAnswerAtLength(to head: HTTPRequestHead) -> Bool {
    let target = head.headers.first(name: "x-amz-target") ?? ""
    return Self.longReads.contains { target.hasSuffix($0) }
  }

  func tooLargeAnswer() -> HTTPAnswer {
    var writer = JSONWriter()
    writer.beginObject()
    writer.member("__type", "com.amazon.coral.service#RequestEntityTooLargeException")
    writer.member("message", "Request size exceeded the limit of 16 MB")
    writer.endObject()
    return HTTPAnswer(status: 413, style: .amazon, contentType: HTTPAnswer.jsonType, body: writer.bytes)
  }
}

extension ReceivedRequest {
  /// A region that forwards a presigned request has copied its signature into the headers.
  fileprivate var isSignedTwice: Bool {
    header("authorization") != nil && header(OtherRegions.mark) == nil
      && head.uri.split { $0 == "?" || $0 == "&" }.contains { $0.hasPrefix("X-Amz-Algorithm=") }
  }

  /// The bytes as they arrived; they live no longer than the call.
  func withBody<Result, Failure: Error>(
    _ read: (UnsafeBufferPointer<UInt8>) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    // NIO's accessor rethrows without a type.
    var outcome: Swift.Result<Result, Failure>?
    body.withUnsafeReadableBytes { bytes in
      bytes.withMemoryRebound(to: UInt8.self) { bytes in
        do throws(Failure) {
          outcome = .success(try read(bytes))
        } catch {
          outcome = .failure(error)
        }
      }
    }
    guard let outcome else { fatalError("A body was not read.") }
    return try outcome.get()
  }
}

internal import Client
internal import Items
internal import NIOCore
internal import NIOHTTP1

/// Passes each call on, and shows it to the recorder. Confined to its loop.
final class CallProxy {
  let router: CallRouter
  var recorder: CallRecorder
  var connections: [ObjectIdentifier: any Channel] = [:]
  var heldBytes: Int = 0
  var gate: CallGate?
  var witness: CallWitness?
  let tasks: GateTasks
  let instances = InstanceGates()
  private(set) var counts: (begun: Int, ended: Int) = (0, 0)
  var observes: Bool
  /// Whether it asks the cluster where the time of each call goes.
  var asksForTimings = false
  /// Whether it refuses other users of this machine.
  var isPrivate = false

  private static let timingHeader = "x-gantry-timing"

  init(_ router: CallRouter, _ recorder: CallRecorder, observes: Bool) {
    (self.router, self.recorder, self.observes) = (router, recorder, observes)
    tasks = GateTasks(router.pool.loop)
  }

  func closeConnections() {
    for channel in Array(connections.values) { channel.close(promise: nil) }
  }

  /// - Parameter reply: gets nil where the connection has to break.
  func serve(
    _ request: ProxiedRequest, of instance: Int, _ ticket: UpstreamTicket, _ reply: @escaping (ProxiedAnswer?) -> Void
  ) {
    let region: String = router.region(of: request)
    let plain: ProxiedRequest = observes ? request.unpacked : request
    guard observes, var call = SeenCall(plain, region: region, at: recorder.now) else {
      if let gate, request.isForeignCall { return tasks.send(WaitingCall(nil, request), to: gate) { reply($0.answer) } }
      return router.send(request, in: region, ticket) { result, _ in reply(Self.answer(result)) }
    }
    call.instance = instance
    guard recorder.instanceLog != nil else { return pass(call, request, plain, ticket, reply) }
    func proceed(_ passage: InstancePassage, _ ticket: UpstreamTicket) {
      call.fromSeconds = recorder.now
      guard passage == .rejected else { return pass(call, request, plain, ticket, reply) }
      call.cutOff()
      call.toSeconds = call.fromSeconds
      reply(nil)
      recorder.record(call)
    }
    // A held call is on its way already. A client that gives up once it has been let go cannot take it back.
    let passage = instances.admit(
      call, ticket, nowSeconds: SigningTime.now.secondsSince1970, writes: { recorder.writes(of: call) },
      { proceed($0, UpstreamTicket()) })
    if passage != .held { proceed(passage, ticket) }
  }

  /// - Parameter plain: the request without its compression.
  private func pass(
    _ call: SeenCall, _ request: ProxiedRequest, _ plain: ProxiedRequest, _ ticket: UpstreamTicket,
    _ reply: @escaping (ProxiedAnswer?) -> Void
  ) {
    var call = call
    let mayChange: Bool = router.signing?.hasSigned(request) ?? true
    var passed: ProxiedRequest = mayChange ? plain : request
    if mayChange { passed.head.headers.remove(name: "accept-encoding") }
    // Only the cluster knows the sizes of old items, of rows that a filter dropped, and of index rows.
    let metered: JSONValue? = mayChange ? call.requestForUnits : nil
    if let metered { passed.body = metered.serialized }
    if mayChange { router.signing?.sign(&passed, for: call.region) }
    let addsTiming = asksForTimings && !request.head.headers.contains(name: Self.timingHeader)
    if addsTiming { passed.head.headers.add(name: Self.timingHeader, value: "1") }
    counts.begun += 1
    send(call, passed, ticket) { [self] result, coordinators in
      counts.ended += 1
      call.end(result, coordinators: coordinators, wasGivenUp: ticket.isCancelled)
      var answer: ProxiedAnswer? = Self.answer(result)
      if metered != nil, call.answer["ConsumedCapacity"] != nil {
        answer?.replaceBody(call.answer.without(["ConsumedCapacity"]).serialized)
      }
      if addsTiming { answer?.head.headers.remove(name: "server-timing") }
      call.toSeconds = recorder.now
      reply(answer)
      // A request for a foreign host is not the application's.
      if witness == nil, call.status != 403 || call.isInjected { recorder.record(call) }
    }
  }

  private func send(
    _ call: SeenCall, _ request: ProxiedRequest, _ ticket: UpstreamTicket,
    _ completion: @escaping (UpstreamResult, [String]) -> Void
  ) {
    if let witness {
      let waiting = WaitingCall(call, request)
      return tasks.run {
        await witness(waiting)
      } then: { [router] ending in
        router.send(request, in: call.region, ticket) { result, coordinators in
          completion(result, coordinators)
          ending(JSONValue(body: result.answer?.body))
        }
      }
    }
    guard let gate else { return router.send(request, in: call.region, ticket, completion) }
    // A gate sends another `Host` on, so the cluster cannot refuse the calls of a web page.
    guard !request.head.headers.contains(name: "origin") else {
      return completion(.answered(.error(.forbidden, "AccessDeniedException", "Web pages may not call here.")), [])
    }
    tasks.send(WaitingCall(call, request), to: gate) { completion(ticket.isCancelled ? .broken : $0, []) }
  }

  private static func answer(_ result: UpstreamResult) -> ProxiedAnswer? {
    guard case .unsent = result else { return result.answer }
    return .error(.serviceUnavailable, "ServiceUnavailable", "No coordinator of this region accepts connections.")
  }
}

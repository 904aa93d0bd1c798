internal import Client
internal import NIOCore
internal import NIOHTTP1

/// The calls that a ``CallGate`` is answering. Confined to the proxy's loop.
final class GateTasks {
  private let gate: CallGate
  private let loop: any EventLoop
  private var count = 0
  /// They must end before the loop does.
  private(set) var running: [Int: Task<Void, Never>] = [:]

  init(_ gate: @escaping CallGate, _ loop: any EventLoop) { (self.gate, self.loop) = (gate, loop) }

  func send(_ call: WaitingCall, _ completion: @escaping (UpstreamResult) -> Void) {
    count += 1
    let promise = loop.makePromise(of: HTTPResponse?.self)
    running[count] = Task { [gate] in promise.succeed(await gate(call)) }
    promise.futureResult.assumeIsolated().whenSuccess { [self, count] response in
      running[count] = nil
      guard let response else { return completion(.broken) }
      let head = HTTPResponseHead(
        version: .http1_1, status: .init(statusCode: response.status), headers: HTTPHeaders(response.headers))
      var answer = ProxiedAnswer(head: head, body: [])
      // The gate may have changed the body, and with it length and checksum.
      answer.replaceBody(response.body)
      completion(.answered(answer))
    }
  }
}

import Bytes
import Client
internal import HTTPServer
import Settings
import Synchronization
import TLS

/// Sends messages to the admin ports of the other coordinators. A path names the version of its message's format.
final class PeerLinks: Sendable {
  enum Reply: Equatable, Sendable {
    case answered([UInt8])
    /// The process is down, or does not know the message.
    case absent
    /// It may have got the message.
    case silent
  }

  let all: [PeerCoordinator]
  /// Those of this region.
  let neighbours: [PeerCoordinator]
  /// Nil without peers, and after the end.
  private let client: Mutex<HTTPClient?>
  /// Nothing is sent to these until they answer a probe, so that a paused coordinator costs only one time-out.
  private let silent: Mutex<Set<String>> = Mutex([])
  private let member: MemberFiles?

  init(_ peers: [PeerCoordinator], region: String, tls: TLSSettings? = nil) {
    member = tls.map { MemberFiles(certificate: $0.certificate, key: $0.key, authority: $0.authority) }
    all = peers
    neighbours = peers.filter { $0.region == region }
    client = Mutex(peers.isEmpty ? nil : HTTPClient())
  }

  static func route(
    _ path: String, _ handle: @escaping @Sendable (inout ByteReader) throws -> [UInt8]
  ) -> AdminServer.Route {
    AdminServer.Route(.post, path) { body, completion in
      var reader: ByteReader = ByteReader(body)
      guard let answer: [UInt8] = try? handle(&reader) else {
        return completion(.text("This is no message of a coordinator.\n", status: 400))
      }
      completion(AdminServer.Answer(contentType: "application/octet-stream", body: answer))
    }
  }

  func ask(_ peer: PeerCoordinator, _ path: String, _ body: [UInt8]) async -> Reply {
    if silent.withLock({ $0.contains(peer.name) }) { return .silent }
    let reply: Reply = await send(HTTPRequest("POST", path, body: body), to: peer)
    if reply == .silent, silent.withLock({ $0.insert(peer.name).inserted }) { Task { await probe(peer) } }
    return reply
  }

  func tellNeighbours(_ path: String, _ body: [UInt8]) async {
    await withDiscardingTaskGroup { group in
      for peer in neighbours { group.addTask { _ = await self.ask(peer, path, body) } }
    }
  }

  func shutDown() async { await client.withLock { $0.take() }?.shutDown() }

  private func probe(_ peer: PeerCoordinator) async {
    while await send(HTTPRequest("GET", "/healthz"), to: peer) == .silent {
      try? await TaskTimer.sleep(for: .milliseconds(InterceptionLimits.peerRetryMs))
    }
    silent.withLock { _ = $0.remove(peer.name) }
  }

  private func send(_ request: HTTPRequest, to peer: PeerCoordinator) async -> Reply {
    guard let http: HTTPClient = client.withLock({ $0 }), let endpoint = Endpoint(peer.admin)?.reached(as: member)
    else { return .absent }
    do throws(TransportFailure) {
      let answer: HTTPResponse = try await http.send(request, to: endpoint, timeoutMs: InterceptionLimits.peerTimeoutMs)
      if answer.status == 200 { return .answered(answer.body) }
      // The check of the caller can miss a socket while many others open and close.
      return answer.status == 503 || answer.status == 403 ? .silent : .absent
    } catch {
      return error.code == .connect && !error.isOfHandshake ? .absent : .silent
    }
  }
}

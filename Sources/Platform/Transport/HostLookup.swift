internal import Dispatch
internal import Glibc
internal import Logging
internal import NIOCore
internal import NIOPosix

/// Finds the addresses of one peer's name for each attempt to connect.
///
/// NIO's own resolver looks up all names of a loop one after the other, and drops an answer that comes after the attempt has
/// timed out. One slow name would keep every peer away. Here each name has one lookup at most, on a queue of its own, and a
/// late answer serves the next attempt. While the name server is silent, the last addresses stay in use.
///
/// `@unchecked Sendable`: all state is touched on `loop`.
final class HostLookup: Resolver, @unchecked Sendable {
  enum Answer: Sendable {
    case found([SocketAddress])
    /// The name server says that there is no such name.
    case unknown
    /// No name server has answered.
    case unanswered
  }

  private let loop: any EventLoop
  private let options: TransportOptions
  private let queue: DispatchQueue = DispatchQueue(label: "lookup")
  private var addresses: [SocketAddress] = []
  private var isAsking: Bool = false
  private var hasWarned: Bool = false
  /// The attempt that waits for addresses, and the end of its patience.
  private var waiting: (promise: EventLoopPromise<[SocketAddress]>, timer: Scheduled<Void>)?

  init(loop: any EventLoop, options: TransportOptions) {
    self.loop = loop
    self.options = options
  }

  func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    ask(host, port).map { $0.filter { $0.protocol == .inet6 } }
  }

  func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    ask(host, port).map { $0.filter { $0.protocol == .inet } }
  }

  /// `getaddrinfo` cannot be cancelled, and its answer is still of use.
  func cancelQueries() {}

  private func ask(_ host: String, _ port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.preconditionInEventLoop()
    if let waiting { return waiting.promise.futureResult }
    let promise: EventLoopPromise<[SocketAddress]> = loop.makePromise()
    let timer: Scheduled<Void> = loop.scheduleTask(in: TransportLimits.lookupPatience.amount) { self.answer() }
    waiting = (promise, timer)
    // A loop that shuts down fails its timers, and a promise must not be left open.
    timer.futureResult.whenFailure { (_: any Error) in self.answer() }
    guard !isAsking else { return promise.futureResult }
    isAsking = true
    queue.async { [self] in
      let found: Answer = options.lookUp(host, port)
      loop.execute { self.take(found, of: host) }
    }
    return promise.futureResult
  }

  private func take(_ found: Answer, of host: String) {
    isAsking = false
    switch found {
    case .found(let new): (addresses, hasWarned) = (new, false)
    case .unknown:
      addresses = []
      warn("a peer's name has no address; trying again", host)
    case .unanswered: warn("no name server answers for a peer's name; trying again", host)
    }
    answer()
  }

  private func answer() {
    guard let (promise, timer) = waiting else { return }
    waiting = nil
    timer.cancel()
    promise.succeed(addresses)
  }

  private func warn(_ message: Logger.Message, _ host: String) {
    if !hasWarned { options.logger.warning(message, metadata: ["host": "\(host)"]) }
    hasWarned = true
  }

  /// Blocks until the system answers.
  static func askSystem(_ host: String, _ port: Int) -> Answer {
    var hints: addrinfo = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var first: UnsafeMutablePointer<addrinfo>?
    let status: Int32 = getaddrinfo(host, "\(port)", &hints, &first)
    guard status == 0, let first else { return status == EAI_AGAIN ? .unanswered : .unknown }
    defer { freeaddrinfo(first) }
    var found: [SocketAddress] = []
    for entry in sequence(first: first, next: { $0.pointee.ai_next }) {
      let address: UnsafeRawPointer = UnsafeRawPointer(entry.pointee.ai_addr)
      switch entry.pointee.ai_family {
      case AF_INET: found.append(SocketAddress(address.load(as: sockaddr_in.self), host: host))
      case AF_INET6: found.append(SocketAddress(address.load(as: sockaddr_in6.self), host: host))
      default: break
      }
    }
    return .found(found)
  }
}

internal import Client
internal import Synchronization

/// The coordinators of another region. A request goes to one that answers, and a write is never sent twice.
final class RegionCoordinators: Sendable {
  enum Outcome {
    case answered(Client.HTTPResponse)
    case noEffect
    /// A write was sent, and no answer came.
    case unknown
  }

  private enum Attempt {
    case ended(Outcome)
    case unreachable
    /// It did not answer its probe.
    case silent
    /// It seemed alive, but did not answer a read.
    case slow
  }

  private let endpoints: [Endpoint]
  /// When each one last answered; nil after a failure.
  private let answeredAt: Mutex<[ContinuousClock.Instant?]>

  /// A coordinator that has not answered for so long must answer a probe before it gets a request.
  private static let trustedFor: Duration = .seconds(1)
  private static let probePatience: Duration = .seconds(1)
  /// A read then goes to the next coordinator. An election in the other region takes less.
  private static let readPatience: Duration = .seconds(3)

  init(_ endpoints: [Endpoint]) {
    self.endpoints = endpoints
    answeredAt = Mutex(endpoints.map { _ in nil })
  }

  func ask(_ request: HTTPRequest, isRead: Bool, by client: HTTPClient, until deadline: ContinuousClock.Instant) async
    -> Outcome
  {
    func send(_ request: HTTPRequest, to place: Int, patience: Duration? = nil, isRead: Bool) async -> Attempt {
      let left: Duration = deadline - .now
      guard left > .zero else { return .ended(.noEffect) }
      return await attempt(request, isRead: isRead, at: place, by: client, timeout: min(left, patience ?? left))
    }

    func tryBriefly(_ place: Int) async -> Attempt {
      if !isTrusted(place) {
        let probe = await send(HTTPRequest("GET", "/healthz"), to: place, patience: Self.probePatience, isRead: true)
        if case .slow = probe { return .silent }
        guard case .ended(.answered) = probe else { return probe }
      }
      return await send(request, to: place, patience: isRead ? Self.readPatience : nil, isRead: isRead)
    }

    // Without a choice, a probe would only cost time.
    let hasChoice: Bool = endpoints.count > 1
    var lastResorts: [Int] = hasChoice ? [] : preferred
    for place in preferred where hasChoice {
      switch await tryBriefly(place) {
      case .ended(let outcome): return outcome
      case .silent: lastResorts.append(place)
      case .slow: lastResorts.insert(place, at: 0)
      case .unreachable: continue
      }
    }
    for place in lastResorts {
      if case .ended(let outcome) = await send(request, to: place, isRead: isRead) { return outcome }
    }
    return .noEffect
  }

  /// Those whose last request was answered come first. Otherwise the order is that of the topology.
  private var preferred: [Int] {
    let times = answeredAt.withLock { $0 }
    return times.indices.filter { times[$0] != nil } + times.indices.filter { times[$0] == nil }
  }

  private func isTrusted(_ place: Int) -> Bool {
    answeredAt.withLock { $0[place] }.map { .now - $0 < Self.trustedFor } ?? false
  }

  private func attempt(_ request: HTTPRequest, isRead: Bool, at place: Int, by client: HTTPClient, timeout: Duration)
    async -> Attempt
  {
    do {
      let response = try await client.send(request, to: endpoints[place], timeoutMs: Int(timeout / .milliseconds(1)))
      answeredAt.withLock { $0[place] = .now }
      return .ended(.answered(response))
    } catch {
      answeredAt.withLock { $0[place] = nil }
      if error.code == .connect { return .unreachable }
      return isRead ? .slow : .ended(.unknown)
    }
  }
}

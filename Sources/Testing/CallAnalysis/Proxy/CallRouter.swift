internal import Client
internal import NIOCore
internal import NIOHTTP1

/// Chooses a coordinator for each call, and probes their health. Confined to its loop.
///
/// All calls of a region go to one coordinator while it is healthy. So an application reads its own writes as it does
/// without the proxy, and a rule with a seed picks the same calls each time.
final class CallRouter {
  private final class Target {
    let coordinator: ProxiedCoordinator
    var silentProbes: Int = 0
    var unreadyProbes: Int = 0
    var tickets: [ObjectIdentifier: UpstreamTicket] = [:]

    init(_ coordinator: ProxiedCoordinator) { self.coordinator = coordinator }

    /// Lower is better.
    var rank: Int { silentProbes > 0 ? 2 : unreadyProbes >= ApplicationLimits.unreadyProbesMax ? 1 : 0 }
  }

  let pool: UpstreamPool
  /// Nil if the cluster checks no signatures.
  let signing: ProxySigning?
  /// In the order of preference.
  private var targets: [Target]
  private let firstRegion: String

  init(_ coordinators: [ProxiedCoordinator], _ loop: any EventLoop) {
    pool = UpstreamPool(loop)
    signing = ProxySigning(for: coordinators.first?.endpoint)
    targets = coordinators.map(Target.init)
    firstRegion = coordinators.first?.region ?? ""
  }

  func prefer(_ name: String) {
    targets = targets.filter { $0.coordinator.name == name } + targets.filter { $0.coordinator.name != name }
  }

  func region(of request: ProxiedRequest) -> String {
    request.scope.flatMap { members(of: $0.region).first?.coordinator.region } ?? firstRegion
  }

  func nodeAdmins(of region: String) -> [Endpoint] { members(of: region).first?.coordinator.nodeAdmins ?? [] }

  /// - Parameter completion: also gets the coordinators that were passed over, then the one that took the request.
  func send(
    _ request: ProxiedRequest, in region: String, _ ticket: UpstreamTicket,
    _ completion: @escaping (UpstreamResult, [String]) -> Void
  ) {
    let preferred: [Target] = members(of: region)
    let names: [String] = preferred.map(\.coordinator.name)
    attempt(request, preferred.sorted { $0.rank < $1.rank }[...], ticket) { result, name in
      completion(result, Array(names.prefix { $0 != name }) + (name.map { [$0] } ?? []))
    }
  }

  private func attempt(
    _ request: ProxiedRequest, _ choices: ArraySlice<Target>, _ ticket: UpstreamTicket,
    _ completion: @escaping (UpstreamResult, String?) -> Void
  ) {
    guard let target = choices.first else { return completion(.unsent, nil) }
    target.tickets[ObjectIdentifier(ticket)] = ticket
    pool.send(request, to: target.coordinator.endpoint, ticket) { [self] result in
      target.tickets[ObjectIdentifier(ticket)] = nil
      guard case .unsent = result else { return completion(result, target.coordinator.name) }
      attempt(request, choices.dropFirst(), ticket, completion)
    }
  }

  private func members(of region: String) -> [Target] { targets.filter { $0.coordinator.region == region } }

  func startProbes() {
    for target in targets where members(of: target.coordinator.region).count > 1 { probe(target) }
  }

  private func probe(_ target: Target) {
    let ticket: UpstreamTicket = pool.ticket(timeoutMs: ApplicationLimits.probeTimeoutMs)
    pool.send(.own(.GET, "/readyz"), to: target.coordinator.endpoint, ticket) { [self] result in
      target.silentProbes = result.answer == nil ? target.silentProbes + 1 : 0
      target.unreadyProbes = result.answer?.head.status.code == 200 ? 0 : target.unreadyProbes + 1
      // A coordinator that shuts down refuses probes, but still answers the calls that it has.
      if ticket.isCancelled, target.silentProbes >= ApplicationLimits.silentProbesMax,
        members(of: target.coordinator.region).contains(where: { $0.silentProbes == 0 })
      {
        for waiting in Array(target.tickets.values) { waiting.cancel() }
      }
      pool.after(milliseconds: ApplicationLimits.probeIntervalMs) { [self] in probe(target) }
    }
  }
}

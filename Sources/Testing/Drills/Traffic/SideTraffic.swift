internal import Admin
internal import Client
internal import ImageKit
internal import ObjectStores
internal import Senders
internal import Supervisor
internal import Topology

/// Clients of a service, which work beside a drill's load. A drill has them if it asks for one of their expectations.
protocol SideTraffic: Sendable {
  /// What it sends, for notes and the JSON report: `documents`.
  static var name: String { get }
  static var expectations: [Expectation.Kind] { get }
  /// The roles of the processes that it needs. It feels their faults.
  static var roles: [String] { get }
  /// It also feels the faults of these, if the cluster has them.
  static var indirectRoles: [String] { get }
  /// It leaves made-up data behind, and no option allows that in a user's cluster.
  static var needsOwnCluster: Bool { get }

  /// Makes what it needs, before any fault.
  init(_ site: TrafficSite) async throws
  /// Works until the task is cancelled.
  func run() async
  /// Called after the load. ``run()`` is cancelled when this returns.
  func drain() async
  /// Compares what the service holds with what it has acknowledged.
  func look() async -> TrafficFinding
  /// Removes its data from a user's cluster, also after an interruption.
  func remove() async
}

extension SideTraffic {
  static var indirectRoles: [String] { [] }
  static var needsOwnCluster: Bool { true }
  func drain() async {}
  func remove() async {}
}

let allTraffic: [any SideTraffic.Type] = [
  MessageTraffic.self, DocumentTraffic.self, StudyTraffic.self, CommitTraffic.self, LookupTraffic.self,
  JourneyTraffic.self, BundleTraffic.self, RecoveryTraffic.self,
]

extension Drill {
  /// Journeys include the studies.
  var traffic: [any SideTraffic.Type] {
    allTraffic.filter { $0.expectations.contains(where: asks) && !($0 == StudyTraffic.self && asks(.journeysComplete)) }
  }

  /// Why the services of its topology cannot start on this machine. Nil if they can.
  package var missingProgram: String? {
    guard let topology = try? Topology.load(topology) else { return nil }
    do {
      try topology.checkServicePrograms()
      if topology.postgres?.failsOver == true { try FailoverGroup.checkPrograms() }
      if asks(.journeysComplete) { try PrintedReport.checkProgram() }
      return nil
    } catch { return "\(error)" }
  }
}

/// What a ``SideTraffic`` works with.
struct TrafficSite: Sendable {
  /// How long a service may make no progress before and after the faults.
  static let patience = Duration.seconds(30)

  let drill: Drill
  /// From before the load.
  let view: ClusterView
  let restore: RestoreDrill
  let client: DynamoClient
  let http: HTTPClient
  let notes: @Sendable (String) -> Void

  /// With the certificates and the key that reach the cluster's API.
  func endpoint(of role: String) throws -> Endpoint {
    guard let endpoint = view.endpoint(ofService: role) else { throw DrillError("the cluster has no \(role)") }
    return endpoint
  }

  func scanner() throws -> SyntheticScanner {
    let imaging = try endpoint(of: ImagingService.role)
    return try SyntheticScanner(
      S3Client(imaging, region: view.region, signingName: SyntheticScanner.signingName, http: http))
  }

  func mirror() throws -> ClusterView.Mirror {
    guard let mirror = view.mirror else { throw DrillError("the cluster has no sink") }
    return mirror
  }

  /// Repeats `step` until it succeeds, for at most ``patience``.
  static func retrying<Value>(_ step: @Sendable () async throws -> Value) async throws -> Value {
    let deadline = ContinuousClock.now + patience
    while true {
      try Task.checkCancellation()
      do { return try await step() } catch { guard ContinuousClock.now < deadline else { throw error } }
      try await TaskTimer.sleep(for: .milliseconds(200))
    }
  }

  /// Begins a step at most every `interval`, until the task is cancelled. The steps count from 1.
  static func repeating(every interval: Duration, _ step: @Sendable (Int) async -> Void) async {
    for number in 1... {
      guard !Task.isCancelled else { return }
      let next = ContinuousClock.now + interval
      await step(number)
      try? await TaskTimer.sleep(until: next)
    }
  }
}

extension ClusterView {
  /// It has the scheme, certificate and key of the API.
  func endpoint(ofService role: String) -> Endpoint? {
    guard let address = services[role].flatMap({ Endpoint($0) }), var endpoint = endpoints.first else { return nil }
    (endpoint.host, endpoint.port) = (address.host, address.port)
    return endpoint
  }
}

internal import Catalog
internal import Coordinator
package import Environment
internal import Expressions
internal import HTTPServer
internal import Items
internal import NIOCore
internal import Telemetry

/// The API on one event loop: what all of its exchanges share.
package final class Service {
  package let target: any CallTarget
  let controlPlane: any ControlResponder
  package let clock: any Clock
  package let region: String
  /// The others of the topology.
  package let otherRegions: [String]
  /// How long after a change of a table's time to live the next one is refused.
  package let timeToLiveIntervalMs: UInt64
  /// Runs work on the loop after that many milliseconds; nil if the service has no loop.
  package let timer: ((Int64, @escaping () -> Void) -> Void)?
  /// Logs a text the first time that the process meets it. The texts must come from a bounded set.
  package var warnOnce: (String) -> Void = { _ in }
  /// False in `gantry local`, because DynamoDB Local has no quotas.
  package var enforcesQuotas = true
  /// Nil unless changes of tables are made to last.
  package var transitions: TableTransitions?
  package var awaitsNewIndexes = false
  package var backsUp = false
  var ignoresRegions = false
  /// The three regions that can have strong tables, or none.
  package var quorumRegions: [String] = []
  /// Shared by all loops.
  var bodies: ServedBodies
  let metrics: EdgeMetrics
  let longAnswers: LongAnswers
  let syntaxCache: SyntaxCache
  private var tables = TableCache()

  /// - Parameter later: runs its argument when the loop has looked at its sockets.
  init(
    target: any CallTarget, controlPlane: any ControlResponder, clock: any Clock, region: String,
    otherRegions: [String] = [], timer: ((Int64, @escaping () -> Void) -> Void)? = nil,
    timeToLiveIntervalMs: UInt64 = 0, metrics: EdgeMetrics, later: @escaping (@escaping () -> Void) -> Void
  ) {
    self.timer = timer
    self.otherRegions = otherRegions
    self.timeToLiveIntervalMs = timeToLiveIntervalMs
    self.target = target
    self.controlPlane = controlPlane
    self.clock = clock
    self.region = region
    self.metrics = metrics
    bodies = ServedBodies(HTTPLimits())
    longAnswers = LongAnswers(clock: clock, later: later)
    syntaxCache = SyntaxCache()
  }

  /// The same service in front of another target.
  init(_ service: Service, target: any CallTarget, region: String? = nil) {
    self.target = target
    controlPlane = service.controlPlane
    clock = service.clock
    self.region = region ?? service.region
    otherRegions = service.otherRegions
    timeToLiveIntervalMs = service.timeToLiveIntervalMs
    timer = service.timer
    warnOnce = service.warnOnce
    enforcesQuotas = service.enforcesQuotas
    transitions = service.transitions
    awaitsNewIndexes = service.awaitsNewIndexes
    backsUp = service.backsUp
    ignoresRegions = service.ignoresRegions
    quorumRegions = service.quorumRegions
    bodies = service.bodies
    metrics = service.metrics
    longAnswers = service.longAnswers
    syntaxCache = service.syntaxCache
  }

  package static let account = "000000000000"

  /// Whether an ARN with this region names something here.
  package func isOwn(region name: String) -> Bool { name == region || ignoresRegions }

  package func arn(table name: String) -> String { "arn:aws:dynamodb:\(region):\(Self.account):table/\(name)" }

  /// A table that serves data, as far as this process knows.
  func activeTable(_ name: String) -> TableHandle? {
    guard let handle = tables.handle(named: name, of: target), handle.isActive else { return nil }
    return handle
  }

  package func anyTable(_ name: String) -> TableHandle? { tables.handle(named: name, of: target) }
}

internal import Gateway
internal import HTTPServer
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import OS
internal import Runtime
internal import Settings
internal import Synchronization
internal import System
internal import Telemetry

/// The log, admin port and signals of a gateway or a synthetic day. Make it before any thread starts.
struct HL7Process {
  let logger: Logger
  var registry: MetricRegistry = MetricRegistry()
  private let admin: HostPort?

  init(_ settings: HL7ProcessSettings, logsJSON: Bool) {
    Signals.block(for: .service)
    admin = settings.admin
    let format: LogFormat = logsJSON ? .json : settings.logFormat
    logger = ProcessLog.logger(process: settings.name, format: format, level: settings.logLevel)
    ProcessMetrics.register(in: &registry)
  }

  /// Until a signal, or until the work fails. Nothing is waited for: senders repeat a message that has no answer.
  mutating func run(isReady: @escaping @Sendable () -> Bool, work: @escaping @Sendable () async throws -> Void) throws {
    let complete: Mutex<MetricRegistry?> = Mutex(nil)
    var server: AdminServer?
    if let admin {
      server = try AdminServer.start(
        host: admin.host, port: admin.port, eventLoop: MultiThreadedEventLoopGroup.singleton.next(), clock: RealClock(),
        registry: &registry, isReady: isReady,
        metrics: { Array((complete.withLock { $0 }.map(PrometheusText.text) ?? "").utf8) }, routes: []
      ).flatMapErrorThrowing { throw ProcessFailure.listening(on: "\(admin)", key: "admin", $0) }.wait()
    }
    complete.withLock { [registry] in $0 = registry }
    Task {
      do { try await work() } catch { ProcessEnd.stop(because: "\(error)") }
    }
    if case .failed(let reason) = ProcessEnd.wait() { throw GatewayFailure(reason) }
    withExtendedLifetime(server) {}
  }
}

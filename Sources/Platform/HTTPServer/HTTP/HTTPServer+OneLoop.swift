package import Environment
package import NIOCore
package import TLS
package import Telemetry

extension HTTPServer {
  /// Binds and serves on one loop, without CORS. `name` labels the server's metrics.
  package static func start(
    name: String, host: String, port: Int, allowedHosts: [String], tls: ServerTLS? = nil, eventLoop: any EventLoop,
    clock: any Clock, limits: HTTPLimits, registry: inout MetricRegistry, servesOtherUsers: Bool = true,
    makeResponder: @escaping @Sendable () -> any HTTPResponder
  ) -> EventLoopFuture<HTTPServer> {
    let load: ServerLoad = ServerLoad()
    let metrics: HTTPMetrics = HTTPMetrics(server: name, load: load, in: &registry)
    return start(
      host: host, port: port, group: eventLoop, loops: [eventLoop], limits: limits, load: load, tls: tls
    ) { eventLoop, _ in
      let loop: HTTPLoop = HTTPLoop(
        eventLoop: eventLoop, clock: clock, limits: limits, hosts: HostPolicy(allowedHosts: allowedHosts + [host]),
        cors: CORSPolicy(), load: load, metrics: metrics, seed: UInt64.random(in: .min ... .max))
      if !servesOtherUsers { loop.refuseOtherUser = { HTTPAnswer(status: 403, text: $0 + "\n") } }
      return Lane(loop: loop, responder: makeResponder())
    }
  }
}

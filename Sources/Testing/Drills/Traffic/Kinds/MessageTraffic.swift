internal import Admin
internal import Client
internal import DepartmentKit
internal import Environment
internal import HL7
internal import Senders
internal import Settings
internal import Synchronization

/// Sends a synthetic day to the gateway, spread over the time of a drill's load.
final class MessageTraffic: SideTraffic {
  struct Counts: Sendable {
    var accepted: Int = 0
    var repeated: Int = 0
    /// Messages that had to be sent again because no answer came.
    var interrupted: Int = 0
    var refusal: String?
  }

  static let name = "messages"
  static let expectations = [Expectation.Kind.messagesAppliedOnce]
  static let roles = [GatewayService.role, "sink"]
  /// `--write-to` allows a user's table.
  static let needsOwnCluster = false
  private static let connections: Int = 8
  /// Every so many messages, an earlier one is sent again although it was answered.
  private static let repeatEvery: Int = 10
  /// A synthetic day has about one message in this time.
  private static let messageIntervalMs: Int = 9_000
  private static let noteInterval: Duration = .seconds(5)

  let messages: [SyntheticMessage]
  let counts: Mutex<Counts> = Mutex(Counts())
  let mirror: ClusterView.Mirror
  private let gateway: HostPort
  private let site: TrafficSite
  private let load: DrillLoad

  init(_ site: TrafficSite) throws {
    let endpoint = try site.endpoint(of: GatewayService.role)
    gateway = HostPort(host: endpoint.host, port: endpoint.port)
    (self.site, mirror, load) = (site, try site.mirror(), site.drill.load)
    // With a seed of its own, a run does not repeat the messages of an earlier one.
    let startMs: Int = HL7Time.now.ms - (load.messages + 100) * Self.messageIntervalMs
    messages = Array(SyntheticDay(seed: .random(in: 2 ... .max), startMs: startMs).prefix(load.messages))
  }

  /// Until all messages are answered, or the task is cancelled.
  func run() async {
    let start: ContinuousClock.Instant = .now
    await withDiscardingTaskGroup { group in
      for lane: Int in 0..<Self.connections { group.addTask { try? await self.send(lane: lane, since: start) } }
    }
  }

  /// Waits while the gateway works off its backlog.
  func drain() async {
    var noted: ContinuousClock.Instant = .now
    var (seen, since): (Int, ContinuousClock.Instant) = (0, .now)
    while seen < messages.count, ContinuousClock.now - since < site.drill.convergenceLimit, !Task.isCancelled {
      try? await TaskTimer.sleep(for: .milliseconds(100))
      let accepted: Int = counts.withLock { $0.accepted }
      if accepted > seen { (seen, since) = (accepted, .now) }
      guard ContinuousClock.now - noted >= Self.noteInterval else { continue }
      site.notes("the gateway is behind: it has accepted \(accepted) of \(messages.count) messages")
      noted = .now
    }
  }

  func look() async -> TrafficFinding {
    await MessageFinding.look(at: self, site.client, limit: site.drill.convergenceLimit).summary
  }

  /// A patient's messages share a connection, so they stay in order.
  private func send(lane: Int, since start: ContinuousClock.Instant) async throws {
    let client: MLLPClient = try MLLPClient(gateway, authorities: site.view.authorities)
    let own: [Int] = messages.indices.filter { messages[$0].visit % Self.connections == lane }
    let interval: Duration = Duration.nanoseconds(load.duration.nanoseconds) / messages.count
    for (turn, index): (Int, Int) in own.enumerated() {
      try await TaskTimer.sleep(for: max(.zero, ContinuousClock.now.duration(to: start + interval * index)))
      if (turn + 1) % Self.repeatEvery == 0 {
        let earlier: [UInt8] = messages[own[turn - Self.repeatEvery / 2]].bytes
        if try await deliver(repetition(of: earlier), by: client) { counts.withLock { $0.repeated += 1 } }
      }
      if try await deliver(messages[index].bytes, by: client) { counts.withLock { $0.accepted += 1 } }
    }
  }

  private func repetition(of message: [UInt8]) -> [UInt8] {
    guard load.renumbersRepeats else { return message }
    var fields: [ArraySlice<UInt8>] = message.split(separator: 0x7C, maxSplits: 10, omittingEmptySubsequences: false)
    fields[9].append(UInt8(ascii: "R"))
    return Array(fields.joined(separator: [0x7C]))
  }

  private func deliver(_ message: [UInt8], by client: MLLPClient) async throws -> Bool {
    var wasInterrupted: Bool = false
    let answer: GatewayAnswer = try await client.deliver(message) { _ in wasInterrupted = true }
    counts.withLock { [wasInterrupted] (counts: inout Counts) in
      if wasInterrupted { counts.interrupted += 1 }
      if !answer.isAccepted { counts.refusal = "\(answer.controlID) was answered \(answer.code): \(answer.text)" }
    }
    return answer.isAccepted
  }
}

extension ClusterView {
  /// `host:port` of the HL7 gateway; nil where the cluster has none.
  var gateway: String? { services[GatewayService.role] }
}

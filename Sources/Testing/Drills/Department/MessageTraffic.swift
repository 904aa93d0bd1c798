internal import Admin
internal import Client
internal import Environment
internal import Gateway
internal import HL7
internal import Settings
internal import Synchronization

/// Sends a synthetic day to the gateway, spread over the time of a drill's load.
final class MessageTraffic: Sendable {
  struct Counts: Sendable {
    var accepted: Int = 0
    var repeated: Int = 0
    /// Messages that had to be sent again because no answer came.
    var interrupted: Int = 0
    var refusal: String?
  }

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
  private let authorities: String?
  private let load: DrillLoad

  /// Nil if the drill sends no messages, or there is no gateway.
  init?(_ drill: Drill, _ view: ClusterView?) {
    guard drill.load.messages > 0, let gateway: HostPort = view?.gateway.flatMap({ HostPort($0) }),
      let mirror: ClusterView.Mirror = view?.mirror
    else { return nil }
    (self.gateway, self.mirror, load) = (gateway, mirror, drill.load)
    authorities = view?.authorities
    // With a seed of its own, a run does not repeat the messages of an earlier one.
    let startMs: Int = HL7Time.now.ms - (drill.load.messages + 100) * Self.messageIntervalMs
    messages = Array(SyntheticDay(seed: .random(in: 2 ... .max), startMs: startMs).prefix(drill.load.messages))
  }

  /// Until all messages are answered, or the task is cancelled.
  func run() async {
    let start: ContinuousClock.Instant = .now
    await withDiscardingTaskGroup { group in
      for lane: Int in 0..<Self.connections { group.addTask { try? await self.send(lane: lane, since: start) } }
    }
  }

  /// Waits while the gateway works off its backlog.
  func drain(silenceMax: Duration, _ notes: (String) -> Void) async {
    var noted: ContinuousClock.Instant = .now
    var (seen, since): (Int, ContinuousClock.Instant) = (0, .now)
    while seen < messages.count, ContinuousClock.now - since < silenceMax, !Task.isCancelled {
      try? await TaskTimer.sleep(for: .milliseconds(100))
      let accepted: Int = counts.withLock { $0.accepted }
      if accepted > seen { (seen, since) = (accepted, .now) }
      guard ContinuousClock.now - noted >= Self.noteInterval else { continue }
      notes("the gateway is behind: it has accepted \(accepted) of \(messages.count) messages")
      noted = .now
    }
  }

  /// A patient's messages share a connection, so they stay in order.
  private func send(lane: Int, since start: ContinuousClock.Instant) async throws {
    let client: MLLPClient = try MLLPClient(gateway, authorities: authorities)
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

internal import Settings

/// ``FloodClients`` ask for more than the cluster can serve.
struct FloodTable: DrillFault {
  static let name = "flood"
  static let keys = [
    SettingKey(
      "clients", .integer(unit: "clients", 2...1_000), default: "256",
      "For flood: half of them put items of \(FloodClients.itemBytes / 1_000) KB into a table that the drill creates, "
        + "and the others read \(FloodClients.items) at a time.")
  ]
  var clients: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    guard step.has("duration") else { throw step.refusal(of: "duration", "must be given for the fault 'flood'") }
    return Self(clients: try step.integer("clients"))
  }

  var text: String { "\(clients) clients flood another table" }
  var undo: (any ClusterAction)? { EndFlood() }
  func apply(to cluster: DrilledCluster) async throws {
    cluster.flood.start(clients, against: try await cluster.view())
  }

  func absence(in seen: ClusterObservation) -> String? {
    seen.floodClients == clients ? nil : "\(seen.floodClients) clients flood the table"
  }

  func complete(_ evidence: inout FaultEvidence, from cluster: DrilledCluster) {
    evidence.flood = cluster.flood.tally
    evidence.band.use = "\(evidence.flood)"
  }

  /// Only throttling proves an overload. Without a success, the cluster may have refused the calls for another reason.
  func flaw(in evidence: FaultEvidence) -> String? {
    let tally = evidence.flood
    if tally.throttled == 0 { return "'\(text)' was never throttled, so it may need more clients: \(tally)" }
    return tally.served == 0 ? "'\(text)' was never served: \(tally)" : nil
  }
}

struct EndFlood: ClusterAction {
  var text: String { "end the flood" }
  func apply(to cluster: DrilledCluster) async throws { cluster.flood.stop() }
}

internal import Admin
internal import Environment
internal import Load
internal import Settings
internal import Topology

/// Sets wall clocks off. An offset of zero sets them right.
struct ShiftClock: TargetedFault {
  static let name = "clock"
  static let keys = [
    targetKey,
    SettingKey(
      "offset", .text("a time such as 30s or -30s"), default: "30s", "For clock: how far it is ahead or behind."),
  ]
  var names: [String]
  var offsetMs: Int

  static func read(_ step: SettingsSection) throws(SettingsError) -> Self {
    let (names, text) = (try step.target(), try step.text("offset"))
    let isBehind = text.hasPrefix("-")
    guard let span = Span(text: isBehind ? String(text.dropFirst()) : text) else {
      throw step.refusal(of: "offset", "is a time such as 30s or -500ms, and not '\(text)'")
    }
    return Self(names: names, offsetMs: Int(span.nanoseconds / 1_000_000) * (isBehind ? -1 : 1))
  }

  var text: String { "set the clock of \(nameList) " + (isRepair ? "right" : "off by \(offsetMs) ms") }
  var isRepair: Bool { offsetMs == 0 }
  var undo: (any ClusterAction)? { Self(names: names, offsetMs: 0) }
  var struckProcesses: [String] { [] }

  func apply(to cluster: DrilledCluster) async throws {
    try await cluster.change { [try .clock(names.joined(separator: ","), offsetMs: offsetMs, of: $0)] }
  }

  func absence(in seen: ClusterObservation) -> String? {
    firstTarget(that: "has a different clock offset") { isRepair || seen.cluster.clockOffsetMs(of: $0) != offsetMs }
  }
}

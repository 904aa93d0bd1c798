internal import Items

/// An agent as one instance states it, in the module Contrast/Bolus or Enhanced Contrast/Bolus (PS3.3, C.7.6.4).
struct ContrastAgent: Hashable {
  static let severalAgents = "there are several agents or routes"
  private static let volumeMlMax = Number(5_000)
  /// More is a slip, or a drink that is mostly water.
  private static let usualVolumeMlMax = Number(500)
  /// The volume as injected, and that of the undiluted agent.
  private static let volumeTags: [DICOMTag] = [0x0018_1041, 0x0018_1044]

  let name: String?
  /// `SCHEME:VALUE`, if the device sent a code.
  let code: String?
  let route: String?
  let concentration: Number?
  /// Devices write 0 for a volume that nobody entered, so that is nil.
  let volumeMl: Number?
  /// Of the injection, as `HHMMSS`. It tells two equal injections apart.
  let startTime: String?
  private(set) var doubts: [String] = []

  /// The classic module has its details beside the coded agent. The enhanced module has them within each agent.
  static func all(in instance: DICOMSet) -> [Self] {
    let coded = instance.items(0x0018_0012)
    return ([(coded.first ?? DICOMSet()).completed(by: instance)] + coded.dropFirst()).compactMap(Self.init)
  }

  private init?(_ set: DICOMSet) {
    let typed = set.label(0x0018_0010)
    let stated = Self.volumeTags.filter { set.label($0) != nil }.map(set.number).filter { $0 != .zero }
    let volumes = stated.compactMap { $0 }.filter { !$0.isNegative && $0 <= Self.volumeMlMax }
    name = set.codeMeaning ?? typed
    code = set.codeValue.map { "\(set.codingScheme ?? ""):\($0)" }
    route = set.items(0x0018_0014).first?.codeMeaning ?? set.label(0x0018_1040)
    concentration = set.number(0x0018_1049).flatMap { $0 > .zero ? $0 : nil }
    volumeMl = volumes.first
    startTime = Self.time(set.items(0x0018_9340).first?.label(0x0018_1042) ?? set.label(0x0018_1042))
    let wordings = Set([name, typed].map(AgentWording.init)).subtracting([.blank])
    let hasHint = [route, set.label(0x0018_1048)].contains { ![.blank, .denial].contains(AgentWording($0)) }
    if wordings == [.flush] || (stated.isEmpty && (wordings == [.denial] || (wordings.isEmpty && !hasHint))) {
      return nil
    }
    let isKnown = code != nil || AgentWording.namesKnownAgent(name ?? "")
    if !isKnown || AgentWording(name) != .name || wordings.contains(.denial) { doubts.append("the agent is unclear") }
    if [name, typed].contains(where: { AgentWording.listsAgents($0 ?? "") }) { doubts.append(Self.severalAgents) }
    if volumes.contains(where: { $0 > Self.usualVolumeMlMax }) { doubts.append("the volume is unusual") }
    if volumes.count < stated.count { doubts.append("a volume is impossible") }
    if !volumes.isEmpty, Set(volumes + Self.volumes(in: typed ?? "")).count > 1 { doubts.append("the volumes differ") }
  }

  /// Devices write midnight for a time that nobody entered.
  private static func time(_ text: String?) -> String? {
    let digits = (text ?? "").prefix { $0 != "." }.filter { $0.isASCII && $0.isNumber }
    return digits.allSatisfy { $0 == "0" } ? nil : String((digits + "00000").prefix(6))
  }

  /// The 11 of "11 ml Omniscan". It may be the size of the bottle, so it is never charged.
  private static func volumes(in text: String) -> [Number] {
    text.lowercased().replacing(",", with: ".").matches(of: #/([0-9.]+) ?(?:ml|cc)/#).compactMap {
      try? Number(parsing: Array($0.1.utf8))
    }
  }

  var sortKey: String {
    [name, code, route, volumeMl?.description, concentration?.description, startTime].map { $0 ?? "" }.joined(
      separator: "\n")
  }
}

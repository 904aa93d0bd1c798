internal import Items

/// The one charge that a study's contrast suggests. Every series after an injection repeats it, so only start times tell
/// injections apart.
struct ContrastCharge {
  private static let listedAgentsMax = 32

  private let agents: [ContrastAgent]

  init?(_ agents: Set<ContrastAgent>) {
    if agents.isEmpty { return nil }
    self.agents = agents.sorted { $0.sortKey < $1.sortKey }
  }

  var attributes: [String: AttributeValue] {
    var attributes = Self.attributes(of: agents)
    let listed = agents.prefix(Self.listedAgentsMax).map { agent in
      var members = Self.attributes(of: [agent])
      members["startTime"] = agent.startTime.map(AttributeValue.text)
      return AttributeMap(members.map { .init(name: Array($0.utf8), value: $1) })
    }
    if injections.count > 1 { attributes["volumeMl"] = injectedMl.map(AttributeValue.number) }
    attributes["agents"] = .list(listed.map(AttributeValue.map))
    attributes["reviewReason"] = doubts.isEmpty ? nil : .text(doubts.joined(separator: "; "))
    return attributes
  }

  /// The stated volumes, by start time.
  private var injections: [String: Set<Number>] {
    agents.reduce(into: [:]) { found, agent in
      guard let time = agent.startTime else { return }
      found[time, default: []].formUnion([agent.volumeMl].compactMap(\.self))
    }
  }

  /// Nil unless each injection has one volume, and no statement has another.
  private var injectedMl: Number? {
    let stated = injections.values
    let volumes = stated.flatMap(\.self)
    guard !Self.areSeveral(agents), stated.allSatisfy({ $0.count == 1 }),
      Set(volumes) == Set(agents.compactMap(\.volumeMl))
    else { return nil }
    return .sum(ofDoses: volumes)
  }

  private var doubts: [String] {
    var doubts = Set(agents.flatMap(\.doubts))
    let volumes = Set(agents.compactMap(\.volumeMl))
    if Self.areSeveral(agents) {
      doubts.insert(ContrastAgent.severalAgents)
    } else if injections.count > 1 {
      // A device may also stamp each series of one injection anew.
      doubts.insert("there are several injections")
    } else if volumes.count != 1 {
      doubts.insert(volumes.isEmpty ? "the volume is missing" : "the volumes differ")
    }
    return doubts.sorted()
  }

  private static func areSeveral(_ agents: [ContrastAgent]) -> Bool {
    [agents.map(\.name), agents.map(\.code), agents.map(\.route)].contains { distinct($0).count > 1 }
      || Set(agents.compactMap(\.concentration)).count > 1
  }

  /// Texts are listed. A number is given only if all statements agree on it and on the agent.
  private static func attributes(of agents: [ContrastAgent]) -> [String: AttributeValue] {
    func text(_ field: (ContrastAgent) -> String?) -> AttributeValue? {
      let values = distinct(agents.map(field)).prefix(listedAgentsMax)
      return values.isEmpty ? nil : .text(values.joined(separator: " + "))
    }
    func number(_ field: (ContrastAgent) -> Number?) -> AttributeValue? {
      let values = Set(agents.compactMap(field))
      return values.count > 1 || areSeveral(agents) ? nil : values.first.map(AttributeValue.number)
    }
    return [
      "agent": text(\.name), "agentCode": text(\.code), "route": text(\.route), "volumeMl": number(\.volumeMl),
      "concentrationMgMl": number(\.concentration),
    ].compactMapValues { $0 }
  }

  /// Case and punctuation make no difference.
  private static func distinct(_ texts: [String?]) -> [String] {
    var seen: Set<[String]> = []
    return texts.compactMap { $0 }.filter { seen.insert(AgentWording.words($0)).inserted }
  }
}

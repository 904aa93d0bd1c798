package import Items
package import OS

/// What a command changes about the links, the clocks, or what goes between regions.
package enum FaultChange: Equatable, Sendable {
  case partition([[String]], rejects: Bool = false)
  case isolate(from: String, to: String)
  /// With one setting.
  case impair(LinkImpairment)
  /// Zero: they are right again.
  case clock([String], offsetMs: Int)
  case pauseReplication([PausedReplication])
  /// Of all tables: also what was paused table by table.
  case resumeReplication([PausedReplication])
  /// Replaces what was wrong with these disks; neither full nor slow: nothing is any more.
  case disks([DiskImpairment])
  /// Ends what concerns links.
  case heal

  /// - Parameter words: groups of names with commas.
  package static func partition(
    _ words: [String], rejects: Bool = false, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    .partition(try cluster.groups(words, of: "a partition", isCut: !rejects), rejects: rejects)
  }

  /// One for each link, at least one.
  ///
  /// - Parameters: names with commas, or a region's.
  package static func isolate(
    from: String, to: String, of cluster: ClusterDescription
  ) throws(CommandError) -> [FaultChange] {
    let (senders, receivers) = (try cluster.names(from, isCut: true), try cluster.names(to, isCut: true))
    if let name = senders.first(where: receivers.contains) {
      throw CommandError("'\(name)' has no link to itself", exitCode: 2)
    }
    let kinds = [senders, receivers].map { Set($0.map { cluster.process(named: $0)?.role.isKept }) }
    guard !kinds[0].isDisjoint(with: kinds[1]) else {
      throw CommandError("there is no link from \(from) to \(to)", exitCode: 2)
    }
    return senders.flatMap { sender in receivers.map { .isolate(from: sender, to: $0) } }
  }

  package static func delay(
    _ words: [String], ms: Int, jitterMs: Int, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    let groups = try cluster.groups(words, of: "a delay")
    let range = 0...LinkImpairment.delayMsMax
    guard range.contains(ms), range.contains(jitterMs) else {
      throw CommandError("a delay and its jitter are 0 to \(range.upperBound) ms", exitCode: 2)
    }
    return .impair(LinkImpairment(groups: groups, delay: LinkImpairment.Delay(ms: ms, jitterMs: jitterMs)))
  }

  package static func loss(
    _ words: [String], percent: Double, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    let groups = try cluster.groups(words, of: "a loss")
    guard (0...100).contains(percent) else { throw CommandError("a loss is 0 to 100 percent", exitCode: 2) }
    return .impair(LinkImpairment(groups: groups, lossPerMillion: Int((percent * 10_000).rounded())))
  }

  package static func loss(
    _ words: [String], aboveBytes: Int, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    let groups = try cluster.groups(words, of: "a loss")
    let range = LinkImpairment.frameBytesRange
    guard range.contains(aboveBytes) else {
      throw CommandError("the size of a message is \(range.lowerBound) to \(range.upperBound) bytes", exitCode: 2)
    }
    return .impair(LinkImpairment(groups: groups, frameBytesMax: aboveBytes))
  }

  package static func rate(
    _ words: [String], mbit: Double, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    let groups = try cluster.groups(words, of: "a rate")
    let range = LinkImpairment.mbitRange
    guard range.contains(mbit) else {
      throw CommandError("a rate is \(range.lowerBound) to \(Int(range.upperBound)) Mbit/s", exitCode: 2)
    }
    return .impair(LinkImpairment(groups: groups, bitsPerSecond: LinkImpairment.bitsPerSecond(mbit: mbit)))
  }

  /// - Parameter word: names with commas.
  package static func clock(
    _ word: String, offsetMs: Int, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    guard offsetMs.magnitude <= clockOffsetMsMax else {
      throw CommandError("a clock can be off by at most \(clockOffsetMsMax) ms (365 days)", exitCode: 2)
    }
    return .clock(try cluster.names(word, "the clock", "shifted; name a node or a coordinator"), offsetMs: offsetMs)
  }

  /// - Parameter word: names of nodes with commas.
  package static func disk(
    _ word: String, isFull: Bool, syncDelayMs: Int, of cluster: ClusterDescription
  ) throws(CommandError) -> FaultChange {
    try disks([DiskImpairment(name: word, isFull: isFull, syncDelayMs: syncDelayMs)], of: cluster)
  }

  /// Checks the wanted disks. Each `name` may list several nodes with commas.
  package static func disks(_ wanted: [DiskImpairment], of cluster: ClusterDescription) throws(CommandError)
    -> FaultChange
  {
    var disks: [DiskImpairment] = []
    for var disk in wanted {
      guard (0...DiskImpairment.syncDelayMsMax).contains(disk.syncDelayMs) else {
        throw CommandError("a sync can take \(DiskImpairment.syncDelayMsMax) ms longer at most", exitCode: 2)
      }
      for name in try cluster.names(disk.name, "the disk", "made full or slow; name a node") {
        guard try cluster.known(name).role == .node else {
          throw CommandError("'\(name)' keeps nothing on a disk: name a node", exitCode: 2)
        }
        disk.name = name
        disks.append(disk)
      }
    }
    return .disks(disks)
  }

  /// A year.
  private static let clockOffsetMsMax = 365 * 86_400_000
}

extension ClusterDescription {
  /// The processes of groups that are written with commas; a region's name means all of its nodes and coordinators.
  fileprivate func groups(_ words: [String], of what: String, isCut: Bool = false) throws(CommandError) -> [[String]] {
    guard words.count >= 2 else {
      throw CommandError("\(what) takes two groups or more, such as: n1 n2,n3", exitCode: 2)
    }
    var seen: Set<String> = []
    var groups: [[String]] = []
    for word in words {
      let names = try names(word, isCut: isCut)
      for name in names where !seen.insert(name).inserted {
        throw CommandError("'\(name)' is named twice; each process is in one group at most", exitCode: 2)
      }
      groups.append(names)
    }
    return groups
  }

  /// The refusal of a process that takes no faults says: `part` of it cannot be `treated`.
  fileprivate func names(
    _ word: String, _ part: String = "links", _ treated: String = "cut; pause it, or stop it", isCut: Bool = false
  ) throws(CommandError) -> [String] {
    var names: [String] = []
    for name in word.split(separator: ",", omittingEmptySubsequences: false).map(String.init) {
      if process(named: name) == nil, let region = clusters.first(where: { $0.name == name }) {
        names += linkedProcesses(in: region).map(\.name)
        continue
      }
      let role = try known(name).role
      if role.isKept, !isCut {
        throw CommandError("'\(name)' takes no such fault; it can be cut off, paused, stopped or killed", exitCode: 2)
      }
      guard role.hasLinks || role.isKept else {
        throw CommandError("\(part) of '\(name)' cannot be \(treated)", exitCode: 2)
      }
      names.append(name)
    }
    return names
  }
}

extension FaultChange {
  /// `reject` and `limit` have names of their own, so that a supervisor of 0.4.0 refuses them instead of recording a part.
  package var json: JSONValue {
    switch self {
    case .partition(let groups, let rejects):
      .members([rejects ? "reject" : "partition": .array(groups.map { .array($0.map { .text($0) }) })])
    case .isolate(let from, let to): .members(["isolate": .members(["from": .text(from), "to": .text(to)])])
    case .impair(let impairment) where impairment.frameBytesMax != nil || impairment.bitsPerSecond != nil:
      .members(["limit": impairment.json])
    case .impair(let impairment): .members(["impair": impairment.json])
    case .clock(let names, let offsetMs):
      .members(["clock": .array(names.map { .text($0) }), "offsetMs": .integer(offsetMs)])
    case .pauseReplication(let ways): .members(["pauseReplication": .array(ways.map(\.json))])
    case .resumeReplication(let ways): .members(["resumeReplication": .array(ways.map(\.json))])
    case .disks(let disks): .members(["disks": .array(disks.map(\.json))])
    case .heal: .members(["heal": .bool(true)])
    }
  }

  package init?(_ json: JSONValue) {
    if let groups = (json["partition"] ?? json["reject"])?.elements {
      self = .partition(groups.map { $0.elements?.compactMap(\.text) ?? [] }, rejects: json["reject"] != nil)
    } else if let from = json["isolate"]?["from"]?.text, let to = json["isolate"]?["to"]?.text {
      self = .isolate(from: from, to: to)
    } else if let impairment = (json["impair"] ?? json["limit"]).flatMap(LinkImpairment.init) {
      self = .impair(impairment)
    } else if let names = json["clock"]?.elements, let offsetMs = json["offsetMs"]?.integer {
      self = .clock(names.compactMap(\.text), offsetMs: offsetMs)
    } else if json["pauseReplication"] != nil, let ways: [PausedReplication] = json.list("pauseReplication") {
      self = .pauseReplication(ways)
    } else if json["resumeReplication"] != nil, let ways: [PausedReplication] = json.list("resumeReplication") {
      self = .resumeReplication(ways)
    } else if json["disks"] != nil, let disks: [DiskImpairment] = json.list("disks") {
      self = .disks(disks)
    } else if json["heal"]?.bool == true {
      self = .heal
    } else {
      return nil
    }
  }
}

package import Items
internal import System

extension ClusterFaults {
  /// In `cluster.json` and in reports.
  package var json: JSONValue {
    .members([
      "partition": .array(partition.map { .array($0.map { .text($0) }) }),
      "partitionRejects": .bool(partitionRejects),
      "isolated": .array(isolated.map { .members(["from": .text($0.from), "to": .text($0.to)]) }),
      "impairments": .array(impairments.map(\.json)),
      "clocks": .array(clocks.map { .members(["name": .text($0.name), "offsetMs": .integer($0.offsetMs)]) }),
      "pausedReplication": .array(pauses.map(\.json)),
      "disks": .array(disks.map(\.json)),
      "links": .array(links.map(\.json)),
    ])
  }

  /// Nil where the value is none of ours. Files of earlier builds have cuts alone.
  init?(_ json: JSONValue) {
    guard json["partition"] != nil, json["isolated"] != nil,
      let partition: [[String]] = json.list("partition"), !partition.contains(where: \.isEmpty),
      let isolated: [OneWay] = json.list("isolated"), let clocks: [Clock] = json.list("clocks"),
      let disks: [DiskImpairment] = json.list("disks"),
      let pauses: [PausedReplication] = json.list("pausedReplication"),
      let impairments = LinkImpairment.list(json["impairments"]), let links = LinkImpairment.list(json["links"])
    else { return nil }
    (self.partition, self.isolated, self.clocks, self.disks) = (partition, isolated, clocks, disks)
    (self.impairments, self.links, self.pauses) = (impairments, links, pauses)
    partitionRejects = json["partitionRejects"]?.bool ?? false
  }

  private func linkOrders(for name: String) -> [JSONValue] {
    let cuts = cuts(of: name).filter { !isFirewalled(name, $0.peer) }
    var orders = cuts.map { cut -> JSONValue in
      if isRejected(name, cut.peer) { return .members(["peer": .text(cut.peer), "reject": .bool(true)]) }
      let direction = cut.sending ? (cut.receiving ? "both" : "sending") : "receiving"
      return .members(["peer": .text(cut.peer), "direction": .text(direction), "cut": .bool(true)])
    }
    for way in (links + impairments).sending(from: name)
    where !cuts.contains(where: { $0.peer == way.peer && $0.sending }) {
      orders.append(way.order)
    }
    return orders
  }

  /// Those of ``FaultMembers/confirmed`` that a process's order has.
  package func membersToConfirm(by name: String) -> [String] {
    let orders = linkOrders(for: name)
    return FaultMembers.confirmed.filter { member in orders.contains { $0.member(member) != nil } }
  }

  /// All that one process has to know: the body of its `POST /faults`, which replaces what it knew.
  package func order(for name: String) -> String {
    var body: [JSONValue.Member] = [.init(name: Array("faults".utf8), value: .array(linkOrders(for: name)))]
    if let clock = clocks.first(where: { $0.name == name }) {
      body.append(.init(name: Array("clockOffsetMs".utf8), value: .integer(clock.offsetMs)))
    }
    if let disk = disks.first(where: { $0.name == name }) {
      body.append(.init(name: Array("disk".utf8), value: disk.order))
    }
    // Each node knows which of them are its own.
    if !pauses.isEmpty {
      body.append(.init(name: Array("pausedReplication".utf8), value: .array(pauses.map(\.json))))
    }
    return JSONValue.object(body).compact
  }

  /// Whether a process has to know anything at all.
  package func concern(_ name: String) -> Bool { order(for: name) != ClusterFaults().order(for: name) }
}

extension LinkImpairment.Way {
  fileprivate var order: JSONValue {
    JSONValue(fields: [
      "peer": .text(peer), "direction": .text("sending"), "delayMs": .integer(delay.ms),
      "jitterMs": .integer(delay.jitterMs), "lossPerMillion": .integer(lossPerMillion),
      "frameBytesMax": frameBytesMax.map { JSONValue.integer($0) },
      "bitsPerSecond": bitsPerSecond.map { JSONValue.integer($0) },
    ])
  }
}

extension LinkImpairment {
  var json: JSONValue {
    .members([
      "groups": .array(groups.map { .array($0.map { .text($0) }) }), "delayMs": .integer(delay?.ms),
      "jitterMs": .integer(delay?.jitterMs), "lossPerMillion": .integer(lossPerMillion),
      "frameBytesMax": .integer(frameBytesMax), "bitsPerSecond": .integer(bitsPerSecond),
    ])
  }

  init?(_ json: JSONValue) {
    guard let groups = json["groups"]?.elements?.map({ $0.elements?.compactMap(\.text) ?? [] }), groups.count > 1,
      groups.allSatisfy({ !$0.isEmpty })
    else { return nil }
    let delay = json["delayMs"]?.integer.map { Delay(ms: $0, jitterMs: json["jitterMs"]?.integer ?? 0) }
    self.init(
      groups: groups, delay: delay, lossPerMillion: json["lossPerMillion"]?.integer,
      frameBytesMax: json["frameBytesMax"]?.integer, bitsPerSecond: json["bitsPerSecond"]?.integer)
  }

  /// Nil where one of them is none; an absent list is empty.
  static func list(_ json: JSONValue?) -> [LinkImpairment]? {
    let elements = json?.elements ?? []
    let list = elements.compactMap { LinkImpairment($0) }
    return list.count == elements.count ? list : nil
  }
}

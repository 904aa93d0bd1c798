/// The links of a cluster that are cut, slow or lossy, the clocks that are off, the disks that are
/// full or slow, and what each process has to know of it.
///
/// Both ends of a cut link are told, and each holds back both what it sends and what it receives: while one end cannot
/// be told, because it is down or paused, the other enforces the cut alone.
package struct ClusterFaults: Equatable, Sendable {
  struct OneWay: Equatable, Sendable, Decodable {
    var from: String
    var to: String
  }

  package init() {}

  /// What one process must do with its links to a peer.
  package struct Cut: Equatable, Sendable {
    package var peer: String
    package var sending: Bool
    var receiving: Bool
  }

  /// Nothing passes between the groups; a process in none of them keeps all its links. Empty: no partition.
  var partition: [[String]] = []
  /// The partition ends and refuses connections, instead of dropping what they carry.
  var partitionRejects = false
  /// What `from` sends does not reach `to`.
  var isolated: [OneWay] = []
  /// Slow and lossy links, as commands made them.
  package var impairments: [LinkImpairment] = []
  /// In the order of the commands; each process once.
  package var clocks: [Clock] = []
  /// Ways between regions that changes of tables do not go.
  package var pauses: [PausedReplication] = []
  /// In the order of the commands; each node once.
  package var disks: [DiskImpairment] = []
  /// What the topology says of the links between regions. No fault: it stays.
  package var links: [LinkImpairment] = []
  /// The nodes on other hosts, and if there are any, the coordinators (``isFirewalled(_:_:)``).
  var hosted: [String] = []
  package var unhosted: [String] = []

  package struct Clock: Equatable, Sendable, Decodable {
    package var name: String
    /// Added to the wall clock.
    package var offsetMs: Int
  }

  /// Whether no command changed anything.
  package var isEmpty: Bool { areLinksWhole && clocks.isEmpty && pauses.isEmpty && disks.isEmpty }
  package var areLinksWhole: Bool { partition.isEmpty && isolated.isEmpty && impairments.isEmpty }

  /// A partition replaces the former one, an impairment the like one of the same groups; all else comes on top.
  package mutating func apply(_ change: FaultChange) {
    switch change {
    case .partition(let groups, let rejects):
      partition = groups
      partitionRejects = rejects
    case .isolate(let from, let to):
      let cut = OneWay(from: from, to: to)
      if !isolated.contains(cut) { isolated.append(cut) }
    case .impair(let impairment):
      impairments.removeAll(where: impairment.replaces)
      impairments.append(impairment)
    case .clock(let names, let offsetMs):
      clocks.removeAll { names.contains($0.name) }
      if offsetMs != 0 { clocks += names.map { Clock(name: $0, offsetMs: offsetMs) } }
    case .pauseReplication(let ways): pauses += ways.filter { !pauses.contains($0) }
    case .resumeReplication(let ways):
      pauses.removeAll { pause in
        ways.contains { $0.from == pause.from && $0.to == pause.to && ($0.table ?? pause.table) == pause.table }
      }
    case .disks(let changed):
      disks.removeAll { former in changed.contains { $0.name == former.name } }
      disks += changed.filter { !$0.isWhole }
    case .heal:
      (partition, isolated, impairments) = ([], [], [])
      partitionRejects = false
    }
  }

  /// One entry a peer, in the order of the faults.
  package func cuts(of name: String) -> [Cut] {
    var cuts: [Cut] = []
    func add(_ peer: String, sending: Bool, receiving: Bool) {
      if let index = cuts.firstIndex(where: { $0.peer == peer }) {
        cuts[index].sending = cuts[index].sending || sending
        cuts[index].receiving = cuts[index].receiving || receiving
      } else {
        cuts.append(Cut(peer: peer, sending: sending, receiving: receiving))
      }
    }
    if partition.contains(where: { $0.contains(name) }) {
      for group in partition where !group.contains(name) {
        for peer in group { add(peer, sending: true, receiving: true) }
      }
    }
    for cut in isolated {
      if cut.from == name { add(cut.to, sending: true, receiving: false) }
      if cut.to == name { add(cut.from, sending: false, receiving: true) }
    }
    return cuts
  }

  /// Whether connections between two processes are ended and refused.
  package func isRejected(_ one: String, _ other: String) -> Bool {
    guard partitionRejects, let group = partition.first(where: { $0.contains(one) }) else { return false }
    return !group.contains(other) && partition.contains { $0.contains(other) }
  }

  /// For people; empty where no command changed anything.
  package var text: String {
    var parts: [String] = []
    if !partition.isEmpty {
      let kind = partitionRejects ? "rejecting partition " : "partition "
      parts.append(kind + partition.map { $0.joined(separator: ",") }.joined(separator: " | "))
    }
    parts += isolated.map { "nothing from \($0.from) reaches \($0.to)" }
    parts += impairments.map(\.text)
    parts += clocks.map { "\($0.name)'s clock is off by \($0.offsetMs) ms" }
    parts += pauses.map(\.text)
    parts += disks.map(\.text)
    return parts.joined(separator: "; ")
  }

  /// Whether firewalls cut the link between two processes, which then are not told of the cut.
  ///
  /// A firewall cannot cut one way of a TCP connection, nor tell the coordinators of this machine apart. The processes
  /// make such cuts themselves, and also rejects.
  package func isFirewalled(_ one: String, _ other: String) -> Bool {
    guard hosted.contains(one) else { return hosted.contains(other) && isFirewalled(other, one) }
    let cut: [String] = cuts(of: one).filter { $0.sending && $0.receiving && !isRejected(one, $0.peer) }.map(\.peer)
    return (hosted.contains(other) ? [other] : unhosted).allSatisfy(cut.contains)
  }
}

internal import OS
internal import Topology

extension ClusterStatus {
  /// Tables for people.
  public var text: String {
    var text = verdict + "\n" + warnings.map { "Warning: \($0).\n" }.joined() + lostMajorityText + "\n"
    text += heading
    if isLikeAmazon { text += "It runs like Amazon: with throttling, lagging indexes, late expiry and slow calls.\n" }
    text += (page.map { "The operator's page: \($0)\n" } ?? "") + "\n"
    text += Self.table(
      ["PROCESS", "ROLE", "STATE", "PID", "ADDRESS", "ADMIN", "DATA", "DISK"], processes.map(\.row))
    for process in processes where process.state == .down && !process.lastLines.isEmpty {
      text += "\nlast lines of \(process.described.name):\n"
      text += process.lastLines.map { "  \($0)\n" }.joined()
    }
    for process in processes {
      if let silence: String = process.silence { text += "\n\(process.described.name) is silent: \(silence)\n" }
    }
    text += servicesText
    text += upkeepText
    if let versionsText { text += "\n\(versionsText)\n" }
    if let releasesText { text += "\n\(releasesText)\n" }
    if !faults.links.isEmpty { text += "\nLinks: \(faults.links.map(\.text).joined(separator: "; "))\n" }
    if !faults.isEmpty { text += "\nFaults: \(faults.text)\n" }
    for region in regions { text += "\n" + shards(of: region) }
    if let busiestText { text += "\n\(busiestText)\n" }
    for zones: String in regions.compactMap({ $0.members?.zoneText }) { text += "\n\(zones)\n" }
    for change in regions.compactMap({ $0.members?.text }) { text += "\nMembers: \(change)\n" }
    if regions.contains(where: { !$0.groups.isEmpty }) {
      text += "\nEach replica: applied/logged index; * leads, ! is not healthy.\n"
      for line in complaints { text += line + "\n" }
    }
    if !replication.isEmpty {
      text += "\nReplication backlog and latency:\n"
      text += Self.table(ReplicationLag.header, replication.map(\.row))
    }
    switch agreement {
    case .equal: text += "Checksums: equal on all living replicas.\n"
    case .unequal: text += "Checksums: NOT EQUAL. Replicas of one shard differ; see --json for the sums.\n"
    case .incomplete: text += "Checksums: incomplete; not every living replica showed its sum in time.\n"
    case nil: break
    }
    for table in globalTables { text += table.text + "\n" }
    return text
  }

  private var servicesText: String {
    let stores = processes.flatMap(ServiceStore.all)
    var text = stores.isEmpty ? "" : "\n" + Self.table(ServiceStore.header, stores.map(\.row))
    if let servicesRegion, regions.count > 1 {
      let names = processes.map(\.described).filter(\.role.isClient).map(\.name).joined(separator: ", ")
      text += "\nServices run only in the first region, \(servicesRegion), and stop with it: \(names).\n"
    }
    return text
  }

  private var lostMajorityText: String {
    let isLost = regions.contains { region in
      region.groups.contains { group in
        group.leader == nil && group.replicas.count { $0.logIndex ?? 0 > 0 } <= region.copies(of: group) / 2
      }
    }
    guard isLost else { return "" }
    return "Bring the missing nodes back. If their data is lost for good, see: gantry cluster salvage --help\n"
  }

  /// Admin ports tell no endpoint, and a region's name is known only if the user gave it.
  private var heading: String {
    let id: Substring = cluster.prefix(8)
    guard regions.allSatisfy(\.endpoint.isEmpty) else {
      return regions.filter { !$0.isQuorum }.map { "\($0.endpoint)  (region \($0.name), cluster \(id))\n" }.joined()
    }
    let names: [String] = regions.map(\.name).filter { $0 != AdminPorts.defaultRegion }
    return "Cluster \(id.isEmpty ? "unknown" : id)" + names.map { ", region \($0)" }.joined() + "\n"
  }

  private func shards(of region: Region) -> String {
    let title =
      region.isQuorum
      ? "The quorum of strong tables (\(region.name)):\n" : regions.count > 1 ? "Region \(region.name):\n" : ""
    if region.groups.isEmpty { return title + "No node answers, so nothing is known of the shards.\n" }
    let nodes = processes.filter { $0.described.role == .node && $0.region == region.name }.map(\.described.name)
    return title
      + Self.table(
        ["SHARD", "FROM HASH", "LEADER", "TERM"] + ShardLoad.header + nodes, region.groups.map { $0.row(nodes) })
  }

  /// Why replicas are not healthy; once a node where all of its replicas say the same.
  private var complaints: [String] {
    var lines: [String] = []
    for process in processes {
      let name = process.described.name
      let reasons: [(id: Int, text: String)] = regions.flatMap(\.groups).flatMap { group in
        group.replicas.filter { $0.node == name }.compactMap { replica in replica.reason.map { (group.id, $0) } }
      }
      let isCommon = reasons.count > 1 && reasons.allSatisfy { $0.text == reasons[0].text }
      for reason in reasons.prefix(isCommon ? 1 : reasons.count) {
        lines.append(isCommon ? "\(name): \(reason.text)" : "\(name), \(Self.name(of: reason.id)): \(reason.text)")
      }
    }
    return lines
  }

  private static func name(of group: Int) -> String { group == 0 ? "metadata" : "shard \(group)" }

  /// Columns as wide as their longest cell.
  static func table(_ header: [String], _ rows: [[String]]) -> String {
    let all = [header] + rows
    let widths = header.indices.map { column in all.map { $0[column].count }.max() ?? 0 }
    return all.map { row in
      var line = ""
      for (column, cell) in row.enumerated() {
        line += cell + String(repeating: " ", count: widths[column] - cell.count + 2)
      }
      while line.last == " " { line.removeLast() }
      return line + "\n"
    }.joined()
  }
}

extension ClusterStatus.Process {
  fileprivate var row: [String] {
    let shown = state == .up && isReady != true ? "not ready" : state.rawValue
    let pid = state == .down ? "-" : described.identity.map { "\($0.pid)" } ?? "-"
    let role = described.role.rawValue + (postgresRole.map { " (\($0.rawValue))" } ?? "")
    let fullness = disk.map { $0.isFull ? "FULL" : "\($0.percentFull) % full" } ?? "-"
    let (address, admin) = (described.address, described.admin)
    return [
      described.name, role, shown, pid, address.isEmpty ? "-" : address, admin.isEmpty ? "-" : admin,
      disk.map { DiskUse.text($0.dataBytes) } ?? "-",
      ServiceStore.all(of: self).isEmpty ? fullness : "see below",
    ]
  }
}

extension ClusterStatus.Shard {
  fileprivate func row(_ nodes: [String]) -> [String] {
    let name = id == 0 ? "metadata" : "\(id)"
    let hash = split.map { "split: \($0.childrenText)" } ?? range?.first ?? "-"
    return [name, hash, leader ?? "none", "\(term)"] + (id == 0 || split != nil ? ["-", "-", "-", "-"] : load.row)
      + nodes.map { node in replicas.first { $0.node == node }?.cell ?? "-" }
  }
}

extension ClusterStatus.Replica {
  fileprivate var cell: String {
    guard let appliedIndex, let logIndex else { return "?" }
    return "\(appliedIndex)/\(logIndex)" + (role == "leader" ? "*" : "") + (isHealthy ? "" : "!")
  }
}

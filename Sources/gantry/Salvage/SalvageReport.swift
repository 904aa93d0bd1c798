internal import Items
internal import Lifecycle
internal import Node
internal import Restoring
internal import Topology

/// What a salvage has saved. The text is made from the JSON, which an interrupted run leaves for the next.
struct SalvageReport {
  static let risks = [
    "Acknowledged writes that the survivors had not received are lost. Deleted items may be back.",
    "The shards end at different moments, so the last transactions may be applied in part.",
    "The last changes of users and policies may be lost. Revoke again what you revoked shortly before.",
    "Tables have new ids, streams and recovery periods. Unread stream records are gone.",
    "Triggers and Kinesis destinations may lack changes, or have got changes that the tables no longer have.",
    "If the survivors were behind for long, the archive or a mirror may hold newer items.",
  ]

  let json: JSONValue

  var text: String {
    func list(_ name: StaticString) -> [JSONValue] { json[name]?.elements ?? [] }
    var lines = ["Salvaged \(json["region"]?.text ?? "")."]
    for table in list("tables") {
      let origin = table["replicaOf"]?.text.map { " (the old replica of the global table \($0))" } ?? ""
      lines.append("  \(table["name"]?.text ?? ""): \(table["items"]?.integer ?? 0) items\(origin)")
    }
    lines.append("The newest surviving changes:")
    for shard in list("shards") {
      let time = shard["newestChange"]?.text ?? "none"
      lines.append("  shard \(shard["id"]?.integer ?? 0), from \(shard["node"]?.text ?? ""): \(time)")
    }
    let (completed, aborted) = (json["completedTransactions"]?.integer, json["abortedTransactions"]?.integer)
    lines.append("Open transactions: \(completed ?? 0) completed, \(aborted ?? 0) aborted.")
    lines += ["Risks:"] + (list("risks") + list("warnings")).compactMap(\.text).map { "  " + $0 }
    if let cluster = json["cluster"]?.text {
      lines.append("Copy each new directory to its host. Give the region this id in all settings files: \(cluster)")
    }
    return lines.joined(separator: "\n")
  }
}

extension SalvageReport {
  /// - Parameter cluster: the region's id, if it has a new one.
  init(_ outcome: RegionSalvage.Outcome, region: String, cluster: String?, gaps: TriggerGaps?) {
    let tables = outcome.tables.map {
      JSONValue(fields: ["name": .text($0.name), "items": .integer($0.items), "replicaOf": .text($0.replicaOf)])
    }
    let shards = outcome.shards.map { id, node, ms in
      let time = ms == 0 ? nil : BackupTime(milliseconds: Int(ms)).description
      return JSONValue(fields: ["id": .integer(id), "node": .text(node), "newestChange": .text(time)])
    }
    let renamed = outcome.tables.compactMap { table in
      table.replicaOf.map {
        "Writes that never left the region are only in \(table.name). User policies that name \($0) do not cover it."
      }
    }
    let newestMs = outcome.shards.map { _, _, ms in Int(ms) }.max()
    let lacking: [String] = gaps?.outcomes { _ in newestMs }.map(\.line) ?? []
    let warnings = outcome.warnings + renamed + lacking
    json = JSONValue(fields: [
      "region": .text(region), "cluster": .text(cluster), "tables": .array(tables), "shards": .array(shards),
      "completedTransactions": .integer(outcome.completedTransactions),
      "abortedTransactions": .integer(outcome.abortedTransactions),
      "risks": .array(Self.risks.map { .text($0) }), "warnings": .array(warnings.map { .text($0) }),
    ])
  }
}

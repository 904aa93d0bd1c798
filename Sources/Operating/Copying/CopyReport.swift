internal import Items
internal import Synchronization

/// The result of `gantry copy`.
package struct CopyReport: Sendable {
  package let isEqual: Bool
  package let text: String
  package let json: [UInt8]

  init(_ pairs: [TablePair]) {
    isEqual = pairs.allSatisfy { $0.comparison.isEqual }
    json =
      JSONValue(fields: ["equal": .bool(isEqual), "tables": .array(pairs.map(\.json))]).serialized + [
        UInt8(ascii: "\n")
      ]
    var lines: [String] = pairs.flatMap(\.lines)
    let copies: [TablePair] = pairs.filter { !$0.onlyCompares }
    if pairs.contains(where: { $0.comparison.hasSeenWrites }) {
      lines.append("Writes have not stopped. Find the writer, and run the same command again.")
    } else if !isEqual, !copies.isEmpty {
      lines.append(
        "Do not switch to the target. Run the same command with --overwrite to copy the tables that differ again.")
    } else if !copies.isEmpty {
      lines.append("The last change has arrived. You can switch your application to the target.")
    }
    text = lines.joined(separator: "\n")
  }
}

extension TablePair {
  var comparison: CopyComparison { progress.withLock { $0.comparison } }

  private var verdict: String { comparison.isEqual ? "equal" : comparison.hasSeenWrites ? "changing" : "different" }

  private func count(_ kind: CopyComparison.Kind) -> Int { comparison.counts[kind] ?? 0 }

  fileprivate var lines: [String] {
    var head: String = "\(source.name): \(verdict)"
    if comparison.isComplete { head += ", \(comparison.items) items compared" }
    if !comparison.counts.isEmpty {
      head += "; \(count(.missing)) missing, \(count(.different)) different, \(count(.extra)) extra in the target"
    }
    if comparison.expired > 0 { head += "; \(comparison.expired) expired meanwhile" }
    var details: [String] = comparison.named.map { (found: CopyComparison.Difference) -> String in
      let names: String =
        found.attributes.isEmpty
        ? "" : " in " + JSONValue.array(found.attributes.map { JSONValue.text($0) }).compact
      return "\(found.kind) \(found.key.compact)\(names)"
    }
    let unnamed: Int = comparison.counts.values.reduce(0, +) - details.count
    if unnamed > 0 { details.append("and \(unnamed) more") }
    if checkpoint.stream == nil {
      details.append("the source has no stream, so a write during the comparison could go unseen")
    }
    details += progress.withLock { $0.leftBehind }.map { "not carried over: \($0)" }
    return [head] + details.map { "  " + $0 }
  }

  fileprivate var json: JSONValue {
    let differences: [JSONValue] = comparison.named.map {
      JSONValue(fields: [
        "kind": .text($0.kind.rawValue), "key": $0.key,
        "attributes": .array($0.attributes.map { JSONValue.text($0) }),
      ])
    }
    return JSONValue(fields: [
      "table": .text(source.name), "target": .text(target.name),
      "sourceArn": .text(blueprint.arn), "targetArn": .text(targetARN),
      "verdict": .text(verdict),
      "copied": .integer(checkpoint.items), "changes": .integer(checkpoint.changes),
      "compared": .integer(comparison.items), "missing": .integer(count(.missing)),
      "different": .integer(count(.different)), "extra": .integer(count(.extra)),
      "expired": .integer(comparison.expired), "hasStream": .bool(checkpoint.stream != nil),
      "differences": .array(differences),
      "notCarriedOver": .array(progress.withLock { $0.leftBehind }.map { JSONValue.text($0) }),
    ])
  }
}

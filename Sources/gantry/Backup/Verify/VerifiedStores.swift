internal import Items
internal import Restoring
internal import Topology

/// The report of `gantry backup verify` for a whole cluster. The status `restored` stands for a store that was read whole.
struct VerifiedStores: BackupReport {
  private struct Line {
    let region: String?
    let outcome: StoreOutcome

    var json: JSONValue {
      let status: String = [.restored, .kept].contains(outcome.status) ? "verified" : outcome.status.rawValue
      return outcome.json.setting(["status": .text(status), "region": .text(region)])
    }
  }

  private var lines: [Line] = []
  /// Whether a running cluster has archived all that it had acknowledged.
  var isFlushed = false
  var warnings: [String] = []

  mutating func add(_ outcomes: [StoreOutcome], in region: String?) {
    lines += outcomes.map { Line(region: region, outcome: $0) }
  }

  var failedStores: [String] { Set(lines.filter { $0.outcome.status == .failed }.map(\.outcome.store)).sorted() }

  var failure: String? {
    let failed = failedStores
    if !failed.isEmpty { return "the backup is NOT complete. Failed: \(failed.joined(separator: ", "))" }
    if lines.contains(where: { $0.outcome.status == .restored && $0.outcome.store != "shape" }) { return nil }
    return "nothing is backed up. Mount the archive's disk, or add `backup: true` to the topology"
  }

  var text: String {
    let hasRegions = Set(lines.compactMap(\.region)).count > 1
    var text = lines.map { line -> String in
      var outcome = line.outcome
      if hasRegions, let region = line.region { outcome.store += " in \(region)" }
      return outcome.line(success: "verified")
    }
    text += warnings.map { "warning: \($0)" }
    if failure == nil {
      text.append(
        isFlushed
          ? "The verified stores can be restored with all that was acknowledged before this command."
          : "The verified stores can be restored as of these times. No running cluster was asked for later writes.")
    }
    return text.joined(separator: "\n")
  }

  var json: String {
    JSONValue.members([
      "ok": .bool(failure == nil), "flushed": .bool(isFlushed), "stores": .array(lines.map(\.json)),
      "warnings": .array(warnings.map { .text($0) }),
    ]).indented
  }
}

internal import DocumentKit
internal import Losses
internal import OS

/// What `gantry patient erase` prints. It holds ids, but no name and no record number.
struct ErasureReport: Encodable {
  struct Patient: Encodable {
    let id: String
    /// With those that were merged into it.
    let charts: [String]
    let erased: [ErasureOutcome.Share]
    let remains: [ErasureOutcome.Remainder]

    var losses: [Loss] { erased.map { Loss(.delete, "\($0.what) (\($0.store): \($0.count), for \(id))", .named) } }
  }

  /// As every dry run lists them.
  private struct ListedLoss: Encodable {
    let action: String
    let what: String
    let refused = false
  }

  private enum CodingKeys: String, CodingKey {
    case dryRun, patients
    case listedLosses = "losses"
  }

  private let dryRun: Bool
  private let patients: [Patient]
  private let listedLosses: [ListedLoss]?

  init(_ patients: [Patient], isDryRun: Bool) {
    self.patients = patients
    dryRun = isDryRun
    listedLosses =
      isDryRun ? patients.flatMap(\.losses).map { ListedLoss(action: $0.action.rawValue, what: $0.what) } : nil
  }

  var losses: [Loss] { patients.flatMap(\.losses) }

  var json: String { JSONCoding.encode(self) }

  var text: String { patients.flatMap(lines).joined(separator: "\n") }

  private func lines(of patient: Patient) -> [String] {
    let merged = patient.charts.filter { $0 != patient.id }
    let who = patient.id + (merged.isEmpty ? "" : ", with the merged charts \(merged.joined(separator: ", "))")
    let remains = patient.remains.flatMap { rest in
      ["  \(rest.place): \(rest.what)", "    until \(rest.until)"] + rest.names.map { "    \($0)" }
    }
    return [dryRun ? "would erase \(who):" : "Erased \(who):"]
      + patient.erased.map { "  \($0.store): \($0.what) (\($0.count))" } + [
        dryRun ? "This would remain:" : "This remains:"
      ]
      + remains
  }
}

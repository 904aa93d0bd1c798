/// The states of a report. The raw values are stored.
package enum ReportStatus: String, SingleContent, Sendable {
  case draft = "DRAFT"
  case preliminary = "PRELIMINARY"
  case final = "FINAL"
  case amended = "AMENDED"

  /// By OBR-25.
  init?(result code: String?) {
    switch code {
    case "R": self = .draft
    case "A", "P": self = .preliminary
    case "F": self = .final
    case "C": self = .amended
    default: return nil
    }
  }

  /// By TXA-17.
  init?(completion code: String?) {
    switch code {
    case "DI", "DO", "IN", "IP": self = .draft
    case "PA": self = .preliminary
    case "AU", "LA": self = .final
    default: return nil
    }
  }

  package var isSigned: Bool { self == .final || self == .amended }
}

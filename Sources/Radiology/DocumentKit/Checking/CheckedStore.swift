/// What `gantry cluster check` has found in one store. This is a part of its JSON.
package struct CheckedStore: Codable, Sendable {
  package enum Name: String, Codable, Sendable {
    case documents, filing, images, fhir, mirror, board, erasures

    /// What ``CheckedStore/checked`` counts.
    package var unit: String {
      switch self {
      case .documents: "objects"
      case .filing: "files of charts"
      case .images: "instances"
      case .fhir: "writes and charts"
      case .mirror: "items"
      case .board: "orders"
      case .erasures: "jobs"
      }
    }
  }

  package enum Kind: String, Codable, CaseIterable, Sendable {
    /// No store has it, so somebody must send it again.
    case missing
    /// Another store has it.
    case differs
    /// Its source is intact, but this store cannot take it.
    case refused
  }

  package struct Finding: Codable, Sendable {
    package let kind: Kind
    package let name: String
    package let detail: String
  }

  package let store: Name
  /// The table that lists its data.
  package var table: String?
  package var checked = 0
  package var repaired = 0
  /// Absent files that a lifecycle rule explains.
  package var expired = 0
  package var findings: [Finding] = []
  /// Why the check is not complete.
  package var failure: String?

  package init(_ store: Name, failure: String? = nil) {
    self.store = store
    self.failure = failure
  }
}

/// What `gantry patient erase` asks of the second executable. The answer is an ``ErasureOutcome``.
package struct ErasureRequest: Codable, Sendable {
  package enum Step: String, Codable, Sendable {
    /// Counts in all stores, and changes nothing.
    case plan
    /// Before the chart is closed: the table learns of the acknowledged series of the plan's studies.
    case join
    /// Documents and images, before the chart's items go.
    case files
    /// After they have gone.
    case fhir
    /// After a restore, before all other steps: brings back the files that these read and delete.
    case refill
    /// After a restore: what all stores have of patients whom the table no longer has.
    case leftovers
  }

  package struct File: Codable, Sendable {
    /// Nil for filing's bucket.
    package let bucket: String?
    package let key: String

    package init(bucket: String?, key: String) {
      self.bucket = bucket
      self.key = key
    }
  }

  package let step: Step
  /// The department's.
  package let table: String
  package let patient: String
  /// The ids of the patient, and of all that were merged into it.
  package var charts: Set<String> = []
  package var files: [File] = []
  /// The UIDs of the patient's studies.
  package var studies: Set<String> = []
  /// As the plan has found them.
  package var otherStudies: Set<String> = []
  /// Only for leftovers: for the id of each erased study, the start of its erasure.
  package var erasedStudies: [String: String]?

  package init(_ step: Step, of patient: String, in table: String) {
    self.step = step
    self.patient = patient
    self.table = table
  }
}

/// What the table has of a patient, and what else may name that patient. It holds no name and no record number.
package struct ErasureSurvey: Sendable {
  package struct File: Codable, Hashable, Sendable {
    /// Nil for a PDF that filing may have written without its item.
    package let bucket: String?
    package let key: String
  }

  package static let movedStudiesText = "another patient's studies, whose files name this one"
  package static let movedEnd = "that patient is erased"

  /// The ids of the patient, and of all that were merged into it.
  package internal(set) var charts: Set<String> = []
  /// In the charts' partitions, with the profiles.
  package internal(set) var items: Set<RecordKey> = []
  package internal(set) var files: Set<File> = []
  /// The UIDs by their ids.
  package internal(set) var studies: [String: String] = [:]
  /// The ids of kept messages.
  package internal(set) var messages: Set<String> = []
  /// Also those that an earlier attempt has removed.
  package internal(set) var studyIDs: Set<String> = []
  package internal(set) var messageIDs: Set<String> = []

  /// These stay. They are without an order, or were refused, and may be the patient's.
  package internal(set) var doubtfulStudies: Set<String> = []
  package internal(set) var doubtfulMessages: Set<String> = []
  /// These stay. They are another patient's now, but may print this one's name.
  package internal(set) var movedStudies: Set<String> = []
  package internal(set) var movedDocuments: Set<RecordKey> = []

  /// The items that lead from numbers to the patient.
  var pointers: Set<RecordKey> = []
  /// For each list of orders, the ids that leave it.
  var listedOrders: [RecordKey: Set<String>] = [:]
  /// Conflicts, jobs of merges, and steps on the review list.
  var notes: Set<RecordKey> = []

  /// Of the items that lead to the patient, or mention it.
  package var referenceCount: Int { pointers.count + listedOrders.count + notes.count }

  var hasOnlyProfiles: Bool {
    referenceCount == 0 && studies.isEmpty && messages.isEmpty && items.allSatisfy { $0.sort == RecordKey.profileSort }
  }

  /// The partitions that go wholly.
  package var partitions: [String] {
    charts.map(RecordKey.partition(of:)) + studyIDs.map { ImagingStudy.key($0).partition }
  }

  package var messageKeys: [RecordKey] { messageIDs.map(KeptMessage.key) }
}

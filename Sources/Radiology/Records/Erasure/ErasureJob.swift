/// An unfinished erasure. Its sort key is the patient's id. It holds only ids and digests.
typealias ErasureJob = Entity<ErasureJobSchema>

struct ErasureJobSchema: PeriodSchema {
  /// The patient, and all that were merged into it.
  let charts = Attribute<[ErasedID]>("erasedCharts")
  /// A study loses its link to the patient before it is gone.
  let studies = Attribute<[ErasedID]>("erasedStudies")
  /// Of kept messages. The mirror may have copies of them.
  let messages = Attribute<[ErasedID]>("erasedMessages")
  /// Digests, by which the same command finds this job. The number itself may lead to a new patient by then.
  let numbers = Attribute<[ErasedID]>("erasedNumbers")
}

extension ErasureJob {
  static let partition = "HL7#ERASURES"

  static func key(_ patient: String) -> RecordKey { RecordKey(partition, patient) }

  func ids(in list: Field<[ErasedID]>) -> Set<String> { Set(self[list].compactMap { $0.id }) }

  func add(_ added: some Sequence<String>, to list: Field<[ErasedID]>) {
    self[list] = ids(in: list).union(added).sorted().map { ErasedID([\.id: $0]) }
  }

  func digest(of number: String, authority: String?) -> String {
    RecordKey.digest([key.sort, authority ?? "", number])
  }
}

typealias ErasedID = ListEntry<ErasedIDSchema>

struct ErasedIDSchema: EntrySchema {
  let id = TextAttribute("id")
}

/// Takes the place of an erased profile, so that no new patient gets its id. The ledger and the audit trail still have that id.
typealias ErasedChart = Entity<ErasedChartSchema>

struct ErasedChartSchema: ItemSchema {
  /// The patient with whom it was erased.
  let survivor = MergeJob.schema.survivor
  let charts = ErasureJob.schema.charts
}

extension ErasedChart {
  static func key(_ id: String) -> RecordKey { RecordKey("ERASED#\(id)", "ERASED") }
}

extension PatientSchema {
  /// Set while the patient is erased. No message finds the patient then, and no PDF is filed.
  var isBeingErased: Attribute<Bool> { Attribute("isBeingErased") }
}

extension RecordTable {
  /// Whether the erasure of this patient has begun since the profile was read.
  func hasErased(_ profile: Patient) async throws -> Bool {
    let present = Patient(try await get(profile.key))
    if present.exists || !profile.exists { return present.isBeingErased }
    return try await get(ErasedChart.key(profile.patientID)).exists
  }
}

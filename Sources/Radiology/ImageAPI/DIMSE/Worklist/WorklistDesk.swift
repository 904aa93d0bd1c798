internal import Digests
internal import ImageKit
internal import ImageStore
internal import Items
internal import Records
internal import WebService

/// Gives scanners their orders, and takes their reports of performed steps.
struct WorklistDesk: Sendable {
  private static let entriesMax = 1_000
  private static let queryBytesMax = 64 << 10
  private static let pending = 0xFF00
  private static let pendingWithUnmatchedKeys = 0xFF01
  private static let outOfResources = 0xA700
  private static let wrongIdentifier = 0xA900
  private static let unableToProcess = 0xC000
  /// "Incorrect worklist entry selected" (PS3.16, CID 9300).
  private static let wrongEntryCode = "110514"

  private let worklist: ScannerWorklist
  private let steps: StepRecorder
  private let access: ImageAccess

  init(_ table: RecordTable, _ settings: ImagingSettings, access: ImageAccess) {
    worklist = ScannerWorklist(table, zone: settings.timeZone)
    steps = StepRecorder(table, zone: settings.timeZone)
    self.access = access
  }

  /// The details are the status of a match, the character set that is wanted, and the matches.
  nonisolated(nonsending) func find(_ json: [UInt8], from title: String, _ pass: ServicePass) async throws
    -> DIMSEAnswer
  {
    try await pass.require(access.to("ReadWorklist", datastore: ImagingSettings.defaultDatastore))
    guard json.count <= Self.queryBytesMax, let keys = try? DICOMSet(parsing: json), !keys.elements.isEmpty else {
      throw DIMSERefusal(Self.wrongIdentifier, "the query is empty, damaged or too large")
    }
    guard let query = try? WorklistQuery(keys, from: title) else {
      throw DIMSERefusal(Self.wrongIdentifier, "a date or a time of the query is malformed")
    }
    var found: [(start: String, patient: String, outline: String)] = []
    let isWhole: Bool
    do {
      isWhole = try await worklist.visit(query.scope, where: query.mayFit) { step, patient in
        guard let answer = query.answer(for: step, of: patient) else { return true }
        guard found.count < Self.entriesMax else { return false }
        found.append((step.day + (step.time ?? "") + step.id, patient.id, answer.outline))
        return true
      }
    } catch let missing as OrderIndexes.Missing {
      throw DIMSERefusal(Self.unableToProcess, "the table \(missing.need)")
    }
    for entry in found { pass.note(listed: entry.patient) }
    var answer =
      isWhole ? DIMSEAnswer() : DIMSEAnswer(Self.outOfResources, "too many orders; ask for a modality and a day")
    answer.details = ["\(query.hasUnmatchedKeys ? Self.pendingWithUnmatchedKeys : Self.pending)", query.characterSet]
    answer.details += found.sorted { $0.start < $1.start }.map(\.outline)
    return answer
  }

  /// The detail is the step's UID.
  ///
  /// - Parameter uid: empty if the scanner leaves it to us. A repeat then gets the same one.
  nonisolated(nonsending) func create(_ uid: String, _ json: [UInt8], _ pass: ServicePass) async throws -> DIMSEAnswer {
    let set = try await admit(json, pass)
    guard set.text(WorklistTag.performedStatus) == StepState.inProgress.rawValue else {
      throw DIMSERefusal(.invalid("a new step must have the status IN PROGRESS"))
    }
    let uid = uid.isEmpty ? "2.25.\(SHA256.hash(json).prefix(16).reduce(UInt128(0)) { $0 << 8 | UInt128($1) })" : uid
    let requests = set.items(WorklistTag.performedRequests).map {
      StepBeginning.Request(
        stepID: $0.text(WorklistTag.stepID), accession: $0.text(.accessionNumber), studyUID: $0.text(.studyInstanceUID))
    }
    let step = StepBeginning(
      patient: StudyReading.label(of: set), modality: set.text(.modality), requests: requests, content: json)
    let start = Self.stamp(.performedProcedureStepStartDate, .performedProcedureStepStartTime, in: set)
    var answer = try await answer(pass) { try await steps.begin(uid, step, at: start) }
    answer.details = [uid]
    return answer
  }

  nonisolated(nonsending) func set(_ uid: String, _ json: [UInt8], _ pass: ServicePass) async throws -> DIMSEAnswer {
    let set = try await admit(json, pass)
    let status = set.text(WorklistTag.performedStatus)
    let state = status.flatMap(StepState.init)
    if status != nil, state == nil { throw DIMSERefusal(.invalid("the step's status is unknown")) }
    let end = Self.stamp(WorklistTag.performedEndDate, WorklistTag.performedEndTime, in: set)
    let isMistaken =
      set.items(WorklistTag.discontinuationReasons).first?.text(WorklistTag.codeValue) == Self.wrongEntryCode
    let series = set.items(WorklistTag.performedSeries).compactMap { $0.text(.seriesInstanceUID) }
    return try await answer(pass) {
      try await steps.update(uid, to: state, series: series, isMistaken: isMistaken, at: end)
    }
  }

  private nonisolated(nonsending) func admit(_ json: [UInt8], _ pass: ServicePass) async throws -> DICOMSet {
    let set = try? DICOMSet(parsing: json)
    try await pass.require(access.to("ReportProcedureStep", datastore: ImagingSettings.defaultDatastore, patient: set))
    guard let set else { throw DIMSERefusal(.invalid("the data set is damaged or too large")) }
    return set
  }

  private nonisolated(nonsending) func answer(
    _ pass: ServicePass, _ work: nonisolated(nonsending) () async throws -> StepRecorder.Outcome
  ) async throws -> DIMSEAnswer {
    do {
      let outcome = try await work()
      for patient in outcome.patients { pass.note(listed: patient) }
      return DIMSEAnswer(doubt: outcome.doubt)
    } catch let refusal as StepRefusal {
      throw DIMSERefusal(refusal)
    }
  }

  private static func stamp(_ date: DICOMTag, _ time: DICOMTag, in set: DICOMSet) -> String? {
    guard let day = set.text(date), let clock = set.text(time) else { return nil }
    return day + clock.prefix { $0 != "." }.filter(\.isNumber) + (set.text(.timezoneOffsetFromUTC) ?? "")
  }
}

extension DIMSERefusal {
  fileprivate init(_ refusal: StepRefusal) { self.init(refusal.dicomStatus, refusal.description) }
}

internal import HL7

/// Turns one message into changes of a working set. A fault in the message is thrown as an `HL7Fault`.
final class ChartChange {
  private static let versions: [String] = [
    "2.2", "2.3", "2.3.1", "2.4", "2.5", "2.5.1", "2.6", "2.7", "2.7.1", "2.8", "2.8.1", "2.8.2",
  ]
  private static let events: [String: [String]] = [
    "ADT": [
      "A01", "A02", "A03", "A04", "A05", "A06", "A07", "A08", "A11", "A12", "A13", "A18", "A28", "A31", "A34", "A40",
      "A45", "A47", "A60",
    ],
    "ORM": ["O01"], "OMI": ["O23"],
    "SIU": ["S12", "S13", "S14", "S15", "S16", "S17", "S26"], "ORU": ["R01"],
    "OMG": ["O19"], "DFT": ["P03", "P11"],
    "MDM": ["T01", "T02", "T03", "T04", "T05", "T06", "T07", "T08", "T09", "T10", "T11"],
  ]
  /// Older versions merge patients with these. They are read as A40.
  private static let olderMerges = ["A18", "A34"]

  /// These events concern the person. Their PV1 is a filler.
  private static let personEvents = ["A28", "A31", "A40", "A45", "A47", "A60"]

  private struct PatientDoubt {
    let patient: Patient
    let kind: DoubtKind
    let detail: String?
    let cause: String
  }

  let envelope: MessageEnvelope
  let rules: SenderRules
  let set: WorkingSet
  /// Nil without a document store.
  let bucket: DocumentBucket?
  /// By their keys. They must be in the bucket before the commit.
  var uploads: [String: DocumentFile] = [:]
  /// All files that were read from the message, by their digests.
  var received: [String: DocumentFile] = [:]
  var markupReadings = MarkupReadings()
  let message: HL7Message
  let type: String
  let event: String
  let zone: HL7Zone
  /// When the sender recorded the event. It decides which of that sender's messages is the later one.
  private(set) var time: HL7Time = .now
  private(set) var warnings: [String] = []
  /// They open at the end of the present PID's segments.
  private var patientDoubts: [PatientDoubt] = []
  var merges: [PatientMerge] = []
  /// Describes the present PID if it has another given name, date of birth or sex than its patient, as a twin's would.
  var otherPerson: String?
  /// An ADT message makes its person the chart's. Any other may be about somebody else.
  var mayBeOfTwin: Bool { otherPerson != nil && type != "ADT" }
  /// The PV1 that follows the present PID.
  private(set) var presentVisit: HL7Segment?

  init(
    _ message: HL7Message, in envelope: MessageEnvelope, _ rules: SenderRules, _ set: WorkingSet,
    _ bucket: DocumentBucket?
  ) throws {
    (self.envelope, self.rules, self.set, self.bucket) = (envelope, rules, set, bucket)
    self.message = message
    (type, event) = try Self.kind(of: message)
    zone = rules.zone(sentAt: message["MSH"][7][1].text ?? "") ?? .utc
    if let mode = message["MSH"][11][1].text, !rules.processingIDs.contains(mode.uppercased()) {
      throw message["MSH"][11].fault(
        .unsupportedProcessing, "this processing id is not allowed; see the setting processingIds")
    }
  }

  private static func kind(of message: HL7Message) throws -> (type: String, event: String) {
    let header: HL7Segment = message["MSH"]
    guard let type: String = header[9][1].text, let known: [String] = events[type] else {
      throw header[9].fault(.unsupportedType, "the type is none of \(events.keys.sorted().joined(separator: ", "))")
    }
    let implied: String? = known.count == 1 ? known[0] : message["EVN"][1].text
    guard let event: String = header[9][2].text ?? implied, known.contains(event) else {
      let advice = header[9][2].text == "A29" ? "use gantry patient erase" : "see the setting skip"
      throw header[9].fault(.unsupportedEvent, "this event of \(type) is not supported; \(advice)")
    }
    guard versions.contains(header[12][1].text ?? "") else {
      throw header[12].fault(.unsupportedVersion, "the version is not one of 2.2 to 2.8.2")
    }
    guard header[10].text != nil else { throw header[10].fault(.missingField, "the message has no control id") }
    return (type, olderMerges.contains(event) ? "A40" : event)
  }

  /// Names the items that the message will probably need, so that one request reads them.
  func expectItems() throws {
    for group in try message.groups(of: "PID") {
      let list = try IdentifierList(group["PID"][3], of: self)
      let patient = "p-\(list.record.digest)"
      set.expect(list.all.flatMap(\.keys) + [RecordKey(patient: patient)])
      if type == "ADT" { set.expect([RecordKey(mrn: list.record.number), ProfileSurvey.mark]) }
      if let visit = Self.visitNumber(in: group)[1].text {
        set.expect([Encounter.key(Self.encounterID(visit), of: patient)])
      }
      if type != "ADT" { try orderFields(in: group).forEach(expectNumbers) }
    }
  }

  func apply() async throws {
    if let warning: String = message.warning { warn(warning) }
    if let rest: HL7Segment = message.segments.first(where: { ["ADD", "DSC"].contains($0.name) && !$0[1].isEmpty }) {
      throw rest[1].fault(.segmentSequence, "continuations are not supported; send the message in one piece")
    }
    try readTime()
    try await checkCurrencies()
    for group in try message.groups(of: "PID") { try await apply(group) }
    announceDoubts()
    try await StudyWaits.wake(in: set, by: envelope.id)
    set.stampChanges()
  }

  /// - Parameter group: all segments about one patient.
  private func apply(_ group: HL7Message) async throws {
    presentVisit = group["PV1"]
    let earlierMerges = merges.count
    let patient = try await updatePatient(group)
    let rest = try await fileForms(group, of: patient)
    let encounter = Self.personEvents.contains(event) ? nil : try await updateEncounter(group, of: patient)
    if type != "ADT", let rest { try await updateOrders(rest, of: patient, in: encounter) }
    if event == "A45" { try await VisitMove(patient: patient, change: self).apply(group) }
    try await ClinicalChange(change: self, patient: patient).record(group, besideForms: rest, in: encounter)
    try await ContrastAllergy(of: patient, in: set).reviewChart(with: merges[earlierMerges...].map(\.old))
    if type == "ADT", event != "A45", encounter == nil { UnstoredContent.flagPregnancy(group, in: patient, by: self) }
    let measures = BodyMeasure.record(group, in: patient, by: self)
    UnstoredContent.flag((type == "ADT" ? rest ?? group : group).removing(measures), in: patient, by: self)
    if patient.dateOfBirth == nil { warn("PID-7: the SQL mirror lacks this patient until a date of birth comes") }
    for doubt in exchange(&patientDoubts, with: []) {
      try await set.doubts(of: doubt.patient).raise(doubt.kind, detail: doubt.detail, cause: doubt.cause)
    }
  }

  /// Warns the sender, and holds the matter for a person. The warning quotes no value; the detail may.
  ///
  /// - Parameter recurs: whether a further message opens it again after a person has settled it.
  func doubt(_ kind: DoubtKind, of patient: Patient, _ warning: String?, detail: String? = nil, recurs: Bool = false) {
    if let warning { warn(warning) }
    let isOpen = detail == nil && patient.doubtKinds.contains(kind)
    if isOpen || patientDoubts.contains(where: { $0.kind == kind && $0.patient == patient }) { return }
    let cause = "\(recurs ? envelope.id : envelope.sender) \(detail ?? "")"
    patientDoubts.append(PatientDoubt(patient: patient, kind: kind, detail: detail, cause: cause))
  }

  /// Each new doubt names its message. A sender that got no other warning learns of it.
  private func announceDoubts() {
    let opened = set.openedDoubts
    for doubt in opened { envelope.describe(in: doubt, as: ChartKind.doubt.rawValue) }
    guard warnings.isEmpty else { return }
    for kind in opened.compactMap(\.doubtKind) { warn("a person is asked: \(kind.title.lowercased())") }
  }

  func stamp(_ weight: Stamp.Weight) -> Stamp { Stamp(sender: envelope.sender, ms: time.ms, weight: weight) }

  private func readTime() throws {
    // Some senders write only the day into EVN-2.
    let recorded: HL7Value = message["EVN"][2][1]
    let field: HL7Value = (recorded.text?.count ?? 0) > 8 ? recorded : message["MSH"][7][1].or(recorded)
    guard let stated: HL7Time = try moment(field) else { return }
    guard stated.ms <= time.ms + RecordLimits.futureMsMax else {
      return warn("\(field.place): the time is in the future; the time of arrival counts")
    }
    let hasZone: Bool = rules.zone(sentAt: message["MSH"][7][1].text ?? "") != nil
    if !hasZone, stated.ms > time.ms + RecordLimits.clockErrorMsMax {
      warn("\(field.place): the time is in the future as UTC; set timeZone for this sender")
    } else if !hasZone, RecordLimits.westernLagMs.contains(time.ms - stated.ms) {
      warn("\(field.place): the time is hours ago as UTC; set timeZone for this sender")
    }
    time = stated
  }

  /// For a part of the message that a written rule has dealt with. What needs a person is a ``Doubt``.
  func warn(_ warning: String) {
    if warnings.count < RecordLimits.warningsMax, !warnings.contains(warning) { warnings.append(warning) }
  }

  func entity<Schema: ChartSchema>(_ kind: Entity<Schema>.Type, _ id: String, of patient: String) async throws
    -> Entity<Schema>
  {
    try await set.entity(kind, id, of: patient, at: time)
  }

  /// Sets a status, and notes when and by which message.
  func setStatus<Schema: StatusSchema, Status: SingleContent & RawRepresentable<String>>(
    _ field: Entity<Schema>.Field<Status?>, of entity: Entity<Schema>, to status: Status, at moment: HL7Time
  ) {
    if entity.text(field) != status.rawValue {
      entity.statusAt = moment.iso
      entity.statusHistory.append(
        StatusStep([
          \.status: status.rawValue, \.at: moment.iso, \.source: envelope.sender, \.message: envelope.number,
          \.event: "\(type)^\(event)",
        ]))
    }
    entity.force(field, to: status, by: stamp(.statement))
  }
}

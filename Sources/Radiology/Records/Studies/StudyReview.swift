internal import OS

/// The studies without an order, the doubtful series of the others, doubtful steps, and what a person decides about them.
/// A study is named by its id or its UID.
package struct StudyReview: Sendable {
  /// Its sort keys begin with the time of arrival.
  package static let partition = "IMAGING#REVIEW"
  package static let columns = [
    ReviewEntry.name(\.studyId), ReviewEntry.name(\.createdAt), ReviewEntry.name(\.recordNumber),
    ReviewEntry.name(\.lastName), ReviewEntry.name(\.firstName), ReviewEntry.name(\.dateOfBirth),
    ReviewEntry.name(\.accessionNumber), ReviewEntry.name(\.explanation),
  ]
  package static let allColumns =
    columns + [
      ReviewEntry.name(\.reviewReason), ReviewEntry.name(\.dicomStudyUid), ReviewEntry.name(\.assigningAuthority),
      ReviewEntry.name(\.studyDate), ReviewEntry.name(\.studyDescription), ReviewEntry.name(\.modalities),
      ReviewEntry.name(\.seriesCount), ReviewEntry.name(\.instanceCount), ReviewEntry.name(\.seriesUids),
    ]

  private let table: RecordTable
  private let person: String

  /// - Parameter person: is named in the audit entry of each decision.
  package init(_ table: RecordTable, by person: String = "unknown") {
    self.table = table
    self.person = person
  }

  /// Oldest first.
  package func list(_ columns: [String]) async throws -> [[String]] {
    var rows: [[String]] = []
    try await table.forEach(in: Self.partition) { entry in
      rows.append(columns.map { entry.printed(TextAttribute($0)) ?? "" })
    }
    return rows
  }

  /// It takes the numbers of order and patient, so one slip of the finger reaches no other patient.
  ///
  /// - Parameter numbers: none for a prior. Then name and date of birth must show that the patient is the right one.
  /// - Returns: the patient's name.
  package func assign(_ study: String, toOrders numbers: [String], ofPatient patient: String, isForced: Bool)
    async throws -> String
  {
    guard !Self.namesSeries(study) else {
      throw CommandError("this id names series; --accept adds them to their study")
    }
    guard numbers.count <= RecordLimits.studyOrdersMax else {
      throw CommandError("a study serves at most \(RecordLimits.studyOrdersMax) orders")
    }
    if Self.namesStep(study) { return try await assign(step: study, to: numbers, of: patient, isForced: isForced) }
    var name = ""
    try await decide(isForced ? "assign-forced" : "assign", study: study) { change in
      let (orders, profile) = try await find(numbers, of: patient, in: change.set)
      name = Self.name(of: profile)
      if change.status == .joined {
        let joined = Set(change.study.orderIDs)
        let isRepeat = orders.isEmpty ? joined.isEmpty : joined.isSuperset(of: orders.map(\.id))
        guard isRepeat, try await change.patient() == profile else { throw Self.isJoined }
        return
      }
      if !isForced, let doubt = try await doubt(about: change, for: orders, of: profile) {
        throw CommandError("\(doubt) Add --force if the study belongs there all the same.")
      }
      try await change.assign(to: orders, of: profile)
    }
    return name
  }

  /// Lets doubtful series count for their study's patient.
  ///
  /// - Returns: that patient's name.
  package func accept(_ series: String) async throws -> String {
    guard Self.namesSeries(series) else { throw CommandError("this id names no series; a study needs --assign") }
    var name = ""
    try await decide("accept", series: series, as: \.acceptedLabels) {
      name = try await $0.patient().map(Self.name) ?? ""
    }
    return name
  }

  package static func namesSeries(_ id: String) -> Bool { SeriesDoubts.parts(of: id) != nil }

  package static func namesStep(_ id: String) -> Bool { StepDoubt.isNamed(by: id) }

  package func dismiss(_ study: String) async throws {
    if Self.namesStep(study) { return try await decide("dismiss", step: study) { doubt, _ in try await doubt.close() } }
    if Self.namesSeries(study) { return try await decide("dismiss", series: study, as: \.dismissedLabels) }
    try await decide("dismiss", study: study) { change in
      if change.status == .joined { throw Self.isJoined }
      try await change.withdraw()
      change.study.matchStatus = .dismissed
    }
  }

  /// Matches a joined or dismissed study anew. It never returns to the same order by itself.
  ///
  /// - Returns: the id of the order that it has joined instead.
  package func undo(_ study: String) async throws -> String? {
    if Self.namesStep(study) { throw CommandError("a decision about a step is final; a message can cancel its order") }
    if Self.namesSeries(study) {
      try await decide("undo", series: study, as: nil)
      return nil
    }
    var joined: String?
    try await decide("undo", study: study) { change in
      change.study.refusedOrders += change.study.orderIDs.map { RefusedOrder([\.orderId: $0]) }
      if change.status != .review { try await change.withdraw() }
      try await change.match()
      joined = change.study.joinedOrder
    }
    return joined
  }

  private static let isJoined = CommandError("this study is in a chart; take it off with --undo first")

  private static func name(of profile: Patient) -> String {
    [profile.printed(\.lastName), profile.printed(\.firstName)].compactMap(\.self).joined(separator: ", ")
  }

  private func assign(step id: String, to numbers: [String], of patient: String, isForced: Bool) async throws -> String
  {
    if numbers.isEmpty { throw CommandError("a step needs --order") }
    var name = ""
    try await decide(isForced ? "assign-forced" : "assign", step: id) { doubt, set in
      let (orders, profile) = try await find(numbers, of: patient, in: set)
      name = Self.name(of: profile)
      if orders.contains(where: { $0.orderStatus == .cancelled }) {
        throw CommandError("the order is cancelled; give the one that replaces it")
      }
      if !isForced, let reason = try await StudyMatch(doubt.asStudy, in: set).personalObjection(to: profile) {
        throw CommandError("\(reason.explanation) Add --force if the step belongs there all the same.")
      }
      try await doubt.assign(to: orders)
    }
    return name
  }

  private func decide(_ action: String, step id: String, _ body: (StepDoubt, WorkingSet) async throws -> Void)
    async throws
  {
    let unknown = CommandError("there is no such step; gantry imaging review lists the ids")
    var key: RecordKey?
    try await table.forEach(in: Self.partition) { if ReviewEntry($0).studyId == id { key = $0.key } }
    guard let key else { throw unknown }
    try await table.changeStep { set in
      let doubt = try await StepDoubt(at: key, in: set)
      guard doubt.asStudy.exists else { throw unknown }
      try await body(doubt, set)
      try await set.noteDecision(action, of: id, kind: "STEP", by: person)
    }
  }

  /// The imaging service sees the decision in the stream, and counts the study anew.
  private func decide(
    _ action: String, series id: String, as list: SeriesDoubts.List?,
    then read: (StudyChange) async throws -> Void = { _ in }
  ) async throws {
    guard let (study, mark) = SeriesDoubts.parts(of: id) else { return }
    try await decide(action, study: study, series: id) { change in
      try await change.doubts.move(mark, to: list)
      try await read(change)
    }
  }

  private func decide(
    _ action: String, study: String, series: String? = nil, _ body: (StudyChange) async throws -> Void
  ) async throws {
    let digest = RecordKey.digest([study])
    let isID = study.count == digest.count && study.allSatisfy(\.isHexDigit)
    try await table.changeStudy(isID ? study : digest) { change in
      guard change.study.exists else {
        throw CommandError("there is no such study; gantry imaging review lists the ids")
      }
      try await body(change)
      // A repeated decision changes nothing, and gets no second entry.
      guard change.set.items.contains(where: \.isChanged) else { return }
      let kind = series == nil ? "STUDY" : "SERIES"
      try await change.set.noteDecision(action, of: series ?? change.id, kind: kind, by: person)
      try await change.commit()
    }
  }

  private func doubt(about change: StudyChange, for orders: [Order], of patient: Patient) async throws -> String? {
    let objection = try await StudyMatch(change.study, in: change.set).personalObjection(to: patient)
    guard orders.isEmpty else {
      return (objection ?? (orders.contains { $0.orderStatus == .cancelled } ? .cancelledOrder : nil))?.explanation
    }
    if objection != nil { return "The patient has another name or date of birth." }
    return ImageLabel(change.study).people.contains(where: \.hasName) ? nil : "The images have no patient name."
  }

  private func find(_ numbers: [String], of patient: String, in set: WorkingSet) async throws -> ([Order], Patient) {
    var found: [OrderLookup.Found] = []
    for number in numbers { found.append(try await order(number, of: patient, in: set)) }
    let lookup = try await OrderLookup(patient, as: [], in: set)
    let profiles = numbers.isEmpty ? try await patients(patient, by: lookup) : found.map(\.patient)
    guard let profile = profiles.first, !profile.isBeingErased else { throw CommandError("there is no such patient") }
    guard profiles.allSatisfy({ $0 == profile }) else {
      let choices = Set(profiles.map { "--patient \($0.patientID)" }).sorted()
      throw CommandError("several patients fit; give \(choices.joined(separator: ", or "))")
    }
    return (found.map(\.order), profile)
  }

  /// - Parameter name: an id or a number.
  private func patients(_ name: String, by lookup: OrderLookup) async throws -> [Patient] {
    let named = try await PatientIndex(set: lookup.set).follow(name).patient
    return named.exists ? [named] : try await lookup.patients(beside: name).filter { $0.hasNumber(name) }
  }

  private func order(_ number: String, of patient: String, in set: WorkingSet) async throws -> OrderLookup.Found {
    let lookup = try await OrderLookup(number, as: [\.accessionNumber, \.fillerNumber, \.placerNumber], in: set)
    let orders = try await lookup.orders(of: patients(patient, by: lookup), orWithID: number)
    if orders.isEmpty { throw CommandError("this patient has no such order; check both numbers") }
    guard orders.count == 1 else {
      let choices = orders.map(\.order).map { "--patient \($0.patientID) --order \($0.id)" }
      throw CommandError("several orders fit; give \(choices.joined(separator: ", or "))")
    }
    return orders[0]
  }
}

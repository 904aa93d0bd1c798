/// Makes an ``ErasureSurvey``. No key leads to earlier numbers or to studies without an order, so it scans the table.
struct ErasureScan {
  private static var filter: RecordFilter {
    [
      OrderList.with(\.orders), ImagingStudy.with(\.dicomStudyUid).and(ImagingStudy.with(\.seriesCount)),
      KeptItem.with(\.rawMessage), ConflictItem.with(\.otherPatient), MergeJob.with(\.survivor),
      Patient.with(\.mergedInto), Order.with(\.movedFrom), ChartDocument.with(\.objectKey), ReviewEntry.with(\.stepId),
    ].reduce(PatientPointer.with(\.leadsTo)) { $0.or($1) }
  }

  private let table: RecordTable
  private let job: ErasureJob
  private let person: ErasedPerson
  private var survey = ErasureSurvey()
  private var orders: Set<String> = []
  /// Orders that went to another patient.
  private var movedOrders: Set<String> = []
  /// These lead to the patient, but their orders may have moved.
  private var lists: [OrderList] = []
  private var joinedStudies: [ImagingStudy] = []
  /// For each merged patient of the table, the one that it was merged into.
  private var merges: [String: String] = [:]

  static func survey(of erasure: PatientErasure) async throws -> ErasureSurvey {
    let job = try await erasure.job()
    var charts = try await erasure.knownCharts()
    while true {
      var scan = ErasureScan(table: erasure.table, job: job, person: try await erasure.person(in: charts))
      try await scan.run(charts)
      // The survivor's own list of merged charts may be incomplete.
      let merged = scan.merges.filter { charts.contains($0.value) }.keys
      if charts.isSuperset(of: merged) { return scan.survey }
      charts.formUnion(merged)
    }
  }

  private init(table: RecordTable, job: ErasureJob, person: ErasedPerson) {
    self.table = table
    self.job = job
    self.person = person
  }

  private mutating func run(_ charts: Set<String>) async throws {
    survey.charts = charts
    for chart in charts { try await read(chart) }
    try await table.forEach(in: nil, filter: Self.filter) { item in
      if item.key.patient == nil { add(item) } else { add(ofChart: item) }
    }
    for list in lists {
      let own = list.orders.filter { isOwn(order: $0.orderId, leadingTo: $0.leadsTo) }
      if !own.isEmpty { survey.listedOrders[list.key] = Set(own.map { $0.orderId ?? "" }) }
    }
    for study in joinedStudies {
      let id = study.studyId ?? ""
      let isListed = charts.contains { survey.items.contains(StudyImages.key(id, of: $0)) }
      if isListed || !movedOrders.contains(study.joinedOrder ?? "") {
        survey.studies[id] = study.dicomStudyUid
      } else {
        survey.movedStudies.insert(id)
      }
    }
    survey.studyIDs = job.ids(in: \.studies).union(survey.studies.keys).subtracting(survey.movedStudies)
    survey.messageIDs = job.ids(in: \.messages).union(survey.messages)
  }

  private mutating func read(_ chart: String) async throws {
    var items: [RecordItem] = []
    try await table.forEach(in: RecordKey.partition(of: chart)) { items.append($0) }
    survey.items.formUnion(items.map(\.key))
    orders.formUnion(items.all(Order.self).map(\.id))
    for document in items.all(ChartDocument.self) {
      guard let bucket = document.bucket, let key = document.objectKey, !bucket.isEmpty, !key.isEmpty else { continue }
      survey.files.insert(.init(bucket: bucket, key: key))
    }
    // A PDF is written before its item, and a crash or a merge may have come between.
    for report in items.all(Report.self) {
      for text in SignedReport.history(of: report, versions: items.versions(of: report)) {
        for owner in survey.charts.union([report.movedFrom ?? chart]) {
          survey.files.insert(.init(bucket: nil, key: Self.pdfKey(text.documentSort(report: report.id), of: owner)))
        }
      }
    }
  }

  private static func pdfKey(_ sort: String, of chart: String) -> String {
    DocumentFile.objectKey(for: RecordKey(patient: chart, sort), kind: DocumentKind.report.rawValue, format: .pdf)
  }

  private mutating func add(ofChart item: RecordItem) {
    if item.key.sort == RecordKey.profileSort { merges[item.patientID] = Patient(item).mergedInto }
    guard !isOwn(item.patientID) else { return }
    let document = ChartDocument(item)
    let hasMoved = isOwn(document.movedFrom)
    if hasMoved, let order = Order(ofKind: item) { movedOrders.insert(order.id) }
    guard let key = document.objectKey else { return }
    let shared = [document.bucket, nil].compactMap { survey.files.remove(.init(bucket: $0, key: key)) }
    // An order may have moved several times. The key of an earlier release's PDF tells in which chart it was written.
    let wasFiledHere = survey.charts.contains { key == Self.pdfKey(item.key.sort, of: $0) }
    if hasMoved || wasFiledHere || !shared.isEmpty { survey.movedDocuments.insert(item.key) }
  }

  private mutating func add(_ item: RecordItem) {
    let study = ImagingStudy(item)
    let conflict = ConflictItem(item)
    let list = OrderList(item)
    if let id = study.studyId, item.key == ImagingStudy.key(id) {
      add(study, id)
    } else if let id = study.studyId, ReviewEntry(item).has(\.stepId) {
      add(step: study, id)
    } else if item.key == KeptMessage.key(item.key.sort) {
      add(KeptItem(item))
    } else if item.key == PatientMerge.job(for: item.key.sort) {
      if isOwn(item.key.sort) { survey.notes.insert(item.key) }
    } else if isOwn(conflict.patient) || isOwn(conflict.otherPatient) {
      survey.notes.insert(item.key)
    } else if list.orders.contains(where: { isOwn(order: $0.orderId, leadingTo: $0.leadsTo) }) {
      lists.append(list)
    } else if ["IDENTIFIER", "MRN"].contains(item.key.sort),
      !survey.charts.isDisjoint(with: PatientIndex.patients(of: PatientPointer(item)))
    {
      survey.pointers.insert(item.key)
    }
  }

  private mutating func add(_ study: ImagingStudy, _ id: String) {
    if isOwn(study.leadsTo) { return joinedStudies.append(study) }
    let isNoted = job.ids(in: \.studies).contains(id)
    // Only the image index can tell which of its series are the patient's.
    if study.leadsTo == nil, study.hasTwoPatients || study.hasDifferingSeries { return }
    let verdict = isNoted ? .own : person.verdict(on: ImageLabel(study))
    if verdict == .foreign { return }
    if study.leadsTo != nil {
      survey.movedStudies.insert(id)
    } else if isNoted || verdict == .own && cameBefore(study.createdAt) && !study.awaitsChart(outside: survey.charts) {
      survey.studies[id] = study.dicomStudyUid
    } else {
      survey.doubtfulStudies.insert(id)
    }
  }

  private mutating func add(step entry: ImagingStudy, _ id: String) {
    let verdict = person.verdict(on: ImageLabel(entry))
    if verdict == .own, cameBefore(entry.createdAt) {
      survey.notes.insert(entry.key)
    } else if verdict != .foreign {
      survey.doubtfulStudies.insert(id)
    }
  }

  private mutating func add(_ message: KeptItem) {
    let isNoted = job.ids(in: \.messages).contains(message.key.sort)
    let verdict = isNoted ? .own : person.verdict(onMessage: message.rawMessage?.bytes ?? [])
    if verdict == .own, cameBefore(message.receivedAt) {
      survey.messages.insert(message.key.sort)
    } else if verdict != .foreign {
      survey.doubtfulMessages.insert(message.key.sort)
    }
  }

  /// What has come since the erasure began may be a new patient's.
  private func cameBefore(_ time: String?) -> Bool { job.startedAt.map { time ?? "" <= $0 } ?? true }

  private func isOwn(_ chart: String?) -> Bool { chart.map(survey.charts.contains) ?? false }

  private func isOwn(order: String?, leadingTo chart: String?) -> Bool {
    orders.contains(order ?? "") || isOwn(chart) && !movedOrders.contains(order ?? "")
  }
}

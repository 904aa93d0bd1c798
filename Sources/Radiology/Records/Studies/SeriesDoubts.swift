internal import HL7
internal import OS

/// Lists the doubtful series of a joined study for review, and keeps what was decided. Series with one label share an entry.
struct SeriesDoubts {
  typealias List = ImagingStudy.Field<[LabelMark]>

  /// The study's.
  let id: String
  let study: ImagingStudy
  let set: WorkingSet

  /// An entry's id is `STUDY-LABEL`. Nil for any other text.
  static func parts(of id: String) -> (study: String, mark: LabelMark)? {
    guard let match = id.wholeMatch(of: /([0-9a-f]{24})-([0-9a-f]{12})/) else { return nil }
    return (String(match.1), LabelMark([\.digest: String(match.2)]))
  }

  func note(_ verdict: SeriesVerdict, of stored: StoredStudy) async throws {
    let further = stored.labels.filter { verdict.own.contains($0) && !verdict.label.covers($0) }
    for label in further { add(label.mark(in: id), to: \.acceptedLabels) }
    study.dismissedLabels.removeAll(where: study.acceptedLabels.contains)
    let open = verdict.doubts.filter { !study.dismissedLabels.contains($0.label.mark(in: id)) }
      .prefix(RecordLimits.doubtedLabelsMax)
    try await keepListed(open.map { $0.label.mark(in: id) })
    for (label, reason) in open {
      try await describe(stored.only { $0 == label }, label, reason)
    }
  }

  /// - Parameter list: nil takes a decision back.
  func move(_ mark: LabelMark, to list: List?) async throws {
    guard (study.doubtedLabels + study.acceptedLabels + study.dismissedLabels).contains(mark) else {
      throw CommandError("there are no such series; gantry imaging review lists the ids")
    }
    if list == \.dismissedLabels, study.acceptedLabels.contains(mark) {
      throw CommandError("these series are in their study; take them off with --undo first")
    }
    study.acceptedLabels.removeAll { $0 == mark }
    study.dismissedLabels.removeAll { $0 == mark }
    guard let list else { return }
    add(mark, to: list)
    try await keepListed(study.doubtedLabels.filter { $0 != mark })
  }

  /// The decisions were about one order.
  func forget() async throws {
    try await keepListed([])
    study.acceptedLabels = []
    study.dismissedLabels = []
  }

  private func add(_ mark: LabelMark, to list: List) {
    if !study[list].contains(mark), study[list].count < RecordLimits.listedSeriesMax { study[list].append(mark) }
  }

  private func keepListed(_ marks: [LabelMark]) async throws {
    for mark in study.doubtedLabels where !marks.contains(mark) { try await entry(mark).delete() }
    study.doubtedLabels = marks
  }

  private func describe(_ part: StoredStudy, _ label: ImageLabel, _ reason: ReviewReason) async throws {
    let mark = label.mark(in: id)
    let entry = try await entry(mark)
    entry.entityType = "STUDY_REVIEW"
    entry.createdAt = entry.createdAt ?? HL7Time.now.preciseISO
    entry.studyId = name(of: mark)
    entry.dicomStudyUid = study.dicomStudyUid
    entry.seriesUids = part.listing.prefix(RecordLimits.listedSeriesMax).compactMap { $0.entry.uid }.joined(
      separator: " ")
    entry.reviewReason = .doubtfulSeries
    entry.explanation = "\(ReviewReason.doubtfulSeries.explanation) \(reason.explanation)"
    label.write(to: entry.item)
    part.summarise(in: entry)
  }

  private func name(of mark: LabelMark) -> String { "\(id)-\(mark.digest ?? "")" }

  private func entry(_ mark: LabelMark) async throws -> ReviewEntry {
    ReviewEntry(try await set.item(RecordKey(StudyReview.partition, "\(study.createdAt ?? "")#\(name(of: mark))")))
  }
}

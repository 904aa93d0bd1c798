internal import DocumentKit
package import ImageKit
internal import Items
internal import OS
package import Records

/// One datastore's rows of a study, as they were read. It brings them in line with the chart.
package struct IndexedStudy: Sendable {
  /// Oldest first.
  package let series: [(record: SeriesRecord, attributes: DICOMSet)]
  private let row: StudyRow
  private let index: ImageIndex

  /// Nil if the datastore lacks the study.
  package init?(_ place: StudyPlace, in index: ImageIndex) async throws {
    // Each new or deleted series changes this row. It is read first, so it guards the list of series.
    guard let row = try await index.study(at: place) else { return nil }
    self.row = row
    self.index = index
    let rows = try await index.series(of: place).sorted { $0.value.createdAtMs < $1.value.createdAtMs }
    series = try rows.map { ($0.value, try $0.attributes()) }
  }

  /// - Parameter readsLists: whether the rows of searches are compared too. They change together with the study's row.
  package func follows(_ chart: ChartedStudy, readsLists: Bool) async throws -> Bool {
    if try wantedRow(for: chart) != nil { return false }
    guard readsLists else { return true }
    for (list, name) in try row.entries() {
      guard let entry = try await index.catalogue.get(name, in: list), entry.value.identity == row.value.identity,
        try entry.attributes().agrees(with: row.attributes())
      else { return false }
    }
    return true
  }

  /// Rewrites the study's row and its rows on the lists. It does nothing if another writer was quicker.
  package func follow(_ chart: ChartedStudy) async throws {
    try await SeriesKeeper(index: index).rewrite(row, as: wantedRow(for: chart) ?? row.with { _ in })
  }

  /// Nil if the row is right.
  private func wantedRow(for chart: ChartedStudy) throws -> StudyRow? {
    var patient = chart.patient
    var own = series.filter { chart.imageSets.contains($0.record.place.imageSet) }
    if patient == nil || own.isEmpty {
      // This copy is in no chart. It shows its first patient, unless that would put doubtful series under a chart's number.
      let rest = series.filter { patient == nil || $0.attributes.text(.patientID) != patient?.id }
      own = rest.filter { $0.attributes.patientDifference(from: rest[0].attributes) == nil }
      patient = nil
    }
    var sent = try row.attributes()
    var attachment = row.attachment
    // The series that gave the study its attributes may be deleted or held.
    if let first = own.first, !own.contains(where: { $0.attributes.agrees(with: sent) }) {
      sent = first.attributes.only(DICOMTag.ofPatient + DICOMTag.ofStudy)
      attachment = sent.json.serialized
    }
    var identity = StudyIdentity()
    if let patient, ([sent] + own.map(\.attributes)).contains(where: { !Coercion(of: $0, to: patient).isEmpty }) {
      identity.patient = patient
    }
    identity.accepted = own.filter { !$0.attributes.agrees(with: sent) }.map(\.record.place.imageSet).sorted()
    identity.held = Set(series.map(\.record.place.imageSet)).subtracting(own.map(\.record.place.imageSet)).sorted()
    let known = row.value.identity ?? StudyIdentity()
    if identity.patient != nil {
      identity.changedAtMs = identity.patient == known.patient ? known.changedAtMs : EpochTime.nowMs
    }
    if identity == known, attachment == row.attachment { return nil }
    var record = row.value
    record.identity = identity == StudyIdentity() ? nil : identity
    return record.place.study.row(row.name, record, attachment: attachment)
  }
}

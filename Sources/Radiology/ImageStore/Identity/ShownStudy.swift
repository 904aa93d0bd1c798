internal import Dates
internal import DocumentKit
package import ImageKit

/// A study as searches and answers show it: with its present patient, and without the series that may be another's.
package struct ShownStudy: Sendable {
  package let place: StudyPlace
  /// Of patient and study.
  package let attributes: DICOMSet
  private let sent: DICOMSet
  private let identity: StudyIdentity?
  private let hasChart: Bool

  init(_ row: StudyRow, hasChart: Bool) throws {
    let sent = try row.attributes()
    self.sent = sent
    self.hasChart = hasChart
    place = row.value.place
    identity = row.value.identity
    attributes = row.value.identity.coerced(sent)
  }

  /// A new series that differs from its study is held until the chart has judged it.
  package func includes(_ series: SeriesRow) throws -> Bool {
    let id = series.value.place.imageSet
    // The chart judges no copy, and no series without instances.
    if !series.value.place.isPrimary || series.value.isWithdrawn {
      return try sent.agrees(with: series.uneditedAttributes())
    }
    if identity?.held.contains(id) == true { return false }
    if !hasChart || !series.value.isChanged || identity?.accepted.contains(id) == true { return true }
    return try sent.agrees(with: series.attributes())
  }

  /// Nil for a held series, which keeps what was sent.
  package func identity(of series: SeriesRow) throws -> StudyIdentity? {
    try identity != nil && includes(series) ? identity : nil
  }
}

extension Images {
  package func shown(_ study: StudyRow) throws -> ShownStudy { try ShownStudy(study, hasChart: settings.orders != nil) }

  package func shownStudy(at place: StudyPlace) async throws -> ShownStudy? {
    try await index.study(at: place).map(shown)
  }

  package func identity(of series: SeriesRow) async throws -> StudyIdentity? {
    try await identity(of: series, in: shownStudy(at: series.value.place.study))
  }

  /// A copy follows the series that it was made from, unless an update has given it another patient.
  package func identity(of series: SeriesRow, in study: ShownStudy?) async throws -> StudyIdentity? {
    let place = series.value.place
    if place.isPrimary { return try study?.identity(of: series) }
    if DICOMTag.ofPatient.contains(where: { place.edits?.elements[$0] != nil }) { return nil }
    guard let source = try await index.series(place.uid, of: place.study),
      try source.attributes().agrees(with: series.uneditedAttributes())
    else { return try study?.identity(of: series) }
    return try study?.identity(of: source)
  }

  package func presentAttributes(of series: SeriesRow) async throws -> DICOMSet {
    try await identity(of: series).coerced(series.attributes())
  }

  /// A copy of the file that names the present patient. Nil if the file does so itself.
  package func coerce(
    _ file: StoredDICOM, of instance: InstanceRow, in series: SeriesPlace, to identity: StudyIdentity?, unpacks: Bool
  ) async throws -> [UInt8]? {
    guard let identity, let patient = identity.patient else { return nil }
    let coercion = Coercion(of: try await details(of: instance, in: series).attributes(), to: patient)
    if coercion.isEmpty { return nil }
    let time = CalendarTime(ms: identity.changedAtMs).iso.filter(\.isNumber) + "+0000"
    return try await codec.coerce(file, coercion.changes, at: time, unpacks: unpacks)
  }
}

extension StudyIdentity? {
  package func coerced(_ sent: DICOMSet) -> DICOMSet { self?.patient.map { Coercion(of: sent, to: $0).result } ?? sent }

  package func coerced(metadata: [UInt8]) throws -> [UInt8] {
    try self?.patient.map { try Coercion.applied(toMetadata: metadata, for: $0) } ?? metadata
  }
}

extension DICOMSet {
  /// Whether both may be of one examination of one patient.
  func agrees(with other: DICOMSet) -> Bool {
    patientDifference(from: other) == nil && !hasOtherName(than: other) && !contradicts(other, in: .accessionNumber)
  }
}

internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import WebService

/// Reads the shortest list of studies that has all matches, and then the series of the matching studies.
struct ImageSetSearch: Sendable {
  typealias Page = SortedPage<FoundImageSet>

  private static let readsAtOnceMax = 8

  let images: Images
  let datastore: String
  let criteria: ImageSetCriteria

  private var index: ImageIndex { images.index }

  func page(for call: any WebCall) async throws -> Page {
    var page = try Page(call, question: datastore + criteria.question, isDescending: criteria.isDescending)
    let isPrimary = criteria.range(of: .isPrimary)?.lowerBound
    if isPrimary != "true" { try await offerCopies(to: &page) }
    if isPrimary == "false" { return page }
    if let uid = criteria.range(of: .study)?.lowerBound {
      if let study = try await index.study(at: StudyPlace(datastore: datastore, uid: uid)) {
        offer(try await matches(in: study), to: &page)
      }
    } else if let names = names(from: page.start) {
      try await fill(
        &page, from: index.studies(in: datastore, with: key, names: names, isDescending: criteria.isDescending))
    }
    return page
  }

  /// An update may give a copy any patient and study, so no list of studies finds it.
  private func offerCopies(to page: inout Page) async throws {
    for try await entry in index.copies(in: datastore) {
      guard let copy = try await index.series(at: entry.value), copy.value.isShown else { continue }
      let attributes = try await images.presentAttributes(of: copy)
      guard criteria.matches(study: attributes, series: copy.value) else { continue }
      let count = copy.value.instanceCount
      offer([FoundImageSet(study: attributes, series: copy, seriesOfStudy: 1, instancesOfStudy: count)], to: &page)
    }
  }

  private func fill(_ page: inout Page, from studies: ShelfCursor<StudyRecord>) async throws {
    try await withThrowingTaskGroup(of: [FoundImageSet].self) { reads in
      var begun = 0
      for try await study in studies {
        if criteria.order == .studyTime, let end = page.end, page.precedes(day(end), day(study.name)) { break }
        reads.addTask { try await matches(in: study) }
        begun += 1
        if begun >= Self.readsAtOnceMax { offer(try await reads.next() ?? [], to: &page) }
      }
      for try await sets in reads { offer(sets, to: &page) }
    }
  }

  private var key: (DICOMTag, String)? {
    let listed: [(DICOMTag, ImageSetField)] = [(.accessionNumber, .accession), (.patientID, .patient)]
    return listed.map { ($0, criteria.range(of: $1)?.lowerBound ?? "") }.first { !$1.isEmpty }
  }

  /// The part of a list with the days that are left. Nil if there are none.
  private func names(from start: String?) -> ClosedRange<String>? {
    let asked = criteria.range(of: .studyTime) ?? ImageSetField.unknownDate..."99999999"
    var (first, last) = (day(asked.lowerBound), day(asked.upperBound))
    if criteria.order == .studyTime, let start {
      if criteria.isDescending { last = min(last, day(start)) } else { first = max(first, day(start)) }
    }
    return first <= last ? first..."\(last)/~" : nil
  }

  private func day(_ key: String) -> String { String(key.prefix(ImageSetField.unknownDate.count)) }

  private func matches(in row: StudyRow) async throws -> [FoundImageSet] {
    let study = try images.shown(row)
    guard criteria.matches(study: study.attributes, series: nil) else { return [] }
    let all = try await index.series(of: study.place)
    let own = try all.filter(study.includes)
    let instanceCount = own.reduce(0) { $0 + $1.value.instanceCount }
    // A doubtful series keeps what was sent. No search for a patient or an order finds it.
    return try (key == nil ? all : own).compactMap { series in
      var attributes = study.attributes
      if try !study.includes(series) {
        attributes = try attributes.only([.studyDate, .studyTime]).completed(by: series.attributes())
      }
      guard criteria.matches(study: attributes, series: series.value) else { return nil }
      return FoundImageSet(study: attributes, series: series, seriesOfStudy: own.count, instancesOfStudy: instanceCount)
    }
  }

  private func offer(_ sets: [FoundImageSet], to page: inout Page) {
    for set in sets {
      let series = set.series.value
      page.offer(set, key: (criteria.order.value(study: set.study, series: series) ?? "") + series.place.imageSet)
    }
  }
}

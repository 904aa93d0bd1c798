internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

enum SearchLevel { case study, series, instance }

/// QIDO-RS. It goes down from studies to instances, and applies each condition at the first level that knows its attribute.
final class SearchCall {
  private struct PageIsFull: Error {}

  private static let answerBytesMax = 32 << 20
  private static let listed = Set(DICOMTag.ofPatient + DICOMTag.ofStudy)
  private static let ofStudy = listed.union([.modalitiesInStudy, .seriesInStudy, .instancesInStudy])
  private static let ofSeries = Set(DICOMTag.ofSeries + [.instancesInSeries])

  private let target: DICOMwebTarget
  private let level: SearchLevel
  private let query: DICOMwebQuery
  /// The attributes that need no look at an instance.
  private let indexed: Set<DICOMTag>
  private var matchCount = 0
  private var json: [UInt8] = []
  private var patients: Set<String> = []
  /// Of the study that is being searched.
  private var identity: StudyIdentity?

  private var index: ImageIndex { target.images.index }

  init(_ target: DICOMwebTarget, level: SearchLevel, dictionary: DICOMDictionary) throws {
    try MediaType.requireJSON(for: target.call)
    (self.target, self.level) = (target, level)
    query = try DICOMwebQuery(target.call.query, dictionary: dictionary)
    indexed = level == .study ? Self.ofStudy : Self.ofStudy.union(Self.ofSeries)
  }

  func answer() async throws -> WebAnswer {
    var warning: String?
    do { try await searchStudies() } catch is PageIsFull {
      warning = #"299 gantry "There are additional results that can be requested""#
    }
    patients.sorted().forEach(target.call.note)
    var answer = json.isEmpty ? WebAnswer(204) : WebAnswer(type: MediaType.json, json + "]".utf8)
    answer.headers["warning"] = warning
    return answer
  }

  private func searchStudies() async throws {
    if let uid = target.call.parameters["study"] ?? query.filter(of: .studyInstanceUID)?.exactValue {
      if let study = try await index.study(at: StudyPlace(datastore: target.datastore, uid: uid)) {
        try await search(study)
      }
      return
    }
    let keys = ImageIndex.listedTags.compactMap { tag in query.filter(of: tag)?.exactValue.map { (tag, $0) } }
    var names: ClosedRange<String>?
    if case .range(let from, let to)? = query.filter(of: .studyDate)?.test {
      guard "\(from)/" <= "\(to)~" else { return }
      names = "\(from)/"..."\(to)~"
    }
    for try await study in index.studies(in: target.datastore, with: keys.first, names: names) {
      try await search(study)
    }
  }

  private func search(_ row: StudyRow) async throws {
    let study = try target.images.shown(row)
    guard query.passes(study.attributes, on: Self.listed.contains) else { return }
    let named = target.call.parameters["series"] ?? query.filter(of: .seriesInstanceUID)?.exactValue
    let all = try await index.series(of: study.place)
    let series = try all.filter(study.includes)
    // A reviewer opens a doubtful series by its UID. It keeps what was sent, and no search for a patient finds it.
    if level != .study, DICOMTag.ofPatient.allSatisfy({ !query.asks(for: $0) }),
      let held = try all.first(where: { try $0.name == named && !study.includes($0) })
    {
      return try await search([held], of: held.attributes().only(Self.listed), in: study)
    }
    try await search(series, of: study.attributes, in: study)
  }

  private func search(_ series: [SeriesRow], of attributes: DICOMSet, in study: ShownStudy) async throws {
    var set = attributes
    let modalities = Set(try series.compactMap { try $0.attributes().text(.modality) })
    set.set(.modalitiesInStudy, "CS", modalities.sorted().map { .text($0) })
    set.set(.seriesInStudy, "IS", [.integer(series.count)])
    set.set(.instancesInStudy, "IS", [.integer(series.reduce(0) { $0 + $1.value.instanceCount })])
    guard !series.isEmpty, query.passes(set, on: Self.ofStudy.contains) else { return }
    identity = try study.identity(of: series[0])
    if level == .study { return try await offer(set, of: series, url: target.url(study.place.uid)) }
    for row in series where [nil, row.name].contains(target.call.parameters["series"]) {
      try await search(row, in: set)
    }
  }

  private func search(_ series: SeriesRow, in study: DICOMSet) async throws {
    let place = series.value.place
    var set = try study.completed(by: identity.coerced(series.attributes()))
    set.set(.instancesInSeries, "IS", [.integer(series.value.instanceCount)])
    guard query.passes(set, on: Self.ofSeries.contains) else { return }
    if level == .series { return try await offer(set, of: [series], url: target.url(place.study.uid, place.uid)) }
    if let uid = query.filter(of: .sopInstanceUID)?.exactValue {
      if let row = try await index.instance(uid, of: place) { try await offer(row, at: place, in: set) }
    } else {
      for try await row in index.instances(of: place) { try await offer(row, at: place, in: set) }
    }
  }

  private func offer(_ instance: InstanceRow, at place: SeriesPlace, in series: DICOMSet) async throws {
    var set = try await series.completed(by: attributes(of: instance, in: place))
    set.set(.availableTransferSyntaxUID, "UI", [.text(instance.value.syntax)])
    guard passesRest(set) else { return }
    let shown = query.showsAll ? set : set.only(indexed.union(DICOMTag.ofInstance).union(query.shown.keys))
    try add(shown, url: target.url(place.study.uid, place.uid, instance.value.uid))
  }

  /// One instance of each series answers for the attributes that the index lacks.
  private func offer(_ set: DICOMSet, of series: [SeriesRow], url: String) async throws {
    if indexed.isSuperset(of: query.shown.keys) { return try add(set, url: url) }
    for place in series.map(\.value.place) {
      for try await row in index.instances(of: place, pageRows: 1).prefix(1) {
        let whole = try await set.completed(by: attributes(of: row, in: place).only(query.shown.keys))
        if passesRest(whole) { return try add(whole, url: url) }
      }
    }
  }

  private func passesRest(_ set: DICOMSet) -> Bool { query.passes(set) { !indexed.contains($0) } }

  private func attributes(of instance: InstanceRow, in place: SeriesPlace) async throws -> DICOMSet {
    var set = try await identity.coerced(DICOMSet(parsing: target.metadata(of: instance, in: place)))
    if query.filter(of: .classesInStudy) != nil { set.elements[.classesInStudy] = set.elements[.sopClassUID] }
    return set
  }

  private func add(_ match: DICOMSet, url: String) throws {
    matchCount += 1
    guard matchCount > query.offset else { return }
    guard matchCount <= query.offset + query.limit, json.count < Self.answerBytesMax else { throw PageIsFull() }
    var result = match
    for (tag, vr) in query.shown where result.elements[tag] == nil { result.set(tag, vr, []) }
    result.set(.retrieveURL, "UR", [.text(url)])
    json += (json.isEmpty ? "[" : ",").utf8 + result.json.serialized
    if let patient = target.access.key(of: match) { patients.insert(patient) }
  }
}

extension DICOMTag {
  fileprivate static let modalitiesInStudy: Self = 0x0008_0061
  fileprivate static let classesInStudy: Self = 0x0008_0062
  fileprivate static let seriesInStudy: Self = 0x0020_1206
  fileprivate static let instancesInStudy: Self = 0x0020_1208
  fileprivate static let instancesInSeries: Self = 0x0020_1209
}

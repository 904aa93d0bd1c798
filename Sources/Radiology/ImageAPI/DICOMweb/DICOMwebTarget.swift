internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import WebService

/// The datastore, study, series or instance that a request names.
struct DICOMwebTarget {
  let call: any WebCall
  let images: Images
  let access: ImageAccess
  let action: String
  let root: DICOMwebRoot

  init(call: any WebCall, images: Images, access: ImageAccess, action: String) {
    (self.call, self.images, self.access, self.action) = (call, images, access, action)
    root = DICOMwebRoot(origin: call.origin, datastore: call.parameters["datastore"])
  }

  var datastore: String { call.parameters["datastore"] ?? ImagingSettings.defaultDatastore }
  var isInstance: Bool { call.parameters["instance"] != nil }

  func url(_ uids: String...) -> String { root.url(uids) }

  func requireDatastore() async throws {
    try await call.require(access.to(action, datastore: datastore))
    try await images.index.datastore(datastore)
  }

  /// At least one. Only a caller with rights to the datastore learns that there is none.
  func allowedSeries() async throws -> [SeriesPlace] {
    let wantedSet = call.query.first { $0.name == "imageSetId" }?.value
    let rows = try await namedSeries().filter { wantedSet == nil || $0.value.place.imageSet == wantedSet }
    if rows.isEmpty {
      try await requireDatastore()
      throw ImageRefusal(.missing, "there is no such \(call.parameters["series"] == nil ? "study" : "series")")
    }
    for row in rows {
      let set = row.value.place.imageSet
      try await call.require(access.to(action, datastore: datastore, imageSet: set, patient: row.attributes()))
    }
    return rows.map(\.value.place)
  }

  func instance(in series: SeriesPlace) async throws -> InstanceRow {
    guard let row = try await images.index.instance(call.parameters["instance"] ?? "", of: series) else {
      throw ImageRefusal(.missing, "there is no such instance")
    }
    return row
  }

  func visitInstances(of series: [SeriesPlace], _ body: (InstanceRow, SeriesPlace) async throws -> Void) async throws {
    if isInstance { return try await body(instance(in: series[0]), series[0]) }
    for place in series {
      for try await row in images.index.instances(of: place) { try await body(row, place) }
      // A part of a series must not pass for the whole.
      if try await images.index.series(at: place) == nil { throw ImageRefusal(.missing, "the series was deleted") }
    }
  }

  private func namedSeries() async throws -> [SeriesRow] {
    guard ImageIndex.isUID(datastore) else { return [] }
    let study = StudyPlace(datastore: datastore, uid: call.parameters["study"] ?? "")
    guard let uid = call.parameters["series"] else { return try await images.index.series(of: study) }
    return try await images.index.series(uid, of: study).map { [$0] } ?? []
  }
}

internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// The calls that make and list versions of image sets. Each answers when its work is done.
struct VersionCalls: Sendable {
  private static let bodyBytesMax = 512 << 10

  let images: Images
  let ingest: ImageIngest
  let access: ImageAccess
  let dictionary: DICOMDictionary

  var routes: [WebRoute] {
    let path = HealthImagingAPI.imageSetPath
    return [
      WebRoute("POST", "\(path)/updateImageSetMetadata", "UpdateImageSetMetadata", serve: update),
      WebRoute("POST", "\(path)/copyImageSet", "CopyImageSet", serve: copy),
      WebRoute("POST", "\(path)/listImageSetVersions", "ListImageSetVersions", serve: list),
    ]
  }

  private func update(_ call: any WebCall) async throws -> WebAnswer {
    let series = try await allowedSet(call.id("imageSetId"), "UpdateImageSetMetadata", call)
    let place = series.value.place
    let isForced = try call.flag("force")
    let includesStudy = try call.flag("includeStudyImageSets")
    let latest = try Self.version(call.option("latestVersion"), named: "latestVersionId")
    let editor = ImageSetEditor(place, in: images, latestVersion: latest, isForced: isForced)
    let body = try await BodyMembers(call, taking: ["DICOMUpdates", "revertToVersionId"], bytesMax: Self.bodyBytesMax)
    guard body.has("DICOMUpdates") != body.has("revertToVersionId") else {
      throw WebError.invalid("Give either DICOMUpdates or revertToVersionId.")
    }
    guard !includesStudy || (place.isPrimary && body.has("DICOMUpdates")) else {
      throw WebError.invalid("includeStudyImageSets needs DICOMUpdates, and a primary image set.")
    }
    let result: SeriesRow
    if let json = body.json["DICOMUpdates"] {
      let update = try await MetadataUpdate(
        json, of: series, images: images, dictionary: dictionary, isForced: isForced
      ).result
      let others = includesStudy && !update.study.elements.isEmpty ? try await allowedOthers(of: place, call) : []
      result = try await editor.apply(update, alsoTo: others)
    } else {
      result = try await editor.revert(to: Self.version(body.text("revertToVersionId"), named: "revertToVersionId"))
    }
    return WebAnswer(json: outcome(result).setting(["datastoreId": .text(place.study.datastore)]))
  }

  private func copy(_ call: any WebCall) async throws -> WebAnswer {
    let source = try await allowedSet(call.id("imageSetId"), "CopyImageSet", call)
    let place = source.value.place
    let body = try await BodyMembers(
      call, taking: ["sourceImageSet", "destinationImageSet"], bytesMax: Self.bodyBytesMax)
    let from = try BodyMembers(
      body.json["sourceImageSet"] ?? .null, of: "sourceImageSet", taking: ["latestVersionId", "DICOMCopies"])
    let latest = try Self.version(from.text("latestVersionId"), named: "latestVersionId")
    let uids = try from.json["DICOMCopies"].map { try Self.copiedUIDs($0, of: source) }
    func prepared() async throws -> ImageSetCopy {
      try await ImageSetCopy(
        of: place, latestVersion: latest, uids: uids, isForced: call.flag("force"), images: images, ingest: ingest)
    }
    let datastore = place.study.datastore
    let patient = try await images.presentAttributes(of: source)
    let result: SeriesRow
    if try call.flag("promoteToPrimary") {
      guard !place.isPrimary, !body.has("destinationImageSet") else {
        throw WebError.invalid("promoteToPrimary takes a copy as its source, and no destination.")
      }
      try await call.require(access.to("StoreDICOM", datastore: datastore, patient: patient))
      result = try await prepared().promote()
    } else if let json = body.json["destinationImageSet"] {
      let to = try BodyMembers(json, of: "destinationImageSet", taking: ["imageSetId", "latestVersionId"])
      let id = try BodyMembers.id(to.text("imageSetId"), named: "imageSetId")
      guard id != place.imageSet else { throw WebError.invalid("The destination must be another image set.") }
      let version = try Self.version(to.text("latestVersionId"), named: "latestVersionId")
      let destination = try await allowedSet(id, "CopyImageSet", call)
      result = try await prepared().into(destination.value.place, latestVersion: version)
    } else {
      let id = SeriesPlace.newID()
      try await call.require(access.to("CopyImageSet", datastore: datastore, imageSet: id, patient: patient))
      result = try await prepared().toNewSet(id)
    }
    return WebAnswer(
      json: .members([
        "datastoreId": .text(datastore), "sourceImageSetProperties": outcome(source),
        "destinationImageSetProperties": outcome(result),
      ]))
  }

  /// The latest comes first.
  private func list(_ call: any WebCall) async throws -> WebAnswer {
    let series = try await allowedSet(call.id("imageSetId"), "ListImageSetVersions", call)
    var page = try SortedPage<Int>(call, question: series.value.place.imageSet)
    for number in (1...series.value.version.number).reversed() where page.end == nil {
      page.offer(number, key: number.sortableDigits)
    }
    var entries: [JSONValue] = []
    for number in page.entries {
      guard let record = try await images.index.version(number, of: series)?.value else {
        throw WebError.noSuch("image set")
      }
      entries.append(record.properties.setting(["ImageSetWorkflowStatus": .text(record.version.status.rawValue)]))
    }
    return WebAnswer(json: .init(fields: ["imageSetPropertiesList": .array(entries), "nextToken": page.nextToken]))
  }

  /// Only a caller with the right learns whether the set exists.
  private func allowedSet(_ id: String, _ action: String, _ call: any WebCall) async throws -> SeriesRow {
    let datastore = try call.id("datastoreId")
    let place = try await images.index.imageSet(id, in: datastore)
    let series: SeriesRow? = if let place { try await images.index.series(at: place) } else { nil }
    let patient: DICOMSet? = if let series { try await images.presentAttributes(of: series) } else { nil }
    try await call.require(access.to(action, datastore: datastore, imageSet: id, patient: patient))
    guard let series, series.value.isShown else { throw WebError.noSuch("image set") }
    return series
  }

  private func allowedOthers(of own: SeriesPlace, _ call: any WebCall) async throws -> [SeriesPlace] {
    var others: [SeriesPlace] = []
    for row in try await images.index.series(of: own.study) where row.name != own.name {
      others.append(try await allowedSet(row.value.place.imageSet, "UpdateImageSetMetadata", call).value.place)
    }
    return others
  }

  private func outcome(_ series: SeriesRow) -> JSONValue {
    let record = series.value
    return .members([
      "imageSetId": .text(record.place.imageSet), "imageSetState": .text("ACTIVE"),
      "createdAt": .timestamp(ms: record.createdAtMs), "updatedAt": .timestamp(ms: record.updatedAtMs),
      "latestVersionId": .text("\(record.version.number)"),
      "imageSetWorkflowStatus": .text(record.version.status.rawValue),
      "imageSetArn": .text(access.arn(datastore: record.place.study.datastore, imageSet: record.place.imageSet)),
    ])
  }

  private static func copiedUIDs(_ json: JSONValue, of source: SeriesRow) throws -> Set<String> {
    let name = "copiableAttributes"
    let text = try BodyMembers(json, of: "DICOMCopies", taking: [name]).text(name, bytesMax: bodyBytesMax)
    let excerpt = try MetadataExcerpt(Array(text.utf8), named: name, of: source)
    guard !excerpt.instances.isEmpty, !excerpt.hasAttributes else {
      throw WebError.invalid("\(name) must name whole instances, and no attributes.")
    }
    return Set(excerpt.instances.keys)
  }

  private static func version(_ text: String?, named name: String) throws -> Int {
    guard let number = Int(text ?? ""), number >= 0 else { throw WebError.invalid("\(name) must be a number.") }
    return number
  }
}

extension SeriesRecord {
  /// What all answers say about this version of an image set.
  var properties: JSONValue {
    JSONValue(fields: [
      "imageSetId": .text(place.imageSet), "versionId": .text("\(version.number)"), "imageSetState": .text("ACTIVE"),
      "createdAt": .timestamp(ms: createdAtMs), "updatedAt": .timestamp(ms: updatedAtMs),
      "isPrimary": .bool(place.isPrimary),
      "overrides": version.isForced == true ? .members(["forced": .bool(true)]) : nil,
    ])
  }
}

extension WebCall {
  fileprivate func flag(_ name: String) throws -> Bool { try option(name, of: ["true", "false"]) == "true" }
}

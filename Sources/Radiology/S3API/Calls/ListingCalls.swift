internal import Bytes
internal import DocumentKit
internal import DocumentStore
internal import OS

enum ListingCalls {
  static func objects(_ call: S3Call) async throws -> S3Answer {
    let marker = call.request.query["marker"] ?? ""
    var page = try KeyListing(call, after: marker)
    try await page.addObjects { entry("Contents", $0, [S3Call.owner]) }
    return page.answer(
      "ListBucketResult",
      [
        "Name": call.place.bucket, "MaxKeys": page.limit, "Marker": page.shown(marker),
        "NextMarker": call.request.query["delimiter"] == nil ? nil : page.shown(page.nextMarker),
      ])
  }

  static func objectsV2(_ call: S3Call) async throws -> S3Answer {
    let query = call.request.query
    guard let token = [UInt8](hexadecimal: (query["continuation-token"] ?? "").utf8) else {
      throw S3Error.argument("The continuation token is not one of this service.")
    }
    var page = try KeyListing(
      call, after: token.isEmpty ? query["start-after"] : String(decoding: token, as: UTF8.self))
    try await page.addObjects { entry("Contents", $0, query["fetch-owner"] == "true" ? [S3Call.owner] : []) }
    return page.answer(
      "ListBucketResult",
      [
        "Name": call.place.bucket, "MaxKeys": page.limit, "KeyCount": page.count,
        "StartAfter": page.shown(query["start-after"]), "ContinuationToken": query["continuation-token"],
        "NextContinuationToken": page.nextMarker.map { Array($0.utf8).hexadecimal },
      ])
  }

  /// Each object is its only version. Tools empty a bucket with this call.
  static func versions(_ call: S3Call) async throws -> S3Answer {
    let marker = call.request.query["key-marker"] ?? ""
    var page = try KeyListing(call, after: marker)
    let more = [XMLTree("VersionId", "null"), XMLTree("IsLatest", "true"), S3Call.owner]
    try await page.addObjects { entry("Version", $0, more) }
    return page.answer(
      "ListVersionsResult",
      [
        "Name": call.place.bucket, "MaxKeys": page.limit, "KeyMarker": page.shown(marker),
        "VersionIdMarker": call.request.query["version-id-marker"] ?? "", "NextKeyMarker": page.shown(page.nextMarker),
        "NextVersionIdMarker": page.nextMarker.map { _ in "null" },
      ])
  }

  static func uploads(_ call: S3Call) async throws -> S3Answer {
    try await call.bucket()
    let query = call.request.query
    let (marker, idMarker) = (query["key-marker"] ?? "", query["upload-id-marker"] ?? "")
    let rows = try await call.documents.catalogue.all(.uploads(call.place.bucket)).filter { row in
      marker.precedes(row.value.key) || !row.value.key.precedes(marker) && !idMarker.isEmpty && row.name > idMarker
    }
    var (page, lastID) = (try KeyListing(call, after: marker, limitedBy: "max-uploads"), "")
    for row in rows.sorted(by: { $0.value.key.precedes($1.value.key) }) {
      let (tier, began) = (row.value.tier.rawValue, EpochTime.text(ms: row.value.createdMs))
      let entry = XMLTree("Upload", ["UploadId": row.name, "StorageClass": tier, "Initiated": began], [S3Call.owner])
      if page.add(row.value.key, entry) { lastID = row.name }
    }
    return page.answer(
      "ListMultipartUploadsResult",
      [
        "Bucket": call.place.bucket, "MaxUploads": page.limit, "KeyMarker": page.shown(marker),
        "UploadIdMarker": idMarker, "NextKeyMarker": page.shown(page.nextMarker),
        "NextUploadIdMarker": page.nextMarker.map { _ in lastID },
      ])
  }

  private static func entry(_ name: String, _ object: ObjectRecord, _ more: [XMLTree]) -> XMLTree {
    var xml = XMLTree(
      name,
      [
        "LastModified": object.modifiedText, "ETag": object.quotedTag, "Size": object.content.size,
        "StorageClass": object.content.tier.rawValue, "ChecksumAlgorithm": object.checksum?.algorithm.name,
        "ChecksumType": object.checksum?.type,
      ], more)
    if let endMs = object.restoredMs?.upperBound, endMs > EpochTime.nowMs {
      let expiry = object.isReadable ? EpochTime.text(ms: endMs) : nil
      xml.children.append(
        XMLTree("RestoreStatus", ["IsRestoreInProgress": expiry == nil, "RestoreExpiryDate": expiry]))
    }
    return xml
  }
}

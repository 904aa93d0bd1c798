internal import DatastoreKit
internal import DocumentKit
internal import ImageKit
internal import ImageStore
internal import Items
internal import WebService

/// A part of an image set's metadata, as updates and copies name it. Each level may have the member `DICOM`.
struct MetadataExcerpt {
  let patient: JSONValue
  let study: JSONValue
  private(set) var series = JSONValue.object([])
  /// By UID.
  private(set) var instances: [String: JSONValue] = [:]

  var hasAttributes: Bool { ([patient, study, series] + instances.values).contains { $0["DICOM"] != nil } }

  init(_ bytes: [UInt8], named name: String, of row: SeriesRow) throws {
    let json = (try? JSONValue(parsing: bytes)) ?? .null
    let root = try BodyMembers(json, of: name, taking: ["SchemaVersion", "Patient", "Study"]).json
    guard [nil, .text("1.1"), .number(Array("1.1".utf8))].contains(root["SchemaVersion"]) else {
      throw WebError.invalid("SchemaVersion must be 1.1.")
    }
    patient = try BodyMembers(root["Patient"] ?? .object([]), of: "Patient", taking: ["DICOM"]).json
    study = try BodyMembers(root["Study"] ?? .object([]), of: "Study", taking: ["DICOM", "Series"]).json
    let own = try row.attributes().text(.seriesInstanceUID)
    for (uid, part) in try Self.parts(study["Series"], named: "Series") {
      guard uid == own else { throw WebError.invalid("\(name) names a series that is not in the image set.") }
      guard !part.fields.isEmpty else { throw WebError.invalid("Name the attributes or the instances of the series.") }
      series = try BodyMembers(part, of: "A series", taking: ["DICOM", "Instances"]).json
    }
    for (uid, part) in try Self.parts(series["Instances"], named: "Instances") {
      _ = try BodyMembers(part, of: "An instance", taking: ["DICOM", "DICOMVRs"])
      instances[uid] = part
    }
  }

  private static func parts(_ json: JSONValue?, named name: String) throws -> [(uid: String, part: JSONValue)] {
    guard case .object(let members) = json ?? .object([]) else {
      throw WebError.invalid("\(name) must be a JSON object, by UID.")
    }
    return members.map { (String(decoding: $0.name, as: UTF8.self), $0.value) }
  }
}

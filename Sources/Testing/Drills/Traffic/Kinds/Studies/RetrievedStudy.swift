internal import Client
internal import ImageKit
internal import Items
internal import ObjectStores
internal import Senders

/// What DICOMweb gives back of one exam.
struct RetrievedStudy: Sendable {
  /// The numbers of the study's series, of its instances, and of the instances of one series.
  private static let countTags: [DICOMTag] = [0x0020_1206, 0x0020_1208, 0x0020_1209]

  /// The UIDs of instances that are missing or have other pixels.
  private(set) var lost: [String] = []
  /// Whether the patient has exactly the acknowledged instances, with the right counts.
  let isListedOnce: Bool

  init(_ exam: StudyTally.Exam, from client: S3Client) async throws {
    let listing = try await Self.get(
      "/instances?PatientID=\(exam.study.recordNumber)", "application/dicom+json", client)
    let listed = try listing.flatMap { try JSONValue(parsing: $0).elements }?.map { DICOMSet($0) } ?? []
    let series = Dictionary(grouping: exam.acknowledged.values, by: \.seriesUID).mapValues(\.count)
    let areCountsRight = listed.allSatisfy { row in
      let counts = Self.countTags.map { Int(row.text($0) ?? "") }
      return counts == [series.count, exam.acknowledged.count, series[row.text(.seriesInstanceUID) ?? ""]]
    }
    isListedOnce =
      areCountsRight && listed.map { $0.text(.sopInstanceUID) ?? "" }.sorted() == exam.acknowledged.keys.sorted()
    for (uid, instance) in exam.acknowledged where try await !Self.isIntact(instance, of: exam.study, at: client) {
      lost.append(uid)
    }
  }

  static func isIntact(_ instance: SyntheticInstance, of study: SyntheticStudy, at client: S3Client) async throws
    -> Bool
  {
    let path = "/studies/\(study.uid)/series/\(instance.seriesUID)/instances/\(instance.uid)"
    let file = try await get(path, "application/dicom", client) ?? []
    // The pixels end the file. A report must name its events.
    let uids = [instance.uid] + (instance.pixels.isEmpty ? study.irradiations.map(\.uid) : [])
    return file.suffix(instance.pixels.count) == instance.pixels[...] && uids.allSatisfy { file.contains($0.utf8) }
  }

  /// Nil if there is nothing.
  private static func get(_ path: String, _ type: String, _ client: S3Client) async throws -> [UInt8]? {
    let answer = try await client.send(HTTPRequest("GET", path, headers: [("Accept", type)]))
    guard [200, 204, 404].contains(answer.status) else { throw DrillError("GET \(path) got \(answer.status)") }
    return answer.status == 200 ? answer.body : nil
  }
}

internal import OS

/// What a restore needs to repeat one erasure. It is stored as JSON, and holds only ids, digests and times.
package struct ErasureEntry: Codable, Sendable {
  private struct Header: Decodable {
    let format: Int
  }

  private static let presentFormat = 1

  private var format = Self.presentFormat
  package let table: String
  package let patient: String
  /// What has come since may be a new patient's.
  package let startedAt: String
  /// A profile with one of the ids that was created later is a new patient's. A sender's clock may be ahead of `startedAt`.
  let createdBy: String
  package private(set) var charts: [String] = []
  private(set) var files: [ErasureSurvey.File] = []
  private(set) var studies: [String] = []
  private(set) var messages: [String] = []

  package var bytes: [UInt8] { Array(JSONCoding.encode(self).utf8) }

  package init(bytes: [UInt8]) throws {
    guard (try? JSONCoding.decode(Header.self, from: bytes))?.format == Self.presentFormat,
      let entry = try? JSONCoding.decode(Self.self, from: bytes)
    else { throw CommandError("the list of erasures has an unknown format: use the release that wrote it") }
    self = entry
  }

  /// Call it after the erasure has begun, and while the profiles exist.
  package init(of erasure: PatientErasure, _ survey: ErasureSurvey) async throws {
    let start = try await erasure.startedAt() ?? ""
    var latest = start
    for chart in survey.charts {
      latest = max(latest, Patient(try await erasure.table.get(Patient.key(chart))).createdAt ?? "")
    }
    table = erasure.table.name
    patient = erasure.patient
    startedAt = start
    createdBy = latest
    charts = survey.charts.sorted()
    files = survey.filesMadeHere
  }

  /// Only the last survey knows which studies have gone wholly. An earlier one also has those with somebody else's series.
  package mutating func complete(with last: ErasureSurvey) {
    charts = last.charts.union(charts).sorted()
    studies = last.studyIDs.sorted()
    messages = last.messageIDs.sorted()
  }
}

extension ErasureSurvey {
  /// Those whose keys Gantry has made from these charts' items. Another key may hold a name, or have been in another chart.
  fileprivate var filesMadeHere: [File] {
    let digests = Set(
      charts.flatMap { chart in items.map { RecordKey.digest([RecordKey.partition(of: chart), $0.sort]) } })
    let own = files.filter { file in
      let parts = file.key.split { $0 == "/" || $0 == "." }
      return file.bucket == nil || parts.count == 3 && digests.contains(String(parts[1]))
    }
    return own.sorted { ($0.key, $0.bucket ?? "") < ($1.key, $1.bucket ?? "") }
  }
}

internal import Client
internal import HTTPServer
internal import Items
internal import ObjectStores
internal import Records

/// Passes on previews of the series that a chart lists, and of no others.
final class BoardPreviews: Sendable {
  private let service: S3Client
  private let reads: ChartFileReads

  init(endpoint: String, region: String?, queries: ChartQueries) throws {
    service = try S3Client(endpoint: endpoint, region: region ?? "us-east-1", signingName: "medical-imaging")
    reads = ChartFileReads(of: "previews", countMax: BoardLimits.previewReadsMax, queries: queries)
  }

  func answer(_ body: JSONValue) async -> HTTPAnswer {
    guard let id = body["id"]?.text, let key = body["study"]?.text, let series = body["series"]?.text,
      key.hasPrefix(ChartKind.images.sortPrefix), max(id.utf8.count, key.utf8.count) <= BoardLimits.keyBytesMax
    else { return HTTPAnswer(status: 400, text: "Give the patient's id, the study's SK and the uid of a series.") }
    return await reads.answer(of: id, key: key) { await preview(of: series, in: $0) }
  }

  private func preview(of series: String, in study: StudyImages?) async -> HTTPAnswer {
    guard let path = study.flatMap({ Self.path(of: series, in: $0) }) else {
      return HTTPAnswer(status: 404, text: "The chart has no such series.")
    }
    guard let response = try? await service.send(HTTPRequest("GET", path)) else {
      return HTTPAnswer(status: 503, text: "The imaging service does not answer.")
    }
    return switch response.status {
    case 200: HTTPAnswer(contentType: "image/jpeg", body: response.body)
    case 409: HTTPAnswer(status: 409, text: "The images are archived.")
    case 400, 404, 406: HTTPAnswer(status: 404, text: "This series has no preview.")
    case let status: HTTPAnswer(status: 503, text: "The imaging service answers \(status).")
    }
  }

  private static func path(of series: String, in study: StudyImages) -> String? {
    let entry = study.series.first { $0.uid?.nonEmpty == series }
    guard let datastore = entry?.datastore?.nonEmpty, let uid = study.dicomStudyUid?.nonEmpty else { return nil }
    let parts = ["", "datastore", datastore, "studies", uid, "series", series, "thumbnail"]
    return parts.map { PercentText.encoded($0, keepingSlashes: false) }.joined(separator: "/")
  }
}

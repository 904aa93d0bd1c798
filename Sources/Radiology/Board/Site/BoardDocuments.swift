internal import Bytes
internal import Client
internal import Digests
internal import Environment
internal import HTTPServer
internal import Items
internal import ObjectStores
internal import Records
internal import Settings

/// Passes on the documents that a chart lists. A browser names the item, never a bucket or a key.
final class BoardDocuments: Sendable {
  /// Browsers run no script from these.
  private static let safeTypes = ["application/pdf", "image/png", "image/jpeg", "image/tiff"]
  private static let bytesMax = 32 << 20

  private let store: S3Client
  private let reads: ChartFileReads

  init(endpoint: String, region: String?, queries: ChartQueries) throws {
    store = try S3Client(endpoint: endpoint, region: region ?? "us-east-1")
    reads = ChartFileReads(of: "documents", countMax: BoardLimits.documentReadsMax, queries: queries)
  }

  func answer(_ body: JSONValue) async -> HTTPAnswer {
    guard let id = body["id"]?.text, let key = body["document"]?.text, key.hasPrefix(ChartKind.document.sortPrefix),
      max(id.utf8.count, key.utf8.count) <= BoardLimits.keyBytesMax
    else { return HTTPAnswer(status: 400, text: "Give the patient's id, and the document's SK from the timeline.") }
    return await reads.answer(of: id, key: key, read: document)
  }

  private func document(of item: ChartDocument?) async -> HTTPAnswer {
    guard let item, let bucket = item.bucket?.nonEmpty, BucketName.isValid(bucket),
      let name = item.objectKey?.nonEmpty
    else { return HTTPAnswer(status: 404, text: "The chart has no such document.") }
    do { return Self.content(try await S3Bucket(bucket, at: store).get(name, upTo: Self.bytesMax), item) } catch {
      return Self.refusal((error as? ObjectStoreError)?.code, "s3://\(bucket)/\(name)")
    }
  }

  private static func content(_ bytes: [UInt8], _ item: ChartDocument) -> HTTPAnswer {
    guard SHA256.hash(bytes).hexadecimal == item.sha256?.lowercased() else {
      return HTTPAnswer(status: 503, text: "The stored file differs from the one that was filed. Try again.")
    }
    let type = safeTypes.first { $0 == item.contentType }
    return HTTPAnswer(contentType: type ?? "application/octet-stream", body: bytes)
  }

  private static func refusal(_ code: String?, _ place: String) -> HTTPAnswer {
    switch code {
    case "InvalidObjectState":
      HTTPAnswer(status: 409, text: "This document is archived. It opens once an administrator has restored \(place).")
    case "NoSuchKey", "NoSuchBucket": HTTPAnswer(status: 404, text: "This document is no longer in the store.")
    case let code?: HTTPAnswer(status: 503, text: "The document store answers \(code).")
    case nil: HTTPAnswer(status: 503, text: "The document store does not answer.")
    }
  }
}

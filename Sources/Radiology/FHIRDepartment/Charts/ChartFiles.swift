internal import Bytes
package import Client
internal import Digests
internal import Environment
internal import FHIRKit
package import FHIRModel
package import FHIRStore
internal import ObjectStores
internal import Records
internal import Settings

/// Finds the file behind an attachment's URL. A client names the document, never a bucket or a key.
package struct ChartFiles: Sendable {
  private let stores: ResourceStores
  private let table: RecordTable?

  package init(_ stores: ResourceStores, client: DynamoClient) {
    (self.stores, table) = (stores, stores.settings.orders.map { RecordTable($0, client) })
  }

  /// - Parameter id: of a Binary. It begins with the id of its DocumentReference.
  package func find(_ id: String) async throws -> ChartFile? {
    guard let table, ResourceKey.isID(id), let mark = id.lastIndex(of: "-") else { return nil }
    let key = ResourceKey("DocumentReference", String(id[..<mark]))
    let document = try await stores[FHIRSettings.defaultDatastore].view().latest([key]).first
    guard let patient = ChartItems.patient(ofOwner: document?.owner) else { return nil }
    let chart = try await ChartItems(of: patient, in: table)
    var items = chart[ChartDocument.self]
    if let survivor = chart.mergedInto { items += try await ChartItems(of: survivor, in: table)[ChartDocument.self] }
    return items.compactMap(ChartObject.init).first { $0.binaryID(in: key.id) == id }.map {
      ChartFile(patient: ChartItems.id(ofPatient: patient), object: $0, client: stores.bucket.client)
    }
  }
}

/// What a document's item says of its bytes.
struct ChartObject {
  /// Browsers run no script from these.
  private static let safeTypes = ["application/pdf", "image/png", "image/jpeg", "image/tiff"]

  let bucket: String
  let key: String
  let sha256: String
  let size: Int
  let contentType: String
  /// Filing writes its own PDFs again, and their links must hold.
  private let isRewritten: Bool

  init?(_ item: ChartDocument) {
    guard let bucket = item.bucket, BucketName.isValid(bucket), let key = item.objectKey,
      let sha256 = item.sha256, (1...ChartLimits.fileBytesMax).contains(item.sizeBytes)
    else { return nil }
    self.bucket = bucket
    self.key = key
    self.sha256 = sha256.lowercased()
    size = item.sizeBytes
    contentType = Self.safeTypes.first { $0 == item.contentType } ?? "application/octet-stream"
    isRewritten = item.isPrintedReport
  }

  func binaryID(in document: String) -> String {
    "\(document)-\(RecordKey.digest([bucket, key, isRewritten ? "" : sha256]))"
  }
}

package struct ChartFile: Sendable {
  package static let changed = FHIRRefusal(
    503, "transient", "The stored file differs from the one that was filed. Try again.")

  /// The id of a Patient.
  package let patient: String
  let object: ChartObject
  let client: S3Client

  package var contentType: String { object.contentType }

  /// Refuses with 409 if the file is archived, with 404 if it is gone, and otherwise with 503.
  package func read() async throws -> [UInt8] {
    do {
      let bytes = try await S3Bucket(object.bucket, at: client).get(object.key, 0..<object.size)
      if SHA256.hash(bytes).hexadecimal == object.sha256 { return bytes }
      throw Self.changed
    } catch let failure as ObjectStoreError {
      switch failure.code {
      case "InvalidObjectState":
        throw FHIRRefusal(409, "business-rule", "This file is archived. Ask an administrator to restore it.")
      case "NoSuchKey", "NoSuchBucket": throw FHIRRefusal(404, "not-found", "This file is no longer in the store.")
      default: throw FHIRRefusal(503, "transient", "The file cannot be read: \(failure).")
      }
    }
  }
}

internal import Dates
package import DocumentKit

/// An object that arrives in parts. Its completion copies no bytes.
package struct MultipartUpload: Sendable {
  package static let partsMax = 10_000

  private let documents: Documents
  private let place: DocumentPlace
  package let row: Shelf<UploadRecord>.Row

  package init(_ row: Shelf<UploadRecord>.Row, bucket: String, in documents: Documents) {
    (self.documents, self.row, place) = (documents, row, DocumentPlace(bucket: bucket, key: row.value.key))
  }

  package init(id: String, at place: DocumentPlace, in documents: Documents) async throws {
    guard (1...100).contains(id.utf8.count),
      let row = try await documents.catalogue.get(id, in: .uploads(place.bucket)),
      row.value.key.utf8.elementsEqual(place.key.utf8)
    else { throw DocumentFault.noUpload }
    self.init(row, bucket: place.bucket, in: documents)
  }

  /// Ids sort by their time.
  package init(beginning record: UploadRecord, bucket: String, in documents: Documents) async throws {
    let id = "\(record.createdMs)\(DocumentContent.newID())"
    self.init(Shelf.uploads(bucket).row(id, record), bucket: bucket, in: documents)
    guard try await documents.catalogue.commit([row.replacing(nil)]) else { throw DocumentCatalogue.Contention() }
    if try await documents.buckets.keepOpen(bucket) { return }
    try await abort()
    throw DocumentFault.noBucket
  }

  /// The part's note stays, since a completion may leave the part out.
  package func put(_ source: some DocumentSource, number: Int) async throws -> ObjectRecord {
    let content = DocumentContent(tier: row.value.tier, size: source.size, documents.settings)
    let part = try await documents.writing(GarbageNote(owner: place, content: content, upload: row.name)) { _ in
      try await documents.receive(source, as: content)
    }
    try await documents.catalogue.put(Shelf.parts(row.name).row(padded(number, 5), part))
    if try await isOpen { return part }
    try await documents.catalogue.put(tidying)
    throw DocumentFault.noUpload
  }

  /// By number.
  package func parts() async throws -> [Int: ObjectRecord] {
    try await documents.catalogue.all(.parts(row.name)).reduce(into: [:]) { $0[Int($1.name) ?? 0] = $1.value }
  }

  package func complete(as object: ObjectRecord, if precondition: Documents.Precondition) async throws {
    try await documents.create(object, at: place, with: [row.removal, tidying.replacing(nil)]) {
      guard try await isOpen else { throw DocumentFault.noUpload }
      try precondition($0)
    }
  }

  /// Returns false if the upload had ended.
  @discardableResult package func abort() async throws -> Bool {
    try await documents.catalogue.commit([row.removal, tidying.replacing(nil)])
  }

  private var isOpen: Bool {
    get async throws { try await documents.catalogue.get(row.name, in: .uploads(place.bucket)) != nil }
  }

  private var tidying: GarbageNote.Row {
    GarbageNote(owner: place, upload: row.name).due(inMs: documents.settings.keepDeletedMs)
  }
}

package import Items
internal import Tables

/// An item of the documents' catalogue, for a reader that gets them in any order.
package enum CatalogueItem {
  case object(bucket: String, DocumentContent)
  case upload(id: String, bucket: String)
  case part(upload: String, DocumentContent)
  case other

  package init(_ item: EncodedItem) throws {
    let attributes = try item.decode()
    let partition = attributes.string(named: "PK") ?? ""
    let owner = String(partition.drop { $0 != "/" }.dropFirst())
    let objects = Shelf<ObjectRecord>.objects(owner)
    let uploads = Shelf<UploadRecord>.uploads(owner)
    let parts = Shelf<ObjectRecord>.parts(owner)
    switch partition {
    case objects.partition: self = .object(bucket: owner, try objects.row(from: attributes).value.content)
    case uploads.partition: self = .upload(id: try uploads.row(from: attributes).name, bucket: owner)
    case parts.partition: self = .part(upload: owner, try parts.row(from: attributes).value.content)
    default: self = .other
    }
  }
}

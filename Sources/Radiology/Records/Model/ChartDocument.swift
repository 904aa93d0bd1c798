/// Points to a file in the document store.
package typealias ChartDocument = Entity<ChartDocumentSchema>

package struct ChartDocumentSchema: ChartSchema, SentSchema {
  package static let kind = ChartKind.document

  package let documentId = TextAttribute("documentId")
  package let documentKind = Attribute<DocumentKind?>("documentKind")
  package let documentStatus = Attribute<DocumentStatus?>("documentStatus")
  package let title = TextAttribute("title")
  package let bucket = TextAttribute("bucket")
  package let objectKey = TextAttribute("objectKey")
  package let contentType = TextAttribute("contentType")
  package let sha256 = TextAttribute("sha256")
  package let sizeBytes = Attribute<Int>("sizeBytes")
  package let filedAt = TextAttribute("filedAt")
  /// Of a form.
  package let formKey = TextAttribute("formKey")
  package let replacesForm = TextAttribute("replacesForm")
  /// Of a report's PDF.
  package let sheetDigest = TextAttribute("sheetDigest")
  package let versionNumber = Attribute<Int>("versionNumber")
  package let reportRevision = Attribute<Int>("reportRevision")

  package init() {}
}

/// The raw values are stored.
package enum DocumentKind: String, SingleContent, Sendable {
  case report = "REPORT"
  case attachment = "ATTACHMENT"
  case consent = "CONSENT"
}

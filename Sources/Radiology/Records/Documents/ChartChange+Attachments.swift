internal import HL7

/// Documents that belong to an order or its report.
extension ChartChange {
  /// None without a store.
  func enclosures(in segments: [HL7Segment]) throws -> [Enclosure] {
    let enclosures = bucket == nil ? [] : try Enclosure.all(in: segments)
    for enclosure in enclosures { received[enclosure.file.sha256] = enclosure.file }
    return enclosures
  }

  var carriesFiles: Bool { bucket != nil && message.segments.contains(where: \.isEncapsulated) }

  /// Writes those of the message's files again that its patients had and have lost, whatever becomes of the message.
  ///
  /// Call it after ``apply()``, which finds the patients.
  func mendKnownFiles() async throws {
    guard carriesFiles, let bucket else { return }
    if received.isEmpty { _ = try? enclosures(in: message.segments) }
    for profile in set.items where profile.key.sort == RecordKey.profileSort && profile.stored != nil {
      try await set.table.forEach(in: profile.key.partition, filter: ChartDocument.with(\.documentKind)) { item in
        let document = ChartDocument(item)
        guard document.documentKind != .report, document.bucket == bucket.name, let key = document.objectKey,
          let file = received[document.sha256 ?? ""]
        else { return }
        try await bucket.mend(file, at: key)
      }
    }
  }

  /// The document's item. The same bytes for the same owner are one document.
  func file(_ enclosure: Enclosure, kind: String, owner: String, of patient: String) async throws -> ChartDocument {
    let id = "d-\(RecordKey.digest([owner, enclosure.file.sha256]))"
    let document = try await entity(ChartDocument.self, id, of: patient)
    guard document.objectKey == nil, let bucket else { return document }
    uploads[enclosure.file.describe(in: document, kind: kind, bucket: bucket)] = enclosure.file
    document.title = String((enclosure.title ?? "Document").prefix(RecordLimits.titleLengthMax))
    document.source = envelope.sender
    document.documentStatus = .current
    return document
  }

  func attach(_ enclosures: [Enclosure], to order: Order, report: Report? = nil) async throws {
    let owner = (report?.key ?? order.key).sort
    for enclosure in enclosures {
      let document = try await file(
        enclosure, kind: DocumentKind.attachment.rawValue, owner: owner, of: order.patientID)
      document.orderId = order.orderId
      document.reportId = report?.reportId
      if document.isNew, let report { report.attachmentCount += 1 }
    }
  }

  /// Gives each attachment the status that follows from the report's versions. That needs no store.
  func reviewAttachments(of report: Report, _ current: CurrentReport) async throws {
    guard report.attachmentCount > 0 else { return }
    for document in try await documents(of: report.patientID)
    where document.documentKind == .attachment && document.reportId == report.reportId {
      let status = current.status(ofDocument: DocumentFile.mark(document.sha256 ?? ""))
      guard status != document.documentStatus, status.isValid || document.documentStatus?.isValid == true else {
        continue
      }
      ChartDocument(try await set.item(document.key)).documentStatus = status
    }
  }

  func documents(of patient: String) async throws -> [ChartDocument] {
    let items = try await set.look(atChartOf: patient, filter: ChartDocument.with(\.documentKind))
    return items.map { ChartDocument($0) }.filter { $0.text(\.documentKind) != nil }
  }
}

internal import Items
internal import Records

extension ChartResources {
  private static let loinc = "http://loinc.org"
  private static let reportType = Make.concept("18748-4", of: loinc, text: "Radiology report")
  private static let fileTypes: [DocumentKind: JSONValue?] = [
    .report: reportType, .consent: Make.concept("59284-0", of: loinc, text: "Consent"),
  ]
  private static let stages = [
    "partial": "preliminary", "preliminary": "preliminary", "final": "final", "amended": "amended",
  ]
  private static let fileStatuses: [DocumentStatus: String] = [
    .superseded: "superseded", .withdrawn: "entered-in-error",
  ]
  private static let fileStages: [DocumentStatus: String] = [.current: "final", .preliminary: "preliminary"]

  /// A report has one document through all its corrections. The PDFs of earlier texts are in that document's history.
  var reportsAndDocuments: [JSONValue] {
    let reports = chart[Report.self].map {
      ChartReport($0, documents: children(ChartDocument.self, of: $0), versions: children(VersionItem.self, of: $0))
    }
    let shown = Set(reports.flatMap(\.files).map(\.key))
    let others = chart[ChartDocument.self].filter { !$0.isPrintedReport && !shown.contains($0.key) }
    return reports.map(diagnosticReport) + reports.compactMap(document(of:)) + others.map(document(ofFile:))
  }

  private func diagnosticReport(_ report: ChartReport) -> JSONValue {
    let item = report.item
    let order = parent(Order.self, of: item)
    let code = item.code(\.reportedCode) ?? order?.code(\.procedureCode)
    let notice = item.words(\.reportNotice).map {
      JSONValue.members(["url": .text(Make.ownSystems + "report-notice"), "valueString": .text($0)])
    }
    // As in the PDF, a doubt about who the patient is concerns each report.
    let ofPatient: [DoubtKind] = (chart.profile?.doubtKinds ?? []).filter { $0.concern == .identity }
    let doubts = ChartDoubts(ofPatient + (order?.doubtKinds ?? []))
    return resource(
      "DiagnosticReport", id: chart.id(of: item),
      [
        "meta": doubts.meta,
        "extension": Make.list([notice]), "identifier": Make.list(numbers(of: order)),
        "basedOn": Make.list([reference("ServiceRequest", order)]), "status": .text(report.status),
        "category": Make.list([Make.concept("RAD", of: Make.terminology + "v2-0074")]),
        "code": Make.concept(code, text: procedure(of: item)) ?? Self.reportType,
        "encounter": visit(of: item), "effectiveDateTime": Make.text(examined(order)),
        "issued": Make.text(report.issued), "resultsInterpreter": Make.list([Make.named(item.radiologist?.asWords)]),
        "imagingStudy": Make.list(studies(of: order)), "conclusion": Make.text(report.conclusion),
        "presentedForm": Make.list(attachments(of: report)),
      ])
  }

  private func procedure(of report: Report) -> String? {
    let order = parent(Order.self, of: report)
    let isAsOrdered = [nil, order?.code(\.procedureCode)].contains(report.code(\.reportedCode))
    return report.words(\.reportedProcedure) ?? (isAsOrdered ? order?.words(\.procedureDescription) : nil)
  }

  private func document(of report: ChartReport) -> JSONValue? {
    let item = report.item
    let content = report.isWithdrawn ? [.members(["title": .text("Withdrawn report")])] : attachments(of: report)
    if content.isEmpty { return nil }
    return document(item, content: content, report: reference("DiagnosticReport", item)).setting([
      "status": .text(report.isWithdrawn || report.status == "cancelled" ? "entered-in-error" : "current"),
      "docStatus": Make.text(Self.stages[report.status]), "type": Self.reportType,
      "date": Make.text(report.issued ?? item.instant(\.createdAt)),
      "author": Make.list([Make.named(item.radiologist?.asWords)]), "description": Make.text(procedure(of: item)),
    ])
  }

  /// FHIR has no unknown status for a document. It is current unless the table says otherwise.
  private func document(ofFile item: ChartDocument) -> JSONValue {
    document(item, content: [attachment(item, in: item)], report: nil).setting([
      "status": .text(item.code(\.documentStatus, among: Self.fileStatuses) ?? "current"),
      "docStatus": Make.text(item.code(\.documentStatus, among: Self.fileStages)),
      "type": item.documentKind.flatMap { Self.fileTypes[$0] ?? nil }, "date": Make.text(item.instant(\.createdAt)),
      "description": Make.text(item.words(\.title)),
    ])
  }

  private func document(_ item: Entity<some ChartSchema>, content: [JSONValue], report: JSONValue?) -> JSONValue {
    let order = parent(Order.self, of: item)
    let context = Make.object([
      "encounter": Make.list([visit(of: item)]), "related": Make.list([report, reference("ServiceRequest", order)]),
    ])
    return resource(
      "DocumentReference", id: chart.id(of: item),
      [
        "identifier": Make.list(numbers(of: order)), "context": context,
        "content": .array(content.map { .members(["attachment": $0]) }),
      ])
  }

  private func attachments(of report: ChartReport) -> [JSONValue] {
    let files = report.files.map { attachment($0, in: report.item) }
    guard let text = report.text else { return files }
    let data = JSONValue.string(Base64.encode(Array(text.utf8)))
    return [.members(["contentType": .text("text/plain; charset=utf-8"), "data": data])] + files
  }

  private func attachment(_ file: ChartDocument, in document: Entity<some ChartSchema>) -> JSONValue {
    let object = ChartObject(file)
    return JSONValue(fields: [
      "contentType": Make.text(object?.contentType),
      "url": Make.text(object.map { "Binary/\($0.binaryID(in: chart.id(of: document)))" }),
      "size": object.map { .integer($0.size) }, "title": .text(file.words(\.title) ?? "Document"),
    ])
  }
}

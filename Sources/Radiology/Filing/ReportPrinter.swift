internal import Dates
internal import OS
internal import Records
internal import Synchronization
internal import TimeZones

/// Lays out a report.
final class ReportPrinter: Sendable {
  private static let fontBytesMax = 64 << 20
  /// Of the patient's line on each page. The first page has all of it.
  private static let headLinesMax = 3
  private static let banners: [DocumentStatus: String] = [
    .superseded: "SUPERSEDED. A later version replaces this report.", .withdrawn: "WITHDRAWN. Do not use this report.",
  ]

  private let fontPath: String
  private let fontFile: [UInt8]
  private let zone: TimeZoneRules?
  private let usedStandIns = Atomic(false)

  init(fontPath: String, zone: TimeZoneRules?) throws {
    self.zone = zone
    self.fontPath = fontPath
    do { fontFile = try InputFile(argument: fontPath).read(bytesMax: Self.fontBytesMax) } catch {
      throw CommandError("\(fontPath) cannot be read: \(error.reason); install fonts-dejavu-core, or set 'font'")
    }
    let trial = try PDFWriter(fontPath: fontPath, fontFile: fontFile)
    _ = try trial.finish(head: [], body: trial.lines(String(decoding: UInt8(0x20)...0x7E, as: UTF8.self)), foot: "")
    if trial.hasStandIns { throw CommandError("\(fontPath) lacks characters of ASCII; name another one as 'font'") }
  }

  var warnings: [String] {
    guard usedStandIns.load(ordering: .relaxed) else { return [] }
    return ["a PDF shows characters as [U+...]; if the font lacks their script, name another one as 'font' of filing"]
  }

  func print(_ sheet: ReportSheet) throws -> [UInt8] {
    let pdf = try PDFWriter(fontPath: fontPath, fontFile: fontFile)
    let facts = self.facts(of: sheet).map { name, value in
      "\(name): \(value?.isEmpty == false ? String(value?.map { $0.isNewline ? " " : $0 } ?? []) : "not recorded")"
    }
    var head = Array(pdf.lines(facts.prefix(4).joined(separator: " · "), size: 8).prefix(Self.headLinesMax))
    if let banner = Self.banners[sheet.status] { head += pdf.lines(banner, size: 14, isAlert: true) }
    var body = pdf.lines("Radiology report", size: 18) + pdf.lines("\n" + facts.joined(separator: "\n"))
    if let notice = sheet.notice { body += pdf.lines("\n" + notice, isAlert: true) }
    for (title, text) in sheet.text.sections {
      body += pdf.lines("\n" + title, size: 13) + pdf.lines(text)
    }
    if pdf.hasStandIns {
      usedStandIns.store(true, ordering: .relaxed)
      head += pdf.lines("[U+...] stands for a character that cannot be printed. See the chart.", size: 8, isAlert: true)
    }
    let foot = "Version \(sheet.number). The chart says whether a later version exists."
    return try pdf.finish(head: head + pdf.lines(""), body: body, foot: foot)
  }

  private func facts(of sheet: ReportSheet) -> [(String, String?)] {
    func list(_ parts: String?...) -> String { parts.compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: ", ") }
    let (patient, order, text) = (sheet.patient, sheet.order, sheet.text)
    let code = sheet.report.reportedCode ?? order?.procedureCode
    let ordered = code == order?.procedureCode ? order?.procedureDescription : nil
    let status = sheet.status.isValid ? (text.isCorrected ? "CORRECTED" : "FINAL") : sheet.status.rawValue
    let event = text.hasSigningTime ? "Signed" : "Reported"
    let facts: [(String, String?)] = [
      ("Patient", list(patient.lastName, patient.firstName)),
      ("Born", patient.dateOfBirth),
      ("Record number", list(patient.recordNumber ?? patient.mrn, patient.assigningAuthority)),
      ("Accession", order?.accessionNumber ?? sheet.study?.accessionNumber),
      ("Order", order?.placerNumber ?? order?.fillerNumber ?? sheet.report.orderId),
      (
        "Procedure",
        text.procedure.map { list($0.name, $0.code) } ?? list(sheet.report.reportedProcedure ?? ordered, code)
      ),
      ("Ordered by", order?.orderingPhysician),
      ("Examined", readable(order?.serviceDate ?? order?.completedAt)),
      ("Status", "\(status), version \(sheet.number)"),
      (text.signer == nil ? "Radiologist" : "Signed by", text.signer ?? text.radiologist),
      (text.isCorrected ? "First \(event.lowercased())" : event, readable(text.finalizedAt)),
    ]
    return facts + (text.isCorrected ? [("Corrected", readable(text.correctedAt))] : [])
  }

  /// A day stays as it is. Without the site's zone, so does a time in another application's form.
  private func readable(_ text: String?) -> String? {
    guard let text, text.count > 10, zone != nil || text.hasSuffix("Z"), let time = Timestamp(text) else { return text }
    let second = Int(time.microseconds / 1_000_000)
    let offset = zone?.offset(at: second) ?? 0
    let local = CalendarTime(seconds: second + offset).iso
    let suffix = offset == 0 ? "" : TimeZoneRules.text(ofOffset: offset, separator: ":")
    return "\(local.prefix(10)) \(local.dropFirst(11).prefix(5)) UTC\(suffix)"
  }
}

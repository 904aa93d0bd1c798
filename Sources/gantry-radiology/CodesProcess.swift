internal import ArgumentParser
internal import Bytes
internal import FHIRDepartment
internal import Items
internal import OS
internal import ReportCodes

struct CodesProcess: ParsableCommand {
  static let configuration = CommandConfiguration(commandName: "codes")

  @Argument var files: [String] = []
  @Option var terms: [String] = []
  @Option var encoding: String?
  @Option var procedure: String?
  @Flag var shippedTerms = false
  @Flag var json = false

  func run() throws {
    if shippedTerms {
      try warn(CodeTable.notices)
      return try show(CodeTable.shippedText)
    }
    let table = try CodeTable(paths: terms)
    let outcomes = try (files.isEmpty ? ["-"] : files).map { try code($0, with: table) }
    if outcomes.contains(false) { throw ExitCode.failure }
  }

  /// Returns whether the whole file was read.
  private func code(_ path: String, with table: CodeTable) throws -> Bool {
    var (report, trouble): (ReportText?, String?) = (nil, nil)
    do {
      let bytes = try InputFile(argument: path).read(bytesMax: CodingLimits.fileBytesMax + 1)
      let isHTML = [".html", ".htm"].contains { path.lowercased().hasSuffix($0) }
      let type = (isHTML ? "text/html" : "text/plain") + (encoding.map { "; charset=\($0)" } ?? "")
      report = try ReportText(reading: [ReportFile(bytes, contentType: type, charsetAdvice: "--encoding NAME")])
      trouble = report?.gap
    } catch {
      trouble = "\(error)"
    }
    let judgement = report.map { table.judge($0.text, procedure: procedure) }
    if json {
      let line = JSONValue(fields: [
        "file": .text(path), "error": trouble.map { .text($0) },
        "text": report.flatMap { $0.isConverted ? .text($0.text) : nil },
        "mentions": judgement.map { .array($0.mentions.map(\.json)) },
        "findings": judgement.map { .array($0.findings) },
        "flag": judgement?.flag.map { .text($0.rawValue) },
      ])
      try show(line.compact + "\n")
    } else if let judgement {
      let text = Self.table(judgement.mentions) + Self.verdict(judgement)
      try show(files.count > 1 ? "\(path.printable)\n\(text)\n" : text)
    }
    if let trouble { try warn("\(path): \(trouble)".printable) }
    return trouble == nil
  }

  private static func verdict(_ judgement: ReportJudgement) -> String {
    let findings = judgement.findings.map { finding in
      let traits = [finding["certainty"], finding["side"]].compactMap { $0?.text }.joined(separator: ", ")
      return "\(finding["concept"]?.text ?? "") (\(traits))".printable
    }
    let flag = judgement.flag.map { "Flag \($0.rawValue): \($0.explanation)\n" } ?? ""
    return "\nFindings: \(findings.isEmpty ? "none" : findings.joined(separator: "; "))\n\(flag)"
  }

  private static func table(_ mentions: [Mention]) -> String {
    if mentions.isEmpty { return "The text has no term of the tables.\n" }
    let rows = [["WORDS", "CONCEPT", "KIND", "TRAITS", "CODES"]] + mentions.map(\.row)
    let widths = rows[0].indices.dropLast().map { column in rows.map { $0[column].count + 2 }.max() ?? 0 } + [0]
    return rows.map {
      zip($0, widths).map { $0 + String(repeating: " ", count: max(0, $1 - $0.count)) }.joined() + "\n"
    }.joined()
  }

  private func show(_ text: String) throws { try Files.write(Array(text.utf8), to: 1, "standard output") }
  private func warn(_ line: String) throws { try Files.write(Array("\(line)\n".utf8), to: 2, "standard error") }
}

extension Mention {
  private static let systemNames = [
    "http://hl7.org/fhir/sid/icd-10-cm": "ICD-10-CM", "http://snomed.info/sct": "SNOMED", "http://loinc.org": "LOINC",
    "http://www.nlm.nih.gov/research/umls/rxnorm": "RxNorm", "http://www.ama-assn.org/go/cpt": "CPT",
  ]

  fileprivate var row: [String] {
    let traits = [
      certainty.rawValue, isHistorical ? "past" : nil, isOtherPerson ? "other person" : nil, side?.rawValue,
      isOverruled ? "overruled" : nil,
    ]
    let codes = codes.map { "\(Self.systemNames[$0.system] ?? $0.system) \($0.code)" }
    return [
      text.split(whereSeparator: \.isWhitespace).joined(separator: " "), concept.name, concept.kind.rawValue,
      traits.compactMap { $0 }.joined(separator: ", "), codes.isEmpty ? "-" : codes.joined(separator: ", "),
    ].map(\.printable)
  }
}

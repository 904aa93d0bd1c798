internal import Bytes
internal import CReportCodes
internal import Digests
internal import EmbeddedFiles

/// The shipped concepts and those of a site, ready to be found in reports.
package struct CodeTable: Sendable {
  /// Raise it with each change of the Swift rules that changes results, so that reports are coded again.
  private static let rulesVersion = 7

  package static let shippedText = embedded("codes.csv")
  /// The licences demand these notices beside each copy of the shipped table.
  package static let notices = embedded("NOTICE")

  /// Tables with the same digest give the same mentions.
  package let digest: String
  private let vocabulary: ReportVocabulary

  /// Later files change what earlier ones say. Throws ``CodeTableError``.
  package init(siteFiles: [(name: String, bytes: [UInt8])] = []) throws {
    let files = [(name: "the shipped table", bytes: Array(Self.shippedText.utf8))] + siteFiles
    let cues = Self.embedded("cues.txt")
    var builder = VocabularyBuilder()
    for file in files { try builder.add(CodeRow.rows(of: file.bytes, file: file.name)) }
    vocabulary = builder.vocabulary(cues: try Cues.phrases(in: cues))
    let inputs = [Array("\(Self.rulesVersion) \(cues)".utf8)] + files.map(\.bytes)
    digest = SHA256.hash(inputs.flatMap { SHA256.hash($0) }).hexadecimal
  }

  /// In the order of the text, each by its own sentence and section. The time is linear in the text's length.
  package func mentions(in text: String) -> [Mention] { statements(of: text, procedure: nil).flatMap(\.mentions) }

  /// - Parameter procedure: such as "MRI right knee". It gives site and side where the text does not.
  package func judge(_ text: String, procedure: String? = nil) -> ReportJudgement {
    ReportJudgement(statements(of: text, procedure: procedure), text: text, vocabulary)
  }

  private func statements(of text: String, procedure: String?) -> [ReportStatement] {
    ReportReading(text, procedure: procedure, vocabulary).statements()
  }

  private static func embedded(_ name: String) -> String {
    guard let text = EmbeddedFolder(report_code_files).texts[name] else { fatalError("\(name) is not embedded") }
    return text
  }
}

package struct CodeTableError: Error, CustomStringConvertible {
  package let description: String

  init(file: String, line: Int?, _ cause: String) {
    description = "\(file)\(line.map { ", line \($0)" } ?? ""): \(cause)"
  }
}

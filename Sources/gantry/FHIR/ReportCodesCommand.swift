internal import ArgumentParser
internal import Encodings
internal import Glibc
internal import ServiceKit

struct ReportCodesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "codes", abstract: "Prints the findings, anatomy and medications in reports, with their codes.",
    discussion: """
      It reads text, HTML, PDF, PNG, JPEG and TIFF, and needs no cluster. It exits with 1 if it cannot read a whole file.
      Examples:
        echo 'Small left pleural effusion. No pneumothorax.' | gantry fhir codes
        echo 'Joint effusion.' | gantry fhir codes --procedure 'MRI right knee'
        gantry fhir codes report.pdf scan.tiff --terms site.csv --json
        gantry fhir codes report.txt --encoding windows-1252
        gantry fhir codes --shipped-terms > shipped.csv
      """)

  @Argument(help: ArgumentHelp("A report. None, or -, means standard input.", valueName: "file")) var files: [String] =
    []
  @Option(help: ArgumentHelp("A table of the site's own terms. It may be repeated.", valueName: "file")) var terms:
    [String] = []
  @Option(help: ArgumentHelp("The encoding of reports without a byte-order mark. Default: UTF-8.", valueName: "name"))
  var encoding: String?
  @Option(help: ArgumentHelp("The examination. It gives site and side where the text does not.", valueName: "text"))
  var procedure: String?
  @Flag(help: "Print the table that comes with Gantry.") var shippedTerms = false
  @Flag(help: "Print one line of JSON for each file.") var json = false

  func validate() throws {
    if shippedTerms, json || procedure != nil || encoding != nil || !(files + terms).isEmpty {
      throw ValidationError("Give --shipped-terms alone.")
    }
    if let cause = encoding.flatMap(EncodingChoice.refusal) { throw ValidationError("--encoding: \(cause).") }
    if !shippedTerms, files.isEmpty, isatty(0) == 1 { throw ValidationError("Name a file, or - to type a report.") }
  }

  func run() throws {
    let flags = terms.map { "--terms=\($0)" } + (json ? ["--json"] : []) + (shippedTerms ? ["--shipped-terms"] : [])
    let options = [procedure.map { "--procedure=\($0)" }, encoding.map { "--encoding=\($0)" }].compactMap { $0 }
    try RadiologyProgram.run(["codes"] + flags + options + ["--"] + files)
  }
}

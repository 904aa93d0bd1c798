internal import Drills
internal import Glibc
internal import Load

/// Where the reports of drills go.
struct DrillOutputs {
  private let json: OutputFile?
  private let pages: [OutputFile]?
  let summaries: SummaryFiles

  /// Makes the files before anything runs.
  init(json: String?, html: String?, summaries: SummaryOptions, drills: [Drill], inputs: DrillInputs) throws {
    let paths: [String]? = html.map { PagePaths.paths($0, of: drills.map(\.source)) }
    for path in paths ?? [] { try OutputFile.refuseShared([("--json", json), ("--html", path)] + summaries.paths) }
    if let json { try inputs.refuse("--json", writingTo: json) }
    for path: String in paths ?? [] { try inputs.refuse("--html", writingTo: path) }
    for case (let option, let path?) in summaries.paths { try inputs.refuse(option, writingTo: path) }
    self.summaries = try summaries.open()
    self.json = try json.map { try OutputFile($0) }
    pages = try paths?.map { try OutputFile($0) }
  }

  /// - Parameters:
  ///   - page: nil where there is none to show.
  ///   - number: of the drill.
  func write(json bytes: [UInt8], page: String?, of number: Int) throws {
    try json?.write(bytes + [UInt8(ascii: "\n")])
    if let pages, let page { try pages[number].write(Array(page.utf8)) }
  }

  /// A text for people, beside the JSON where that goes to standard output.
  ///
  /// - Parameter text: told whether it may have colours.
  func show(_ text: (Bool) -> String) {
    let toStandardError = json?.isStandardOutput == true || summaries.usesStandardOutput
    let isColoured = isatty(toStandardError ? 2 : 1) == 1 && getenv("NO_COLOR") == nil
    if toStandardError { Terminal.note(text(isColoured)) } else { Terminal.print(text(isColoured)) }
  }
}

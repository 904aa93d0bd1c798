internal import ArgumentParser
internal import History
internal import Load

struct LoadCheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", _superCommandName: "gantry load",
    abstract: "Checks recorded histories for linearizability.",
    discussion: """
      Exits with status 99 if a history is not linearizable or has no verdict. There is no verdict if the search \
      exceeds its budget, or if no response shows an item's value.
      --json prints one line per file with the members file, verdict (linearizable, violation, exhausted, tooLittle), \
      operations, unknown, steps and, if available, key and evidence.
      Example: gantry load check h.jsonl
      """)

  @Argument(help: ArgumentHelp("A history that 'load --history' has written; each is judged alone.", valueName: "file"))
  var files: [String]
  @Option(help: ArgumentHelp("Steps that the search for one key may take.", valueName: "number"))
  var budget = LinearizabilityChecker.standardBudget
  @Flag(help: "Answer in JSON, a line for each file.") var json = false

  func run() throws {
    var isRight = true
    for file in files {
      let verdict = try judge(file)
      if json { Terminal.raw(verdict.json(file: file)) } else { Terminal.print("\(file): \(verdict)") }
      if !verdict.isProof { isRight = false }
    }
    if !isRight { throw ExitCode(99) }
  }

  private func judge(_ file: String) throws -> Verdict {
    var reader = HistoryReader()
    var entries: [HistoryEntry] = []
    do {
      try InputFile.read(file) { try reader.read($0) { entries.append($0) } }
      try reader.finish()
      return try LinearizabilityChecker(budget: budget).check(entries)
    } catch let error as HistoryError {
      throw LoadError("\(file): \(error)")
    }
  }
}

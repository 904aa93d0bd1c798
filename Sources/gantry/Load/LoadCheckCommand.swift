internal import ArgumentParser
internal import History
internal import Load
internal import OS

struct LoadCheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check", _superCommandName: "gantry load",
    abstract: "Checks recorded histories for linearizability or serialisability.",
    discussion: """
      Exits with status 99 if a history is not linearizable or has no verdict. There is no verdict if the search \
      exceeds its budget, or if no response shows an item's value.
      --json prints one line per file with the members file, verdict (linearizable, violation, exhausted, tooLittle), \
      operations, unknown, steps and, if available, key and evidence.
      A history of transactions must be serialisable in an order that respects real time. Its members are file, \
      verdict (serializable, violation, tooLittle), evidence, committed, aborted, unknown, writes and orderedWrites.
      Example: gantry load check h.jsonl
      """)

  @Argument(help: ArgumentHelp("A history that 'load --history' has written; each is judged alone.", valueName: "file"))
  var files: [String]
  @Option(help: ArgumentHelp("Steps that the search for one key may take.", valueName: "number"))
  var budget = LinearizabilityChecker.standardBudget
  @Flag(help: "Answer in JSON, a line for each file.") var json = false

  func run() throws {
    if try files.map(judge).contains(false) { throw ExitCode(99) }
  }

  /// Prints the verdict, and returns whether the history is proven right.
  private func judge(_ file: String) throws -> Bool {
    var reader = HistoryReader()
    var entries: [HistoryEntry] = []
    var transactions: [RecordedTransaction] = []
    do {
      let input = try InputFile(file)
      while let piece = try input.nextPiece() { try reader.read(piece, entries: &entries, transactions: &transactions) }
      try reader.finish()
      guard transactions.isEmpty else {
        let verdict: TransactionVerdict = try SerializabilityChecker.check(transactions)
        show("\(file): \(verdict)", verdict.json(file: file))
        return verdict.judgement == .serializable
      }
      let verdict: Verdict = try LinearizabilityChecker(budget: budget).check(entries)
      show("\(file): \(verdict)", verdict.json(file: file))
      return verdict.isProof
    } catch let error as HistoryError {
      throw LoadError("\(file): \(error)")
    }
  }

  private func show(_ text: String, _ line: [UInt8]) {
    if json { Terminal.raw(line) } else { Terminal.print(text) }
  }
}

internal import ArgumentParser
internal import Bytes
internal import Items
internal import Records

struct DoubtsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doubts", abstract: "Lists all that waits for a person in a department, and settles it.",
    discussion: """
      The list has the doubts of charts, refused messages, identity conflicts, and images without an order.
      Examples:
        gantry doubts
        gantry doubts show ID
        gantry doubts dismiss ID
        gantry doubts apply ID --amount 120.50
        gantry doubts log
      """,
    subcommands: [
      ListDoubtsCommand.self, ShowDoubtCommand.self, DismissDoubtsCommand.self, ApplyDoubtsCommand.self,
      DecisionLogCommand.self,
    ], defaultSubcommand: ListDoubtsCommand.self)
}

/// Chooses the doubts of one kind.
struct DoubtKindOption: ParsableArguments {
  @Option(help: "The doubts of this kind, such as NO_PRICE.") var kind: String?

  func validate() throws {
    guard let kind, !DoubtEntry.isKind(kind.uppercased()) else { return }
    throw ValidationError("There is no kind '\(kind.printable)'. gantry doubts shows the kind of each doubt.")
  }

  /// All, if no kind is given.
  func entries(of list: DoubtList) async throws -> [DoubtEntry] {
    let all = try await list.all()
    guard let word = kind?.uppercased() else { return all }
    return all.filter { $0.kind == word }
  }
}

struct ListDoubtsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Lists the open doubts, oldest first.",
    discussion: """
      Examples:
        gantry doubts
        gantry doubts --kind NO_PRICE --json
      """)

  @OptionGroup var choice: DoubtKindOption
  @OptionGroup var options: GatewayOptions
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    try await options.withTable { _, table in
      let entries = try await choice.entries(of: DoubtList(table))
      if json { return Terminal.json(.members(["doubts": .array(entries.map(\.json))])) }
      let columns = ["id", "since", "kind", "patient", "name", "order", "title"]
      AnswerPrinter.printTable(entries.map(Self.row), columns: columns, ifEmpty: "no doubt is open")
      if !entries.isEmpty { Terminal.note("To see how to settle one, run: gantry doubts show ID\(options.flags)") }
    }
  }

  private static func row(_ entry: DoubtEntry) -> [String] {
    let since = entry.since.replacing(/\.\d+/, with: "")
    let cells: [String?] = [entry.id, since, entry.kind, entry.patient, entry.name, entry.order, entry.title]
    return cells.map { $0 ?? "" }
  }
}

struct DecisionLogCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "log", abstract: "Lists who has decided what, oldest first.",
    discussion: """
      It also has the decisions of gantry hl7 and gantry imaging review.
      Examples:
        gantry doubts log
        gantry doubts log ID --json
      """)

  @Argument(help: "Only the decisions about this id.") var id: String?
  @OptionGroup var options: GatewayOptions
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    try await options.withTable { _, table in
      let rows = try await Decision.list(about: id, in: table)
      let columns = Decision.columns
      if json { return AnswerPrinter.printJSON(rows, columns: columns, named: "decisions") }
      AnswerPrinter.printTable(rows, columns: columns, ifEmpty: "no decision is logged")
    }
  }
}

extension Terminal {
  /// A document on one line.
  static func json(_ document: JSONValue) { raw(document.serialized + [0x0A]) }
}

internal import ArgumentParser
internal import Bytes
internal import Items
internal import Losses
internal import OS
internal import Records

/// Which doubts a command settles, and in whose name.
struct SettlingOptions: ParsableArguments {
  @Argument(help: ArgumentHelp("An id that gantry doubts lists.", valueName: "id")) var ids: [String] = []
  @OptionGroup var choice: DoubtKindOption
  @OptionGroup var decider: DeciderOption
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    guard ids.isEmpty != (choice.kind == nil) else { throw ValidationError("Give either ids or --kind.") }
  }

  func entries(of list: DoubtList) async throws -> [DoubtEntry] {
    if ids.isEmpty { return try await choice.entries(of: list) }
    return try await list.entries(named: ids)
  }

  /// Goes on after a doubt that cannot be settled, and fails at the end.
  ///
  /// - Parameter outcome: such as `dismissed`.
  func settle(_ entries: [DoubtEntry], as outcome: String, _ body: (DoubtEntry) async throws -> Void) async throws {
    var settled: [JSONValue] = []
    var failed: [JSONValue] = []
    defer { if json { Terminal.json(.members(["settled": .array(settled), "failed": .array(failed)])) } }
    if entries.isEmpty { Terminal.note("no doubt of this kind is open") }
    for entry in entries {
      do {
        try await body(entry)
        settled.append(.text(entry.id))
        if !json { Terminal.print("\(outcome) \(entry.id.printable)") }
      } catch let error as CommandError {
        failed.append(.members(["id": .text(entry.id), "reason": .text(error.message)]))
        Terminal.fail("\(entry.id.printable): \(error.message)")
      }
    }
    if !failed.isEmpty { throw ExitCode.failure }
  }
}

struct DismissDoubtsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dismiss", abstract: "Takes doubts off the list, and leaves the charts as they are.",
    discussion: """
      A kept message is deleted without being applied.
      Examples:
        gantry doubts dismiss q-5f0c1a9e77d2 --by 'Bo Heron'
        gantry doubts dismiss --kind UNKNOWN_PRIORITY --dry-run
      """)

  @OptionGroup var settling: SettlingOptions
  @OptionGroup var options: GatewayOptions
  @OptionGroup var loss: LossOptions

  func run() async throws {
    try await options.withTable { _, table in
      let list = DoubtList(table)
      let entries = try await settling.entries(of: list)
      try loss.approve(entries.map(Self.dismissal), asJSON: settling.json)
      try await settling.settle(entries, as: "dismissed") { try await list.dismiss($0, by: settling.decider.name) }
    }
  }

  private static func dismissal(of entry: DoubtEntry) -> Loss {
    if entry.source == .message {
      return Loss(.delete, "the kept message \(entry.id), which was never applied", .named)
    }
    return Loss(.forget, "the doubt \(entry.id) (\(entry.kind))", .named)
  }
}

struct ApplyDoubtsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "apply", abstract: "Bills, credits or reopens what a doubt is about.",
    discussion: """
      gantry doubts show says what it does for a doubt. It goes on after one that it cannot settle, and exits with 1.
      Examples:
        gantry doubts apply q-5f0c1a9e77d2
        gantry doubts apply q-5f0c1a9e77d2 --amount 120.50
        gantry doubts apply --kind NO_PRICE
      """)

  @OptionGroup var settling: SettlingOptions
  @Option(help: "For a missing price: the whole amount, such as 120.50. Default: the price list's.") var amount: String?
  @Option(help: "For contrast: the code to bill it under. Default: the price list's.") var code: String?
  @OptionGroup var options: GatewayOptions

  func validate() throws {
    if amount != nil || code != nil, settling.ids.count != 1 {
      throw ValidationError("--amount and --code are for one id. For many, load a list with gantry prices load.")
    }
    guard let amount else { return }
    do { _ = try Money(typed: amount) } catch { throw ValidationError("--amount: \(error).") }
  }

  func run() async throws {
    try await options.withTable { _, table in
      let list = DoubtList(table)
      let entries = try await settling.entries(of: list)
      if let other = entries.first(where: { !$0.hasRemedy }) {
        throw CommandError(
          "\(other.id) has nothing to apply; settle it in another way:\n\(options.commands(for: other))")
      }
      try await settling.settle(entries, as: "applied") {
        try await list.apply($0, amount: amount, code: code, by: settling.decider.name)
      }
    }
  }
}

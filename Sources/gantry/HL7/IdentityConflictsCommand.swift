internal import ArgumentParser
internal import Gateway
internal import Losses
internal import Records
internal import Senders

struct IdentityConflictsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "conflicts", abstract: "Lists pairs of patients that share an identifier, or dismisses one.",
    discussion: """
      If the two are one person, merge them with an A40. If they are two, dismiss the conflict.
        gantry hl7 conflicts
        gantry hl7 conflicts --dismiss ID
      """)

  @OptionGroup var options: GatewayOptions
  @Option(help: ArgumentHelp("Take this conflict off the list for good.", valueName: "id")) var dismiss: String?
  @OptionGroup var decider: DeciderOption
  @OptionGroup var loss: LossOptions
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    try await options.withTable { _, table in
      if let dismiss {
        guard let conflict = try await IdentityConflict.find(dismiss, in: table) else {
          throw GatewayFailure("there is no conflict '\(dismiss)'; gantry hl7 conflicts lists the ids")
        }
        try loss.approve([Loss(.forget, "the conflict \(dismiss)", .named)], asJSON: json)
        try await conflict.dismiss(in: table, by: decider.name)
      }
      let rows = try await IdentityConflict.list(in: table)
      if json { return AnswerPrinter.printJSON(rows, columns: IdentityConflict.columns, named: "conflicts") }
      AnswerPrinter.printTable(rows, columns: IdentityConflict.columns, ifEmpty: "no conflict is open")
    }
  }
}

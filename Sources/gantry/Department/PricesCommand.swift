internal import ArgumentParser
internal import Records

struct PricesCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prices", abstract: "Shows or replaces the list that prices examinations and contrast.",
    discussion: """
      Examples:
        gantry prices load prices.csv
        gantry prices
        gantry prices --csv > prices.csv
      """,
    subcommands: [ListPricesCommand.self, LoadPricesCommand.self, ClearPricesCommand.self],
    defaultSubcommand: ListPricesCommand.self)
}

struct ListPricesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "list", abstract: "Prints the price list.",
    discussion: """
      Examples:
        gantry prices
        gantry prices --csv > prices.csv
      """)

  @OptionGroup var options: GatewayOptions
  @Flag(help: "Print a file that gantry prices load takes.") var csv = false
  @Flag(help: "Print JSON.") var json = false

  func validate() throws {
    if csv, json { throw ValidationError("Give either --csv or --json.") }
  }

  func run() async throws {
    try await options.withTable { _, table in
      let prices = try await SitePrices(table).all()
      if csv { return Terminal.raw(Array(PriceFile.text(of: prices).utf8)) }
      let rows = prices.map { PriceFile.cells(of: $0) }
      if json { return AnswerPrinter.printJSON(rows, columns: PriceFile.columns, named: "prices") }
      let note = "there is no price list; load one with: gantry prices load FILE\(options.flags)"
      AnswerPrinter.printTable(rows, columns: PriceFile.columns, ifEmpty: note)
    }
  }
}

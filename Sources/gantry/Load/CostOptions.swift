internal import ArgumentParser
internal import Load

/// `--cost` and `--prices`, for loads and drills.
struct CostOptions: ParsableArguments {
  @Flag(name: .customLong("cost"), help: "Print the cost on Amazon with a table of units and prices, not as one line.")
  var showsTable = false
  @Option(
    name: .customLong("prices"),
    help: ArgumentHelp(
      "A YAML file for the report's cost on Amazon: date, region, currency, and the price of a million units of reads, "
        + "writes, replicatedWrites and streamReads. Default: \(PriceList.builtIn.region) on \(PriceList.builtIn.date).",
      valueName: "file"))
  var pricesPath: String?

  func prices() throws -> PriceList { try PriceList.load(path: pricesPath) }
}

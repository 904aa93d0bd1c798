internal import ArgumentParser
internal import Encodings
internal import Items
internal import Losses
internal import Records
internal import Settings

struct LoadPricesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "load", abstract: "Replaces the price list by a CSV file.",
    discussion: """
      The header names code and price. Contrast also has an agent, and the unit ml if its price is for one millilitre.
      Other columns are ignored. What is billed already stays as it is.
        code,price,agent,unit
        70450,310.00,,
        Q9967,0.42,iohexol,ml
      Examples:
        gantry prices load prices.csv
        gantry prices load prices.csv --encoding windows-1252 --dry-run
      """)
  private static let fileBytesMax = 16 << 20

  @Argument(help: "The CSV file.") var file: String
  @Option(help: ArgumentHelp("The encoding of a file without a byte-order mark. Default: UTF-8.", valueName: "name"))
  var encoding: String?
  @OptionGroup var replacement: PriceReplacement

  func validate() throws {
    if let cause = encoding.flatMap(EncodingChoice.refusal) { throw ValidationError("--encoding: \(cause).") }
  }

  func run() async throws {
    let bytes = try TextFile.bytes(file, bytesMax: Self.fileBytesMax, tooLarge: "so it is not a price list")
    let choice = EncodingChoice(path: file, or: encoding, namedWith: "--encoding NAME")
    let list = try read(try TextFile.text(of: bytes, in: file, choice))
    for note in list.notes { Terminal.note("warning: \(file): \(note)") }
    try await replacement.replace(by: list.prices)
  }

  private func read(_ text: String) throws -> PriceFile {
    do throws(PriceFile.Fault) { return try PriceFile(text) } catch {
      throw SettingsError(file: file, line: error.line, error.message)
    }
  }
}

struct ClearPricesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "clear", abstract: "Empties the price list, so that only senders give prices.",
    discussion: "Example:\n  gantry prices --csv > prices.csv && gantry prices clear")

  @OptionGroup var replacement: PriceReplacement

  func run() async throws { try await replacement.replace(by: []) }
}

/// Puts a new list in the place of the site's, and says what follows from it.
struct PriceReplacement: ParsableArguments {
  private static let missingPrices: [DoubtKind] = [.noPrice, .unpricedContrast]

  @OptionGroup var options: GatewayOptions
  @OptionGroup var loss: LossOptions
  @Flag(help: "Print JSON.") var json = false

  func replace(by prices: [Price]) async throws {
    try await options.withTable { _, table in
      let change = PriceChange(from: try await SitePrices(table).all(), to: prices)
      try loss.approve(Self.losses(change), asJSON: json)
      try await SitePrices(table).replace(by: prices)
      let open = try await DoubtList(table).entries(of: Self.missingPrices)
      if json { return Terminal.json(Self.document(change, open)) }
      Terminal.print(change.description)
      if !prices.isEmpty { offerBilling(of: open) }
    }
  }

  private func offerBilling(of open: [DoubtEntry]) {
    for kind in Self.missingPrices.map(\.rawValue) {
      let count = open.filter { $0.kind == kind }.count
      let offer = count == 0 ? "" : ". To bill by the list, run: gantry doubts apply --kind \(kind)\(options.flags)"
      Terminal.print("Open \(kind) doubts: \(count)\(offer)")
    }
  }

  private static func losses(_ change: PriceChange) -> [Loss] {
    let share = "of the list's \(change.earlierCount) prices"
    var losses: [Loss] = []
    if change.removed > 0 { losses.append(Loss(.delete, "\(change.removed) \(share)", .named)) }
    if change.changed > 0 { losses.append(Loss(.overwrite, "\(change.changed) \(share)", .named)) }
    return losses
  }

  private static func document(_ change: PriceChange, _ open: [DoubtEntry]) -> JSONValue {
    let counts: [JSONValue.Member] = missingPrices.map(\.rawValue).map { (kind: String) in
      let count: Int = open.filter { $0.kind == kind }.count
      return JSONValue.Member(name: Array(kind.utf8), value: JSONValue.integer(count))
    }
    return JSONValue.members([
      "prices": .integer(change.count), "added": .integer(change.added), "changed": .integer(change.changed),
      "removed": .integer(change.removed), "openDoubts": .object(counts),
    ])
  }
}

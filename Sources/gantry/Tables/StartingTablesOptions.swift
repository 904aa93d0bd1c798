internal import ArgumentParser
internal import Encodings
internal import OS
internal import Settings
internal import Templates
internal import Topology

/// `--tables`, `--parameter`, `--items` and `--encoding`, for each command that starts a cluster.
struct StartingTablesOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Start with the tables of this template, such as CloudFormation or serverless.yml. May be repeated.",
      valueName: "file"))
  var tables: [String] = []
  @Option(help: ArgumentHelp("A value that a template needs. May be repeated.", valueName: "name=value"))
  var parameter: [String] = []
  @Option(
    help: ArgumentHelp(
      "Fill a table of --tables from JSON, CSV, Ion or an export. One table needs no name. May be repeated.",
      valueName: "table=file"))
  var items: [String] = []
  @Option(
    help: ArgumentHelp(
      "The encoding of all files of --items without a byte-order mark, as in --encoding windows-1250. Default: UTF-8.",
      valueName: "name"))
  var encoding: String?

  var isGiven: Bool { !tables.isEmpty }

  /// The same options for another command line.
  var words: [String] {
    let lists = [
      ("tables", tables), ("parameter", parameter), ("items", items), ("encoding", encoding.map { [$0] } ?? []),
    ]
    return lists.flatMap { option, values in values.map { "--\(option)=\($0)" } }
  }

  /// What may be the path of a file that is read.
  var paths: [String] { tables + items + items.compactMap { Self.pair($0)?.value } }

  func validate() throws {
    guard isGiven || (parameter + items).isEmpty else {
      throw ValidationError("--parameter and --items need --tables.")
    }
    guard !(tables + items).contains("") else { throw ValidationError("--tables and --items take a file.") }
    if encoding != nil, items.isEmpty { throw ValidationError("--encoding needs --items.") }
    if let cause = encoding.flatMap(EncodingChoice.refusal) { throw ValidationError("--encoding: \(cause).") }
    _ = try Self.parameters(parameter)
  }

  /// Reads and checks all files, and prints their notes.
  func read() throws -> StartingTables {
    var given = StartingTables()
    let template = try TableTemplate(paths: tables, parameters: Self.parameters(parameter))
    for table in template.tables { given.add(table, from: template.places[table.name] ?? "") }
    given.notes += template.notes
    for seed in template.seeds { try given.addItems(seed.items, from: seed.place, to: seed.table) }
    for word in items {
      let (table, path) = try Self.itemFile(word, among: given.names)
      try given.addItems(at: path, encoding: encoding, to: table)
    }
    for note in given.notes { Terminal.note(note) }
    return given
  }

  static func parameters(_ words: [String]) throws -> [String: String] {
    var values: [String: String] = [:]
    for word in words {
      guard let (name, value) = Self.pair(word) else { throw ValidationError("--parameter takes NAME=VALUE.") }
      guard values.updateValue(value, forKey: name) ?? value == value else {
        throw ValidationError("--parameter gives \(name) two values.")
      }
    }
    return values
  }

  /// A path may hold `=` too.
  private static func itemFile(_ word: String, among names: [String]) throws -> (table: String, path: String) {
    if let (name, path) = pair(word), names.contains(name) || !Files.exists(word) { return (name, path) }
    guard names.count == 1 else {
      throw ValidationError(
        "--items \(word) needs its table, as in --items TABLE=FILE. The tables are: \(names.joined(separator: ", ")).")
    }
    return (names[0], word)
  }

  private static func pair(_ word: String) -> (name: String, value: String)? {
    guard let sign = word.firstIndex(of: "="), sign != word.startIndex else { return nil }
    return (String(word[..<sign]), String(word[word.index(after: sign)...]))
  }
}

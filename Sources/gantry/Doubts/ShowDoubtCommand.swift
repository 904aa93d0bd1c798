internal import ArgumentParser
internal import Bytes
internal import Items
internal import Records
internal import ReportKit

struct ShowDoubtCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "show", abstract: "Prints all about one doubt, and the commands that settle it.",
    discussion: "Example:\n  gantry doubts show q-5f0c1a9e77d2")

  @Argument(help: "An id that gantry doubts lists.") var id: String
  @OptionGroup var options: GatewayOptions
  @Flag(help: "Print JSON.") var json = false

  func run() async throws {
    try await options.withTable { _, table in
      for entry in try await DoubtList(table).entries(named: [id]) {
        if json { Terminal.json(document(entry)) } else { Terminal.print(text(entry)) }
      }
    }
  }

  private func text(_ entry: DoubtEntry) -> String {
    var table = TextTable(["id", entry.id.printable], words: [0, 1])
    let fields: KeyValuePairs<String, String?> = [
      "kind": entry.kind, "since": entry.since, "detail": entry.detail, "patient": entry.patient, "name": entry.name,
      "order": entry.order,
    ]
    for field in fields {
      if let value = field.value { table.add([field.key, value.printable]) }
    }
    for fact in entry.facts { table.add([fact.name, fact.value.printable]) }
    let advice = entry.correction.map { "\n\($0)" } ?? ""
    return "\(entry.explanation.printable)\(advice)\n\n\(table.text)\n\(options.commands(for: entry))"
  }

  private func document(_ entry: DoubtEntry) -> JSONValue {
    let facts = entry.facts.map { JSONValue.Member(name: Array($0.name.utf8), value: JSONValue.text($0.value)) }
    return entry.json.setting(["facts": JSONValue.object(facts), "commands": entry.commands.json(flags: options.flags)])
  }
}

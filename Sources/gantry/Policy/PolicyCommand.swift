internal import ArgumentParser
internal import Items
internal import Policies
internal import Settings

struct PolicyCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "policy", abstract: "Checks IAM policies, and explains their decisions.",
    discussion: """
      Examples:
        gantry policy check patient.json
        gantry policy explain Scan charts --user ann
      """,
    subcommands: [CheckPolicyCommand.self, ExplainPolicyCommand.self])
}

struct CheckPolicyCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "check", abstract: "Finds errors in policies, and ways to bypass their key conditions.",
    discussion: """
      Exits with 1 for an error or a rule that cannot take effect, and with 99 for warnings.
      Examples:
        gantry policy check patient.json reports.json
        gantry policy check table.json --kind resource
      """)

  @Argument(help: "The policies of one user, role or resource.") var files: [String]
  @Option(help: "identity, resource or trust.") var kind: String = "identity"
  @Flag(help: "Print one JSON document.") var json: Bool = false

  func run() throws {
    guard let use = PolicyDocument.Kind(rawValue: kind) else {
      throw ValidationError("--kind takes identity, resource or trust.")
    }
    let documents = try files.map { try PolicyDocument.proposed(TextFile.read($0), kind: use, name: $0) }
    let warnings: [String] = PolicyWarnings.of(documents)
    if json {
      Terminal.raw(JSONValue.members(["warnings": .array(warnings.map { .text($0) })]).serialized + [0x0A])
    } else {
      Terminal.print(warnings.isEmpty ? "No errors and no warnings." : warnings.joined(separator: "\n"))
    }
    guard warnings.isEmpty else { throw ExitCode(99) }
  }
}

extension PolicyDocument {
  static func read(_ path: String, _ kind: Kind) throws -> PolicyDocument {
    try PolicyDocument(Array(TextFile.read(path).utf8), kind: kind, name: path)
  }
}

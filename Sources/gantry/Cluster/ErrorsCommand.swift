internal import Admin
internal import ArgumentParser
internal import Environment
internal import Items
internal import Load
internal import OS
internal import Settings
internal import Topology

struct ErrorsCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "errors", abstract: "Makes chosen API calls fail, wait or return old data.",
    discussion: "Example: gantry cluster errors add ThrottlingException --share 0.1",
    subcommands: [AddErrorsCommand.self, ListErrorsCommand.self, HealErrorsCommand.self])

  static func print(_ rules: [ErrorRuleState], json: Bool, ifEmpty: String) {
    if json { return Terminal.print("{\"rules\":[\(rules.map(\.json).joined(separator: ","))]}\n") }
    Terminal.print(rules.isEmpty ? ifEmpty : rules.map(\.text).joined(separator: "\n"))
  }
}

struct AddErrorsCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "add", abstract: "Adds a rule. It applies at every coordinator.",
    discussion: """
      Changed answers have the header x-gantry-injected.
      Examples:
        gantry cluster errors add ThrottlingException --share 0.1 --attempts 1
        gantry cluster errors add disconnect-after --operation UpdateItem --calls 1
        gantry cluster errors add stale-read --table orders --duration 30s
        gantry cluster errors add REGION_DISABLED --region eu-west-1
        gantry cluster errors add SlowDown --operation PutObject --calls 2
      """)

  @Argument(
    help: ArgumentHelp(
      "An error of DynamoDB, S3, HealthImaging or HealthLake, or one of: "
        + "\((InjectedEffect.allCases.map(\.rawValue) + FailureState.allCases.map(\.rawValue)).joined(separator: ", "))."
    ))
  var error: String
  @Option(help: "Only these operations, with commas.") var operation: String?
  @Option(help: "Only calls that use this table or bucket.") var table: String?
  @Option(help: "Only calls that this region serves.") var region: String?
  @Option(help: "Only calls that name a partition key with this prefix.") var keyPrefix: String?
  @Option(help: "Only calls that are signed with this access key id.") var accessKey: String?
  @Option(help: "The share of these calls that is changed, at most 1. (default: 1)") var share: Double?
  @Option(help: "End after changing this many calls.") var calls: Int?
  @Option(help: "Fail only so many attempts of one call, and never make an SDK give up.") var attempts: Int?
  @Option(help: "End after this time, such as 500ms, 30s or 5m.") var duration: String?
  @Option(help: "The same seed picks the same calls. (default: 1)") var seed: Int?
  @Option(help: "The time of delay, stale-read, index-lag and kinesis-reorder. (default: 1000)") var delayMs: Int?
  @Option(help: "The share of the items that partial-batch leaves out. (default: 0.5)") var itemShare: Double?
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let rule: ErrorRule = try parsedRule()
    let commands: ErrorCommands = ErrorCommands(try options.folder())
    let state: ErrorRuleState = try await commands.add(rule)
    Terminal.print(options.json ? state.json + "\n" : "added rule \(state.id): \(state.rule)")
    if let warning: String = state.warning { Terminal.note("warning: \(warning)") }
  }

  private func parsedRule() throws -> ErrorRule {
    let texts: [(StaticString, String?)] = [
      ("error", error), ("operation", operation), ("table", table), ("region", region), ("keyPrefix", keyPrefix),
      ("accessKey", accessKey),
    ]
    let numbers: [(StaticString, String?)] = [
      ("share", share?.description), ("calls", calls?.description), ("durationMs", try durationMs()?.description),
      ("seed", seed?.description), ("delayMs", delayMs?.description), ("itemShare", itemShare?.description),
      ("attempts", attempts?.description),
    ]
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    for case (let name, let text?) in texts {
      writer.key(name)
      writer.string(text)
    }
    for case (let name, let number?) in numbers {
      writer.key(name)
      writer.rawValue(Array(number.utf8))
    }
    writer.endObject()
    do throws(SettingsError) {
      return try ErrorRule(parsing: String(decoding: writer.bytes, as: UTF8.self), file: "rule")
    } catch let failure {
      throw ValidationError(failure.message)
    }
  }

  private func durationMs() throws -> UInt64? {
    guard let duration else { return nil }
    guard let span: Span = Span(text: duration) else {
      throw ValidationError("--duration takes a time of at most a day, such as 500ms, 30s or 5m.")
    }
    return span.nanoseconds / 1_000_000
  }
}

struct ListErrorsCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "list", abstract: "Lists the rules, and how many calls each has changed.",
    discussion: "Example: gantry cluster errors list --json")

  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let commands: ErrorCommands = ErrorCommands(try options.folder())
    let rules: [ErrorRuleState] = try await commands.list()
    ErrorsCommand.print(rules, json: options.json, ifEmpty: "there are no rules")
  }
}

struct HealErrorsCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "heal", abstract: "Removes one rule, or all.",
    discussion: """
      Examples:
        gantry cluster errors heal
        gantry cluster errors heal 5f0c2a91
      """)

  @Argument(help: "The id of a rule.") var id: String?
  @Option(help: "Only the rules for this access key id.") var accessKey: String?
  @OptionGroup var options: RunningClusterOptions

  func run() async throws {
    let folder: DataFolder = try options.folder()
    let rules: [ErrorRuleState] = try await ErrorCommands(folder).heal(id: id, accessKey: accessKey)
    if let id, rules.isEmpty {
      throw CommandError("there is no rule '\(id)'; see: gantry cluster errors list\(options.dataFlag)")
    }
    ErrorsCommand.print(rules, json: options.json, ifEmpty: "there were no rules")
  }
}

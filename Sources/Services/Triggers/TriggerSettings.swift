internal import Client
internal import Glibc
internal import OS
package import ServiceKit
internal import Settings

/// The file that a cluster writes for one of its triggers.
package struct TriggerSettings {
  package let process: ProcessSettings
  package let endpoint: String
  package let region: String
  package private(set) var plan: TriggerPlan
  private let section: SettingsSection

  private static let keys =
    TriggerPlan.keys + ProcessSettings.keys(name: TriggerService.role) + [
      SettingKey("endpoint", .text("http://host:port[,…]"), "The cluster's API."),
      SettingKey("region", .text("a region name"), "The region that requests are signed for."),
      SettingKey("state", .text("a folder"), "For checkpoints and failed batches."),
      SettingKey("workingFolder", .text("a folder"), "Where the command runs."),
      SettingKey("keyFile", .text("a file"), default: "none", "The access key of the trigger and its command."),
      SettingKey("authorities", .text("a PEM file"), default: "none", "The authorities that both trust."),
    ]

  package init(path: String) throws {
    section = try SettingsSection.load(path: path, keys: Self.keys)
    process = try ProcessSettings(section)
    (endpoint, region) = (try section.text("endpoint"), try section.text("region"))
    plan = try TriggerPlan(section, state: section.text("state"))
    plan.keyFile = try section.given("keyFile")
  }

  /// Changes this process's folder and variables. The function inherits them, so its DynamoDB client calls this cluster.
  /// Call it before other threads start.
  package func enter() throws {
    let folder = try section.text("workingFolder")
    guard chdir(folder) == 0 else { throw CommandError.system("cannot enter \(folder)", errno) }
    for name in ["SESSION_TOKEN", "PROFILE", "DEFAULT_PROFILE", "ENDPOINT_URL_DYNAMODB"] { unsetenv("AWS_\(name)") }
    if let file = plan.keyFile {
      // A key in the variables would outrank the file, which a rotation replaces.
      for name in ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"] { unsetenv(name) }
      setenv(AWSCredentials.keyFileVariable, file, 1)
    } else {
      setenv("AWS_ACCESS_KEY_ID", EmulationSettings.defaultAccessKey, 1)
      setenv("AWS_SECRET_ACCESS_KEY", "local", 1)
    }
    if let file = try section.given("authorities") { setenv("AWS_CA_BUNDLE", file, 1) }
  }
}

extension TriggerPlan {
  static let keys = [
    SettingKey("table", .text("a table's name"), "One of the tables above; it needs a stream."),
    SettingKey("command", .texts("words"), default: "none", "The function. It runs in the topology file's folder."),
    SettingKey("url", .text("a URL"), default: "none", "Gets Lambda's Invoke call, in place of a command."),
    SettingKey("runtimeApi", .flag, default: "false", "The command is a Lambda runtime, and keeps running."),
    SettingKey("handler", .text("a name"), default: "none", "For a runtime that reads it from _HANDLER."),
    SettingKey(
      "batchSize", .integer(unit: "records", TriggerTuning.batchSize.range),
      default: "\(TriggerTuning.batchSize.standard)", "The most records in one call."),
    SettingKey(
      "batchWindowSeconds", .integer(unit: "seconds", TriggerTuning.batchWindowSeconds.range),
      default: "\(TriggerTuning.batchWindowSeconds.standard)", "The wait for a full batch."),
    SettingKey(
      "timeoutSeconds", .integer(unit: "seconds", TriggerTuning.timeoutSeconds.range),
      default: "\(TriggerTuning.timeoutSeconds.standard)", "A call that takes longer fails."),
    SettingKey(
      "concurrency", .integer(unit: "calls", TriggerTuning.concurrency.range),
      default: "\(TriggerTuning.concurrency.standard), or 1 with url", "Calls at the same time."),
    SettingKey(
      "retries", .integer(unit: "retries", TriggerTuning.retries), default: "no limit",
      "A batch is given up after these."),
    SettingKey(
      "recordAgeSecondsMax", .integer(unit: "seconds", TriggerTuning.recordAgeSeconds), default: "no limit",
      "Older records are given up."),
    SettingKey("bisect", .flag, default: "false", "Halves a failed batch until the failing record is alone."),
    SettingKey("reportBatchItemFailures", .flag, default: "false", "Reads batchItemFailures in the function's answer."),
  ]

  init(_ section: SettingsSection, state: String) throws(SettingsError) {
    let (command, url) = (try section.texts("command"), try section.given("url"))
    guard command.isEmpty != (url == nil) else {
      throw section.refusal(of: "command", "or 'url' is needed, but not both")
    }
    for key in ["runtimeApi", "handler", "reads", "writes"] where url != nil && section.has(key) {
      throw section.refusal(of: key, "needs a 'command', and no 'url'")
    }
    let local: Target = try section.flag("runtimeApi") ? .runtime(command) : .command(command)
    self.init(
      table: try section.text("table"), name: try section.text("name"), target: url.map(Target.url) ?? local,
      state: state)
    handler = try section.given("handler")
    batchSize = try section.integer("batchSize")
    batchWindowMs = try section.integer("batchWindowSeconds") * 1_000
    timeoutMs = try section.integer("timeoutSeconds") * 1_000
    if section.has("concurrency") { concurrency = try section.integer("concurrency") }
    if section.has("retries") { retriesMax = try section.integer("retries") }
    if section.has("recordAgeSecondsMax") { recordAgeMsMax = try section.integer("recordAgeSecondsMax") * 1_000 }
    bisects = try section.flag("bisect")
    readsItemFailures = try section.flag("reportBatchItemFailures")
  }
}

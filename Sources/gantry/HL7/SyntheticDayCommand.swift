internal import ArgumentParser
internal import HL7
internal import Logging
internal import Senders
internal import ServiceKit
internal import Settings
internal import TimeZones

struct SyntheticDayCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "day", abstract: "Makes the messages of a synthetic day: one made-up patient a minute.",
    discussion: """
      Without --to and --live the messages are printed.
        gantry hl7 day --messages 100 --seed 7 > day.hl7
        gantry hl7 day --messages 100 --to 127.0.0.1:2575
        gantry hl7 day --live
        gantry hl7 day --live --imaging http://127.0.0.1:8042
      """)

  private static let messagesMax: Int = 1_000_000
  private static let keys: [SettingKey] =
    [
      SettingKey("gateway", .text("host:port"), default: "as --to", "Where it sends to."),
      SettingKey("authorities", .text("a PEM file"), default: "none", "Use TLS, and trust these authorities."),
      SettingKey("consentForms", .flag, default: "false", "As --consent-forms."),
      SettingKey("imaging", .text("a URL"), default: "none", "As --imaging."),
      SettingKey("region", .text("a region name"), default: "as --region", "The region that studies are signed for."),
      SiteZone.key,
    ] + ProcessSettings.keys(name: "day")

  @Option(help: "How many messages to make.") var messages: Int = 1_000
  @Option(help: "The same seed and start give the same messages.") var seed: UInt32 = 1
  @Option(help: ArgumentHelp("When the first patient comes, in --time-zone or UTC.", valueName: "YYYYMMDDHHMM"))
  var start: String = "202403040700"
  @Flag(help: "Send the last 40 minutes, then each message at its time, until stopped.") var live: Bool = false
  @Option(help: ArgumentHelp("Play live with the settings that a topology has written.", valueName: "file"))
  var config: String?
  @Flag(help: "Add a consent form for every fifth patient. The gateway needs a document store.") var consentForms =
    false
  @Option(help: ArgumentHelp("Send each exam's made-up study to this imaging service.", valueName: "url"))
  var imaging: String?
  @Option(help: "The region that studies are signed for.") var region = "us-east-1"
  @OptionGroup var site: TimeZoneOption
  @OptionGroup var options: SendingOptions

  func run() throws {
    if live || config != nil { return try play() }
    guard (1...Self.messagesMax).contains(messages) else {
      throw ValidationError("--messages takes 1 to \(Self.messagesMax).")
    }
    guard let time: HL7Time = HL7Time(start, in: HL7Zone(site.zone ?? .utc)), time.ms >= 0 else {
      throw ValidationError("--start takes a time since 1970, such as 202403040700.")
    }
    let day = SyntheticDay(seed: seed, startMs: time.ms, hasForms: consentForms).prefix(messages)
    if options.to != nil { return try Interruption.watch { try await send(Array(day)) } }
    if imaging != nil { throw ValidationError("--imaging needs --to or --live, so that the studies have orders.") }
    if options.json { throw ValidationError("--json prints a gateway's answers, so it needs --to or --live.") }
    for message: SyntheticMessage in day { Terminal.message(message.bytes) }
  }

  private func send(_ day: [SyntheticMessage]) async throws {
    let scanner = try imaging.map {
      try SyntheticScanner(endpoint: $0, region: region, authorities: options.authorities, zone: site.zone)
    }
    try await options.send(day.map(\.bytes))
    guard let scanner else { return }
    let studies = day.compactMap(\.study)
    for study in studies { try await scanner.send(study) }
    Terminal.note("studies stored: \(studies.count)")
  }

  private func play() throws {
    let section: SettingsSection =
      try config.map { try SettingsSection.load(path: $0, keys: Self.keys) }
      ?? SettingsSection.parse("{}", file: "the options", keys: Self.keys)
    var target: SendingOptions = options
    if section.has("gateway") { target.to = try options.to ?? section.text("gateway") }
    if section.has("authorities") { target.authorities = try options.authorities ?? section.text("authorities") }
    let hasForms = try consentForms || section.flag("consentForms")
    let zone = try site.zone ?? SiteZone.read(section)
    let scanner = try (imaging ?? section.given("imaging")).map {
      try SyntheticScanner(
        endpoint: $0, region: section.given("region") ?? region, authorities: target.authorities, zone: zone)
    }
    var process = ServiceProcess(try ProcessSettings(section), logsJSON: options.json)
    let logger: Logger = process.logger
    logger.info("the synthetic day begins")
    try process.run {
      true
    } work: { [seed, target] in
      try await SyntheticDay.play(seed: seed, hasForms: hasForms, to: try target.client(), scanner: scanner) { reason in
        logger.warning("a message was not delivered", metadata: ["reason": "\(reason)"])
      }
    }
  }
}

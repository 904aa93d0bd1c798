internal import ArgumentParser
internal import Gateway
internal import Glibc
internal import Logging
internal import Losses
internal import Records
internal import Senders
internal import Serving
internal import Settings
internal import Telemetry
internal import TimeZones

struct KeptMessagesCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "kept", abstract: "Lists the refused messages, or prints or discards one.",
    discussion: """
      Examples:
        gantry hl7 kept
        gantry hl7 kept ID > message.hl7
        gantry hl7 kept ID --discard
      """)

  @Argument(help: "A message of the list.") var id: String?
  @OptionGroup var options: GatewayOptions
  @Flag(help: "Delete the message without applying it.") var discard: Bool = false
  @OptionGroup var decider: DeciderOption
  @OptionGroup var loss: LossOptions
  @Flag(help: "Print the list as JSON.") var json: Bool = false

  func run() async throws {
    if discard, id == nil { throw ValidationError("--discard needs the id of a message.") }
    if json, id != nil, !(discard && loss.dryRun) {
      throw ValidationError("--json is for the list; a message is printed as it came.")
    }
    try await options.withTable { (_: GatewaySettings, table: RecordTable) in
      guard let id else { return Self.print(try await KeptMessage.list(in: table), asJSON: json) }
      let message: KeptMessage = try await KeptMessage.named(id, in: table)
      if discard {
        try loss.approve([Loss(.delete, "the kept message \(id), which was never applied", .named)], asJSON: json)
        return try await message.discard(from: table, by: decider.name)
      }
      if !message.isWhole { Terminal.note("gantry: warning: only the beginning of this message was kept") }
      Terminal.message(message.bytes)
    }
  }

  private static func print(_ rows: [[String]], asJSON: Bool) {
    if asJSON { return AnswerPrinter.printJSON(rows, columns: KeptMessage.columns) }
    AnswerPrinter.printTable(rows, columns: KeptMessage.columns, ifEmpty: "no message is kept")
  }
}

struct ResendMessagesCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "resend", abstract: "Applies kept messages again, as they are or corrected.",
    discussion: """
      The command is a gateway of its own. If yours has a time zone or settings for its senders, pass the same --config.
        gantry hl7 resend ID --file corrected.hl7
        gantry hl7 resend ID --same-patient
        gantry hl7 resend --all --config gateway.yaml
      """)

  @Argument(help: "Messages that gantry hl7 kept lists.") var ids: [String] = []
  @Flag(help: "All kept messages, oldest first.") var all: Bool = false
  @Option(help: "The corrected message. It replaces the kept one if it is accepted and has its control id.")
  var file: String?
  @OptionGroup var options: GatewayOptions
  @OptionGroup var store: DocumentBucketOptions
  @OptionGroup var site: TimeZoneOption
  @Flag(help: "After a review: the message means the patient that has its number.") var samePatient = false
  @Flag(help: "After a review: the message means another person, who gets a chart of their own.") var newPatient = false
  @OptionGroup var decider: DeciderOption
  @OptionGroup var loss: LossOptions
  @Flag(help: "Print the answers as JSON.") var json: Bool = false

  func run() async throws {
    guard all == ids.isEmpty else { throw ValidationError("Name the ids of kept messages, or pass --all.") }
    let corrected: [[UInt8]]? = try file.map(readMessages)
    if let corrected, corrected.count != 1 || ids.count != 1 {
      throw ValidationError("--file takes one message, for one id.")
    }
    let decision: IdentityDecision? = samePatient ? .samePatient : newPatient ? .newPatient : nil
    if decision != nil, ids.count != 1 || samePatient == newPatient {
      throw ValidationError("Pass either --same-patient or --new-patient, for one id.")
    }
    try await options.withTable { (settings: GatewaySettings, table: RecordTable) in
      var registry: MetricRegistry = MetricRegistry()
      let logger: Logger = ProcessLog.logger(process: "resend", format: .text, level: .warning)
      var settings = settings
      settings.timeZone = site.zone ?? settings.timeZone
      let bucket = try store.open(settings, options, logger)
      let desk: MessageDesk = MessageDesk(
        settings, table, &registry, logger, bucket: bucket, keepsRefused: corrected == nil, decision: decision)
      let chosen: [String] = ids.isEmpty ? try await KeptMessage.list(in: table).map { $0[0] } : ids
      if chosen.isEmpty { Terminal.note("no message is kept") }
      for id in ids { _ = try await KeptMessage.named(id, in: table) }
      try loss.approve(Self.losses(chosen, decision), asJSON: json)
      try await AnswerPrinter.print(for: chosen, asJSON: json) { (id: String) in
        let kept: KeptMessage = try await KeptMessage.named(id, in: table)
        guard kept.isWhole || corrected != nil else {
          return GatewayAnswer(
            refusing: "only the beginning of \(id) was kept; pass the whole message with --file, or discard it")
        }
        if let name = kept.bucket, bucket == nil {
          return GatewayAnswer(refusing: "\(id) concerns a document; pass --documents URL --bucket \(name)")
        }
        try await kept.noteResend(as: decision, isCorrected: corrected != nil, by: decider.name, in: table)
        let answer: GatewayAnswer = try GatewayAnswer(
          try await desk.answer(frame: corrected?[0] ?? kept.bytes, from: nil))
        if answer.isAccepted { try await kept.retire(for: corrected?[0] ?? kept.bytes, in: table) }
        return answer
      }
    }
  }

  private static func losses(_ ids: [String], _ decision: IdentityDecision?) -> [Loss] {
    guard let first = ids.first else { return [] }
    let what = ids.count == 1 ? "the kept message \(first)" : "each of \(ids.count) kept messages"
    let details = Loss(.overwrite, "the patient's details with newer ones; an A40 or A47 also joins two charts", .named)
    return [Loss(.delete, "\(what) once it is accepted", .named)] + (decision == .samePatient ? [details] : [])
  }
}

extension KeptMessage {
  fileprivate func retire(for accepted: [UInt8], in table: RecordTable) async throws {
    if isCorrected(by: accepted) { return try await discard(from: table, by: nil) }
    Terminal.note(
      "gantry: warning: \(id) is still kept, since the file has another control id. If it was the right file, run: "
        + "gantry hl7 kept \(id) --discard")
  }

  fileprivate static func named(_ id: String, in table: RecordTable) async throws -> KeptMessage {
    guard let message: KeptMessage = try await find(id, in: table) else {
      throw GatewayFailure("no message '\(id)' is kept; gantry hl7 kept lists the ids")
    }
    return message
  }
}

extension Terminal {
  /// An HL7 message with a line for each segment. A file gets it in its own character set.
  static func message(_ bytes: [UInt8]) {
    guard isatty(1) == 1 else { return raw(bytes.flatMap { $0 == 0x0D ? [0x0D, 0x0A] : [$0] }) }
    print(String(decoding: bytes.map { $0 == 0x0D ? 0x0A : $0 }, as: UTF8.self))
  }
}

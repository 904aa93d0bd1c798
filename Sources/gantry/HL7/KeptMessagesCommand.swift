internal import ArgumentParser
internal import Bytes
internal import Gateway
internal import Glibc
internal import Load
internal import Logging
internal import Records
internal import Roles
internal import Settings
internal import Telemetry

struct KeptMessagesCommand: ParsableCommand {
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
  @Flag(help: "Print the list as JSON.") var json: Bool = false

  func run() throws {
    if discard, id == nil { throw ValidationError("--discard needs the id of a message.") }
    if json, id != nil { throw ValidationError("--json is for the list; a message is printed as it came.") }
    try options.withTable { [id, discard, json] (_: GatewaySettings, table: RecordTable) in
      guard let id else { return Self.print(try await KeptMessage.list(in: table), asJSON: json) }
      let message: KeptMessage = try await KeptMessage.named(id, in: table)
      if discard { return try await message.discard(from: table) }
      if !message.isWhole { Terminal.note("gantry: warning: only the beginning of this message was kept") }
      Terminal.message(message.bytes)
    }
  }

  private static func print(_ rows: [[String]], asJSON: Bool) {
    if asJSON { return AnswerPrinter.printJSON(rows, columns: KeptMessage.columns) }
    var table: TextTable = TextTable(KeptMessage.columns, words: Set(KeptMessage.columns.indices))
    for row: [String] in rows { table.add(row.map(\.printable)) }
    Terminal.print(rows.isEmpty ? "no message is kept" : table.text)
  }
}

struct ResendMessagesCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "resend", abstract: "Applies kept messages again, as they are or corrected.",
    discussion: """
      The command is a gateway of its own. If yours has settings for its senders, pass the same --config.
        gantry hl7 resend ID --file corrected.hl7
        gantry hl7 resend --all --config gateway.yaml
      """)

  @Argument(help: "Messages that gantry hl7 kept lists.") var ids: [String] = []
  @Flag(help: "All kept messages, oldest first.") var all: Bool = false
  @Option(help: "The corrected message. It replaces the kept one if it is accepted and has its control id.")
  var file: String?
  @OptionGroup var options: GatewayOptions
  @Flag(help: "Print the answers as JSON.") var json: Bool = false

  func run() throws {
    guard all == ids.isEmpty else { throw ValidationError("Name the ids of kept messages, or pass --all.") }
    let corrected: [[UInt8]]? = try file.map(readMessages)
    if let corrected, corrected.count != 1 || ids.count != 1 {
      throw ValidationError("--file takes one message, for one id.")
    }
    try options.withTable { [ids, json] (settings: GatewaySettings, table: RecordTable) in
      var registry: MetricRegistry = MetricRegistry()
      let logger: Logger = ProcessLog.logger(process: "resend", format: .text, level: .warning)
      let desk: MessageDesk = MessageDesk(settings, table, &registry, logger, keepsRefused: corrected == nil)
      let chosen: [String] = ids.isEmpty ? try await KeptMessage.list(in: table).map { $0[0] } : ids
      if chosen.isEmpty { Terminal.note("no message is kept") }
      try await AnswerPrinter.print(for: chosen, asJSON: json) { (id: String) in
        let kept: KeptMessage = try await KeptMessage.named(id, in: table)
        guard kept.isWhole || corrected != nil else {
          return GatewayAnswer(
            refusing: "only the beginning of \(id) was kept; pass the whole message with --file, or discard it")
        }
        let answer: GatewayAnswer = try GatewayAnswer(
          try await desk.answer(frame: corrected?[0] ?? kept.bytes, from: nil))
        if answer.isAccepted { try await kept.retire(for: corrected?[0] ?? kept.bytes, in: table) }
        return answer
      }
    }
  }
}

extension KeptMessage {
  fileprivate func retire(for accepted: [UInt8], in table: RecordTable) async throws {
    if isCorrected(by: accepted) { return try await discard(from: table) }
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

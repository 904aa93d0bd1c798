internal import ArgumentParser
internal import Bytes
internal import Items
internal import ReportKit
internal import Senders
internal import Settings

/// Where messages are sent.
struct SendingOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The gateway. Default: 127.0.0.1:2575.", valueName: "host:port")) var to: String?
  @Option(help: ArgumentHelp("Use TLS, and trust the authorities in this PEM file.", valueName: "file"))
  var authorities: String?
  @Option(help: ArgumentHelp("How long to wait for each answer.", valueName: "seconds")) var timeout: Int = 60
  @Flag(help: "Print JSON.") var json: Bool = false

  func validate() throws {
    guard (1...86_400).contains(timeout) else { throw ValidationError("--timeout takes 1 to 86400 seconds.") }
    _ = try address()
  }

  private func address() throws -> HostPort {
    guard let address: HostPort = HostPort(to ?? "127.0.0.1:2575") else {
      throw ValidationError("--to takes host:port, such as 127.0.0.1:2575.")
    }
    return address
  }

  func client() throws -> MLLPClient {
    try MLLPClient(try address(), authorities: authorities, timeoutSeconds: timeout)
  }

  func send(_ messages: [[UInt8]]) async throws {
    let client: MLLPClient = try client()
    try await AnswerPrinter.print(for: messages, asJSON: json) { try await client.send($0) }
  }
}

enum AnswerPrinter {
  /// Prints each answer, also if a later message fails. The command fails unless all were accepted.
  static func print<Message>(
    for messages: [Message], asJSON: Bool, _ send: (Message) async throws -> GatewayAnswer
  ) async throws {
    var rows: [[String]] = []
    var refused: Int = 0
    defer { if asJSON { printJSON(rows, columns: ["answer", "controlId", "text"]) } }
    for message: Message in messages {
      let answer: GatewayAnswer = try await send(message)
      let row: [String] = [answer.code, answer.controlID, answer.text]
      if !asJSON { Terminal.print(row.filter { !$0.isEmpty }.joined(separator: " ").printable) }
      rows.append(row)
      refused += answer.isAccepted ? 0 : 1
    }
    guard refused > 0 else { return }
    throw GatewayFailure(
      "\(refused) of \(rows.count) messages were refused; see gantry hl7 kept for those that are kept")
  }

  static func printTable(_ rows: [[String]], columns: [String], ifEmpty note: String) {
    var table = TextTable(columns, words: Set(columns.indices))
    for row in rows { table.add(row.map(\.printable)) }
    Terminal.print(rows.isEmpty ? note : table.text)
  }

  /// `{"messages": […]}` with an object for each row.
  static func printJSON(_ rows: [[String]], columns: [String], named name: String = "messages") {
    let objects: [JSONValue] = rows.map { (row: [String]) in
      .object(zip(columns, row).map { JSONValue.Member(name: Array($0.utf8), value: .text($1)) })
    }
    Terminal.raw(JSONValue.members([name: .array(objects)]).serialized + [0x0A])
  }
}

struct SendMessagesCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "send", abstract: "Sends the messages of files to a gateway, and prints its answers.",
    discussion: "Example:\n  gantry hl7 send --to 127.0.0.1:2575 admissions.hl7 orders.hl7")

  @Argument(help: "Files of messages or batches; - is standard input.") var files: [String]
  @OptionGroup var options: SendingOptions

  func run() async throws { try await options.send(try files.flatMap(readMessages)) }
}

func readMessages(_ path: String) throws -> [[UInt8]] {
  try MessageFile.read(path) { Terminal.note("warning: \($0)") }
}

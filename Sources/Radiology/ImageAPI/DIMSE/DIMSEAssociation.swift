internal import ImageKit
internal import ImageStore
internal import Logging
internal import OS
internal import WebService

/// Answers the questions that `gantry-dicom receive` has about one connection.
struct DIMSEAssociation: Sendable {
  /// Of Error Comment (PS3.7, E.1).
  private static let commentLengthMax = 64
  private static let wordBytesMax = 256
  private static let notAuthorized = 0x0124
  private static let outOfResources = 0xA700

  private let address: String
  private let desk: DIMSEDesk
  private let places: DIMSEPlaces
  private var logger: Logger
  /// Set while the association holds a place.
  private var caller: ServiceCaller?

  init(from address: String, desk: DIMSEDesk, places: DIMSEPlaces, logger: Logger) {
    (self.address, self.desk, self.places, self.logger) = (address, desk, places, logger)
    self.logger[metadataKey: "from"] = "\(address)"
  }

  /// Returns when the receiver is free again.
  mutating func serve(by receiver: DICOMProcess) async throws {
    defer { leave() }
    let bytesMax = desk.settings.instanceBytesMax
    while true {
      let question = try await BackgroundThread.run { try receiver.receive(partBytesMax: bytesMax) }
      guard let answer = try await answer(question) else { return }
      // An answer is short and awaited, so this does not block.
      try receiver.send(answer.map { Array($0.utf8) })
    }
  }

  func log(fault: String) { logger.warning("a DICOM connection failed", metadata: ["reason": "\(fault)"]) }

  /// Nil at the end of the connection.
  private mutating func answer(_ question: [[UInt8]]) async throws -> [String]? {
    let words = question.map { String(decoding: $0.prefix(Self.wordBytesMax), as: UTF8.self) }
    switch (words[0], words.count, caller) {
    case ("associate", 4, nil): return [await admit(title: words[1], accessKey: words[2], secret: words[3])]
    case ("echo", 1, let caller?): return await outcome(of: "C-ECHO") { try await desk.echo(as: caller) }
    case ("store", 4, let caller?):
      return await outcome(of: "C-STORE") {
        try await desk.store(question[3], classUID: words[1], uid: words[2], as: caller)
      }
    case ("fault", 2, _): log(fault: words[1])
    case ("release", 1, _): break
    case ("end", 1, _): return nil
    default: throw CommandError("gantry-dicom asked out of turn")
    }
    leave()
    return ["ok"]
  }

  private mutating func admit(title: String, accessKey: String, secret: String) async -> String {
    let title = String(Self.printable(title).drop { $0 == " " })
    logger[metadataKey: "aeTitle"] = "\(title)"
    do {
      let admitted = try await desk.admit(title: title, accessKey: accessKey, secret: secret, from: address)
      guard places.take() else { throw CommandError("too many associations are open (associationsMax)") }
      caller = admitted
      return "ok"
    } catch {
      logger.warning("an association was rejected", metadata: ["reason": "\(Self.denial(in: error) ?? "\(error)")"])
      return Self.denial(in: error) == nil ? "later" : "never"
    }
  }

  private mutating func leave() { if caller.take() != nil { places.giveBack() } }

  /// The status and the comment.
  private func outcome(of command: String, _ work: () async throws -> DIMSEDesk.Outcome) async -> [String] {
    do {
      let (status, cause) = try await work()
      if status != 0 { logger.warning("an instance was stored with a warning", metadata: ["reason": "\(cause)"]) }
      return ["\(status)", Self.printable(cause)]
    } catch {
      let refusal = error as? ImageRefusal
      guard let cause = refusal?.description ?? Self.denial(in: error) else {
        logger.warning("a DICOM command failed", metadata: ["command": "\(command)", "reason": "\(error)"])
        return ["\(Self.outOfResources)", "outcome unknown; send it again"]
      }
      logger.warning("a DICOM command was refused", metadata: ["command": "\(command)", "reason": "\(cause)"])
      guard let refusal else {
        return ["\(Self.notAuthorized)", "not authorized; check the access key and its policies"]
      }
      return ["\(refusal.dicomStatus)", Self.printable(cause)]
    }
  }

  private static func denial(in error: any Error) -> String? {
    (error as? WebError).flatMap { $0.status == 403 ? $0.message : nil }
  }

  /// A command has only ASCII, and a backslash would begin another value.
  private static func printable(_ text: String) -> String {
    String(text.prefix(commentLengthMax).map { $0.isASCII && (" "..."~").contains($0) && $0 != "\\" ? $0 : "?" })
  }
}

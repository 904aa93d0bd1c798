internal import ImageKit
internal import Logging
internal import OS
internal import WebService

/// Answers the questions that `gantry-dicom receive` has about one connection.
struct DIMSEAssociation: Sendable {
  /// Of Error Comment (PS3.7, E.1).
  private static let commentLengthMax = 64
  private static let wordBytesMax = 256
  private static let notAuthorized = 0x0124
  /// Of a data set in JSON, as `gantry-dicom` bounds it.
  private static let jsonBytesMax = 16 << 20

  private let address: String
  private let otherUserRefusal: String?
  private let desk: DIMSEDesk
  private let places: DIMSEPlaces
  private var logger: Logger
  /// Set while the association holds a place.
  private var peer: DIMSEPeer?
  /// It has had its response, and waits for its report.
  private var commitment: CommitmentRequest?

  init(from address: String, otherUserRefusal: String?, desk: DIMSEDesk, places: DIMSEPlaces, logger: Logger) {
    self.otherUserRefusal = otherUserRefusal
    (self.address, self.desk, self.places, self.logger) = (address, desk, places, logger)
    self.logger[metadataKey: "from"] = "\(address)"
  }

  /// Returns when the receiver is free again.
  mutating func serve(by receiver: DICOMProcess) async throws {
    defer { leave() }
    let bytesMax = max(desk.settings.instanceBytesMax, Self.jsonBytesMax)
    while true {
      let question = try await BackgroundThread.run { try receiver.receive(partBytesMax: bytesMax) }
      guard let answer = try await answer(question) else { return }
      let parts = answer.map { Array($0.utf8) }
      // A short answer fits the socket's buffer, so it does not block.
      if parts.count <= 2, parts.allSatisfy({ $0.count <= Self.wordBytesMax }) {
        try receiver.send(parts)
      } else {
        try await BackgroundThread.run { try receiver.send(parts) }
      }
    }
  }

  func log(fault: String) { logger.warning("a DICOM connection failed", metadata: ["reason": "\(fault)"]) }

  /// Nil at the end of the connection.
  private mutating func answer(_ question: [[UInt8]]) async throws -> [String]? {
    let words = question.map { String(decoding: $0.prefix(Self.wordBytesMax), as: UTF8.self) }
    switch (words[0], words.count, peer) {
    case ("associate", 5, nil):
      return await admit(title: words[1], calling: words[4], accessKey: words[2], secret: words[3])
    case ("echo", 1, let peer?): return await outcome(of: .echo) { try await desk.echo(as: peer) }
    case ("store", 4, let peer?):
      return await outcome(of: .store) {
        try await desk.store(question[3], classUID: words[1], uid: words[2], as: peer)
      }
    case ("find", 2, let peer?): return await serve(.find, json: question[1], as: peer)
    case ("create", 3, let peer?): return await serve(.create, uid: words[1], json: question[2], as: peer)
    case ("set", 3, let peer?): return await serve(.set, uid: words[1], json: question[2], as: peer)
    case ("commit", 3, let peer?): return await commit(action: words[1], json: question[2], as: peer)
    case ("report", 1, let peer?): return try await report(to: peer)
    case ("fault", 2, _): log(fault: words[1])
    case ("unreported", 1, _): log(fault: "the sender left before its commitment report; list it in 'reportTo'")
    case ("release", 1, _): break
    case ("end", 1, _): return nil
    default: throw CommandError("gantry-dicom asked out of turn")
    }
    leave()
    return ["ok"]
  }

  private mutating func admit(title: String, calling called: String, accessKey: String, secret: String) async
    -> [String]
  {
    let titles = [title, called].map { String(Self.printable($0).drop { $0 == " " }) }
    logger[metadataKey: "aeTitle"] = "\(titles[0])"
    do {
      let admitted = try await desk.admit(
        title: titles[0], calling: titles[1], accessKey: accessKey, secret: secret, from: address,
        otherUserRefusal: otherUserRefusal)
      guard places.take() else { throw CommandError("too many associations are open (associationsMax)") }
      peer = admitted
      return desk.worklist == nil ? ["ok"] : ["ok", "orders"]
    } catch {
      logger.warning("an association was rejected", metadata: ["reason": "\(Self.denial(in: error) ?? "\(error)")"])
      return [Self.denial(in: error) == nil ? "later" : "never"]
    }
  }

  private mutating func leave() { if peer.take() != nil { places.giveBack() } }

  private func serve(_ command: DIMSECommand, uid: String = "", json: [UInt8], as peer: DIMSEPeer) async -> [String] {
    await outcome(of: command) { try await desk.serve(command, uid: uid, json: json, as: peer) }
  }

  private mutating func commit(action: String, json: [UInt8], as peer: DIMSEPeer) async -> [String] {
    var request: CommitmentRequest?
    let answer = await outcome(of: .action) { [desk] in
      request = try await desk.commit(action: action, json: json, as: peer)
      return DIMSEAnswer()
    }
    commitment = request
    return request == nil ? answer : answer + ["report"]
  }

  private mutating func report(to peer: DIMSEPeer) async throws -> [String] {
    guard let request = commitment.take() else { throw CommandError("gantry-dicom asked out of turn") }
    do { return try await desk.judge.report(on: request, to: peer.title) } catch {
      logger.warning("a commitment could not be checked", metadata: ["reason": "\(error)"])
      return desk.judge.failure(of: request)
    }
  }

  /// The status, the comment and the details.
  private func outcome(of command: DIMSECommand, _ work: () async throws -> DIMSEAnswer) async -> [String] {
    func note(_ outcome: DIMSECounters.Outcome, _ message: Logger.Message, _ reason: String) {
      desk.counters.add(command, outcome)
      logger.warning(message, metadata: ["command": "\(command.rawValue)", "reason": "\(reason)"])
    }
    do {
      let answer = try await work()
      if let doubt = answer.doubt {
        note(.doubtful, "a performed step needs a look", doubt)
      } else if answer.status != 0 {
        note(
          .doubtful, command == .store ? "an instance was stored with a warning" : "a worklist was cut", answer.comment)
      } else {
        desk.counters.add(command, .done)
      }
      return ["\(answer.status)", Self.printable(answer.comment)] + answer.details
    } catch let refusal as DIMSERefusal {
      note(.refused, "a DICOM command was refused", refusal.description)
      return ["\(refusal.status)", Self.printable(refusal.description)]
    } catch {
      guard let cause = Self.denial(in: error) else {
        note(.failed, "a DICOM command failed", "\(error)")
        return ["\(command.passingFailure)", "outcome unknown; send it again"]
      }
      note(.refused, "a DICOM command was refused", cause)
      return ["\(Self.notAuthorized)", "not authorized; check 'senders', or the key and its policies"]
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

internal import HL7
package import Logging
package import Records
internal import Synchronization
package import Telemetry
internal import TimeZones

/// Takes frames and answers them: it checks the sender, has each message recorded, and logs and counts the outcome.
package final class MessageDesk: Sendable {
  let logger: Logger
  private let table: RecordTable
  private let bucket: DocumentBucket?
  private let senders: [AllowedSender]
  private let siteZone: HL7Zone?
  private let keepsRefused: Bool
  private let decision: IdentityDecision?
  private let outcomes: [String: Counter]
  private let reusedNumbers: Counter
  private let waits: Counter
  private let lastNoticeMs: Atomic<Int> = Atomic(0)

  package init(
    _ settings: GatewaySettings, _ table: RecordTable, _ registry: inout MetricRegistry, _ logger: Logger,
    bucket: DocumentBucket?, keepsRefused: Bool = true, decision: IdentityDecision? = nil
  ) {
    (self.bucket, self.decision) = (bucket, decision)
    (senders, self.table, self.logger, self.keepsRefused) = (settings.senders, table, logger, keepsRefused)
    siteZone = settings.timeZone.map(HL7Zone.init)
    var counters: [String: Counter] = [:]
    for name: String in ["applied", "repeated", "skipped", "kept", "denied"] + (bucket == nil ? [] : ["deferred"]) {
      counters[name] = registry.counter("gantry_hl7_messages_total", help: "Messages.", labels: [("outcome", name)])
    }
    outcomes = counters
    reusedNumbers = registry.counter("gantry_hl7_reused_numbers_total", help: "Control ids reused for other content.")
    waits = registry.counter("gantry_hl7_waits_total", help: "Attempts that the table did not take.")
  }

  var recorder: MessageRecorder {
    var recorder = MessageRecorder(table) {
      self.noteWaiting($0)
    } doubting: { survivor, reason in
      self.logger.warning(
        "a merge may have lost a write of another application",
        metadata: ["patient": "\(survivor)", "reason": "\(reason)"])
    }
    (recorder.keepsRefused, recorder.bucket) = (keepsRefused, bucket)
    recorder.markupReader = MarkupProgram.read
    return recorder
  }

  func noteWaiting(_ reason: String) {
    waits.add()
    let now: Int = HL7Time.now.ms
    guard abs(now - lastNoticeMs.load(ordering: .relaxed)) >= GatewayLimits.waitingNoticeMs else { return }
    lastNoticeMs.store(now, ordering: .relaxed)
    logger.warning("waiting for the table", metadata: ["table": "\(table.name)", "reason": "\(reason)"])
  }

  func admits(_ address: String) -> Bool { senders.isEmpty || senders.contains { $0.mayConnect(from: address) } }

  /// One answer for each frame. A batch gets a batch.
  ///
  /// - Parameter address: nil for an operator who has the table's credentials.
  package func answer(frame: [UInt8], from address: String?) async throws -> [UInt8] {
    let batch: HL7Batch = HL7Batch(frame)
    guard frame.count <= HL7Limits.frameBytesMax, batch.messages.count <= HL7Limits.messagesPerFrameMax else {
      let reason: String =
        "a frame holds \(HL7Limits.frameBytesMax) bytes and \(HL7Limits.messagesPerFrameMax) messages"
      let fault: HL7Fault = HL7Fault(.application, at: HL7Place("MSH"), reason + " at most")
      return try await answer(Array(batch.messages.joined()), from: address, fault: fault)
    }
    if batch.messages.isEmpty, batch.headers.isEmpty { return Self.refusal("the frame is empty") }
    var answers: [UInt8] = []
    for message: [UInt8] in batch.messages { answers += try await answer(message, from: address, fault: nil) }
    if let fault: HL7Fault = batch.fault { logger.warning("a batch is miscounted", metadata: ["fault": "\(fault)"]) }
    return batch.headers.reversed().reduce(answers) {
      Self.acknowledgement($1).enclosing($0, count: batch.messages.count, fault: batch.fault)
    }
  }

  private static var deferral: HL7Fault {
    var fault = HL7Fault(
      .application, at: HL7Place("OBX", field: 5), "the document store is not available; send the message again")
    fault.isTemporary = true
    return fault
  }

  /// The answer to something that is no message.
  static func refusal(_ reason: String) -> [UInt8] {
    acknowledgement(nil).refusing(HL7Fault(.unsupportedType, at: HL7Place("MSH"), reason))
  }

  private static func acknowledgement(_ header: HL7Segment?) -> HL7Acknowledgement {
    HL7Acknowledgement(to: header, number: String(UInt64.random(in: 0 ... .max), radix: 16), at: .now)
  }

  private func answer(_ message: [UInt8], from address: String?, fault: HL7Fault?) async throws -> [UInt8] {
    let envelope: MessageEnvelope = MessageEnvelope(message)
    let sender: AllowedSender? = senders.first { $0.hasSent(envelope) && address.map($0.mayConnect) != false }
    guard senders.isEmpty || sender != nil || envelope.header == nil else {
      outcomes["denied"]?.add()
      warn("a sender is not allowed", envelope, address ?? "")
      let denial: HL7Fault = HL7Fault(.unknownKey, at: HL7Place("MSH", field: 3), "this sender is not allowed")
      return Self.acknowledgement(envelope.header).refusing(denial)
    }
    var rules = sender?.rules ?? SenderRules()
    rules.decision = decision
    rules.siteZone = siteZone
    switch try await recorder.record(envelope, by: rules, fault: fault) {
    case .applied(let warnings, let isNumberReused):
      outcomes["applied"]?.add()
      if isNumberReused { reusedNumbers.add() }
      for warning: String in warnings { warn("a message was applied with a warning", envelope, warning) }
      return Self.acknowledgement(envelope.header).accepting(warnings: warnings)
    case .repeated:
      outcomes["repeated"]?.add()
      return Self.acknowledgement(envelope.header).accepting(warnings: ["already applied"])
    case .skipped:
      outcomes["skipped"]?.add()
      return Self.acknowledgement(envelope.header).accepting(warnings: ["skipped, as the sender's settings say"])
    case .deferred(let reason):
      outcomes["deferred"]?.add()
      warn("a document was not stored; the sender must repeat its message", envelope, reason)
      return Self.acknowledgement(envelope.header).refusing(Self.deferral)
    case .kept(let fault):
      outcomes["kept"]?.add()
      if keepsRefused { warn("a message was refused and kept", envelope, fault.description) }
      return Self.acknowledgement(envelope.header).refusing(fault)
    }
  }

  private func warn(_ text: Logger.Message, _ envelope: MessageEnvelope, _ detail: String) {
    let metadata: Logger.Metadata = [
      "id": "\(envelope.id)", "sender": "\(envelope.sender)", "controlId": "\(envelope.number)", "detail": "\(detail)",
    ]
    logger.warning(text, metadata: metadata)
  }
}

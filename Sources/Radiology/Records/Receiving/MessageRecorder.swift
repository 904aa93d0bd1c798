internal import Client
internal import Environment
package import HL7
internal import Tables

/// What became of a message. All but a deferral is durable.
package enum MessageOutcome: Sendable {
  case applied(warnings: [String], isNumberReused: Bool)
  case repeated
  case skipped
  case kept(HL7Fault)
  /// The store did not take its documents. Nothing is applied, and the sender must repeat it.
  case deferred(reason: String)
}

/// Applies each message once. Its changes and its receipt are one transaction, so any number of gateways may run.
package struct MessageRecorder: Sendable {
  private let table: RecordTable
  private let waiting: @Sendable (String) -> Void
  private let doubting: @Sendable (_ survivor: String, _ reason: String) -> Void
  /// False for the correction of a kept message: the list must not grow with each failed attempt.
  package var keepsRefused: Bool = true
  /// Nil: documents are not kept.
  package var bucket: DocumentBucket?
  package var markupReader: MarkupReader = { _ in .unread(reason: "there is no reader") }

  /// - Parameters:
  ///   - waiting: is told the reason each time the table cannot be read or written.
  ///   - doubting: is told of each merge that may have lost a write of another application.
  package init(
    _ table: RecordTable, waiting: @escaping @Sendable (String) -> Void,
    doubting: @escaping @Sendable (_ survivor: String, _ reason: String) -> Void
  ) {
    self.table = table
    self.waiting = waiting
    self.doubting = doubting
  }

  /// Tries until the table has the message. Throws only if the task is cancelled.
  ///
  /// - Parameter known: a fault that was found on the way here.
  package func record(
    _ envelope: MessageEnvelope, by rules: SenderRules, fault known: HL7Fault?
  ) async throws -> MessageOutcome {
    var fault: HL7Fault? = known
    var delayMs: Int = 4
    let message = Result { try HL7Message(envelope.bytes, characterSet: rules.characterSet).translating(rules.codes) }
    let readings = try await MarkupReadings(of: try? message.get(), event: envelope.event, by: markupReader)
    while true {
      do {
        return try await attempt(message, envelope, rules, readings, fault)
      } catch let failure as ObjectStoreError {
        return .deferred(reason: failure.description)
      } catch let merge as PatientMerge {
        if await finish(merge) { continue }
      } catch let error as CallError where error.isAboutSize && fault == nil {
        fault = HL7Fault(.application, at: HL7Place("MSH"), "an item would be larger than the table allows")
      } catch {
        report(error)
      }
      try await TaskTimer.sleep(for: .milliseconds(Int.random(in: delayMs / 2...delayMs)))
      delayMs = min(2 * delayMs, RecordLimits.retryDelayMsMax)
    }
  }

  /// Continues the merges that any gateway has left unfinished, and checks the numbers of new patients.
  package func continueWork() async {
    do {
      try await table.forEach(in: PatientMerge.partition) { _ = await finish(PatientMerge(job: MergeJob($0))) }
      try await table.survey.catchUp(in: table)
    } catch {
      report(error)
    }
  }

  private func finish(_ merge: PatientMerge, for change: ChartChange? = nil) async -> Bool {
    do {
      try await merge.finish(in: table) { reason in
        doubting(merge.survivor, reason)
        change?.warn("MRG-1: a write during the merge may be lost; \(reason)")
      }
      return true
    } catch {
      report(error)
      return false
    }
  }

  private func report(_ error: any Error) {
    if (error as? CallError)?.isRace != true { waiting("\(error)") }
  }

  private func attempt(
    _ message: Result<HL7Message, any Error>, _ envelope: MessageEnvelope, _ rules: SenderRules,
    _ readings: MarkupReadings, _ known: HL7Fault?
  ) async throws -> MessageOutcome {
    let set: WorkingSet = WorkingSet(table)
    let partition: String = "MESSAGE#\(RecordKey.digest([envelope.application, envelope.facility, envelope.number]))"
    let reading = Result {
      if let known { throw known }
      let change = try ChartChange(message.get(), in: envelope, rules, set, bucket)
      change.markupReadings = readings
      return change
    }
    if case .success = reading, rules.skipsByName(envelope) { return .skipped }
    if case .failure(let fault as HL7Fault) = reading, rules.skips(envelope, refusedFor: fault) { return .skipped }
    try? reading.get().expectItems()
    set.expect([KeptMessage.key(envelope.id)])
    var receipt = MessageReceipt(try await set.item(RecordKey(partition, "FIRST")))
    let isReused = receipt.exists && receipt.digest != envelope.id
    if isReused { receipt = MessageReceipt(try await set.item(RecordKey(partition, "OTHER#\(envelope.id)"))) }
    if receipt.exists {
      guard case .success(let change) = reading, change.carriesFiles else { return .repeated }
      // Nothing of this is committed.
      do { try await change.apply() } catch is HL7Fault {}
      try await change.mendKnownFiles()
      return .repeated
    }
    let kept = try await set.look(at: KeptMessage.key(envelope.id))
    do {
      let change = try reading.get()
      if isReused { change.warn("MSH-10: this number was used before for other content") }
      try await change.apply()
      for (key, file) in change.uploads { try await bucket?.put(file, at: key) }
      try await change.mendKnownFiles()
      fill(receipt, envelope, change.warnings)
      kept.delete()
      try await table.commit(set.items + (kept.isChanged ? [kept] : []))
      for merge: PatientMerge in change.merges { _ = await finish(merge, for: change) }
      return .applied(warnings: change.warnings, isNumberReused: isReused)
    } catch let fault as HL7Fault {
      if case .success(let change) = reading { try await change.mendKnownFiles() }
      // The reads were no snapshot. The fault is real only if all of them still hold.
      set.discardChanges()
      if keepsRefused { KeptMessage.fill(KeptItem(kept), envelope, fault, bucket) }
      try await table.commit(set.items + [kept])
      return .kept(fault)
    }
  }

  private func fill(_ receipt: MessageReceipt, _ envelope: MessageEnvelope, _ warnings: [String]) {
    envelope.describe(in: receipt, as: "RECEIPT")
    receipt.digest = envelope.id
    receipt.warnings = warnings.isEmpty ? nil : warnings.joined(separator: "\n")
    receipt.expiresAt = HL7Time.now.ms / 1_000 + RecordLimits.receiptSeconds
  }
}

/// Shows that a message was applied.
private typealias MessageReceipt = Entity<MessageReceiptSchema>

private struct MessageReceiptSchema: MessageSchema {
  /// Of the message's content.
  let digest = TextAttribute("digest")
  /// One a line.
  let warnings = TextAttribute("warnings")
  /// In seconds since 1970.
  let expiresAt = Attribute<Int>("expiresAt")
}

extension CallError {
  fileprivate var isAboutSize: Bool {
    if cancellationCodes.contains("ValidationError") { return true }
    // Only its message tells this refusal from others with the same code.
    return code == "ValidationException" && ["size", "larger"].contains { description.lowercased().contains($0) }
  }
}

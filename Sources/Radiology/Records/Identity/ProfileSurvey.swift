internal import Client

/// Reserves the `mrn` of each profile that another application wrote. No key leads to those, so it scans the table.
actor ProfileSurvey {
  struct Unfinished: Error, CustomStringConvertible {
    let description: String
  }

  /// Exists once the table was scanned to its end. After that, no message waits long for a scan.
  static let mark = RecordKey("HL7#SURVEY", "PROFILES")

  private var runsSince: ContinuousClock.Instant?
  private var dueAt = ContinuousClock.now
  /// Where a failed scan continues.
  private var next: RecordKey?
  /// A number was given out that no scan has checked.
  private var isOwed = false
  private var hasEnded = false
  private var failure: (any Error)?

  /// Starts a scan if one is due, and waits briefly for it.
  ///
  /// - Returns: false if a policy forbids scans.
  /// - Throws: ``Unfinished`` until the table's first scan has ended.
  func prepareNewNumber(in table: RecordTable, isFirst: Bool) async throws -> Bool {
    startIfDue(in: table)
    isOwed = true
    while let runsSince, .now < runsSince + RecordLimits.surveyWaitMax {
      try await TaskTimer.sleep(for: .milliseconds(5))
    }
    if (failure as? CallError)?.code == "AccessDeniedException" { return false }
    if hasEnded || !isFirst { return true }
    throw failure ?? Unfinished(description: "new patients wait for the first scan for other applications' profiles")
  }

  /// Throws why the last scan failed, if it did.
  func catchUp(in table: RecordTable) throws {
    guard isOwed else { return }
    startIfDue(in: table)
    if let failure { throw failure }
  }

  private func startIfDue(in table: RecordTable) {
    let start = ContinuousClock.now
    guard runsSince == nil, start >= dueAt else { return }
    (runsSince, isOwed) = (start, false)
    Task {
      do {
        repeat { next = try await Self.reservePage(after: next, in: table) } while next != nil
        (hasEnded, failure) = (true, nil)
        dueAt = .now + start.duration(to: .now) * RecordLimits.surveyPauseFactor
      } catch {
        (failure, dueAt) = (error, .now + .milliseconds(RecordLimits.retryDelayMsMax))
        isOwed = (error as? CallError)?.code != "AccessDeniedException"
      }
      runsSince = nil
    }
  }

  private static func reservePage(after start: RecordKey?, in table: RecordTable) async throws -> RecordKey? {
    let filter = Patient.with(\.mrn).and(Patient.without(\.recordNumber))
    let page = try await table.page(of: nil, after: start, filter: filter)
    for profile in page.items.map({ Patient($0) }) where profile.key == Patient.key(profile.patientID) {
      guard let mrn = profile.mrn, profile.key != RecordKey(sample: mrn) else { continue }
      let claim = PatientPointer(try await table.get(RecordKey(mrn: mrn)))
      if claim.leadsTo == profile.patientID { continue }
      if let holder = try await table.holder(of: mrn, by: claim) {
        try await IdentityConflict.note(holder, sharingNumberWith: profile, in: table)
      } else {
        claim.reserveMRN(for: profile)
        try await table.commit([claim.item])
      }
    }
    return page.next
  }
}

extension RecordTable {
  /// Nil if the number is free. Another application may have deleted or renumbered the profile that had it.
  func holder(of mrn: String, by claim: PatientPointer) async throws -> Patient? {
    guard let id = claim.leadsTo else { return nil }
    let profile = Patient(try await get(Patient.key(id)))
    return profile.recordNumber != nil || profile.mrn == mrn ? profile : nil
  }
}

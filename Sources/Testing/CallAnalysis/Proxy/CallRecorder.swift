internal import NIOCore

/// Keeps what the report needs of each call. Confined to the proxy's loop.
final class CallRecorder {
  private(set) var tally: CallTally = CallTally()
  private(set) var sightings: SightingLog = SightingLog()
  private var findings: FindingList = FindingList()
  private var window: [RecordedCall] = []
  private var windowEntries: Int = 0
  private var data = DataRecord()
  /// They count only if the open run exits with 0.
  private var openWrites = FindingList()
  private var knownFaults: () -> [KnownFault] = { [] }
  private var waitingCalls: Int = 0
  private var whenNoneWaits: [() -> Void] = []
  private let began: ContinuousClock.Instant = .now
  private let tables: TableLookup
  private let loop: any EventLoop
  private let judging: any EventLoop
  private let showsKeys: Bool

  init(_ router: CallRouter, judging: any EventLoop, showsKeys: Bool) {
    tables = TableLookup(router)
    loop = router.pool.loop
    (self.judging, self.showsKeys) = (judging, showsKeys)
  }

  /// One that has seen nothing yet.
  func successor(_ router: CallRouter) -> CallRecorder { CallRecorder(router, judging: judging, showsKeys: showsKeys) }

  /// Seconds since the endpoint started.
  var now: Double { began.duration(to: .now) / .seconds(1) }

  func learnFaults(since origin: ContinuousClock.Instant, from source: @escaping () -> [KnownFault]) {
    let offset = began.duration(to: origin) / .seconds(1)
    knownFaults = { source().map { $0.shifted(by: offset) } }
  }

  func record(_ call: SeenCall) {
    if ["CreateTable", "UpdateTable", "DeleteTable"].contains(call.operation) {
      for part in call.parts { tables.forget(call.table(part.table)) }
    }
    let names: Set<String> = call.kind.usesItems ? Set(call.parts.map(\.table)) : []
    waitingCalls += 1
    tables.find(names, for: call, mayWait: waitingCalls <= ApplicationLimits.waitingCallsMax) { [self] facts in
      let recorded = RecordedCall(call, facts, showsKeys: showsKeys)
      keep(call, recorded)
      data.add(call, recorded, facts)
      if data.isFull { judgeData() }
      waitingCalls -= 1
      while waitingCalls == 0, let next = whenNoneWaits.popLast() { next() }
    }
  }

  private func keep(_ seen: SeenCall, _ call: RecordedCall) {
    tally.add(seen, call)
    for var sighting in CallSighting.all(of: seen, call) {
      sighting.fromSeconds = min(sighting.fromSeconds + seen.chanceDelaySeconds, sighting.toSeconds)
      sightings.add(sighting)
    }
    guard call.kind != .control else { return }
    window.append(call)
    windowEntries += 1 + call.uses.count
    if windowEntries >= ApplicationLimits.windowEntriesMax { judge(wasCutShort: true) {} }
  }

  func endRun(wasCutShort: Bool, succeeded: Bool? = nil, _ completion: @escaping () -> Void) {
    let end = { [self] in
      tally.service.endRun(wasCutShort: wasCutShort)
      data.endRun(succeeded: wasCutShort ? nil : succeeded)
      judge(wasCutShort: wasCutShort) { [self] in
        if !wasCutShort, succeeded == true { findings.add(openWrites) }
        openWrites = FindingList()
        completion()
      }
    }
    if waitingCalls > 0 { whenNoneWaits.append(end) } else { end() }
  }

  private func judgeData() {
    let (record, faults) = (data, knownFaults())
    data = DataRecord()
    judging.submit { record.findings(under: faults) }.hop(to: loop).assumeIsolated()
      .whenSuccess { [self] in findings.add($0) }
    judging.submit { FindingList(record.openWrites(under: faults)) }.hop(to: loop).assumeIsolated()
      .whenSuccess { [self] in openWrites.add($0) }
  }

  private func judge(wasCutShort: Bool, _ completion: @escaping () -> Void) {
    let calls: [RecordedCall] = window
    let cut: Double? = wasCutShort ? now : nil
    (window, windowEntries) = ([], 0)
    judging.submit { FindingList(RecordedRun(calls, cutAtSeconds: cut).findings) }.hop(to: loop).assumeIsolated()
      .whenSuccess { [self] found in
        findings.add(found)
        completion()
      }
  }

  func report(origin: ContinuousClock.Instant) -> ApplicationReport {
    var all = findings
    all.add(data.findings(under: knownFaults()))
    return ApplicationReport(tally, all, sightings.all, originSeconds: began.duration(to: origin) / .seconds(1))
  }
}

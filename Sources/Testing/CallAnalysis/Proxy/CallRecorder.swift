internal import NIOCore

/// Keeps what the report needs of each call. Confined to the proxy's loop.
final class CallRecorder {
  private(set) var tally: CallTally = CallTally()
  private(set) var sightings: SightingLog = SightingLog()
  private var findings: FindingList = FindingList()
  /// Nil unless several instances run.
  var instanceLog: InstanceLog?
  /// The calls of each instance's run that are not judged yet.
  private var windows: [Int: (calls: [RecordedCall], entries: Int)] = [:]
  private var data = DataRecord()
  /// They count only if the open run exits with 0.
  private var openWrites: [Int: FindingList] = [:]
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
  var now: Double { seconds(at: .now) }

  func seconds(at instant: ContinuousClock.Instant) -> Double { began.duration(to: instant) / .seconds(1) }

  /// What a call that has not been sent yet would write.
  func writes(of call: SeenCall) -> [InstanceAccess] {
    let facts = tables.known(for: call)
    return instanceLog?.read(call, RecordedCall(call, facts, showsKeys: false), facts) ?? []
  }

  func learnFaults(since origin: ContinuousClock.Instant, from source: @escaping () -> [KnownFault]) {
    let offset = seconds(at: origin)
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
      instanceLog?.add(call, recorded, facts)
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
    windows[call.instance, default: ([], 0)].calls.append(call)
    windows[call.instance]?.entries += 1 + call.uses.count
    if windows[call.instance]?.entries ?? 0 >= ApplicationLimits.windowEntriesMax {
      judge(call.instance, wasCutShort: true) {}
    }
  }

  func endRun(of instance: Int, wasCutShort: Bool, succeeded: Bool?, _ completion: @escaping () -> Void) {
    instanceLog?.endRun(of: instance, at: now)
    let end = { [self] in
      tally.service.endRun(of: instance, wasCutShort: wasCutShort)
      data.endRun(of: instance, succeeded: wasCutShort ? nil : succeeded)
      judge(instance, wasCutShort: wasCutShort) { [self] in
        if let open = openWrites.removeValue(forKey: instance), !wasCutShort, succeeded == true { findings.add(open) }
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
    for instance in record.openInstances {
      judging.submit { FindingList(record.openWrites(of: instance, under: faults)) }.hop(to: loop).assumeIsolated()
        .whenSuccess { [self] in openWrites[instance, default: FindingList()].add($0) }
    }
  }

  private func judge(_ instance: Int, wasCutShort: Bool, _ completion: @escaping () -> Void) {
    let calls: [RecordedCall] = windows.removeValue(forKey: instance)?.calls ?? []
    let cut: Double? = wasCutShort ? now : nil
    judging.submit { FindingList(RecordedRun(calls, cutAtSeconds: cut).findings) }.hop(to: loop).assumeIsolated()
      .whenSuccess { [self] found in
        findings.add(found)
        completion()
      }
  }

  func report(origin: ContinuousClock.Instant) -> ApplicationReport {
    var all = findings
    all.add(data.findings(under: knownFaults()))
    return ApplicationReport(tally, all, sightings.all, originSeconds: seconds(at: origin))
  }
}

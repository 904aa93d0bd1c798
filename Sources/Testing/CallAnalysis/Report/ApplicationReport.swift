public import ReportKit

/// What an ``ApplicationEndpoint`` saw. Every attempt is a call.
public struct ApplicationReport: Sendable, Equatable {
  public var calls: Int = 0
  /// No answer, a server error, throttling or a conflict.
  public var failedCalls: Int = 0
  public var findings: [ApplicationFinding] = []
  /// Calls that look like a mistake, but that a correct application can send too.
  public var doubts: [ApplicationFinding] = []
  /// Findings and doubts that the user has accepted. They count for no verdict.
  package var accepted: [ApplicationFinding] = []
  public var operations: [OperationSummary] = []
  public var seconds: [ApplicationSecond] = []
  package var service = ServiceLevel()
  /// Why its slowest operations were slow.
  package var tail: TailReport?
  public var readUnits: Double = 0
  public var writeUnits: Double = 0
  /// Answered calls of `GetRecords`.
  public var streamReads: Int = 0
  /// In a long run, a sample: each is real, but their number is a lower bound.
  public var sightings: [CallSighting] = []
  /// What the report could not cover.
  var notes: [String] = []
  /// Correct applications have these too, so they change no verdict.
  var gaps: [JudgingGap] = []

  public init() {}

  init(_ tally: CallTally, _ list: FindingList, _ seen: [CallSighting], originSeconds origin: Double) {
    operations = tally.operations.sorted { $0.key < $1.key }.map { name, counts in
      OperationSummary(
        operation: name, calls: counts.times.count, failed: counts.failed, latency: counts.times.summary,
        sdkRetries: counts.sdkRetries, errors: counts.errors, cancellations: counts.cancellations)
    }
    calls = operations.reduce(0) { $0 + $1.calls }
    failedCalls = operations.reduce(0) { $0 + $1.failed }
    service = tally.service.level(origin: origin)
    seconds = tally.seconds(origin: origin)
    tail = tally.tail.report(origin: origin)
    (readUnits, writeUnits, streamReads) = (tally.units[.read] ?? 0, tally.units[.write] ?? 0, tally.streamReads)
    for var finding in list.all {
      (finding.fromSeconds, finding.toSeconds) = (finding.fromSeconds - origin, finding.toSeconds - origin)
      if finding.isDoubtful { doubts.append(finding) } else { findings.append(finding) }
    }
    for var sighting in seen {
      (sighting.fromSeconds, sighting.toSeconds) = (sighting.fromSeconds - origin, sighting.toSeconds - origin)
      sightings.append(sighting)
    }
    gaps = list.gaps
    if list.isCut { notes.append("Only \(ApplicationLimits.findingsPerKindMax) findings of each kind are listed.") }
    if tally.opaqueCalls > 0 {
      notes.append(
        "The keys of \(Self.counted(tally.opaqueCalls, "call")) are unknown: the request was malformed, or the table "
          + "could not be described. Findings may be missing.")
    }
  }

  package func accepting(_ file: AcceptedFindings) -> ApplicationReport {
    var report = self
    for list in [\Self.findings, \.doubts] {
      report[keyPath: list] = []
      for var found in self[keyPath: list] {
        found.reason = file.reason(
          for: found.kind, table: found.table, operation: found.operation, attributes: found.attributes)
        report[keyPath: found.reason == nil ? list : \.accepted].append(found)
      }
    }
    return report
  }

  /// Adds findings and doubts that the endpoint could not make alone.
  package mutating func add(_ more: [ApplicationFinding]) {
    let all = FindingKind.allCases.flatMap { kind in (findings + doubts + more).filter { $0.kind == kind } }
    findings = all.filter { !$0.isDoubtful }
    doubts = all.filter(\.isDoubtful)
  }

  /// With one finding for each cause.
  package func joiningCauses() -> ApplicationReport {
    func joined(_ list: [ApplicationFinding], besides graver: [ApplicationFinding] = []) -> [ApplicationFinding] {
      list.filter { other in !(list + graver).contains { $0.explains(other) } }.map { finding in
        var cause = finding
        cause.joinedKinds = list.filter(finding.explains).map(\.kind)
        return cause
      }
    }
    var report = self
    report.findings = joined(findings)
    report.doubts = joined(doubts, besides: findings)
    report.accepted = joined(accepted)
    return report
  }

  /// Without the findings and doubts that concern only these attributes.
  package func ignoring(_ names: [String]) -> ApplicationReport {
    var report = self
    for list in [\Self.findings, \.doubts] {
      report[keyPath: list].removeAll { $0.concernsOnly(names) }
    }
    report.gaps.removeAll { $0.attribute.map(names.contains) == true }
    report.gaps += names.map { JudgingGap(.ignored, attribute: $0) }
    return report
  }

  /// Data may be lost although no finding says so.
  package var mayHideLoss: Bool {
    !notes.isEmpty || doubts.contains(where: \.kind.isLoss)
      || gaps.contains { $0.reason == .overwritten || $0.reason == .failedWrite }
  }

  /// Those that overlap the span.
  public func sightings(from: Double, to: Double) -> [CallSighting] {
    sightings.filter { $0.fromSeconds <= to && $0.toSeconds >= from }
  }
}

public struct OperationSummary: Sendable, Equatable {
  public var operation: String
  public var calls: Int
  public var failed: Int
  /// From the last byte of a request to its answer, at the endpoint.
  public var latency: LatencySummary
  var sdkRetries: Int
  var errors: [String: Int]
  /// How many cancelled transactions gave each reason.
  var cancellations: [String: Int] = [:]
}

/// The calls that began in one second.
public struct ApplicationSecond: Sendable, Equatable {
  /// Its beginning.
  public var second: Int = 0
  public var calls: Int = 0
  public var failed: Int = 0
  public var maxMs: Double = 0

  mutating func add(_ other: ApplicationSecond) {
    calls += other.calls
    failed += other.failed
    maxMs = max(maxMs, other.maxMs)
  }
}

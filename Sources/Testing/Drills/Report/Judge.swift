internal import History
internal import Load
internal import ReportKit
internal import Sink

/// Holds expectations against what was seen. One of which too little was seen is not judged: it was not measured.
struct Judge {
  /// Fewer acknowledged writes of the ledger would let a loss go unseen.
  static let ledgerWritesMin = 100
  private static let namedMax = 3

  let evidence: DrillEvidence

  init(_ evidence: DrillEvidence) { self.evidence = evidence }

  func judge(_ expectation: Expectation) -> DrillReport.Result {
    switch expectation.kind {
    case .lostAcknowledgedWrites: lostWrites(expectation)
    case .linearizable: linearizable(expectation)
    case .serializable: serializable(expectation)
    case .lockedMsMax: locked(expectation)
    case .transactionsAfterUpgrade: upgraded(expectation)
    case .messagesAppliedOnce, .documentsIntact, .lostCommits, .commitGapMsMax, .lookupsCorrect, .lostInstances,
      .studiesCountedOnce, .chargedOnce, .journeysComplete, .bundlesAtomic, .lostMsMax, .recoveryMsMax:
      evidence.traffic.values.compactMap { $0.judge(expectation) }.first
        ?? unmeasured(expectation, "an endpoint shows no services")
    case .restoredEqual: restored(expectation)
    case .unavailableMsMax: unavailable(expectation)
    case .errorsMax: errors(expectation)
    case .p99MsMax: p99(expectation)
    case .convergedWithinSeconds: converged(expectation)
    case .sinkEqual: mirrored(expectation)
    case .regionsEqual: replicated(expectation)
    case .replicatedMsMax: replicatedSoon(expectation)
    case .streamComplete, .streamOrdered: streamed(expectation)
    case .electionsMax: elected(expectation)
    case .failedRequests: LastingFaultJudge.result(\.failedRequests, of: expectation, by: self)
    case .writeSlowdown: LastingFaultJudge.result(\.writeSlowdown, of: expectation, by: self)
    case .leaderChanges: LastingFaultJudge.result(\.leaderChanges, of: expectation, by: self)
    case .rebuiltWithinSeconds: LastingFaultJudge.result(\.rebuilt, of: expectation, by: self)
    case .assert: asserted(expectation)
    }
  }

  private func lostWrites(_ expectation: Expectation) -> DrillReport.Result {
    guard let lost = evidence.lost else { fatalError("A drill looks for the writes that it is asked about.") }
    if let unread = evidence.unread {
      return result(
        expectation, false, lost.isEmpty ? "not known" : "\(lost.count) or more",
        "\(unread.count) of \(evidence.ledgerWrites) acknowledged writes cannot be read: \(unread.reason)")
    }
    let names = lost.prefix(Self.namedMax).joined(separator: ", ")
    guard evidence.ledgerWrites >= Self.ledgerWritesMin || !lost.isEmpty else {
      return unmeasured(expectation, "only \(evidence.ledgerWrites) writes of the ledger were acknowledged")
    }
    return result(
      expectation, Double(lost.count) <= expectation.bound, "\(lost.count)",
      lost.isEmpty
        ? "strong reads found each of \(evidence.ledgerWrites) acknowledged writes; \(evidence.ledgerUnknown) had no "
          + "known outcome"
        : "lost, out of \(evidence.ledgerWrites) acknowledged writes: \(names)\(lost.count > 3 ? ", …" : "")")
  }

  private func linearizable(_ expectation: Expectation) -> DrillReport.Result {
    do {
      let verdict = try LinearizabilityChecker().check(evidence.history)
      if verdict.isProof { return result(expectation, true, "true", "\(verdict)") }
      guard case .violation = verdict.judgement else { return unmeasured(expectation, "\(verdict)") }
      return result(expectation, false, "false", "\(verdict)")
    } catch {
      return unmeasured(expectation, "\(error)")
    }
  }

  private func unavailable(_ expectation: Expectation) -> DrillReport.Result {
    guard let silence = Silence.longest(in: evidence.history) else {
      return unmeasured(expectation, "the history is empty")
    }
    let start = evidence.history.map(\.invoked).min() ?? 0
    let times = [silence.from, silence.to].map { Decimals.fixed(Double($0 - start) / 1e9, 2) }
    let evidence = "\(silence.subject) gave no answer from \(times[0]) s to \(times[1]) s"
    return result(
      expectation, !silence.isOpen && silence.milliseconds <= expectation.bound,
      Decimals.fixed(silence.milliseconds, 0) + " ms", evidence + (silence.isOpen ? ", the end of the load" : ""))
  }

  private func errors(_ expectation: Expectation) -> DrillReport.Result {
    let errors = evidence.load.errors.filter { !$0.isExpected }
    let types = errors.map { "\($0.count) × \($0.type)" }.joined(separator: ", ")
    let total = evidence.load.total
    guard total.due > 0 else { return unmeasured(expectation, "no operation was due") }
    let share = Double(total.failures) / Double(total.due)
    let reasons = total.failureText(withinMs: evidence.load.settings.answerWithinMs)
    return result(
      expectation, (expectation.isShare ? share : Double(total.failures)) <= expectation.bound,
      expectation.isShare ? "\(total.failures) (\(Decimals.shortest(share * 100, 3)) %)" : "\(total.failures)",
      "of \(total.due) operations, after their retries\(reasons.isEmpty ? "" : ": " + reasons)"
        + (types.isEmpty ? "" : " (\(types))"))
  }

  private func p99(_ expectation: Expectation) -> DrillReport.Result {
    let total = evidence.load.total
    guard total.due > 0 else { return unmeasured(expectation, "no operation was due") }
    let p99Ms = total.p99OfDueMs
    return result(
      expectation, p99Ms <= expectation.bound, p99Ms.isFinite ? Decimals.fixed(p99Ms, 1) + " ms" : "no end",
      "\(total.due) operations, from when each was due; the slowest answer took "
        + "\(Decimals.fixed(total.latency.maxMs, 1)) ms"
        + (total.errors > 0 ? ", and \(total.errors) failed" : "")
        + (total.unsent > 0 ? ", and \(total.unsent) were never sent" : ""))
  }

  private func asserted(_ expectation: Expectation) -> DrillReport.Result {
    guard let judged = try? expectation.assertion?.result(in: evidence.load) else {
      return unmeasured(expectation, "the load has no such operation")
    }
    return result(expectation, judged.isHeld, judged.measured, "over the whole load")
  }

  private func converged(_ expectation: Expectation) -> DrillReport.Result {
    guard let convergence = evidence.convergence else {
      return unmeasured(expectation, "an endpoint shows no replicas")
    }
    return Self.judge(expectation, by: convergence)
  }

  static func judge(_ expectation: Expectation, by convergence: Convergence) -> DrillReport.Result {
    // A later write or a repair can hide the difference, but a replica had wrong rows.
    guard !convergence.sawDifference else {
      return DrillReport.Result(
        expectation: expectation, isHeld: false, measured: "replicas differed",
        evidence: "replicas of a shard had different checksums at the same log index")
    }
    guard let seconds: Double = convergence.seconds else {
      return DrillReport.Result(
        expectation: expectation, isHeld: false, measured: "never", evidence: convergence.obstacle ?? "")
    }
    return DrillReport.Result(
      expectation: expectation, isHeld: seconds <= expectation.bound, measured: Decimals.fixed(seconds, 2) + " s",
      evidence: "every process up, every shard led, checksums of all replicas equal")
  }

  private func mirrored(_ expectation: Expectation) -> DrillReport.Result {
    guard let mirror = evidence.mirror else { return unmeasured(expectation, "an endpoint shows no mirror") }
    switch mirror {
    case .behind(let reason): return result(expectation, false, "false", reason)
    case .notCompared(let reason): return unmeasured(expectation, reason)
    case .compared(let check, _) where check.isEqual && !evidence.isMirrorUsed:
      return unmeasured(expectation, "the load writes nothing to the table that is mirrored")
    case .compared(let check, let seconds):
      // Keys may name patients, and a report is for everybody.
      let refused = check.refused == 0 ? "" : " (\(check.refused) refused: see gantry sink status)"
      let differences = check.differences.isEmpty ? "" : "; some items differ\(refused)"
      return result(
        expectation, check.isEqual, check.isEqual ? "true" : "false",
        "\(check.items) items in the table, \(check.mirrored) in PostgreSQL, \(Decimals.fixed(seconds, 1)) s after the "
          + "load\(differences)")
    }
  }

  private func replicated(_ expectation: Expectation) -> DrillReport.Result {
    switch evidence.regions {
    case nil: unmeasured(expectation, "an endpoint shows one region")
    case .equal(items: 0, seconds: _)?: unmeasured(expectation, "there is no item in any region")
    case .different(let reason)?: result(expectation, false, "false", reason)
    case .equal(let items, let seconds)?:
      result(
        expectation, true, "true",
        "\(items) items in each region, \(Decimals.fixed(seconds, 1)) s after the load")
    }
  }

  private func replicatedSoon(_ expectation: Expectation) -> DrillReport.Result {
    guard let finding = evidence.replication else { return unmeasured(expectation, "an endpoint shows one region") }
    let isKept = finding.hasArrived && finding.longestMs <= expectation.bound
    guard !isKept || finding.items >= ReplicationWatch.itemsMin else {
      return unmeasured(expectation, "only \(finding.items) items could be written")
    }
    return result(expectation, isKept, "\(Decimals.fixed(finding.longestMs, 0)) ms", "\(finding)")
  }

  private func streamed(_ expectation: Expectation) -> DrillReport.Result {
    switch evidence.stream {
    case nil: fatalError("A drill reads the stream that it is asked about.")
    case .unreadable(let reason)?: return result(expectation, false, "not known", reason)
    case .read(_, _, let order)? where expectation.kind == .streamOrdered:
      if let flaw = order.flaw { return result(expectation, false, "false", flaw) }
      guard order.changes >= Self.ledgerWritesMin else {
        return unmeasured(expectation, "the counters took only \(order.changes) steps")
      }
      return result(
        expectation, true, "true",
        "\(order.changes) steps of counters, each once and in order; \(order.crossings) were the first in a child shard"
      )
    case .read(let records, let missing, _)?:
      let names = missing.prefix(Self.namedMax).joined(separator: ", ")
      return result(
        expectation, missing.isEmpty, missing.isEmpty ? "true" : "false",
        missing.isEmpty
          ? "\(records) records, each of \(evidence.ledgerWrites) acknowledged writes among them"
          : "of \(evidence.ledgerWrites) acknowledged writes the stream lacks \(missing.count): \(names)"
            + (missing.count > Self.namedMax ? ", …" : ""))
    }
  }

  private func elected(_ expectation: Expectation) -> DrillReport.Result {
    guard let elections = evidence.elections else {
      return unmeasured(expectation, "not every shard showed a leader at the end")
    }
    let scans = evidence.scans
    return result(
      expectation, Double(elections) <= expectation.bound && scans?.failed ?? 0 == 0, "\(elections)",
      "counted from each shard's Raft term at the start and at the end" + (scans.map { "; \($0)" } ?? ""))
  }

  func unmeasured(_ expectation: Expectation, _ reason: String) -> DrillReport.Result {
    DrillReport.Result(expectation: expectation, isHeld: nil, measured: "not measured", evidence: reason)
  }

  func result(
    _ expectation: Expectation, _ isHeld: Bool, _ measured: String, _ evidence: String
  ) -> DrillReport.Result {
    DrillReport.Result(expectation: expectation, isHeld: isHeld, measured: measured, evidence: evidence)
  }
}

internal import CallAnalysis

/// The title and the advice of a finding. Those of its kind serve unless more is known of what happened. Pure.
struct FindingText: Sendable {
  var title: String
  var advice: String

  init(_ kind: FindingKind) {
    title = kind.title
    advice = kind.advice
  }

  init(_ flaw: Flaw, in run: RunRecord) {
    self.init(flaw.kind)
    if let cause = flaw.cause {
      describe(cause)
    } else if flaw.mocked != nil {
      describeEffect(flaw.kind, isOfObject: flaw.mocked?.mocked?.objects.isEmpty == false)
    } else {
      describe(flaw.kind, in: run)
    }
  }

  private mutating func describe(_ cause: Flaw.Cause) {
    switch cause {
    case .lockWithoutEnd(let lock) where lock.testsTime:
      title = "A lease outlasts the wait"
      advice = "No work is done until the lease ends. Shorten it, or set --lease above its time if that is intended."
    case .lockWithoutEnd:
      title = "A lock has no lease"
      advice =
        "A lock, or a mark of work in progress, stays if its owner dies. Store when it ends, a little after the "
        + "longest run, and let the condition take it over from then on. A time to live is not enough, because "
        + "DynamoDB may take days to delete the item."
    case .formerHolder:
      title = FindingKind.formerHolderWrote.title
      advice = FindingKind.formerHolderWrote.advice
    case .unusableData: title = "The data is left unusable"
    case .errorForStoredWork:
      title = "An error was reported for work that is stored"
      advice = "A caller that believes the error does the work again. Once it is stored, let no later check fail it."
    case .leftover:
      title = "Something was left behind"
      advice = "That is harmless if nothing reads it. Let a later run, a time to live or a lifecycle rule remove it."
    case .brokenLink, .unreadChildShard: break
    }
  }

  private mutating func describeEffect(_ kind: FindingKind, isOfObject: Bool) {
    switch kind {
    case .wrongResult:
      title = "Another service got something unusual"
      advice = "Replay the case, and compare what the command sends with a run without failures."
    case .lostUpdate:
      advice = "Write the object with If-Match and the ETag that you read, and read it again if that fails."
    case .dataDestroyed: break
    case .appliedTwice:
      advice =
        "A call may have taken effect although it got no answer, and a restart sends it again. Give it an idempotency "
        + "key that is the same in every attempt and after a restart, such as the id of the order or the event. "
        + "If the service bears duplicates, say so with --at-least-once."
    case .unprocessedDropped:
      advice = "A batch succeeds even if some of its entries fail. Look for them, and send them again."
    case _ where isOfObject:
      advice =
        "No transaction spans a table and S3. Pass its errors on. "
        + "Store an object before the item that names it, and delete it only afterwards."
    default:
      advice =
        "No transaction spans a table and another service. Store what is to be sent together with the change, in an "
        + "outbox. Send it from there, also after a restart, and mark it as sent last."
    }
  }

  private mutating func describe(_ kind: FindingKind, in run: RunRecord) {
    let failures = run.failures
    if failures.steps.last?.kind.repeatsBatch == true {
      if kind == .wrongResult { title = "A repeated record led to other data" }
      advice =
        "A handler gets each record at least once, and not always in the same batch. Store the record's eventID "
        + "or another key of the change with its effect, and take a key that exists for success. In SQL, that is a "
        + "unique column with ON CONFLICT DO NOTHING."
    } else if run.hasDeliveries, kind == .writeGivenUp {
      advice =
        "A record comes again only if the handler fails, or names it in batchItemFailures. That list counts only "
        + "with ReportBatchItemFailures in Lambda, and with --report-batch-item-failures in 'gantry trigger'."
    } else if failures.hasSecondCopy, [.wrongResult, .wrongAnswer, .lostUpdate].contains(kind),
      run.outdatedWrites.isEmpty
    {
      title = kind == .wrongAnswer ? "A race led to another answer" : "A race led to other data"
      advice =
        "Other work can run between any two calls. Put writes that belong together into one transaction, with a "
        + "condition on all that you read to decide on them."
    } else if failures.hasSecondCopy, kind == .wrongResult {
      title = "A race led to other data"
      advice = FindingKind.lostUpdate.advice
    } else if failures.has(.lateRequest), kind == .lostUpdate {
      title = "A late attempt undid a later write"
      advice =
        "An attempt that has timed out can still arrive, also after your next writes. Store a version that only grows, "
        + "and write on the condition that the stored one is lower."
    } else if kind == .pageNotContinued, run.struck.contains(where: { $0.page?.limit != nil }) {
      advice =
        "A page ends at 1 MB, so one with fewer items than its Limit need not be the last. Go on until the answer has "
        + "no LastEvaluatedKey, or until you have all the items that you want."
    } else if failures.has(.inProgress), kind == .appliedTwice {
      advice =
        "TransactionInProgressException says that an earlier attempt is still running, and it may succeed. Wait, and "
        + "send the transaction again with the same ClientRequestToken."
    } else if run.hasReadOldData, [.wrongResult, .wrongAnswer].contains(kind) {
      title = kind == .wrongAnswer ? "An old read led to an old answer" : "An old read led to other data"
      advice = "Use ConsistentRead where a read must show the last write. No read of a global index can."
    } else if kind == .wrongResult, run.struck.last?.kind == .write {
      title = "A repeated write led to other data"
      advice =
        "A retry can follow a first attempt that took effect. Replay the case, and look at what the retry changes."
    }
  }
}

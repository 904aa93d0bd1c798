/// The raw values are in reports.
public enum FindingKind: String, Sendable, CaseIterable {
  case dataDestroyed = "data-destroyed"
  case missingObject = "missing-object"
  case lostUpdate = "lost-update"
  case formerHolderWrote = "former-holder-wrote"
  case twoHolders = "two-holders"
  case staleWriteBack = "stale-write-back"
  case appliedTwice = "applied-twice"
  case failedOnOwnWrite = "failed-on-own-write"
  case writeGivenUp = "write-given-up"
  case lostBetweenRegions = "lost-between-regions"
  case skippedRecords = "skipped-records"
  case halfDone = "half-done"
  case wrongResult = "wrong-result"
  case wrongAnswer = "wrong-answer"
  case crashed
  case checkFailed = "check-failed"
  case neverEnded = "never-ended"
  case noProgress = "no-progress"
  case repeatedWrite = "repeated-write"
  case unprocessedDropped = "unprocessed-dropped"
  case pageNotContinued = "page-not-continued"
  case expiredItemUsed = "expired-item-used"
  case retryWithoutBackoff = "retry-without-backoff"
  case hotKey = "hot-key"
  case scanForQuery = "scan-for-query"
  case streamReadTooOften = "stream-read-too-often"

  package var title: String {
    switch self {
    case .dataDestroyed: "Stored data was destroyed"
    case .missingObject: "An item names an object that is gone"
    case .lostUpdate: "An update was lost to another writer"
    case .formerHolderWrote: "A former holder of a lease still wrote"
    case .twoHolders: "Two instances held one lease at once"
    case .staleWriteBack: "A stale read was written back"
    case .appliedTwice: "A change was applied twice"
    case .failedOnOwnWrite: "A retry failed on its own first write"
    case .writeGivenUp: "A write was given up, and no error was reported"
    case .lostBetweenRegions: "A write was lost between regions"
    case .skippedRecords: "A consumer skipped stream records"
    case .halfDone: "A change was left half done"
    case .wrongResult: "A failed read led to wrong data"
    case .wrongAnswer: "The application gave a wrong answer"
    case .crashed: "The application failed with an error of its own"
    case .checkFailed: "Your check of the data failed"
    case .neverEnded: "The application never ended"
    case .noProgress: "No instance made progress"
    case .repeatedWrite: "A repeated write can count twice"
    case .unprocessedDropped: "Unprocessed items were not sent again"
    case .pageNotContinued: "A result was cut at the end of a page"
    case .expiredItemUsed: "An expired item was taken for alive"
    case .retryWithoutBackoff: "Retries without growing pauses"
    case .hotKey: "One hot key"
    case .scanForQuery: "A scan where a query would do"
    case .streamReadTooOften: "A stream is read too often"
    }
  }

  /// A finding of this kind shows that data is wrong. The other kinds show a risk, a cost or a wrong answer.
  package var isLoss: Bool {
    [
      .dataDestroyed, .missingObject, .lostUpdate, .formerHolderWrote, .twoHolders, .staleWriteBack, .appliedTwice,
      .writeGivenUp,
      .lostBetweenRegions, .skippedRecords,
    ].contains(self)
  }

  /// What a finding counts.
  var unit: String {
    switch self {
    case .lostUpdate, .formerHolderWrote, .twoHolders, .staleWriteBack, .writeGivenUp, .lostBetweenRegions: "write"
    case .noProgress: "stall"
    case .skippedRecords: "record"
    case .dataDestroyed, .halfDone, .wrongResult, .wrongAnswer, .crashed, .checkFailed, .neverEnded: "run"
    case .appliedTwice, .failedOnOwnWrite, .repeatedWrite, .retryWithoutBackoff: "repeat"
    case .unprocessedDropped, .missingObject: "item"
    case .pageNotContinued, .expiredItemUsed: "result"
    case .scanForQuery: "scan"
    case .hotKey, .streamReadTooOften: "call"
    }
  }

  package var advice: String {
    switch self {
    case .dataDestroyed:
      "A write that reports an error, or fails its condition in a retry, may have taken effect. Read with "
        + "ConsistentRead what is stored before you undo or delete anything. Put writes that belong together into one "
        + "transaction, or let the next run repair what a broken one has left."
    case .missingObject:
      "Store the object first, then the item that names it. After an error the item may be stored all the same, so "
        + "delete the object only when a read with ConsistentRead shows that no item names it. Or leave it to a later "
        + "clean-up."
    case .formerHolderWrote:
      "A holder can stall after its last look at the lease, and its write can arrive late. Let the write itself check "
        + "the lease: put it into a transaction with a ConditionCheck on the lease's owner. Or count the leases, store "
        + "that fencing token with the data, and write on the condition that the stored one is not higher."
    case .twoHolders:
      "Renew and release a lease only on the condition that you still own it, and stop the work if that fails. Clocks "
        + "differ, so do not compare another machine's expiry with your own time: wait on your own timer until a version "
        + "has stayed the same for the whole lease. Let each write check the lease too, with a ConditionCheck or a "
        + "fencing token."
    case .noProgress:
      "A holder can die or hang at any moment. Give the lease an expiry that the others check themselves, because time "
        + "to live deletes an item only within days. Stop renewing a lease when its work stops, and try again after "
        + "every lost lease. If your lease is meant to be this long, raise stall_ms_max."
    case .lostUpdate:
      "Another writer can change the item between your read and your write. Write on the condition that a "
        + "version is still the one that you read, and read again if it fails. Store an id of the change too, and "
        + "look for it before you start again: the write that beat you may be your own."
    case .staleWriteBack:
      "A read without ConsistentRead can return an old version, and so can every read of a global index. Read "
        + "the table with ConsistentRead before you write, and write on the condition that the version is still the "
        + "same."
    case .failedOnOwnWrite:
      "After a lost answer, a condition can fail because your first attempt succeeded. Store an id of the "
        + "request in the item. If the condition fails, get the item with ReturnValuesOnConditionCheckFailure or "
        + "ConsistentRead, and take your own id as success. Or use a transaction, with the same ClientRequestToken "
        + "in every attempt."
    case .writeGivenUp:
      "An SDK stops after a few attempts, and does not retry a conflict with a transaction. Send the write again "
        + "later, or pass the error on to the caller and exit with an error."
    case .lostBetweenRegions:
      "If two regions change one item, the later write replaces the whole item. Conditions and ADD see only "
        + "their own region. Write each item in one home region, or store each change as an item of its own and add "
        + "them up."
    case .skippedRecords:
      "Store each shard's sequence number after you have handled the record, and go on with AFTER_SEQUENCE_NUMBER. "
        + "Start at TRIM_HORIZON if a shard has none: LATEST skips all that was written while nobody read. A record "
        + "can come twice, so make its handling safe to repeat. Shards close. Read each one, also a closed one, until "
        + "it gives no NextShardIterator. Then describe the stream again, and read the children."
    case .halfDone:
      "A program can fail between any two writes. Put writes that belong together into one transaction. Or make "
        + "each safe to repeat, and mark the work as done last. Undo a write only if the next one surely had no effect."
    case .wrongResult:
      "A read that failed, or that returned only a part, does not mean that the item is missing. Read again, or "
        + "pass the error on."
    case .wrongAnswer:
      "Read all pages and unprocessed keys, each once. Read with ConsistentRead what must show the last write, and pass "
        + "errors on. If the line is only a log, print it to standard error, or give one of its words to --ignore."
    case .crashed:
      "A call that succeeds can still return an old version, an empty page or a part of a batch. A retry can find the "
        + "work of its own first attempt. Replay the case to see the application's error."
    case .checkFailed:
      "Replay the case, and look at what the application does after the call that failed. If none failed, the check "
        + "may be wrong, or rely on the time or on the order of a Scan, which differs from table to table."
    case .neverEnded:
      "Give each call a time limit, and each loop a last attempt. Let locks expire, because their owner can die."
    case .appliedTwice, .repeatedWrite:
      "A write may have taken effect although it got no answer or a server error. And a second worker or a restart "
        + "may take up the same job. Give the change an id, made "
        + "once and the same in every attempt. Store it with the change: add it to a set on the condition NOT "
        + "contains(ids, :id), or put a marker item with attribute_not_exists in the same transaction. If that "
        + "condition fails, the change is done: take it as success. A version alone is not enough, since a loop that "
        + "reads again applies the change again."
    case .unprocessedDropped:
      "A batch succeeds even if it did only a part of its work. Send UnprocessedItems or UnprocessedKeys again, with "
        + "growing pauses, until none are left."
    case .expiredItemUsed:
      "DynamoDB deletes an expired item within days, and serves it until then. Compare its time to live with the clock "
        + "after each read, in filters and in conditions."
    case .pageNotContinued:
      "One call reads at most 1 MB. Pass LastEvaluatedKey as ExclusiveStartKey (NextToken in PartiQL) until the answer "
        + "has none, or use a paginator. Set Limit if you want only the first items."
    case .retryWithoutBackoff:
      "Quick retries keep an overloaded table overloaded. Double the pause after each failure, make it partly random, "
        + "and give up at some point. The SDKs do that for errors, but not for unprocessed items."
    case .hotKey:
      "One partition serves at most 3,000 read units and 1,000 write units a second, however large the table is. Spread "
        + "writes over more partition keys, for example with a suffix, and cache reads."
    case .scanForQuery:
      "A scan reads every item, and is billed for those that its filter drops too. Use Query with a key condition."
    case .streamReadTooOften:
      "Empty reads are billed too, and more than two readers of a shard can be throttled. Wait 250 ms or longer after "
        + "an empty answer."
    }
  }

  /// The page of DynamoDB's Developer Guide.
  package var link: String {
    let page: String =
      switch self {
      case .lostUpdate, .formerHolderWrote, .twoHolders, .noProgress, .appliedTwice, .failedOnOwnWrite, .repeatedWrite:
        "WorkingWithItems.html"
      case .staleWriteBack: "HowItWorks.ReadConsistency.html"
      case .writeGivenUp, .wrongResult, .wrongAnswer, .crashed, .checkFailed, .neverEnded: "Programming.Errors.html"
      case .lostBetweenRegions: "GlobalTables.html"
      case .skippedRecords, .streamReadTooOften: "Streams.html"
      case .dataDestroyed, .halfDone: "transaction-apis.html"
      case .missingObject: "bp-use-s3-too.html"
      case .unprocessedDropped: "Programming.Errors.html#Programming.Errors.BatchOperations"
      case .expiredItemUsed: "TTL.html"
      case .pageNotContinued: "Query.Pagination.html"
      case .retryWithoutBackoff: "Programming.Errors.html#Programming.Errors.RetryAndBackoff"
      case .hotKey: "bp-partition-key-design.html"
      case .scanForQuery: "bp-query-scan.html"
      }
    return "https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/" + page
  }
}

#if GANTRY_PLANTS
  /// A bug that is put in on purpose, to prove that the simulator finds it. The code that breaks the rule stands beside
  /// the rule, under the same condition.
  ///
  /// Only a build that was made with `GANTRY_PLANTS=1` in its environment has any of this.
  public enum Plant: String, CaseIterable, Sendable {
    /// A follower acknowledges entries that it has not synced.
    case acknowledgeBeforeSync
    /// A leader commits what it alone has synced.
    case acknowledgeBeforeMajority
    /// A vote and the term that it was given in are not written.
    case voteWithoutPersisting
    /// A message of an older term counts as one of this term.
    case noTermCheck
    /// A lease is as long as the promise, with nothing kept back for clocks that run at different rates.
    case leaseIgnoresDrift
    /// A voter that restarts is not silent for the promise that it may have made.
    case restartedVoterForgetsPromise
    /// A refused connection counts as the death of the process behind it.
    case refusalProvesDeath
    /// Resting followers do not wake when the beats of their leader's node end.
    case restOutlastsSilence
    /// The replicas of a node that stays dead are not rebuilt, although the settings ask for it.
    case deadNodeStays
    /// A node keeps its leaderships although its disk or its links are much worse than the others'.
    case impairedLeaderStays
    /// A leader with a slow disk hands over, also if the others are as slow.
    case slowLeaderAlwaysLeaves
    /// Entries of an older term are committed by counting replicas (paper, figure 8).
    case commitOfOlderTerm
    /// The log is dropped up to what is committed in SQLite, synced or not.
    case logDroppedAtFlushed
    /// The store of a snapshot does not say which entry the snapshot was taken at.
    case snapshotWithoutIndex
    /// The applied index is committed before the rows that it stands for.
    case appliedIndexOutsideTransaction
    /// A new leader does not know the changes that were applied before it led.
    case forgottenOperationAfterLeaderChange
    /// A request that was meant for another term is looked at. Stands for a stale epoch of the shard map: no shard moves
    /// yet, and the term is the epoch that requests carry.
    case staleEpochAccepted
    /// A page of the database is served without a look at its checksum.
    case checksumSkipped
    /// A node without data takes its place among the first members, whatever the others say.
    case wipedNodeVotes
    /// Of two changes with one time, made in two regions, the one that comes later stays.
    case tieBrokenByArrival
    /// A region's cursor passes changes that were sent and not acknowledged.
    case cursorAheadOfAcknowledgement
    /// The trace of a removed item goes once the region that removed it is done, whatever others may still send.
    case tombstoneDroppedEarly
    /// A child sends to indexes and regions before its parent has finished.
    case childOvertakesItsParent
    /// A closed shard gives up the changes that it has not sent.
    case parentGivesUpUnsentChanges
    /// A sender drops the changes that waited for a shard that has split.
    case laneOfASplitShardIsDropped
    /// A child tells other regions that all has arrived while its parent still sends.
    case markIgnoresAncestors
    /// The change of a table goes to a closed shard instead of its children.
    case tableChangeCountsOldShards
    /// Changes leave for other regions as they are.
    case residencyFilterBypassed
    /// A node believes its own wall clock alone.
    case ownClockDecides
    /// A view loses the part of the overlay that a flush has written meanwhile.
    case overlayDroppedUnderView
    /// A shard that has split leaves its stream open, so consumers never reach its children.
    case parentStreamNeverEnds
    /// A transaction that its home shard has aborted is committed after all.
    case decisionTakenTwice
    /// A transaction begins although a participant was told that it is aborted.
    case lateBeginAccepted
    /// The record of a commit is deleted before every participant has confirmed it.
    case decisionForgottenEarly
    /// A new leader does not know the locks that were taken before it led.
    case lockForgottenByNewLeader
    /// A lock does not count while it is only proposed.
    case lockCountsOnceApplied
    /// A client hears of a commit before every participant has applied it.
    case answerBeforeAllApplied
    /// A transactional read ignores locks, and so can see half of a transaction.
    case readIgnoresLocks
    /// Client tokens expire after a moment.
    case tokenDroppedEarly
    /// A parent drops its items before its children are on a majority.
    case parentReleasedEarly
    /// A child lacks what its parent changed while the rows were copied.
    case childMissesChanges
    /// A node that missed a split joins the children only through their leaders.
    case missedSplitNeedsALeader
    /// A node without the catalog uses the region's first map of shards.
    case firstMapWithoutCatalog
    /// A transaction does not ask whether its token committed before a split separated its items.
    case inheritedTokenIgnored
    /// A shard closes although it has locks or records of transactions.
    case splitWithOpenTransactions
    /// A closed shard finds no lock or record, and answers "done" or "aborted".
    case parentAnswersForItsChildren
    /// A child does not know the changes that its parent applied.
    case childForgetsOperations
    /// An object of an archive counts as stored without being read back.
    case objectNotReadBack
    /// A leader notes its place for a cut, and holds back no write.
    case cutWithoutPause
    /// A cut leaves out transactions that are committed and not yet applied everywhere.
    case cutIgnoresDecisions
    /// A restore keeps what a base has of changes after the cut.
    case baseFromTheFuture
    /// A cut is offered although the store lacks some of its changes.
    case cutAheadOfChanges
    /// A cut leaves out the children of a split that have no leader yet.
    case cutLacksAChild
    /// A restore applies a shard's own changes to its base, but not those of its ancestors.
    case restoreSkipsAncestors
    /// The expiry deletes objects that only a backup needs.
    case expiryIgnoresBackups
    /// A region's copy of a strong table takes writes.
    case strongCopyTakesWrites
    /// A region's copy of a strong table serves strong reads.
    case strongCopyServesReads
    /// Coordinators use the quorum before it is filled.
    case strongQuorumUsedEarly
    /// A closed quorum serves strong reads.
    case strongQuorumServesClosed
    /// The quorum leaves while the table has several replicas.
    case strongQuorumLeavesFirst
    /// A closed quorum leaves before its last writes have arrived.
    case strongQuorumDropsWrites
    /// A strong scan does not wait for the quorum's writes.
    case strongScanSkipsWait
    /// The quorum's feed does not go around a cut link.
    case strongFeedTakesNoDetour
    /// A coordinator's requests do not go around a cut link.
    case noDetour

    public var needsStrongTables: Bool { rawValue.hasPrefix("strong") }
  }

  public enum Plants {
    /// Set once, before anything runs.
    nonisolated(unsafe) public static var planted: Plant?
  }
#endif

internal import CShims
public import Environment

/// The threads that do a machine's blocking work: one a lane, each running its jobs in order, one at a time.
///
/// The end of a job is reported on the lane's own thread; whoever owns a loop hops to it from there.
public final class WorkerThreads: Sendable {
  /// The job's id and the error that its work threw.
  public typealias Completion = @Sendable (_ job: UInt64, _ error: (any Error)?) -> Void

  private let journal: Worker
  private let preparation: Worker
  private let storage: Worker
  private let background: Worker
  private let archive: Worker
  private let splits: Worker
  private let preparationPacer: WritePacer = WritePacer()
  private let storagePacer: WritePacer = WritePacer()

  public init(completion: @escaping Completion) {
    // It wakes three times for each sync, and works only for microseconds. Commits wait for it.
    journal = Worker(name: "journal", completion: completion) { gantry_prefer_short_turns() }
    preparation = Worker(name: "preparation", completion: completion, prepare: preparationPacer.attach)
    storage = Worker(name: "storage", completion: completion, prepare: storagePacer.attach)
    background = Worker(name: "background", completion: completion)
    archive = Worker(name: "archive", completion: completion)
    splits = Worker(name: "splits", completion: completion)
  }

  /// Queues a job on its lane. Returns false after ``shutdown()``: the job does not run and is not reported.
  @discardableResult public func run(_ job: Job) -> Bool {
    switch job.lane {
    case .journal: journal.run(job)
    case .preparation: preparation.run(job)
    case .storage: storage.run(job)
    case .background: background.run(job)
    case .archive: archive.run(job)
    case .splits: splits.run(job)
    }
  }

  /// Limits how fast each of the lanes `preparation` and `storage` writes, also within a job under way. Nil: no limit.
  public func limitWrites(toBytesPerSecond rate: Int?) {
    preparationPacer.limit(toBytesPerSecond: rate)
    storagePacer.limit(toBytesPerSecond: rate)
  }

  /// Runs what is queued to its end, then ends the threads. Not to be called from a completion.
  public func shutdown() {
    limitWrites(toBytesPerSecond: nil)
    let workers = [journal, preparation, storage, background, archive, splits]
    for worker in workers { worker.stop() }
    for worker in workers { worker.join() }
  }
}

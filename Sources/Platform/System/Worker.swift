internal import Environment
internal import Glibc
internal import Synchronization

/// One thread with a queue of jobs.
///
/// `@unchecked Sendable`: a job belongs to the thread from the moment it is queued, and `thread` is set once.
final class Worker: @unchecked Sendable {
  private struct Queue: @unchecked Sendable {
    var jobs: [Job] = []
    var isStopping: Bool = false
    var isJoined: Bool = false
  }

  private let name: String
  private let prepare: () -> Void
  private let completion: WorkerThreads.Completion
  private let queue: Mutex<Queue> = Mutex(Queue())
  /// Posted after each change of the queue. A condition variable would cost one more system call for each job.
  private let changes: UnsafeMutablePointer<sem_t> = .allocate(capacity: 1)
  private var thread = pthread_t()

  /// - Parameter prepare: runs on the thread before its first job.
  init(name: String, completion: @escaping WorkerThreads.Completion, prepare: @escaping () -> Void = {}) {
    self.name = name
    self.prepare = prepare
    self.completion = completion
    sem_init(changes, 0, 0)
    // The thread holds the worker until it ends, so that a queue is never freed under it.
    let started = pthread_create(
      &thread, nil,
      { context in
        Unmanaged<Worker>.fromOpaque(context!).takeRetainedValue().runJobs()
        return nil
      }, Unmanaged.passRetained(self).toOpaque())
    guard started == 0 else { fatalError("The thread \(name) did not start: \(String(cString: strerror(started))).") }
  }

  deinit {
    sem_destroy(changes)
    changes.deallocate()
  }

  func run(_ job: Job) -> Bool {
    let isTaken: Bool = queue.withLock { (queue: inout Queue) in
      if !queue.isStopping { queue.jobs.append(job) }
      return !queue.isStopping
    }
    sem_post(changes)
    return isTaken
  }

  func stop() {
    queue.withLock { $0.isStopping = true }
    sem_post(changes)
  }

  func join() {
    let wasJoined: Bool = queue.withLock { exchange(&$0.isJoined, with: true) }
    if !wasJoined { pthread_join(thread, nil) }
  }

  private func runJobs() {
    nameThread()
    prepare()
    while let jobs = nextJobs() {
      for job in jobs {
        do {
          try job.work()
          completion(job.id, nil)
        } catch {
          completion(job.id, error)
        }
      }
    }
  }

  /// Names the thread for `top` and debuggers; the C function for it is hidden from Swift.
  private func nameThread() {
    let descriptor = open("/proc/thread-self/comm", O_WRONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    _ = name.utf8CString.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count - 1) }
    close(descriptor)
  }

  /// Waits for jobs; nil once the worker stops and none is left.
  private func nextJobs() -> [Job]? {
    while true {
      let taken: Queue = queue.withLock { (queue: inout Queue) in
        defer { queue.jobs = [] }
        return queue
      }
      if !taken.jobs.isEmpty { return taken.jobs }
      if taken.isStopping { return nil }
      sem_wait(changes)
    }
  }
}

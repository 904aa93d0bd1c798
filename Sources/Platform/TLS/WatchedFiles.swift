internal import Glibc
internal import Logging
internal import NIOCore
internal import Synchronization

/// A value that is made from files, and made again when they change. If the new files are bad, the old value stays.
final class WatchedFiles<Value: Sendable>: Sendable {
  private struct State: Sendable {
    var value: Value
    var stamp: [Int]
    var refusal: (reason: String, retry: NIODeadline)?
    var nextWarning = NIODeadline.distantPast
  }

  private let paths: [String]
  private let logger: Logger?
  private let expiries: @Sendable (Value) -> [(file: String, at: Int)]
  private let load: @Sendable () throws(TLSFailure) -> Value
  private let state: Mutex<State>

  /// - Parameter expiries: of the certificates that the log warns about, in seconds since 1970.
  init(
    _ paths: [String], logger: Logger?, load: @escaping @Sendable () throws(TLSFailure) -> Value,
    expiries: @escaping @Sendable (Value) -> [(file: String, at: Int)] = { _ in [] }
  ) throws(TLSFailure) {
    // Taken before the files are read, so that a change in between is noticed.
    let stamp: [Int] = Self.stamp(paths)
    let value: Value = try load()
    self.paths = paths
    self.logger = logger
    self.load = load
    self.expiries = expiries
    state = Mutex(State(value: value, stamp: stamp))
    state.withLock { warnOfExpiry(&$0) }
  }

  /// Costs one `stat` for each file.
  var current: Value { look().value }

  var areRefused: Bool { look().refusal != nil }

  private func look() -> State {
    state.withLock { state in
      let stamp: [Int] = Self.stamp(paths)
      let isRetryDue: Bool = state.refusal.map { $0.retry < .now() } ?? false
      if stamp != state.stamp || isRetryDue { state = reloaded(state, stamp) }
      warnOfExpiry(&state)
      return state
    }
  }

  private func warnOfExpiry(_ state: inout State) {
    guard let logger, state.nextWarning <= .now() else { return }
    state.nextWarning = .now() + TLSLimits.expiryWarningInterval
    let now = time(nil)
    for (file, expiry) in expiries(state.value) where expiry - now < TLSLimits.expiryWarningSeconds {
      logger.warning(
        expiry < now ? "a certificate has expired: replace it" : "a certificate expires soon: replace it",
        metadata: ["file": "\(file)", "hoursLeft": "\(max(0, expiry - now) / 3_600)"])
    }
  }

  private func reloaded(_ old: State, _ stamp: [Int]) -> State {
    do throws(TLSFailure) {
      let value: Value = try load()
      logger?.info("new certificates are in use", metadata: ["file": "\(paths[0])"])
      return State(value: value, stamp: stamp)
    } catch {
      if error.description != old.refusal?.reason {
        logger?.warning("new certificates are refused; the old ones stay in use", metadata: ["reason": "\(error)"])
      }
      let refusal = (error.description, NIODeadline.now() + TLSLimits.retryAfter)
      return State(value: old.value, stamp: stamp, refusal: refusal, nextWarning: old.nextWarning)
    }
  }

  private static func stamp(_ paths: [String]) -> [Int] {
    paths.flatMap { (path: String) -> [Int] in
      var status: stat = stat()
      _ = stat(path, &status)
      return [Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
    }
  }
}

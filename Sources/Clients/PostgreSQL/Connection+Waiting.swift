internal import CPostgreSQL
internal import Glibc

/// Every wait for the server. A frozen server keeps its sockets open, and is as silent as a long statement. But it
/// answers no new connection, and that tells the two apart.
extension Connection {
  /// Silence is counted in these steps, so a pause of this process does not count.
  private static let stepMs = 100

  /// Nil behind the last result of a statement.
  ///
  /// - Parameter earlier: is thrown if the connection is lost, because it may say why.
  func nextResult(after earlier: PostgresError? = nil) throws(PostgresError) -> OpaquePointer? {
    do {
      try flush()
      try wait(for: POLLIN) { functions.isBusy(handle) == 1 }
    } catch {
      throw earlier ?? error
    }
    return functions.getResult(handle)
  }

  func flush() throws(PostgresError) { try wait(for: POLLIN | POLLOUT) { functions.flush(handle) == 1 } }

  /// False if the time has passed.
  package func awaitSocket(_ events: Int32 = POLLIN, ms: Int) -> Bool {
    var socket = pollfd(fd: functions.socket(handle), events: Int16(events), revents: 0)
    return poll(&socket, 1, Int32(ms)) != 0
  }

  private func wait(for events: Int32, while isWaiting: () -> Bool) throws(PostgresError) {
    var silentMs = 0
    while isWaiting() {
      let isProbeDue = silentMs > 0 && silentMs % probeIntervalMs < Self.stepMs
      if silentMs >= answerTimeoutMs ?? .max || isProbeDue && !probe() && !awaitSocket(events, ms: 0) {
        // A rollback must not wait again.
        shutdown(functions.socket(handle), Int32(SHUT_RDWR))
        throw PostgresError(kind: .connection, message: "no answer in time")
      }
      silentMs = awaitSocket(events, ms: Self.stepMs) ? 0 : silentMs + Self.stepMs
      guard functions.consumeInput(handle) == 1 else { throw lost() }
    }
  }

  /// Whether this very server answers a new connection within `connect_timeout`. A refused login is an answer too.
  private func probe() -> Bool {
    let place = [("host", functions.host), ("hostaddr", functions.hostaddr), ("port", functions.port)]
    let own = place.map { name, read in (name: name, value: read?(handle).map { String(cString: $0) } ?? "") }
    let all = keywords.filter { $0.name != "hostaddr" } + own + [("target_session_attrs", "any")]
    return Self.withKeywords(all) { functions.pingParams($0, $1, 0) } != PQPING_NO_RESPONSE
  }
}

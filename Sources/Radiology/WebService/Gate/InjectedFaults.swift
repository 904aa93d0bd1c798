internal import Delegation
internal import OS
internal import Settings

/// What error rules do to one request: at most a delay, and then a failure.
package struct InjectedFaults {
  var injections: [AccessVerdict.Injection] = []

  package var breaksConnection: Bool { [.disconnectBefore, .disconnectAfter].contains(injections.last?.effect) }
  /// Replaces the answer of a request that has run.
  package var laterError: WebError? { injections.first { $0.effect == .errorAfter }?.webError }
  /// The same where there is no connection to break.
  var laterFailure: WebError? { breaksConnection ? injections.last?.webError : laterError }

  package var header: String? {
    injections.isEmpty ? nil : injections.map { "\($0.error); rule=\($0.rule)" }.joined(separator: ", ")
  }

  /// Throws if the request must have no effect.
  package func applyBeforeServing() async throws {
    for injection in injections {
      if injection.effect == .delay { try await TaskTimer.sleep(for: .milliseconds(injection.delayMs)) }
      if injection.effect == nil || injection.effect == .disconnectBefore { throw injection.webError }
    }
  }
}

extension AccessVerdict.Injection {
  fileprivate var effect: InjectedEffect? { InjectedEffect(rawValue: error) }

  fileprivate var webError: WebError {
    let status = ServiceErrorNames.statusesOfS3[error] ?? ServiceErrorNames.statusesOfImaging[error]
    return WebError(status ?? 500, status == nil ? "InternalError" : error, "Injected by the error rule \(rule).")
  }
}

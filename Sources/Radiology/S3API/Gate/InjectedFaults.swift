internal import Delegation
internal import OS
internal import Settings

/// What error rules do to one request: at most a delay, and then a failure.
struct InjectedFaults {
  var injections: [AccessVerdict.Injection] = []

  var breaksConnection: Bool { [.disconnectBefore, .disconnectAfter].contains(injections.last?.effect) }
  /// Replaces the answer of a request that has run.
  var laterError: S3Error? { injections.first { $0.effect == .errorAfter }?.s3Error }

  var header: String? {
    injections.isEmpty ? nil : injections.map { "\($0.error); rule=\($0.rule)" }.joined(separator: ", ")
  }

  /// Throws if the request must have no effect.
  func applyBeforeServing() async throws {
    for injection in injections {
      if injection.effect == .delay { try await TaskTimer.sleep(for: .milliseconds(injection.delayMs)) }
      if injection.effect == nil || injection.effect == .disconnectBefore { throw injection.s3Error }
    }
  }
}

extension AccessVerdict.Injection {
  fileprivate var effect: InjectedEffect? { InjectedEffect(rawValue: error) }

  fileprivate var s3Error: S3Error {
    let status = ServiceErrorNames.statusesOfS3[error]
    return S3Error(status ?? 500, status == nil ? "InternalError" : error, "Injected by the error rule \(rule).")
  }
}

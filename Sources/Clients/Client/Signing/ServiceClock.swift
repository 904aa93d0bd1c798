internal import Dates
internal import Synchronization

/// What time it is for the service that requests are signed for. It refuses a signature that is minutes off its own clock, and
/// so would refuse every request of a machine whose clock is wrong.
package final class ServiceClock: Sendable {
  /// By how many seconds the service's clock is ahead of this machine's, as far as that was learnt.
  private let leadSeconds = Atomic(0)
  private static let errorSecondsMin = 60
  /// As the service words it. Such a request had no effect.
  private static let codes = [
    "InvalidSignatureException", "SignatureDoesNotMatch", "RequestExpired", "RequestTimeTooSkewed",
    "RequestInTheFuture",
  ]

  package init() {}

  package func time(at machine: SigningTime = .now) -> SigningTime {
    machine.moved(by: leadSeconds.load(ordering: .relaxed))
  }

  /// Whether the request was refused for its time, which the next one has right.
  ///
  /// - Parameter signedAt: the time in the request's signature.
  /// - Parameter code: the error's name, if the answer is not DynamoDB's JSON.
  package func learn(
    from response: HTTPResponse, code: String? = nil, signedAt: SigningTime, machine: SigningTime = .now
  ) -> Bool {
    guard response.status != 200, let date = response.header("Date"), let there = SigningTime(httpDate: date),
      abs(there.secondsSince1970 - signedAt.secondsSince1970) > Self.errorSecondsMin,
      Self.codes.contains(code ?? ServiceFailure(response).code)
    else { return false }
    leadSeconds.store(there.secondsSince1970 - machine.secondsSince1970, ordering: .relaxed)
    return true
  }
}

extension SigningTime {
  fileprivate func moved(by seconds: Int) -> SigningTime {
    SigningTime(secondsSince1970: min(max(0, secondsSince1970 + seconds), Self.secondsMax))
  }

  /// `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, section 5.6.7); nil for anything else.
  package init?(httpDate text: String) {
    let parts = text.split(separator: " ")
    guard parts.count == 6, parts[5] == "GMT", let day = Int(parts[1]), let year = Int(parts[3]),
      let month = CalendarTime.monthNames.firstIndex(of: String(parts[2]))
    else { return nil }
    let clock = parts[4].split(separator: ":").compactMap { Int($0) }
    guard clock.count == 3 else { return nil }
    self.init(year, month + 1, day, clock[0], clock[1], clock[2])
  }
}

import Bytes

/// One attempt of a client's call, as the headers of its SDK describe it.
struct SDKAttempt: Equatable, Sendable {
  /// Equal for the attempts of one call.
  let call: UInt64
  /// From 1. It is 1 too if the client does not tell.
  let number: Int
  /// The SDK retries, but not after this attempt.
  let isLast: Bool

  /// Reads `amz-sdk-request: attempt=2; max=3`. Older SDKs leave `max` out of the first attempt, or lack the header.
  init(body: [UInt8], header: (String) -> String?) {
    let fields = (header("amz-sdk-request") ?? "").split { $0 == ";" || $0 == " " }
    func field(_ start: String) -> Int? {
      fields.first { $0.hasPrefix(start) }.flatMap { Int($0.dropFirst(start.count)) }
    }
    let attemptsMax = field("max=")
    let hasRetriesOff = attemptsMax == 1
    number = field("attempt=") ?? 1
    isLast = !hasRetriesOff && number >= attemptsMax ?? .max
    // An application's own retry has a new id, but the same body.
    let invocation = hasRetriesOff ? nil : header("amz-sdk-invocation-id")
    call = Hash64.hash(invocation.map { Array($0.utf8) } ?? body)
  }
}

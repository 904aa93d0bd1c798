internal import Environment
internal import NIOCore

/// Tells a client that takes nothing of its answers from one that is slow.
struct UntakenAnswers {
  /// Since when the client has taken nothing; nil while little waits for it.
  private(set) var since: Instant?
  private var waitingBytes = Int.max

  /// The channel's writability has changed.
  mutating func changed(_ channel: any Channel, _ now: Instant) {
    since = channel.isWritable ? nil : now
    waitingBytes = .max
  }

  /// To be called now and then.
  mutating func look(_ channel: any Channel, _ now: Instant) {
    guard since != nil, let left = try? channel.syncOptions?.getOption(.bufferedWritableBytes) else { return }
    if left < waitingBytes { since = now }
    waitingBytes = left
  }
}

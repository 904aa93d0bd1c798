import Coordinator
import DataAPI
import Environment
import Logging
import NIOCore

/// Keeps asking the metadata group for the catalog, and knows how old the last confirmation is. Confined to its loop.
final class DirectoryWatch {
  private let service: Service
  private let loop: any EventLoop
  private let logger: Logger
  private let ageMax: Span
  /// When the last answered question was asked. The catalog has every change that was complete by then.
  private var confirmedAt: Instant?
  private var isAsking: Bool = false
  private var wasCurrent: Bool = false
  private var waiting: [(since: Instant, bytes: Int, work: () -> Void)] = []

  init(_ service: Service, _ loop: any EventLoop, ageMsMax: Int, logger: Logger) {
    (self.service, self.loop, self.logger) = (service, loop, logger)
    ageMax = .milliseconds(UInt64(ageMsMax))
    tick()
  }

  var isCurrent: Bool {
    guard let confirmedAt else { return false }
    return service.clock.now.since(confirmedAt) <= ageMax
  }

  /// Runs `work` after the next confirmation, or when that takes too long, or at once if too many wait.
  func afterConfirmation(holding bytes: Int, _ work: @escaping () -> Void) {
    guard waiting.count < AccessLimits.waitingMax,
      waiting.reduce(bytes, { $0 + $1.bytes }) <= AccessLimits.waitingBytesMax
    else { return work() }
    waiting.append((service.clock.now, bytes, work))
  }

  private func tick() {
    loop.assumeIsolated().scheduleTask(in: .milliseconds(AccessLimits.confirmIntervalMs)) { self.tick() }
    if wasCurrent, !isCurrent { logger.warning("requests are refused: the list of users cannot be confirmed") }
    wasCurrent = isCurrent
    release()
    guard !isAsking else { return }
    isAsking = true
    let askedAt: Instant = service.clock.now
    service.target.submit(.refreshCatalog) { [self] outcome in
      isAsking = false
      if case .refreshed = outcome { confirmedAt = askedAt }
      release()
    }
  }

  private func release() {
    while let first = waiting.first,
      first.since <= confirmedAt ?? .zero || first.since + .milliseconds(AccessLimits.waitMsMax) <= service.clock.now
    {
      waiting.removeFirst()
      first.work()
    }
  }
}

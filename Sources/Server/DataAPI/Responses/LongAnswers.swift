internal import DequeModule
internal import Environment

/// Writes long answers a slice at a time, so that an event loop serves others in between. One for a loop, confined to it.
///
/// The first one is finished before the next one begins: half-written ones would fill memory.
final class LongAnswers {
  /// Writes on until the slice is over; true once the answer is whole and sent.
  typealias Step = (_ slice: inout TimeSlice) -> Bool

  /// What is read for a shorter answer is written at once.
  static let bytesMin = 64 << 10
  private static let slice = Span.milliseconds(2)

  private let clock: any Clock
  /// Runs its argument when the loop has looked at its sockets.
  private let later: (@escaping () -> Void) -> Void
  private var waiting: Deque<Step> = []
  private var isScheduled = false

  init(clock: any Clock, later: @escaping (@escaping () -> Void) -> Void) {
    self.clock = clock
    self.later = later
  }

  func write(_ step: @escaping Step) {
    waiting.append(step)
    schedule()
  }

  private func schedule() {
    guard !isScheduled, !waiting.isEmpty else { return }
    isScheduled = true
    later { [self] in
      isScheduled = false
      goOn()
      schedule()
    }
  }

  private func goOn() {
    var slice = TimeSlice(Self.slice, from: clock.now) { [clock] in clock.now }
    while let step = waiting.first, !slice.isOver(afterBytes: 0), step(&slice) { waiting.removeFirst() }
  }
}

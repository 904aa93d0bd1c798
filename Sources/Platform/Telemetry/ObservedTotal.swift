internal import Synchronization

/// Shows a total that something else counts, and that may begin again: a replica that returns to its node, say, has served
/// no reads yet.
///
/// What is shown never falls, as Prometheus expects of a counter, and no reading can stop the process. Use it wherever a
/// total is read; ``Counter`` is for whoever counts events one by one.
public final class ObservedTotal: Sendable {
  private let shown: Counter
  private let last = Atomic<UInt64>(0)

  init(_ shown: Counter) { self.shown = shown }

  /// Takes the newest reading. A lower one than before is what has been counted since the total began again.
  ///
  /// To be called by one thread at a time.
  public func show(_ reading: UInt64) {
    let before = last.exchange(reading, ordering: .relaxed)
    shown.add(reading >= before ? reading - before : reading)
  }

  public var current: UInt64 { shown.current }
}

import DequeModule
import Messages

/// Numbers the changes of one coordinator, and knows up to where all of them are answered.
struct ChangeNumbers {
  let origin: UInt64
  private var next: UInt64 = 1
  /// Every change below it is answered.
  private(set) var answeredBelow: UInt64 = 1
  /// Whether each change from `answeredBelow` on is answered.
  private var answered: Deque<Bool> = []

  init(origin: UInt64) { self.origin = origin }

  mutating func issue(atMs issuedAtMs: UInt64) -> OperationStamp {
    defer { next += 1 }
    answered.append(false)
    return OperationStamp(
      origin: origin, sequence: next, answeredBelow: answeredBelow, issuedAtMs: issuedAtMs)
  }

  /// The caller has its outcome: the change is never sent again. A ``CallerNumber`` needs no settling.
  mutating func settle(_ stamp: OperationStamp) {
    guard stamp.origin == origin else { return }
    answered[Int(stamp.sequence - answeredBelow)] = true
    while answered.first == true {
      answered.removeFirst()
      answeredBelow += 1
    }
  }
}

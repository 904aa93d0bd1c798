internal import Synchronization

/// Bounds how many of something exist at once.
final class DIMSEPlaces: Sendable {
  private let free: Mutex<Int>

  init(_ count: Int) { free = Mutex(count) }

  func take() -> Bool {
    free.withLock {
      guard $0 > 0 else { return false }
      $0 -= 1
      return true
    }
  }

  func giveBack() { free.withLock { $0 += 1 } }
}

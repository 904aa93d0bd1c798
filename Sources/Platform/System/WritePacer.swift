internal import CShims
internal import Environment
internal import Glibc
internal import Synchronization

/// Spreads the large writes of one thread over time. A sync of the journal waits for all that the disk was given before it,
/// so a flush at full speed would stall every commit.
///
/// The thread's files report each write. After every piece the pacer hands the file's pages to the disk, and sleeps.
///
/// `@unchecked Sendable`: any thread may set the rate; the rest belongs to the thread that called ``attach()``.
final class WritePacer: @unchecked Sendable {
  static let pieceBytes: Int = 128 << 10
  /// A new rate takes effect after this time at most.
  static let pauseMax: Span = .milliseconds(20)

  /// Zero: no limit.
  private let bytesPerSecond: Atomic<Int> = Atomic(0)
  private var bytesOfPiece: Int = 0
  private var pieceBeganAt: Instant = .zero

  private static let key: pthread_key_t = {
    var key: pthread_key_t = 0
    guard pthread_key_create(&key, nil) == 0 else { fatalError("The system has no key left for data of threads.") }
    return key
  }()

  /// Nil on a thread that writes at full speed.
  static var ofThisThread: WritePacer? {
    pthread_getspecific(key).map { Unmanaged<WritePacer>.fromOpaque($0).takeUnretainedValue() }
  }

  /// The pacer must outlive the calling thread's writes.
  func attach() { pthread_setspecific(Self.key, Unmanaged.passUnretained(self).toOpaque()) }

  /// Nil: no limit.
  func limit(toBytesPerSecond rate: Int?) { bytesPerSecond.store(rate ?? 0, ordering: .relaxed) }

  func wrote(_ bytes: Int, to descriptor: Int32) {
    guard let end: Instant = pauseEnd(afterWriting: bytes, now: RealClock().now) else { return }
    gantry_begin_writeback(descriptor)
    usleep(UInt32(end.since(RealClock().now).nanoseconds / 1_000))
  }

  /// Nil while the piece is not full, and without a limit. Time in which the thread wrote nothing allows no burst later.
  func pauseEnd(afterWriting bytes: Int, now: Instant) -> Instant? {
    let rate: Int = bytesPerSecond.load(ordering: .relaxed)
    bytesOfPiece = rate == 0 ? 0 : bytesOfPiece + bytes
    guard bytesOfPiece >= Self.pieceBytes else { return nil }
    let length: Span = min(Span(nanoseconds: UInt64(bytesOfPiece * 1_000_000_000 / rate)), Self.pauseMax)
    bytesOfPiece = 0
    pieceBeganAt = max(pieceBeganAt + length, now)
    return pieceBeganAt
  }
}

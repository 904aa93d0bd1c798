internal import NIOCore
internal import Synchronization

/// Shares limited rates among the connections of all loops of a process.
///
/// A connection books a turn for one small piece, and books the next only after it has sent that one. So busy connections
/// take turns, and a small frame waits for one piece of each.
public final class Pacer: Sendable {
  struct Turn: Equatable {
    var begin: NIODeadline
    var bytes: Int
  }

  /// A piece is what the rate allows in a millisecond, but at least one packet of Ethernet.
  private static let piecesPerSecond = 1_000
  private static let pieceBytesMin = 1_500
  /// So much unused time can be made up for. Otherwise late timers would lower the rate.
  private static let catchUpMax = TimeAmount.milliseconds(5)

  /// The end of the last turn, by rate.
  private let bookedUntil = Mutex<[Int: NIODeadline]>([:])

  public init() {}

  func book(waitingBytes: Int, bitsPerSecond: Int, now: NIODeadline) -> Turn {
    let pieceBytes = max(bitsPerSecond / 8 / Self.piecesPerSecond, Self.pieceBytesMin)
    let bytes = min(waitingBytes, pieceBytes, TransportLimits.writeBytesMax)
    let length = TimeAmount.nanoseconds(Int64(bytes * 8 * 1_000_000_000 / bitsPerSecond))
    return bookedUntil.withLock { ends in
      let begin = max(ends[bitsPerSecond] ?? now, now - Self.catchUpMax)
      ends[bitsPerSecond] = begin + length
      return Turn(begin: begin, bytes: bytes)
    }
  }
}

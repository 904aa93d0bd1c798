import Environment

/// The frames that wait at a process whose sending has a limited rate.
///
/// Its connections take turns with one packet each, as under the transport's `Pacer`. So a frame waits for all earlier frames
/// of its own connection, but only for a packet of every other one.
struct NarrowLink {
  /// A real process has a connection of each kind to a peer.
  enum Channel {
    case urgent, consensus, bulk, requests, responses
  }

  struct Frame {
    let event: Event
    let to: Process
    let channel: Channel
    var bytesLeft: Int
  }

  private static let packetBytes = 1_500

  let bitsPerSecond: Int
  /// Tells the packets of this link from those of an earlier one of the same process.
  let number: Int
  /// The frames of each busy connection. The first connection has its turn.
  private var connections: [[Frame]] = []

  init(bitsPerSecond: Int, number: Int) {
    self.bitsPerSecond = bitsPerSecond
    self.number = number
  }

  var isIdle: Bool { connections.isEmpty }

  var frames: [Frame] { connections.flatMap { $0 } }

  /// How long the next packet takes. Nil if no frame waits.
  var packetTime: Span? {
    guard let frame = connections.first?.first else { return nil }
    let bits = 8 * min(frame.bytesLeft, Self.packetBytes)
    return Span(nanoseconds: UInt64(bits * 1_000_000_000 / bitsPerSecond))
  }

  mutating func add(_ frame: Frame) {
    guard let place = place(to: frame.to, frame.channel) else { return connections.append([frame]) }
    connections[place].append(frame)
  }

  /// Returns the frame that this packet completes.
  mutating func sendPacket() -> Frame? {
    var frames = connections.removeFirst()
    frames[0].bytesLeft -= Self.packetBytes
    let sent = frames[0].bytesLeft <= 0 ? frames.removeFirst() : nil
    if !frames.isEmpty { connections.append(frames) }
    if let sent, sent.channel == .urgent, place(to: sent.to, .consensus) != nil {
      Probes.hit(.urgentFrameOvertakesAppends)
    }
    return sent
  }

  private func place(to peer: Process, _ channel: Channel) -> Int? {
    connections.firstIndex { $0[0].to == peer && $0[0].channel == channel }
  }
}

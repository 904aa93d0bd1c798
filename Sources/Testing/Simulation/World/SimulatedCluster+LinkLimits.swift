import Environment
import Messages

/// Links with a limited rate, and links that lose large frames. Neither draws a random number.
extension SimulatedCluster {
  /// From now on the process sends at most so much to all others together. Nil: no limit. What waited leaves at once.
  func limitRate(of process: Process, bitsPerSecond: Int?) {
    for frame in narrowLinks[process]?.frames ?? [] { travel(frame.event, from: process, to: frame.to) }
    beginNarrowLink(of: process, bitsPerSecond: bitsPerSecond)
  }

  /// From now on longer frames between the two groups are lost, both ways. Nil: all pass.
  func limitFrames(between groups: [[Process]], bytesMax: Int?) {
    forEachWay(between: groups) { links.limitFrames(from: $0, to: $1, bytesMax: bytesMax) }
  }

  func liftLinkLimits() {
    for process in processes { limitRate(of: process, bitsPerSecond: nil) }
    limitFrames(between: processes.map { [$0] }, bytesMax: nil)
  }

  /// What a process has not sent yet ends with it.
  func dropWaitingFrames(of process: Process) {
    beginNarrowLink(of: process, bitsPerSecond: narrowLinks[process]?.bitsPerSecond)
  }

  /// Sends a frame on its way, as far as the limits of its link allow.
  func deliver(_ event: Event, from: Process, to: Process, isUrgent: Bool = false) {
    if let bytesMax = links.frameBytesMax(from: from, to: to), event.frame.bytes > bytesMax {
      return Probes.hit(.largeFrameIsLost)
    }
    guard let wasIdle = narrowLinks[from]?.isIdle else { return travel(event, from: from, to: to) }
    let (channel, bytes) = event.frame
    narrowLinks[from]?.add(.init(event: event, to: to, channel: isUrgent ? .urgent : channel, bytesLeft: bytes))
    if wasIdle { sendNextPacket(of: from) }
  }

  private func beginNarrowLink(of process: Process, bitsPerSecond: Int?) {
    narrowLinksBegun += 1
    narrowLinks[process] = bitsPerSecond.map { NarrowLink(bitsPerSecond: $0, number: narrowLinksBegun) }
  }

  private func sendNextPacket(of process: Process) {
    guard let link = narrowLinks[process], let time = link.packetTime else { return }
    schedule(after: time) { [unowned self, number = link.number] in
      guard narrowLinks[process]?.number == number else { return }
      if let frame = narrowLinks[process]?.sendPacket() { travel(frame.event, from: process, to: frame.to) }
      sendNextPacket(of: process)
    }
  }
}

extension Event {
  /// The connection that a message takes unless it is urgent, and its size without the transport's headers.
  fileprivate var frame: (channel: NarrowLink.Channel, bytes: Int) {
    switch self {
    case .consensus(_, _, let bytes): (.consensus, bytes.count)
    case .bulk(_, _, let bytes): (.bulk, bytes.count)
    case .requests(_, _, _, let bytes): (.requests, bytes.count)
    case .responses(_, _, _, _, let bytes): (.responses, bytes.count)
    case .nodeRequests(_, _, _, let requests): (.requests, OperationFrame.encode(requests).joined().count)
    case .nodeResponses(_, _, _, let responses): (.responses, OperationFrame.encode(responses).joined().count)
    default: fatalError("Only messages inside a region pass its links.")
    }
  }
}

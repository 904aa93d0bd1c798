import NIOCore
import Testing

@testable import Transport

/// Links that reject, have a limited rate, or lose large frames.
@Suite struct LinkLimitTests {
  @Test func aRejectEndsTheLinkAndRefusesAttemptsWhileTheListenerLives() async throws {
    let fixture = try await Fixture()
    try await fixture.connect(faults: true)
    try await fixture.run { world in
      world.faults.set(LinkFault(rejects: true), peer: "server")
      #expect(!world.dialed.link.isUp)
    }
    try await fixture.until("attempts") { $0.dialed.failures.count >= 2 && $0.accepted.downs.count == 1 }
    try await fixture.run { world in
      #expect(world.dialed.failures.allSatisfy { $0 == .refusedAddress })
      world.faults.healAll()
    }
    try await fixture.until("a new link") { $0.dialed.links.count == 2 }
    try await fixture.stop()
  }

  @Test func aListenerThatRejectsMakesNoLink() async throws {
    let fixture = try await Fixture()
    try await fixture.connect(faults: true)
    try await fixture.run { $0.listenerFaults.set(LinkFault(rejects: true), peer: "client") }
    try await fixture.until("attempts") { $0.dialed.failures.count >= 2 }
    try await fixture.run { #expect($0.accepted.links.count == 1 && $0.dialed.downs.count == 1) }
    try await fixture.stop()
  }

  @Test func onlyFramesAboveTheSizeAreLost() async throws {
    let fixture = try await Fixture()
    try await fixture.connect(faults: true)
    try await fixture.run { world in
      world.faults.set(LinkFault(frameBytesMax: 1_400), peer: "server", .sending)
      for size in [1_400, 1_401, 1] { world.dialed.link.send([UInt8](repeating: 7, count: size)) }
    }
    try await fixture.until("the last frame") { $0.accepted.frames.last?.count == 1 }
    try await fixture.run { #expect($0.accepted.frames.map(\.count) == [1_400, 1]) }
    try await fixture.stop()
  }

  /// At this rate the backlog needs over ten minutes.
  @Test func aBacklogCountsAsQueuedAndDoesNotHoldUpAnotherConnection() async throws {
    let busy = try await Fixture()
    let quiet = try await Fixture(loop: busy.loop)
    try await busy.connect(faults: true)
    let port = try await quiet.listen()
    try await busy.run { world in quiet.onLoop { $0.dial(port, faults: world.faults) } }
    try await quiet.until("the link") { $0.dialed.links.count == 1 }
    try await busy.run { world in
      world.faults.set(LinkFault(bitsPerSecond: 100_000), peer: "server", .sending)
      world.dialed.link.sendAtOnce([UInt8](repeating: 7, count: 8 << 20))
    }
    try await quiet.run { $0.dialed.link.send([1]) }
    try await quiet.until("the small frame") { $0.accepted.frames == [[1]] }
    try await busy.run { world in
      #expect(world.dialed.link.queuedBytes > 7 << 20)
      world.faults.healAll()
    }
    try await busy.until("the backlog") { $0.accepted.frames.first?.count == 8 << 20 }
    try await quiet.stop()
    try await busy.stop()
  }

  @Test(arguments: [100_000, 100_000_000, 100_000_000_000])
  func turnsAddUpToTheRateAndIdleTimeIsNotSavedUp(bitsPerSecond: Int) {
    let pacer = Pacer()
    for second: UInt64 in [1, 100] {
      let start = NIODeadline.uptimeNanoseconds(second * 1_000_000_000)
      var bytes = 0
      while true {
        let turn = pacer.book(waitingBytes: 1 << 20, bitsPerSecond: bitsPerSecond, now: start)
        guard turn.begin < start + .seconds(10) else { break }
        bytes += turn.bytes
      }
      #expect(abs(Double(bytes * 8) / Double(10 * bitsPerSecond) - 1) < 0.02)
    }
  }
}

import Dispatch
import NIOCore
import Synchronization
import Testing

@testable import Transport

/// A name server that the test controls.
private final class NameTable: Sendable {
  private let answers: Mutex<[String: HostLookup.Answer]> = Mutex([:])
  /// Lookups of the name `slow` wait for this.
  let gate: DispatchSemaphore = DispatchSemaphore(value: 0)
  let slowLookups: Atomic<Int> = Atomic(0)

  func set(_ name: String, _ answer: HostLookup.Answer) { answers.withLock { $0[name] = answer } }

  func set(_ name: String, address: String, port: Int) throws {
    set(name, .found([try SocketAddress(ipAddress: address, port: port)]))
  }

  func lookUp(_ name: String, _ port: Int) -> HostLookup.Answer {
    if name == "slow" {
      slowLookups.add(1, ordering: .relaxed)
      gate.wait()
    }
    return answers.withLock { $0[name] } ?? .unknown
  }
}

@Suite struct LookupTests {
  private let names: NameTable = NameTable()

  private func listening() async throws -> (Fixture, Int) {
    let fixture: Fixture = try await Fixture()
    try await fixture.run { [names] in $0.options.lookUp = names.lookUp }
    return (fixture, try await fixture.listen())
  }

  @Test func aNameThatAppearsLateAndMovesIsFollowed() async throws {
    let (fixture, port) = try await listening()
    try await fixture.run { $0.dial(port, host: "peer") }
    try await fixture.until("two failures") { $0.dialed.failures.count >= 2 }
    try names.set("peer", address: "127.0.0.2", port: port)
    try await fixture.until("a refusal") { $0.dialed.failures.contains(.refusedAddress) }
    try names.set("peer", address: "127.0.0.1", port: port)
    try await fixture.until("the link") { $0.dialed.links.count == 1 }
    try await fixture.stop()
  }

  @Test func theLastAddressServesWhileTheNameServerIsSilent() async throws {
    let (fixture, port) = try await listening()
    try names.set("peer", address: "127.0.0.1", port: port)
    try await fixture.run { $0.dial(port, host: "peer") }
    try await fixture.until("the link") { $0.dialed.links.count == 1 }
    names.set("peer", .unanswered)
    try await fixture.run { $0.dialed.links[0].close() }
    try await fixture.until("another link") { $0.dialed.links.count == 2 }
    try await fixture.stop()
  }

  @Test func aSlowNameDelaysNoOtherAndItsLateAnswerIsUsed() async throws {
    let (fixture, port) = try await listening()
    try names.set("slow", address: "127.0.0.1", port: port)
    try names.set("peer", address: "127.0.0.1", port: port)
    let slow: NIOLoopBound<Dialer?> = try await fixture.run { (world: World) in
      world.dial(port, host: "slow")
      return NIOLoopBound(world.dialer, eventLoop: world.loop)
    }
    try await fixture.until("two failures") { $0.dialed.failures.count >= 2 }
    try await fixture.run { $0.dial(port, host: "peer") }
    try await fixture.until("the other link") { $0.dialed.links.count == 1 }
    let lookups: Int = names.slowLookups.load(ordering: .relaxed)
    #expect(lookups == 1)
    names.gate.signal()
    try await fixture.until("the slow link") { $0.dialed.links.count == 2 }
    try await fixture.run { _ in slow.value?.stop() }
    names.gate.signal()
    try await fixture.stop()
  }
}

import Environment
import OS
import Testing

@testable import Runtime

@Suite struct PeerProcessesTests {
  private final class Kernel {
    var locks: [UInt64: LifetimeLock.State] = [:]
  }

  private let kernel = Kernel()
  private var processes: PeerProcesses
  private let node = "n2"
  private let now = Instant(nanoseconds: 1)

  init() { processes = PeerProcesses { [kernel] in kernel.locks[$0] ?? .free } }

  private mutating func hasEnded(after span: Span = .zero) -> Bool { processes.haveEnded(node, now: now + span) }

  @Test mutating func onlyAReleasedLockProvesAnEnd() {
    kernel.locks[7] = .held
    processes.linkUp(node, start: 7)
    processes.linkDown(start: 7, now: now)
    #expect(hasEnded() == false)
    kernel.locks[7] = .unknown
    #expect(hasEnded() == false)
    kernel.locks[7] = .free
    #expect(hasEnded() == true)
  }

  /// Such a process may run on another machine, behind a proxy on loopback.
  @Test mutating func aLockThatWasNeverSeenHeldProvesNothing() {
    #expect(hasEnded() == false)
    processes.linkUp(node, start: 7)
    processes.linkDown(start: 7, now: now)
    #expect(hasEnded() == false)
  }

  @Test mutating func theEndOfOneProcessSaysNothingOfAnother() {
    kernel.locks[8] = .held
    for start: UInt64 in [7, 8] { processes.linkUp(node, start: start) }
    kernel.locks[8] = .free
    #expect(hasEnded() == false)
    processes.linkDown(start: 7, now: now)
    #expect(hasEnded(after: .seconds(1)) == false)
    #expect(hasEnded(after: .seconds(60)) == true)
  }

  @Test func theKernelShowsALock() {
    let number = UInt64.random(in: .min ... .max)
    #expect(LifetimeLock.state(of: number) == .free)
    LifetimeLock.hold(number)
    #expect(LifetimeLock.state(of: number) == .held)
  }
}

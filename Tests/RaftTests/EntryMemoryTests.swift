import Environment
import Testing

@testable import Raft

/// Which entries a member keeps in memory.
@Suite struct EntryMemoryTests {
  private let ids = (UInt64(1)...3).map { ReplicaID($0) }
  private static let bytesMax = 640_000
  /// With what an entry adds, each takes 1,000 bytes.
  private static let payload = [UInt8](repeating: 1, count: 936)

  /// Replica 1 leads.
  private func group() -> Group {
    let group = Group(seed: 1)
    group.configuration.entryCacheBytesMax = Self.bytesMax
    for id in UInt64(1)...3 { group.add(id, membership: Membership(voters: ids)) }
    group.now = group.now + .milliseconds(200)
    group.tick(group.hosts[0])
    group.advance(.milliseconds(200), delivers: true)
    return group
  }

  private func propose(_ group: Group, _ count: Int) {
    for _ in 0..<count {
      _ = group.hosts[0].raft!.propose(Self.payload)
      group.process(group.hosts[0])
      group.deliverAll()
    }
  }

  @Test func membersInStepKeepOnlyTheNewest() {
    let group = group()
    propose(group, 100)
    #expect(group.hosts.map { $0.raft!.cachedBytes } == [10_000, 10_000, 10_000])
  }

  @Test(arguments: [100, 1_000]) func aLeaderKeepsWhatAFollowerLacksUpToItsBound(missed: Int) {
    let group = group()
    group.cut = [[ids[0], ids[2]], [ids[1], ids[2]]]
    propose(group, missed)
    #expect(group.hosts[0].raft!.cachedBytes == min(missed * 1_000, Self.bytesMax))
    #expect(group.hosts[1].raft!.cachedBytes == 10_000)

    group.cut = []
    group.advance(.milliseconds(200), delivers: true)
    propose(group, 1)
    #expect(group.hosts[2].raft!.last == group.hosts[0].raft!.last)
    #expect(group.hosts[0].raft!.cachedBytes == 10_000)
  }
}

import Environment
import Messages
import Raft
import Replicas
import Testing

@testable import Node

/// On an overloaded machine all loops are late, and that is no reason for an election.
struct OverloadGraceTests {
  @Test func onlyLateTicksGiveGraceAndOnlyForAWhile() {
    var delays = TickDelays()
    var now = Instant(nanoseconds: 1_000_000_000)
    func tick(afterMs gap: UInt64, times: Int = 1) -> Span? {
      (0..<times).map { _ in
        now = now + .milliseconds(gap)
        return delays.tick(now: now)
      }.last
    }
    #expect(tick(afterMs: 40, times: 10) == .zero)
    #expect(tick(afterMs: 100) == .milliseconds(400))
    #expect(tick(afterMs: 20, times: 200) == .milliseconds(400))
    #expect(tick(afterMs: 20, times: 60) == .zero)
  }

  /// The leader is silent while the followers get a tick only every 150 ms.
  @Test(arguments: [(750, true), (3_000, false)]) func starvedFollowersWaitLongerButNotForEver(
    silenceMs: Int, stays: Bool
  ) throws {
    let cluster = TestCluster { $0.overloadGraceMax = .milliseconds(600) }
    try cluster.start()
    _ = try cluster.makeTable()
    let leader = try #require(cluster.leader(of: ShardID(1)))
    let followers = cluster.nodes.filter { $0 !== leader }
    func terms() -> [Term?] { followers.map { $0.running.replica(GroupID(ShardID(1)))?.raft.term } }
    let before = terms()
    cluster.pause(leader.id)
    for _ in 0..<silenceMs / 150 {
      for follower in followers { follower.tick(after: .milliseconds(150)) }
      cluster.settle()
    }
    #expect((terms() == before) == stays)
  }
}

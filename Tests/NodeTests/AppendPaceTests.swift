import Environment
import Messages
import Node
import Raft
import Replicas
import Testing

/// A leader holds entries back so that more travel together, but no commit is delayed by more than three pauses.
@Suite struct AppendPaceTests {
  private static let pause = Span.milliseconds(1)
  private let cluster = TestCluster { $0.appendPause = AppendPaceTests.pause }
  private let table: TableID
  private let leader: TestNode
  private let needed: NodeID
  private let spare: NodeID

  init() throws {
    try cluster.start()
    table = try cluster.makeTable()
    _ = cluster.run(ticks: 5)
    leader = try #require(cluster.leader(of: ShardID(1)))
    let others = cluster.nodes.map(\.id).filter { [leader] in $0 != leader.id }
    (needed, spare) = (others[0], others[1])
    // The spare node gets this one at once, and then has its pause.
    #expect(isWritten(put("first")))
  }

  private func put(_ name: String) -> UInt64 { leader.submit(.write(.put(table, name))) }

  private func isWritten(_ request: UInt64) -> Bool {
    cluster.settle()
    return leader.answers[request]?.isWritten == true
  }

  private func wait(pauses: UInt64) {
    leader.now = leader.now + Span(nanoseconds: Self.pause.nanoseconds * pauses)
    leader.turn()
  }

  /// The number of entries in each append that waits for delivery.
  private func appends(to node: NodeID) -> [Int] {
    leader.consensus.filter { $0.node == node }.flatMap(\.frame.parts).map(\.message.operationLoad.count)
  }

  @Test func loneWritesDoNotWaitAndTheSpareNodeGetsThemTogether() {
    for name in ["a", "b", "c"] {
      let request = put(name)
      #expect(appends(to: needed) == [1] && appends(to: spare) == [])
      #expect(isWritten(request))
    }
    wait(pauses: 16)
    #expect(appends(to: spare) == [3])
  }

  @Test func writesBehindAnUnansweredAppendTravelTogether() {
    let requests = ["a", "b", "c"].map(put)
    #expect(appends(to: needed) == [1])
    #expect(leader.running.takeEffects(now: leader.now).turnDueAt == leader.now + Self.pause)
    #expect(requests.allSatisfy(isWritten), "The answer ends the pause.")
  }

  @Test func theSpareNodeStandsInAfterThreePauses() {
    cluster.pause(needed)
    let request = put("a")
    #expect(!isWritten(request))
    wait(pauses: 3)
    #expect(isWritten(request))
    #expect(isWritten(put("b")), "While the other node is late, nothing waits.")
  }
}

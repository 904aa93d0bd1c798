import Streams
import Testing

@testable import Drills

struct CounterOrderTests {
  private func flaw(_ changes: (shard: String, sequence: Int, value: Int)...) -> String? {
    var order = CounterOrder()
    order.parents = ["left": "root", "right": "root", "leaf": "left"]
    for (shard, sequence, value) in changes {
      order.note(.init(value: value, shard: shard, sequence: SequenceNumber(sequence)), of: "c")
    }
    order.compare(with: ["c": .init(acknowledged: 2)])
    return order.flaw
  }

  @Test func eachStepCountsOnceAndInOrder() {
    #expect(flaw(("root", 1, 1), ("leaf", 2, 2)) == nil)
    #expect(flaw(("root", 1, 1), ("left", 2, 1)) == "c shows 1 after 1")
    #expect(flaw(("root", 1, 2), ("left", 2, 1)) == "c shows 2 after 0")
    #expect(flaw(("root", 2, 1), ("left", 1, 2)) == "the sequence numbers of c go back")
    #expect(flaw(("left", 1, 1), ("right", 2, 2)) == "c goes on in a shard of another parent")
    #expect(flaw(("root", 1, 1))?.hasPrefix("c ends at 1") == true)
    #expect(flaw(("root", 1, 1), ("root", 2, 2), ("left", 3, 3))?.hasPrefix("c ends at 3") == true)
  }
}

import Environment
import Expressions
import Items
import Messages
import Replicas
import Testing

@testable import Node

/// Requests go in however slow the machine is.
@Suite struct IntakeTests {
  /// A clock on which more time has passed at each look than a turn may take.
  private final class SlowMachine {
    private var now = Instant(nanoseconds: 1_000_000_000)

    func look() -> Instant {
      now = now + .milliseconds(20)
      return now
    }
  }

  @Test func eachTurnTakesInALargeRequestAtLeast() {
    let machine = SlowMachine()
    var intake = Intake()
    var taken: [UInt64] = []
    let payload = [UInt8](repeating: 7, count: 20_000)
    for id: UInt64 in 1...4 {
      let request = Request(id: id, shard: ShardID(1), operation: .write(.put(TableID(5), "item", payload)))
      intake.take(request, from: 1, machine.look) { request, _ in taken.append(request.id) }
    }
    #expect(taken == [1])
    for turn: UInt64 in 2...4 {
      intake.nextTurn(machine.look) { request, _ in taken.append(request.id) }
      #expect(taken == Array(1...turn))
    }
    #expect(intake.isEmpty)
  }

  @Test func waitingRequestsAreBoundedByTheirBytes() {
    let machine = SlowMachine()
    var intake = Intake()
    let put = ItemWrite.put(TableID(5), "item", [UInt8](repeating: 7, count: 400_000))
    let request = Request(id: 1, shard: ShardID(1), operation: .write(put))
    for _ in 0..<1_000 where intake.hasRoom(for: request) { intake.take(request, from: 1, machine.look) { _, _ in } }
    #expect(intake.count == Intake.bytesMax / request.operation.bytesCarried)
    intake.nextTurn(machine.look) { _, _ in }
    #expect(intake.hasRoom(for: request))
  }

  @Test func theClockIsReadAfterEachConditionalPut() throws {
    let machine = SlowMachine()
    var context = try ExpressionContext(names: nil, values: nil)
    var write = ItemWrite.put(TableID(5), "item")
    write.condition = try Condition.parse(Array("contains(a, b)".utf8), role: .condition, context: &context)
    var intake = Intake()
    var taken: [UInt64] = []
    for id: UInt64 in 1...4 {
      let request = Request(id: id, shard: ShardID(1), operation: .write(write))
      intake.take(request, from: 1, machine.look) { request, _ in taken.append(request.id) }
    }
    #expect(taken == [1])
  }
}

import Messages
import Raft
import Replicas

/// A service's state for each shard that the node leads. A state belongs to one term: each new term starts with a new
/// state.
///
/// Look-ups are linear, so a tick makes them only for active replicas.
struct LedShards<State>: RandomAccessCollection {
  private struct Led {
    let group: GroupID
    let term: Term
    var state: State
  }

  private var led: [Led] = []

  var startIndex: Int { 0 }
  var endIndex: Int { led.count }

  /// Modifies the state in place, so that its arrays are not copied.
  subscript(place: Int) -> State {
    _read { yield led[place].state }
    _modify { yield &led[place].state }
  }

  func group(at place: Int) -> GroupID { led[place].group }

  /// Nil if the node does not lead that shard, or has no such work there.
  func state(of group: GroupID) -> State? { led.first { $0.group == group }?.state }

  /// Drops the states of shards that are not led any more, are led in another term, or have no such work any more. To be
  /// called before each look at the replicas.
  mutating func keep(on node: Node, where hasWork: (Replica) -> Bool) {
    led.removeAll { old in
      node.replica(old.group).map { $0.isServing && $0.raft.term == old.term && hasWork($0) } != true
    }
  }

  /// The same among some replicas. The active ones suffice for a service that calls this at every tick, and ``forget(_:)``
  /// when a replica leaves.
  mutating func keep(among replicas: [Replica], where hasWork: (Replica) -> Bool) {
    for replica in replicas {
      guard let place = led.firstIndex(where: { [group = replica.group] in $0.group == group }) else { continue }
      if !replica.isServing || replica.raft.term != led[place].term || !hasWork(replica) { led.remove(at: place) }
    }
  }

  mutating func forget(_ replica: Replica) { led.removeAll { $0.group == replica.group } }

  /// The index of a led shard's state, which is created if it is missing. Valid until the next ``keep(on:where:)``.
  mutating func place(of replica: Replica, new state: @autoclosure () -> State) -> Int {
    if let place = led.firstIndex(where: { $0.group == replica.group }) { return place }
    led.append(Led(group: replica.group, term: replica.raft.term, state: state()))
    return led.count - 1
  }
}

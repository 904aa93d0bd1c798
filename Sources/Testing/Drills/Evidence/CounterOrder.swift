internal import Streams

/// Checks that a stream shows each step of the ledger's counters once, and in order. Pure.
struct CounterOrder: Sendable, Equatable {
  struct Steps: Sendable, Equatable {
    var acknowledged = 0
    var unknown = 0
  }

  struct Change: Sendable, Equatable {
    var value: Int
    var shard: String
    var sequence: SequenceNumber
  }

  var parents: [String: String] = [:]
  private var newest: [String: Change] = [:]
  private(set) var changes = 0
  /// How often a counter went on in a later shard.
  private(set) var crossings = 0
  /// The first one.
  private(set) var flaw: String?

  /// The shard, then its parent, and so on.
  func lineage(of shard: String) -> [String] { Array(sequence(first: shard) { parents[$0] }.prefix(parents.count + 1)) }

  /// Takes the changes of parents first.
  mutating func note(_ change: Change, of counter: String) {
    let last = newest.updateValue(change, forKey: counter) ?? Change(value: 0, shard: change.shard, sequence: .zero)
    changes += 1
    if last.shard != change.shard { crossings += 1 }
    require(change.value == last.value + 1, "\(counter) shows \(change.value) after \(last.value)")
    require(change.sequence > last.sequence, "the sequence numbers of \(counter) go back")
    require(lineage(of: change.shard).contains(last.shard), "\(counter) goes on in a shard of another parent")
  }

  mutating func compare(with counters: [String: Steps]) {
    for (counter, steps) in counters.sorted(by: { $0.key < $1.key }) {
      let value = newest[counter]?.value ?? 0
      require(
        (0...steps.unknown).contains(value - steps.acknowledged),
        "\(counter) ends at \(value), after \(steps.acknowledged) acknowledged steps and \(steps.unknown) unknown ones")
    }
  }

  private mutating func require(_ holds: Bool, _ text: @autoclosure () -> String) {
    if !holds, flaw == nil { flaw = text() }
  }
}

/// The dependencies among the transactions that took effect.
///
/// The first nodes are the transactions. The others are junctions: "each of these precedes each of those" takes one
/// edge for each transaction and not one for each pair. The edge into a junction carries the reason.
struct DependencyGraph {
  let transactions: Int
  /// The edges that leave each node.
  private(set) var edges: [[Dependency]]

  init(_ order: VersionOrder) {
    transactions = order.history.count
    edges = Array(repeating: [], count: transactions)
    for item in order.items.indices { addItem(item, order) }
  }

  /// Adds a chain of junctions, one for each acknowledgement in the order of time.
  mutating func addRealTime(_ order: VersionOrder) {
    let history: [RecordedTransaction] = order.history
    let answered: [Int] = order.effective.filter { history[$0].outcome == .committed }
      .sorted { history[$0].returned < history[$1].returned }
    let first: Int = edges.count
    for transaction in answered {
      let junction: Int = addJunction()
      add(Dependency(from: transaction, to: junction, kind: .realTime))
      if junction > first { add(Dependency(from: junction - 1, to: junction, kind: .realTime)) }
    }
    for transaction in order.effective {
      let earlier: Int = answered.partitioningIndex { history[$0].returned >= history[transaction].invoked }
      if earlier > 0 { add(Dependency(from: first + earlier - 1, to: transaction, kind: .realTime)) }
    }
  }

  private mutating func addItem(_ index: Int, _ order: VersionOrder) {
    let item: ItemVersions = order.items[index]
    let counters: [Int64] = [0] + item.writers.keys.sorted()
    var successors: [Int64: [Int]] = addUnordered(item, order).mapValues { [$0] }
    for (counter, next) in zip(counters, counters.dropFirst()) {
      if let writer: Int = item.writers[next] { successors[counter, default: []].append(writer) }
    }
    for counter in counters {
      guard let writer: Int = item.writers[counter] else { continue }
      for next in successors[counter] ?? [] {
        add(Dependency(from: writer, to: next, kind: .writeWrite, item: index, counter: counter))
      }
    }
    for (reader, counter) in item.reads {
      if let writer: Int = item.writers[counter] {
        add(Dependency(from: writer, to: reader, kind: .writeRead, item: index, counter: counter))
      }
      for next in successors[counter] ?? [] where next != reader {
        add(Dependency(from: reader, to: next, kind: .readWrite, item: index, counter: counter))
      }
    }
  }

  /// Returns, by version, the junction that leads to the unordered writes after it.
  private mutating func addUnordered(_ item: ItemVersions, _ order: VersionOrder) -> [Int64: Int] {
    var junctions: [Int64: Int] = [:]
    for (writer, counter) in item.predecessorsOfUnordered(order.history) {
      let junction: Int = junctions[counter] ?? addJunction()
      junctions[counter] = junction
      add(Dependency(from: junction, to: writer, kind: .writeWrite))
    }
    return junctions
  }

  private mutating func addJunction() -> Int {
    edges.append([])
    return edges.count - 1
  }

  private mutating func add(_ edge: Dependency) { edges[edge.from].append(edge) }
}

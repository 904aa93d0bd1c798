extension DependencyGraph {
  /// Each search for a shorter cycle takes linear time.
  private static let searchesMax: Int = 8

  /// A cycle of few transactions, without its junctions; nil if the graph has no cycle.
  func shortCycle() -> [Dependency]? {
    guard let start: Int = transactionOnCycle() else { return nil }
    var best: [Dependency] = shortestCycle(through: start)
    var tried: Set<Int> = [start]
    while best.count > 2, tried.count < Self.searchesMax {
      let untried: [Dependency] = best.filter { !tried.contains($0.to) }
      // The edge that points back in time is most often a read that missed a write.
      guard let edge: Dependency = untried.first(where: { $0.kind == .readWrite }) ?? untried.first else { break }
      tried.insert(edge.to)
      best = shortestCycle(through: edge.to)
    }
    return best
  }

  /// A depth-first search with a stack of its own: paths are as long as the history.
  private func transactionOnCycle() -> Int? {
    var nextEdge: [Int] = Array(repeating: 0, count: edges.count)
    var isOnPath: [Bool] = Array(repeating: false, count: edges.count)
    for root in 0..<transactions {
      var path: [Int] = [root]
      while let node: Int = path.last {
        isOnPath[node] = nextEdge[node] < edges[node].count
        guard isOnPath[node] else {
          path.removeLast()
          continue
        }
        let target: Int = edges[node][nextEdge[node]].to
        nextEdge[node] += 1
        if isOnPath[target] { return path.last { $0 < transactions } }
        path.append(target)
      }
    }
    return nil
  }

  /// A breadth-first search in which junctions add no distance.
  private func shortestCycle(through start: Int) -> [Dependency] {
    var arrivals: [Dependency?] = Array(repeating: nil, count: edges.count)
    var queue: [Int] = [start]
    var next: Int = 0
    while arrivals[start] == nil {
      var open: [Dependency] = edges[queue[next]].reversed()
      next += 1
      while let edge: Dependency = open.popLast() {
        guard arrivals[edge.to] == nil else { continue }
        arrivals[edge.to] = edge
        if edge.to < transactions {
          queue.append(edge.to)
          continue
        }
        for onward in edges[edge.to] {
          open.append(
            Dependency(from: edge.from, to: onward.to, kind: edge.kind, item: edge.item, counter: edge.counter))
        }
      }
    }
    var cycle: [Dependency] = []
    while cycle.last?.from != start, let edge: Dependency = arrivals[cycle.last?.from ?? start] { cycle.append(edge) }
    return cycle.reversed()
  }
}

internal import Load

/// A system whose protocol lets clients share a connection.
protocol SharingSystem: MeasuredSystem {
  /// How many connections the clients of a verb share.
  var connections: [Verb: Int] { get set }
  var notes: [String] { get set }
  /// Unmeasured load of each verb before it is tried, for a system that compiles its code while it runs.
  var warmUpSeconds: Int { get }
}

extension SharingSystem {
  var warmUpSeconds: Int { 0 }

  /// Finds for each verb how many connections serve the clients best.
  func chooseConnections(keys: Int, clients: Int, seconds: Int, _ interruption: Interruption) throws {
    func rate(_ verb: Verb, connections count: Int, seconds: Int) throws -> Double {
      connections[verb] = count
      let space: KeySpace = .random(count: keys, seed: UInt64(1_000 + count + seconds))
      let report: RunReport = try run(.closed(clients: clients, seconds: seconds), verb, space, interruption)
      return report.total.perSecond * Double(report.total.count - report.total.errors)
        / Double(max(1, report.total.count))
    }
    Progress.note("\(name): choosing the number of connections")
    let choices: [Int] = [clients] + [8, 1].filter { $0 < clients }
    for verb in Verb.allCases {
      if warmUpSeconds > 0 { _ = try rate(verb, connections: min(8, clients), seconds: warmUpSeconds) }
      let rates: [(Int, Double)] = try choices.map { ($0, try rate(verb, connections: $0, seconds: seconds)) }
      let best: Int = rates.max { $0.1 < $1.1 }?.0 ?? clients
      connections[verb] = best
      let tried: String = rates.map { "\(Numbers.grouped($1))/s with \($0)" }.joined(separator: ", ")
      let shared: String = "\(best) connection\(best == 1 ? "" : "s")"
      notes.append("\(name), \(verb.rawValue): \(clients) clients on \(shared), the best of \(tried).")
    }
  }
}

internal import ReportKit

extension RunSettings {
  /// The two lines that each report begins with: which loop it is and what that means, then what was run.
  public var heading: String { loopLine + "\n" + runLine + "\n" }

  /// Open or closed loop, in plain words.
  var loopLine: String {
    guard let rate else {
      return "closed loop: each client waits for an answer before it asks again, "
        + "so closed-loop tails hide stalls (give a rate to see them)"
    }
    let arrivals = stages.isEmpty ? "\(Decimals.shortest(rate, 2)) operations a second" : "stages \(stages),"
    let shared = part?.count ?? 1 > 1 ? " of all parts together" : ""
    return "open loop: \(arrivals)\(shared) on a fixed schedule; latency counts from the intended start, so stalls show"
  }

  var runLine: String {
    // A load of a number of operations has no duration until it has run.
    let duration: String =
      durationMs > 0 ? "\(Decimals.shortest(durationMs / 1000, 1)) s" : "a fixed number of operations"
    let warmUp = warmUpMs > 0 ? " after \(Decimals.shortest(warmUpMs / 1000, 1)) s of warm-up" : ""
    let more = clientsMax.map { $0 > clients ? " (up to \($0) when all are busy)" : "" } ?? ""
    let share = part.map { "part \($0) of the " } ?? ""
    return "\(share)workload \(workload), seed \(seed), \(clients) \(clients == 1 ? "client" : "clients")\(more), "
      + "\(duration)\(warmUp), \(endpoints.joined(separator: ", "))"
  }
}

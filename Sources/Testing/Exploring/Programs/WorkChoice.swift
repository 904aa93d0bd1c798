/// The requests of a service that a case is about. A command has none.
struct WorkChoice: Hashable, Sendable {
  /// Their numbers, from 1. Of two, the first begins first.
  var requests: [Int] = []

  var isRequest: Bool { !requests.isEmpty }
  /// Two different requests meet.
  var isMixed: Bool { requests.count > 1 }
  var reversed: WorkChoice { WorkChoice(requests: requests.reversed()) }
  /// The requests that prepare the case. They get no failures.
  var earlier: Range<Int> { 1..<(requests.min() ?? 1) }
  /// The first words of a case's name.
  var words: [String] { requests.map { "request.\($0)" } }

  /// Follow-ups send the later of two requests, whichever of them began.
  func request(of process: Int) -> Int { process < requests.count ? requests[process] : requests.max() ?? 0 }

  /// Turns Gantry's own sentences about a command into sentences about these requests.
  func worded(_ text: String) -> String {
    guard isRequest else { return text }
    let terms: KeyValuePairs = [
      "a second copy of the command": isMixed ? "request \(requests[1])" : "a copy of the request",
      "command runs twice": "request is sent twice", "command exited with 0": "service reported success",
      "exited with 0": "reported success", "command exited with 1": "service gave no response",
      "command exited with": "service answered", "he command": "he service",
      "he restart": "he repeated request",
    ]
    return terms.reduce(text) { $0.replacing($1.key, with: $1.value) }
  }
}

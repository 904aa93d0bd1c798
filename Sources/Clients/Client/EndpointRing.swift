internal import Synchronization

/// Endpoints that serve the same, one of them in use until it fails.
final class EndpointRing: Sendable {
  let endpoints: [Endpoint]
  /// Counts changes of the endpoint: the one in use is this modulo their number.
  private let turn = Atomic(0)

  init(_ endpoints: [Endpoint]) {
    precondition(!endpoints.isEmpty, "A client has an endpoint.")
    self.endpoints = endpoints
  }

  /// The one in use, and what ``moveOn(from:)`` has to be told where it fails.
  var current: (endpoint: Endpoint, turn: Int) {
    let turn = turn.load(ordering: .relaxed)
    return (endpoints[turn % endpoints.count], turn)
  }

  /// Of those that failed at one endpoint together, one moves all on.
  func moveOn(from turn: Int) {
    _ = self.turn.compareExchange(expected: turn, desired: turn + 1, ordering: .relaxed)
  }
}

public import Environment
import Messages

/// How a coordinator learns what time it is in the region: it tells each node what its own clock shows, and is told.
extension Coordinator {
  /// For all that people or other processes read: dates of tables, ages of iterators.
  public func timeMs(now: Instant) -> WallTimeMs { time.timeMs(now) }

  /// The time that decides whether data is old enough to be deleted; nil while only the own clock is known.
  public func ageTimeMs(now: Instant) -> WallTimeMs? { time.ageTimeMs(now) }

  func compareClocks(now: Instant) {
    guard let ownTimeMs = time.ownTimeMs(now) else { return }
    for place in links.indices where links[place].isUp && links[place].teller.isDue(now) {
      let reading = ClockReading(
        teller: .coordinator(configuration.name), wallTimeMs: ownTimeMs,
        takenAfter: links[place].teller.answeredAt)
      let request = Request(id: takeRequestNumber(), shard: .metadata, operation: .tellTime(reading))
      links[place].outbound.append(request)
      links[place].teller.told(by: request.id, now: now)
    }
  }

  /// False if the response answers something else.
  func tookTime(_ response: Response, from node: NodeID, now: Instant) -> Bool {
    guard case .time(let answer) = response.answer else { return false }
    guard let place = links.firstIndex(where: { $0.node == node }), links[place].teller.isAsked(response.id) else {
      return true
    }
    if links[place].teller.answered(at: answer.answeredAt, now: now),
      let earliestMs = answer.earliestMs, let latestMs = answer.latestMs
    {
      time.told(AgreedTime(earliestMs: earliestMs, latestMs: latestMs), now: now)
    }
    // The node takes the clock into account with the second reading, which need not wait.
    compareClocks(now: now)
    return true
  }

  /// After its start a coordinator waits a moment for the nodes' word before it issues the first change.
  func awaitsTime(now: Instant) -> Bool {
    guard !time.isKnown, let connectedAt, now.since(connectedAt) < Self.timePatience else { return false }
    return links.contains(where: \.isUp)
  }

  private static let timePatience = Span.milliseconds(300)
}

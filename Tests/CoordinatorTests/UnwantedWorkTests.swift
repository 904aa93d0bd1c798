import Coordinator
import Environment
import Messages
import Testing

/// Nodes hear which attributes and which answers nobody wants, unless they are of the release before.
struct UnwantedWorkTests {
  private let wanted = WantedAttributes([[2], [1], [2]])

  private func bench(isOfEarlierRelease: Bool) throws -> Bench {
    var bench = Bench()
    bench.learnCatalog()
    // The bench has answered old questions too, so its nodes count as slow for a while.
    bench.advance(.seconds(2))
    let leader = try bench.meetLeader()
    bench.coordinator.linkUp(leader, isOfEarlierRelease: isOfEarlierRelease, now: bench.now)
    return bench
  }

  @Test(arguments: [false, true]) func aGetNamesItsAttributes(isOfEarlierRelease: Bool) throws {
    var bench = try bench(isOfEarlierRelease: isOfEarlierRelease)
    let key = bench.key
    bench.coordinator.submit(.get(key, consistent: true, wanted: wanted), token: 1, now: bench.now)
    let sent = try #require(bench.takeRequests().first { $0.isRead(of: key) })
    #expect(sent.request.wanted == (isOfEarlierRelease ? nil : WantedAttributes([[1], [2]])))
  }

  @Test(arguments: [false, true]) func aReadThatIsGivenUpIsAbandoned(isOfEarlierRelease: Bool) throws {
    var bench = try bench(isOfEarlierRelease: isOfEarlierRelease)
    let key = bench.key
    // The table's items are small from now on.
    bench.coordinator.submit(.get(key, consistent: true), token: 3, now: bench.now)
    bench.answer(try #require(bench.takeRequests().first { $0.isRead(of: key) }), .item(nil))
    bench.coordinator.submit(.get(key, consistent: true), token: 1, now: bench.now)
    bench.coordinator.submit(bench.put, token: 2, now: bench.now)
    let read = try #require(bench.takeRequests().first { $0.isRead(of: key) })
    bench.advance(.milliseconds(500))
    _ = bench.takeRequests()
    #expect(bench.abandoned == (isOfEarlierRelease ? [] : [read.request.id]))
  }
}

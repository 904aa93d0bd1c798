import Catalog
import Messages
import Testing

@testable import Node

@Suite struct ReleaseTests {
  @Test func theNewestReleaseComesWithTheFirstEntries() throws {
    let cluster = TestCluster()
    try cluster.start()
    try #require(cluster.run { cluster.leader(of: .metadata) != nil })
    #expect(cluster.leader(of: .metadata)?.running.catalog?.release == Catalog.newestRelease)
  }
}

import NIOHTTP1
import Testing

@testable import CallAnalysis

@Suite struct SeenCallTests {
  @Test(arguments: [(true, "given up before it was sent"), (false, "no coordinator")])
  func theClusterIsNotBlamedIfTheClientLeavesEarly(wasGivenUp: Bool, error: String) throws {
    var request: ProxiedRequest = .own(.POST, "/", body: Array("{}".utf8))
    request.head.headers.add(name: "x-amz-target", value: "DynamoDB_20120810.ListTables")
    var call: SeenCall = try #require(SeenCall(request, region: "here", at: 0))
    call.end(.unsent, coordinators: [], wasGivenUp: wasGivenUp)
    #expect(call.error == error && call.ending == .deferred)
  }
}

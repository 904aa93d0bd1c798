import NIOHTTP1
import Testing

@testable import Client

@Suite struct TableWaitTests {
  private static func described(_ status: String) -> String { #"{"Table":{"TableStatus":"\#(status)"}}"# }

  /// The table becomes active once the wait has reported.
  private func create(whileIn status: String) async throws -> (error: String?, reports: [String], requests: Int) {
    let server = try StubServer()
    server.answer(.ok, Self.described(status))
    let http = HTTPClient()
    var reports: [String] = []
    var failure: String?
    do {
      try await DynamoClient(endpoint: server.endpoint, http: http).createTable(named: "t", request: []) {
        reports.append($0)
        server.answer(.ok, Self.described("ACTIVE"))
      }
    } catch {
      failure = error.description
    }
    await http.shutDown()
    await server.stop()
    return (failure, reports, server.requests)
  }

  @Test func aTableThatIsBeingUpdatedServes() async throws {
    let outcome = try await create(whileIn: "UPDATING")
    #expect(outcome.error == nil)
    #expect(outcome.requests == 2)
  }

  @Test func aLongWaitReportsAndBacksOff() async throws {
    let outcome = try await create(whileIn: "CREATING")
    #expect(outcome.error == nil)
    #expect(outcome.reports.first?.hasPrefix("waiting for the table t to become active") == true)
    #expect(outcome.requests <= 35)
  }

  @Test func nobodyWaitsForATableThatIsBeingDeleted() async throws {
    #expect(try await create(whileIn: "DELETING").error?.contains("The table t is DELETING") == true)
  }
}

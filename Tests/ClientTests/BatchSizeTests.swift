import Client
import Items
import NIOHTTP1
import Testing

@Test func aBatchThatIsTooLargeAsJSONIsSplit() async throws {
  let server = try StubServer()
  var item = AttributeMap()
  item[Array("text".utf8)] = .string(Array(repeating: 1, count: 120_000))
  try await HTTPClient.during { http in
    try await DynamoClient(endpoint: server.endpoint, http: http).write(Array(repeating: item, count: 25), to: "t")
  }
  #expect(server.requests == 2)
  await server.stop()
}

internal import ArgumentParser
internal import Bytes
internal import Client
internal import FHIRKit
internal import Items
internal import Lifecycle
internal import OS
internal import ObjectStores
internal import Topology

struct ReindexFHIRCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reindex", abstract: "Drops a datastore's index in PostgreSQL, and builds it again from the table.",
    discussion: """
      Requests to the datastore wait meanwhile, or get status 503. If you interrupt it, the server finishes the index.
      Examples:
        gantry fhir reindex
        gantry fhir reindex --url https://fhir.example:8090 --datastore ID --json
      """)
  /// One large bundle may take longer than a request waits.
  private static let attemptsMax = 10

  @Option(help: ArgumentHelp("The folder of a local cluster. Calls are signed as its administrator.", valueName: "dir"))
  var data: String?
  @Option(help: "Another server, without a path. Calls are signed with your AWS access key.") var url: String?
  @Option(help: ArgumentHelp("The datastore.", valueName: "id")) var datastore = FHIRSettings.defaultDatastore
  @Flag(help: "Print the result as JSON.") var json = false

  func validate() throws {
    if data != nil, url != nil { throw ValidationError("Give either --data or --url.") }
    if let url, Endpoint(url) == nil { throw ValidationError("--url takes http[s]://HOST:PORT, without a path.") }
    guard datastore.utf8.count == 32, datastore.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
      throw ValidationError("--datastore takes an id of 32 hexadecimal digits.")
    }
  }

  func run() async throws {
    let client = try client()
    var (indexed, total) = try Self.progress(in: await client.send(request("POST")))
    while indexed < total {
      Terminal.note("indexed \(indexed) of \(total) versions")
      (indexed, total) = try Self.progress(in: await advance(client))
    }
    Terminal.print(json ? #"{"indexed":\#(indexed),"total":\#(total)}"# : "The index is whole. Versions: \(total).")
  }

  private func client() throws -> S3Client {
    let (region, name) = (RequestRegion.name(nil, url ?? ""), FHIRService.signingName)
    if let url { return try S3Client(endpoint: url, region: region, signingName: name) }
    guard let endpoint = try FHIRCommand.service(inFolder: data ?? DataFolder.defaultPath).endpoint else {
      throw CommandError("cluster.json lacks the address of 'fhir'; give it with --url")
    }
    return S3Client(endpoint, region: region, signingName: name, http: HTTPClient())
  }

  private func request(_ method: String) -> HTTPRequest {
    HTTPRequest(method, "/datastore/\(datastore)/r4/$reindex", headers: [("x-gantry-errors", "off")])
  }

  private func advance(_ client: S3Client) async throws -> HTTPResponse {
    for _ in 1..<Self.attemptsMax {
      if let response = try? await client.send(request("GET")), response.status < 500 { return response }
      try await TaskTimer.sleep(for: .seconds(1))
    }
    return try await client.send(request("GET"))
  }

  private static func progress(in response: HTTPResponse) throws -> (indexed: Int, total: Int) {
    let answer = try? JSONValue(parsing: response.body)
    func number(_ name: String) -> Int? {
      answer?["parameter"]?.elements?.first { $0["name"]?.text == name }?["valueInteger"]?.integer
    }
    if let indexed = number("indexed"), let total = number("total") { return (indexed, total) }
    let reason = answer?["issue"]?.elements?.first?["diagnostics"]?.text ?? "Is it the address of gantry fhir?"
    throw CommandError("the server answered with status \(response.status). \(reason.printable)")
  }
}

internal import ArgumentParser
internal import Client
internal import Items

struct ExplainCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain",
    abstract: "Shows the keys, index, shards and cost of a PartiQL statement, without running it.",
    discussion: """
      Examples:
        gantry explain "SELECT * FROM orders WHERE id IN ['A-17', 'B-4']"
        gantry explain 'SELECT * FROM orders."by-state" WHERE total > 9' --json
        gantry explain 'DELETE FROM orders WHERE id=?' --parameters '[{"S":"A-17"}]'
      """)

  @Argument(help: "One PartiQL statement.") var statement: String
  @Option(help: ArgumentHelp("Values for the question marks: a list in DynamoDB's JSON.", valueName: "json"))
  var parameters: String?
  @Flag(help: "Plan a strongly consistent read.") var consistentRead: Bool = false
  @Option(help: ArgumentHelp("The API endpoint of a Gantry cluster. \(DefaultEndpoint.help)", valueName: "url"))
  var endpoint: String?
  @Option(help: ArgumentHelp("Default: AWS_REGION, AWS_DEFAULT_REGION, us-east-1.", valueName: "name"))
  var region: String?
  @Flag(help: "Print one JSON document.") var json: Bool = false

  func run() async throws {
    let endpoint: String = self.endpoint ?? DefaultEndpoint.url
    let endpoints: [Endpoint] = try Endpoint.optionList(endpoint)
    let regionName: String = RequestRegion.name(region, endpoint)
    let body: [UInt8] = try request()
    let answer: [UInt8] = try await HTTPClient.during { (http) async throws(CallError) -> [UInt8] in
      let retries: RetryPolicy = RetryPolicy(attemptsMax: 3, firstDelayMs: 50, delayMsMax: 200)
      return try await DynamoClient(endpoints: endpoints, region: regionName, http: http, retries: retries)
        .call("ExecuteStatement", body: body)
    }
    guard let report = PlanReport(answer: answer) else {
      Terminal.fail("\(endpoint) did not answer with a plan: only Gantry explains statements")
      throw ExitCode(1)
    }
    if json { Terminal.raw(report.json) } else { Terminal.print(report.text) }
  }

  private func request() throws -> [UInt8] {
    var writer: JSONWriter = JSONWriter()
    writer.beginObject()
    writer.key("Statement")
    writer.string("EXPLAIN \(statement)")
    writer.key("ConsistentRead")
    writer.bool(consistentRead)
    if let parameters {
      guard let list = try? JSONValue(parsing: Array(parameters.utf8)), list.elements != nil else {
        throw ValidationError(#"--parameters takes a JSON list, such as '[{"S": "A-17"}, {"N": "3"}]'."#)
      }
      writer.key("Parameters")
      writer.value(list)
    }
    writer.endObject()
    return writer.bytes
  }
}

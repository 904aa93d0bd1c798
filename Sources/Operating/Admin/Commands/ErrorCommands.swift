internal import Client
internal import Items
public import OS
public import Settings
public import Topology

/// `gantry cluster errors add|list|heal`: asks one coordinator, which tells the others.
public struct ErrorCommands: Sendable {
  private static let timeoutMs: Int = 20_000

  private let folder: DataFolder

  public init(_ folder: DataFolder) { self.folder = folder }

  public func add(_ rule: ErrorRule) async throws(CommandError) -> ErrorRuleState {
    try ErrorRuleState(try await ask(HTTPRequest("POST", "/errors", body: Array(rule.json.utf8))))
  }

  /// Includes rules that have ended.
  public func list() async throws(CommandError) -> [ErrorRuleState] {
    try await rules(HTTPRequest("GET", "/errors"))
  }

  /// Removes one rule, the rules of one access key, or all rules. Returns the removed ones.
  @discardableResult
  public func heal(id: String? = nil, accessKey: String? = nil) async throws(CommandError) -> [ErrorRuleState] {
    let members: [JSONValue.Member] = [("id", id), ("accessKey", accessKey)].compactMap { name, value in
      value.map { JSONValue.Member(name: Array(name.utf8), value: .text($0)) }
    }
    let body: JSONValue = .object(members)
    return try await rules(HTTPRequest("POST", "/errors/heal", body: Array(body.compact.utf8)))
  }

  private func rules(_ request: HTTPRequest) async throws(CommandError) -> [ErrorRuleState] {
    let answer: JSONValue = try await ask(request)
    var states: [ErrorRuleState] = []
    for rule in answer["rules"]?.elements ?? [] { states.append(try ErrorRuleState(rule)) }
    return states
  }

  private func ask(_ request: HTTPRequest) async throws(CommandError) -> JSONValue {
    for process in try ClusterDescription.ofRunning(folder).processes where process.role == .coordinator {
      guard process.state(in: folder) == .up, let response = try await send(request, to: process) else { continue }
      if response.status == 200, let json = try? JSONValue(parsing: response.body) { return json }
      if response.status == 404 {
        throw CommandError("\(process.name) cannot inject errors; run \(folder.command("down")), then up again")
      }
      let line: String = String(decoding: response.body.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
      throw CommandError(line, exitCode: response.status == 400 ? 2 : 1)
    }
    throw CommandError("no coordinator is up; see: \(folder.command("status"))")
  }

  /// Nil if it does not listen. After any other failure it may have the rule, so no second coordinator may be asked.
  private func send(
    _ request: HTTPRequest, to process: DescribedProcess
  ) async throws(CommandError) -> HTTPResponse? {
    guard let endpoint = process.adminEndpoint else { return nil }
    return try await HTTPClient.during { (http) async throws(CommandError) -> HTTPResponse? in
      do throws(TransportFailure) {
        return try await http.send(request, to: endpoint, timeoutMs: Self.timeoutMs)
      } catch {
        if error.code == .connect { return nil }
        throw CommandError("\(process.name) did not answer (\(error)); see: \(folder.command("errors list"))")
      }
    }
  }
}

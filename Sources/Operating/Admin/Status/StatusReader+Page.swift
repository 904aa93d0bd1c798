public import Client
internal import Items
public import OS
internal import ServiceKit
internal import Supervisor
internal import Synchronization
public import Topology

extension StatusReader {
  private static let logLinesMax: Int = 100

  /// All that the operator's page shows, as JSON: the status with its verdict, and what each process answered.
  public func pageState(_ http: HTTPClient, offersFaults: Bool) async throws(CommandError) -> [UInt8] {
    let description: ClusterDescription = try description()
    let beganMs = EpochTime.nowMs
    async let metrics: [String: [UInt8]] = metricPages(of: description.processes, http)
    let status: ClusterStatus = try await status(description, http)
    let pages: [String: [UInt8]] = await metrics
    let processes: [JSONValue] = status.processes.map { process in
      let name: String = process.described.name
      return .members([
        "region": .text(process.region), "silence": .text(process.silence),
        "metrics": pages[name].map { .string($0) } ?? .null,
        "report": status.reports.first { $0.name == name }?.json ?? .null,
      ])
    }
    let log: [String] = folder.map { ChildLog.lastLines($0.supervisorLogPath, count: Self.logLinesMax) } ?? []
    return JSONValue.members([
      "atMs": .integer(beganMs),
      "verdict": .text(status.verdict), "status": status.value, "processes": .array(processes),
      "folder": .text(folder.map { ShellWord.quoted($0.path) }), "log": .array(log.map { .text($0) }),
      "offersFaults": .bool(offersFaults), "otherProblems": .array(status.folderHealth.problems.map { .text($0) }),
      "detours": .array(status.detours.map { .text($0) }),
      "otherWarnings": .array(status.otherWarnings.map { .text($0) }),
      "changes": .array(status.regions.compactMap { $0.members?.text }.map { .text($0) }),
    ]).serialized
  }

  /// The busiest partitions of each node, with their keys.
  public func hotKeys(asJSON: Bool) async throws(CommandError) -> String {
    let nodes: [DescribedProcess] = try description().processes.filter { $0.role == .node }
    let responses: [String: HTTPResponse] = await HTTPClient.during { http in
      await answers(nodes) { try? await http.post("/hot-keys", to: $0, timeoutMs: Self.askTimeoutMs) }
    }
    guard responses.values.contains(where: { $0.status == 200 }) else {
      let reason: String? = responses.values.first.map { String(decoding: $0.body.dropLast(), as: UTF8.self) }
      throw CommandError("no node reports its hot keys: \(reason ?? "none answers")")
    }
    var found: [JSONValue] = []
    for node in nodes {
      let answer: JSONValue? = responses[node.name].flatMap { try? JSONValue(parsing: $0.body) }
      for case .object(let members) in answer?["hotKeys"]?.elements ?? [] {
        found.append(.object([JSONValue.Member(name: Array("node".utf8), value: .text(node.name))] + members))
      }
    }
    found.sort { $0["requestsPerSecond"]?.integer ?? 0 > $1["requestsPerSecond"]?.integer ?? 0 }
    return asJSON ? JSONValue.members(["hotKeys": .array(found)]).indented : Self.text(ofHotKeys: found)
  }

  private static func text(ofHotKeys keys: [JSONValue]) -> String {
    if keys.isEmpty { return "No partition key stood out in the last 5 s.\n" }
    let columns: [String] = ["node", "shard", "table", "index", "requestsPerSecond", "percentOfShard", "key"]
    return ClusterStatus.table(
      ["NODE", "SHARD", "TABLE", "INDEX", "REQUESTS/S", "% OF SHARD", "KEY"],
      keys.map { key in columns.map { cell(key.member($0) ?? .null) } })
  }

  private static func cell(_ value: JSONValue) -> String { value == .null ? "-" : value.text ?? value.compact }
}

extension DataFolder {
  /// The address of the operator's page; nil unless a running supervisor serves one.
  public var page: String? { (try? ClusterDescription.load(self))?.servedPage }

  /// Whether the running cluster uses authentication, TLS, encryption or the audit. True if that cannot be told.
  public var isProtected: Bool {
    let processes = (try? ClusterDescription.load(self))?.processes.filter(\.role.hasLinks) ?? []
    return protections(of: processes.map(\.name)) != []
  }
}

extension ClusterDescription {
  package var servedPage: String? { supervisorState == .up ? page : nil }
}

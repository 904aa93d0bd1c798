internal import Client
public import OS
internal import Topology

/// Has every node take deleted data out of its files, and waits until all have.
public struct ClusterCompaction: Sendable {
  private typealias Views = [String: CompactionView]

  private let reader: StatusReader
  private let note: @Sendable (String) -> Void
  private let id = String(UInt64.random(in: .min ... .max), radix: 16)

  private static let timeoutMs = 15_000
  private static let pause = Duration.milliseconds(200)
  private static let settlingTimeMax = Duration.seconds(5)

  public init(_ reader: StatusReader, progress: @escaping @Sendable (String) -> Void) {
    (self.reader, note) = (reader, progress)
  }

  public func run() async throws(CommandError) -> CompactionReport {
    let nodes = try await reader.read(checksums: false).processes.filter { $0.described.role == .node }
    return try await HTTPClient.during { (http) async throws(CommandError) in
      var report = CompactionReport()
      report.command = reader.folder?.command("compact")
      let before = try await settled(nodes, http)
      // Asked afterwards, so that they cover what has reached the indexes.
      let commits = try await ask(nodes, http).mapValues(\.commits)
      for (region, own) in Dictionary(grouping: nodes, by: \.region).sorted(by: { $0.key < $1.key }) {
        report.addRemains(of: region, own.compactMap { before[$0.described.name] })
        _ = try await ask(own, http, order: .init(id: id, commits: own.flatMap { commits[$0.described.name] ?? [] }))
      }
      report.nodes = try await finished(nodes, http)
      return report
    }
  }

  private func settled(_ nodes: [ClusterStatus.Process], _ http: HTTPClient) async throws(CommandError) -> Views {
    let deadline = ContinuousClock.now + Self.settlingTimeMax
    while true {
      let views = try await ask(nodes, http)
      guard views.values.contains(where: \.isSettling), .now < deadline else { return views }
      try? await TaskTimer.sleep(for: Self.pause)
    }
  }

  private func finished(
    _ nodes: [ClusterStatus.Process], _ http: HTTPClient
  ) async throws(CommandError) -> [CompactionReport.Node] {
    var shown: [String: String] = [:]
    while true {
      try? await TaskTimer.sleep(for: Self.pause)
      let views = try await ask(nodes, http)
      var done: [CompactionReport.Node] = []
      for (name, region) in nodes.map({ ($0.described.name, $0.region) }) {
        guard let progress = views[name]?.progress, progress.id == id else {
          throw Self.failure("\(name) restarted, or another compaction began")
        }
        if progress.phase == "failed" { throw Self.failure("\(name) could not finish: \(progress.reason ?? "")") }
        if shown.updateValue(progress.text, forKey: name) != progress.text { note("\(name): \(progress.text)") }
        guard progress.phase == "done" else { continue }
        done.append(
          .init(name: name, region: region, bytesBefore: progress.bytesBefore, bytesAfter: progress.bytesAfter))
      }
      if done.count == nodes.count { return done }
    }
  }

  /// Throws unless all answer.
  private func ask(
    _ nodes: [ClusterStatus.Process], _ http: HTTPClient, order: CompactionView.Order? = nil
  ) async throws(CommandError) -> Views {
    let body = order.map { Array(JSONCoding.encode($0).utf8) }
    let responses = await reader.answers(nodes.map(\.described)) { endpoint in
      let request = HTTPRequest(body == nil ? "GET" : "POST", "/compact", body: body ?? [])
      return try? await http.send(request, to: endpoint, timeoutMs: Self.timeoutMs)
    }
    var views = Views()
    for node in nodes {
      let name = node.described.name
      guard let response = responses[name] else {
        throw Self.failure("\(name) does not answer (\(node.silence ?? "start or replace it"))")
      }
      guard let view = try? JSONCoding.decode(CompactionView.self, from: response.body) else {
        let line = String(decoding: response.body.prefix(200).prefix { $0 >= UInt8(ascii: " ") }, as: UTF8.self)
        throw Self.failure("\(name) answers with status \(response.status) (\(line))")
      }
      views[name] = view
    }
    return views
  }

  private static func failure(_ reason: String) -> CommandError {
    CommandError("\(reason). Deleted data may still be in the files: run the command again")
  }
}

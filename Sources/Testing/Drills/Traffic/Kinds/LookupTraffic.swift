internal import Admin
internal import Client
internal import Environment
internal import Items
internal import PostgreSQL

/// Looks patients up on the board, through its cache, while their names change.
actor LookupTraffic: SideTraffic {
  static let name = "lookups"
  static let expectations = [Expectation.Kind.lookupsCorrect]
  static let roles = ["board", "redis", "sink"]
  /// Each is renamed every 10 s. A quicker change would soon mend an outdated entry, and so hide it.
  private static let ids = (1...20).map { "drill-\($0)" }

  private let site: TrafficSite
  private let board: Endpoint
  private let session: Session
  private var tally = LookupTally()

  init(_ site: TrafficSite) async throws {
    (self.site, board) = (site, try site.endpoint(of: "board"))
    session = Session(try PostgresTarget(site.mirror().postgres))
    for id in Self.ids { try await write(0, to: id) }
    for id in Self.ids { _ = try await TrafficSite.retrying { try await ask(for: id) } }
  }

  deinit { session.end() }

  func run() async {
    async let changes: Void = TrafficSite.repeating(every: .milliseconds(500)) {
      try? await self.write($0, to: Self.ids[$0 % Self.ids.count])
      try? await self.readMirror()
    }
    await TrafficSite.repeating(every: .milliseconds(20)) { await self.lookUp(Self.ids[$0 % Self.ids.count]) }
    await changes
  }

  func look() async -> TrafficFinding { tally.finding(cacheFailures: await cacheFailures() ?? 0) }

  private func write(_ version: Int, to id: String) async throws {
    tally.written[id, default: []].insert(version)
    let item = [
      "PK": "PATIENT#\(id)", "SK": "PATIENT#PROFILE", "mrn": id, "firstName": "Drill", "lastName": "\(version)",
      "dateOfBirth": "1970-01-01",
    ].map { #""\#($0)":{"S":"\#($1)"}"# }
    let body = #"{"TableName":"\#(try site.mirror().table)","Item":{\#(item.joined(separator: ","))}}"#
    _ = try await site.client.call("PutItem", body: Array(body.utf8))
  }

  private func readMirror() async throws {
    let versions = try await OnCancel.abandon { [session] in
      try await session.run { connection in
        let rows = try connection.query("SELECT patient_id, last_name FROM patient WHERE first_name = 'Drill'")
        return (0..<rows.count).map { (rows.text($0, 0), rows.integer($0, 1)) }
      }
    }
    for case (let id?, let version?) in versions { tally.noteMirrored(version, of: id, at: .now) }
  }

  private func lookUp(_ id: String) async {
    let asked = ContinuousClock.now
    do {
      let (version, isCached) = try await ask(for: id)
      tally.noteAnswer(version, of: id, isCached: isCached, asked: asked)
    } catch {
      let waitedMs = Clocks.seconds(ContinuousClock.now - asked) * 1_000
      tally.fail("\(error)", isTimeout: !(error is DrillError) && waitedMs >= site.drill.answerWithin.milliseconds)
    }
  }

  private func ask(for id: String) async throws -> (version: Int, isCached: Bool) {
    let request = HTTPRequest(
      "POST", "/patient", headers: [("content-type", "application/json")], body: Array(#"{"id":"\#(id)"}"#.utf8))
    let answer = try await site.http.send(request, to: board, timeoutMs: Int(site.drill.answerWithin.milliseconds))
    guard answer.status == 200 else { throw DrillError("the board answered a lookup with \(answer.status)") }
    let patient = try JSONValue(parsing: answer.body)
    guard patient["id"]?.text == id, let version = patient["lastName"]?.text.flatMap({ Int($0) }) else {
      throw DrillError("the board gave another patient than \(id)")
    }
    return (version, patient["cached"]?.bool == true)
  }

  private func cacheFailures() async -> Int? {
    guard let admin = site.view.processes.first(where: { $0.role == "board" })?.admin,
      let page = try? await site.http.get("/metrics", from: admin)
    else { return nil }
    let lines = String(decoding: page.body, as: UTF8.self).split(separator: "\n")
    return lines.first { $0.hasPrefix("gantry_cache_failures_total") }?.split(separator: " ").last.flatMap { Int($0) }
  }
}

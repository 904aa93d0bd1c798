internal import Client
internal import Items
public import OS
internal import Settings
internal import TLS
public import Topology

/// The admin ports through which commands reach a region. They need no supervisor.
public struct AdminContact: Sendable {
  private static let patience: Duration = .seconds(60)
  static let pollMs: Int = 100
  /// Progress that has not changed is reported again after this time.
  static let reminder: Duration = .seconds(10)

  let endpoints: [Endpoint]
  /// Nil without TLS.
  let files: MemberFiles?
  /// Nil on several hosts.
  private var folder: DataFolder?
  let progress: @Sendable (String) -> Void

  /// - Parameters:
  ///   - via: admin addresses of nodes, with commas between them.
  ///   - certificate: a member's PEM file with its key. Nil without TLS.
  public init(
    via: String, certificate: String?, authority: String, progress: @escaping @Sendable (String) -> Void
  ) throws(CommandError) {
    let files: MemberFiles? = certificate.map(Files.resolvedParents).map {
      MemberFiles(certificate: $0, key: $0, authority: Files.resolvedParents(authority))
    }
    do {
      if let files { _ = try MemberTLS(files) }
      endpoints = try Endpoint.list(via).map { $0.reached(as: files) }
    } catch {
      throw CommandError("\(error)", exitCode: 2)
    }
    (self.files, self.progress) = (files, progress)
  }

  /// The nodes of a cluster on this machine.
  ///
  /// - Parameter region: nil: the first one.
  public init(
    _ folder: DataFolder, region: String?, progress: @escaping @Sendable (String) -> Void
  ) throws(CommandError) {
    let regions = try ClusterDescription.ofRunning(folder).regions
    guard let nodes = regions.first(where: { region == nil || $0.name == region })?.nodes else {
      let names = regions.map(\.name).joined(separator: ", ")
      throw CommandError("there is no region '\(region ?? "")'; the regions are \(names)", exitCode: 2)
    }
    // A paused node would take a request, and act on it at any later time.
    endpoints = nodes.filter { $0.state(in: folder) != .paused }.compactMap(\.adminEndpoint)
    (files, self.progress) = (nil, progress)
    self.folder = folder
  }

  /// The settings of the first node that answers.
  func settings(_ http: HTTPClient) async throws(CommandError) -> NodeSettings {
    var reasons: [String] = []
    for endpoint: Endpoint in endpoints {
      do {
        let response = try await http.post("/settings", body: [], to: endpoint)
        let text: String = String(decoding: response.body, as: UTF8.self)
        if response.status == 200 { return try NodeSettings(yaml: text, source: "its settings") }
        let line: String =
          response.status == 404 ? "it is no node of this release" : String(text.prefix { $0 != "\n" }.prefix(200))
        reasons.append("\(endpoint.authority) answers \(response.status): \(line)")
      } catch {
        reasons.append("\(endpoint.authority): \(error)")
      }
    }
    if let folder { throw CommandError("no node answers: see \(folder.command("status"))") }
    let tls: String = files == nil ? "; if it has TLS, give --certificate and --authority" : ""
    throw CommandError(
      "no node answers (\(reasons.joined(separator: "; "))). --via takes the address under 'admin' in a node's settings\(tls)"
    )
  }

  /// What the node knows that knows most. Nil if none answers.
  func members(_ http: HTTPClient, also own: Endpoint? = nil) async -> MembersView? {
    var views: [MembersView] = []
    for endpoint: Endpoint in endpoints + (own.map { [$0] } ?? []) {
      guard let response = try? await http.get("/members", from: endpoint, timeoutMs: 2_000) else { continue }
      if let view = try? JSONCoding.decode(MembersView.self, from: response.body) { views.append(view) }
    }
    return views.max { $0.version < $1.version }
  }

  /// The members as the leader of the metadata group knows them now. Nil if no node reaches it in time. Nodes of an earlier
  /// release cannot ask the leader: if all that answer are such nodes, their own lists count.
  func confirmedMembers(_ http: HTTPClient, also own: Endpoint? = nil, within time: Duration) async -> MembersView? {
    let deadline: ContinuousClock.Instant = .now + time
    while .now < deadline {
      var statuses: Set<Int> = []
      for endpoint: Endpoint in endpoints + (own.map { [$0] } ?? []) {
        guard let response = try? await http.get("/members/confirmed", from: endpoint, timeoutMs: 2_000) else {
          continue
        }
        if response.status == 200, let view = try? JSONCoding.decode(MembersView.self, from: response.body) {
          return view
        }
        statuses.insert(Int(response.status))
      }
      if statuses == [404] { return await members(http, also: own) }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    return nil
  }

  /// Returns when the metadata group has accepted the change, or with false if it is busy. To ask twice does no harm.
  @discardableResult func ask(_ change: JSONValue, _ http: HTTPClient) async throws(CommandError) -> Bool {
    let deadline: ContinuousClock.Instant = .now + .milliseconds(MemberChange.askTimeoutMs)
    while .now < deadline {
      for endpoint: Endpoint in endpoints {
        guard let response = try? await http.post("/members", body: Array(change.compact.utf8), to: endpoint),
          let json: JSONValue = try? JSONValue(parsing: response.body)
        else { continue }
        if json["result"]?.text == "done" { return true }
        if json["result"]?.text == "busy" { return false }
        if let reason: String = json["reason"]?.text { throw CommandError(reason) }
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    throw CommandError(
      "the metadata group has no leader that answers, so the outcome is unknown; start a majority of the nodes, and run "
        + "the command again")
  }

  /// Tells how the replicas move, until members that are newer than `version` are `done`. A node that was cut off, or has
  /// left, keeps an old list. So no list counts that is older than one seen before.
  func follow(
    after version: Int, _ http: HTTPClient, also own: Endpoint? = nil, until done: (MembersView) -> Bool
  ) async throws(CommandError) -> (MembersView, MemberProgress) {
    let start: ContinuousClock.Instant = .now
    var (heardAt, toldAt, told, moved): (ContinuousClock.Instant, ContinuousClock.Instant, String?, Int) = (
      start, start, nil, 0
    )
    var newest: Int = version + 1
    while .now - heardAt < Self.patience {
      if let view: MembersView = await members(http, also: own), view.version >= newest {
        (heardAt, newest) = (.now, view.version)
        if done(view) {
          return (view, MemberProgress(moved: moved, durationMs: Int((.now - start) / .milliseconds(1))))
        }
        moved = max(moved, view.moved + view.movesLeft)
        if let text: String = view.text, text != told || .now - toldAt > Self.reminder {
          progress(text == told ? "\(text); a large shard takes time, but check that both nodes run" : text)
          (told, toldAt) = (text, .now)
        }
      }
      try? await TaskTimer.sleep(for: .milliseconds(Self.pollMs))
    }
    throw CommandError("no node has reported the change for a minute; the cluster goes on, so run the command again")
  }

  /// `gantry cluster drain NAME --via …`: moves every replica off a node.
  public func drain(_ name: String) async throws(CommandError) -> MemberCommands.Report {
    try await HTTPClient.during { (http) async throws(CommandError) in
      let (model, view): (NodeSettings, MembersView) = try await cluster(http, mustBeConfirmed: true)
      guard model.name != name || endpoints.count > 1 else {
        throw CommandError("\(name) will not hear that it has left; name another node with --via", exitCode: 2)
      }
      let advice: String =
        "Stop it and remove its data. Take it out of the settings files, and keep \(model.foundersLine) in those of nodes."
      if view.hasLeft(name, knownTo: model) {
        return MemberCommands.Report("drain", name, "\(name) is drained already\n\(advice)", .none)
      }
      let node: Int = try view.number(of: name)
      try await ask(.members(["change": .text("drain"), "node": .integer(node), "forward": .bool(true)]), http)
      let (end, moves) = try await follow(after: max(view.version - 1, 0), http) {
        !$0.members.contains { $0.node == node }
      }
      let text: String = "\(name) has left: \(moves.text)\n\(advice)"
      return MemberCommands.Report("drain", name, text + (end.zoneText.map { "\n" + $0 } ?? ""), moves)
    }
  }

  /// A member's settings, and the members. Before the first change these are the founders.
  ///
  /// - Parameter mustBeConfirmed: false: without a leader, a node's own list will do. It may be old.
  func cluster(_ http: HTTPClient, mustBeConfirmed: Bool) async throws(CommandError) -> (NodeSettings, MembersView) {
    let model: NodeSettings = try await settings(http)
    var found: MembersView? = await confirmedMembers(http, within: .seconds(mustBeConfirmed ? 10 : 2))
    if found == nil, !mustBeConfirmed { found = await members(http) }
    guard var view: MembersView = found else {
      throw CommandError(
        "\(model.name) reaches no leader of the metadata group, so nothing was changed. Start a majority of the nodes. If "
          + "\(model.name) is cut off or has left, name another node with --via")
    }
    guard view.version == 0 else { return (model, view) }
    view.nodeMax = Int(model.founders.max() ?? 0)
    view.members = model.peers.filter { model.founders.contains($0.node) }.map {
      .init(
        node: Int($0.node), name: $0.name, leaving: false, address: $0.address, zone: $0.zone.isEmpty ? nil : $0.zone)
    }
    return (model, view)
  }
}

extension MembersView {
  /// The cluster keeps no names of former members, but a node's settings may. Numbers are never used again, so a peer whose
  /// number was given out and is no member's has left.
  func hasLeft(_ name: String, knownTo settings: NodeSettings) -> Bool {
    guard let peer = settings.peers.first(where: { $0.name == name }), Int(peer.node) <= nodeMax else {
      return false
    }
    return !members.contains { $0.name == name || $0.node == Int(peer.node) }
  }

  func number(of name: String) throws(CommandError) -> Int {
    if let member: Member = members.first(where: { $0.name == name }) { return member.node }
    throw CommandError(
      "'\(name)' is not a member, or has left already; the members are \(members.map(\.name).joined(separator: ", "))",
      exitCode: 2)
  }
}

extension NodeSettings {
  var foundersLine: String { "'founders: \(founders)'" }
}

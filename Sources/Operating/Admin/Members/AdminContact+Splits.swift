internal import Client
internal import Items
public import OS

/// The shards that `gantry cluster split` splits.
public enum SplitChoice: Sendable {
  case shards([Int])
  /// The shard of a partition key.
  case key(String, table: String)
  /// The widest shards, until the region has so many.
  case total(Int)
  case widest
}

extension AdminContact {
  /// Returns when the children serve and each is on a majority. A shard that has split already counts as done.
  public func split(_ choice: SplitChoice) async throws(CommandError) -> MemberCommands.Report {
    try await HTTPClient.during { (http) async throws(CommandError) in
      if await members(http) == nil { _ = try await settings(http) }
      var run = SplitRun(watch: MemberWatch(self, http))
      let view = try await run.watch.read()
      switch choice {
      case .shards(let shards): run.named = shards
      case .key(let key, let table): run.named = [try await shard(of: key, in: table, view, http)]
      case .total(let count): run.total = count
      case .widest: run.total = view.plannedShards + 1
      }
      return try await run.finish(from: view)
    }
  }

  /// By the key's hash, because the node that answers may have an old map.
  private func shard(of key: String, in table: String, _ view: MembersView, _ http: HTTPClient)
    async throws(CommandError) -> Int
  {
    let question = JSONValue.members(["table": .text(table), "key": .text(key)]).serialized
    var reason = "no node that knows the tables answers; with --via, name all nodes"
    for endpoint in endpoints {
      guard let response = try? await http.post("/locate", body: question, to: endpoint, timeoutMs: 2_000),
        let json = try? JSONValue(parsing: response.body)
      else { continue }
      if let hash = json["hash"]?.text, let shard = view.shards.last(where: { $0.first <= hash }) { return shard.id }
      reason = json["reason"]?.text ?? reason
    }
    throw CommandError(reason, exitCode: 2)
  }
}

/// Asks for splits as fast as the region takes them, and follows them to their end.
private struct SplitRun {
  var watch: MemberWatch
  var named: [Int] = []
  var total: Int?
  /// The parents whose splits were accepted.
  var begun: [Int] = []

  mutating func finish(from first: MembersView) async throws(CommandError) -> MemberCommands.Report {
    try check(first)
    var view = first
    while true {
      if let lost = begun.first(where: { view.split(of: $0) == nil }) {
        throw CommandError(
          "the split of shard \(lost) was given up, and the shard serves as before. The log of its leader says why. "
            + "Check that its nodes run and have free space, and run the command again")
      }
      let due = due(view)
      if due.isEmpty, !view.splitsUnderWay.contains(where: { total != nil || begun.contains($0.parent) }) {
        return report(view)
      }
      let next = due.first { view.isFree($0) || view.split(of: $0) != nil }
      guard let next, try await ask(next) else {
        try await watch.wait(view)
        view = try await watch.read()
        continue
      }
      view = try await watch.read()
      // Another split may have reached the total first.
      if total == nil || view.split(of: next) != nil { begun.append(next) }
    }
  }

  private func check(_ view: MembersView) throws(CommandError) {
    let open = view.shards.map(\.id)
    if let unknown = named.first(where: { !open.contains($0) && view.split(of: $0) == nil }) {
      throw CommandError("there is no shard \(unknown); gantry cluster status lists the shards", exitCode: 2)
    }
    if let total, total < open.count {
      throw CommandError("the region has \(open.count) shards already, and shards never merge", exitCode: 2)
    }
  }

  /// For a total, no shard splits before a wider one has, or before a wider child is born.
  private func due(_ view: MembersView) -> [Int] {
    guard let total else { return named.filter { !begun.contains($0) } }
    guard view.plannedShards < total else { return [] }
    let shards = view.shards
    let parents = view.splitsUnderWay.map(\.parent)
    let widest = shards.map { parents.contains($0.id) ? $0.width / 2 : $0.width }.max() ?? 0
    return shards.filter { !parents.contains($0.id) && $0.width >= widest / 4 * 3 }.map(\.id)
  }

  private func ask(_ shard: Int) async throws(CommandError) -> Bool {
    let change = JSONValue.members([
      "change": .text("split"), "shard": .integer(shard), "shardsMax": .integer(total), "forward": .bool(true),
    ])
    return try await watch.contact.ask(change, watch.http)
  }

  private func report(_ view: MembersView) -> MemberCommands.Report {
    let (splits, count) = (begun.compactMap(view.split), view.shards.count)
    let lines = splits.map { "shard \($0.parent) has split into \($0.childrenText)\n" }
    return MemberCommands.Report(
      lines.joined() + "the region has \(count) \(count == 1 ? "shard" : "shards")",
      json: .members([
        "change": .text("split"), "splits": .array(splits.map(\.json)), "shards": .integer(count),
        "durationMs": .integer(watch.durationMs),
      ]))
  }
}

extension MembersView {
  /// The open shards once the splits under way are done.
  fileprivate var plannedShards: Int { shards.count + splitsUnderWay.count { $0.phase == "preparing" } }

  fileprivate func isFree(_ shard: Int) -> Bool {
    !moves.contains { $0.shard == shard } && !splitsUnderWay.contains { $0.children.contains(shard) }
  }
}

internal import Client
internal import Items
internal import Losses
internal import Streams
internal import Synchronization

/// The checks of one table, which all tables pass before any is created or written.
struct CopyCandidate: Sendable {
  let run: CopyRun
  let source: TableBlueprint
  let targetName: String
  let existing: TableBlueprint?
  let saved: CopyCheckpoint?
  let onlyCompares: Bool
  private(set) var hasItems: Bool = false

  init(_ name: String, as targetName: String, in run: CopyRun) async throws {
    guard let source: TableBlueprint = try await TableBlueprint(name, at: run.source) else {
      throw CopyError("the source has no table \(name) in the region \(run.source.service.client.region)")
    }
    (self.run, self.source, self.targetName) = (run, source, targetName)
    existing = try await TableBlueprint(targetName, at: run.target)
    saved = run.folder.tables.withLock { $0[name] }
    onlyCompares = run.plan.onlyCompares || saved?.stage == .finished
    try checkTables()
    guard saved == nil, !onlyCompares, existing != nil else { return }
    hasItems = try await !run.target.writableTable(targetName).table.isEmpty()
  }

  var route: String {
    let target = existing?.place ?? "the new table \(targetName) at \(run.target.service.client.endpoint)"
    return "\(source.table.name): from \(source.place) to \(target)"
  }

  /// What the copy would destroy in the target.
  var loss: Loss? {
    guard let existing, !onlyCompares, hasItems || saved != nil else { return nil }
    return Loss(.overwrite, "the table \(existing.place), deleting the items that the source lacks", reasonOfLoss)
  }

  private var reasonOfLoss: Loss.Reason {
    // An earlier run of this copy found the table empty, or was allowed to overwrite it.
    if saved != nil { return run.plan.overwrites ? .named : .own }
    if run.plan.overwrites, !run.plan.tables.isEmpty { return .named }
    let name = source.table.name
    let flags = run.plan.tables.isEmpty ? "--table \(name) --overwrite" : "--overwrite"
    return .lastCopy(advice: "it is not empty: \(flags) allows that, and --table \(name)=NEW copies to another table")
  }

  private func checkTables() throws {
    let name: String = source.table.name
    if let saved, saved.source != source.identity || saved.target != existing?.identity {
      throw CopyError(
        "\(run.folder.path) belongs to a copy of \(name) between other tables; remove it, or choose another --state")
    }
    guard source.stream != nil || run.plan.haveWritesStopped || onlyCompares else {
      let client = run.source.service.client
      throw CopyError(
        "the table \(name) has no stream; stop its writes and add --writes-stopped, or turn it on with: aws dynamodb "
          + "update-table --table-name \(name) --endpoint-url \(client.endpoints[0]) --region \(client.region) "
          + "--stream-specification StreamEnabled=true,StreamViewType=NEW_IMAGE")
    }
    guard let existing else {
      if onlyCompares { throw CopyError("the target has no table \(targetName)") }
      return
    }
    let areReplicas: Bool =
      name == targetName && source.replicaRegions.contains(run.target.service.client.region)
      && existing.replicaRegions.contains(run.source.service.client.region)
      && run.source.service.client.region != run.target.service.client.region
    guard existing.identity != source.identity, !areReplicas || onlyCompares else {
      throw CopyError(
        "source and target are the same table \(name), or replicas of it; choose another --to, or --table \(name)=NEW")
    }
    guard existing.keys == source.keys else {
      throw CopyError("the target table \(targetName) has the keys \(existing.keys), and the source has \(source.keys)")
    }
  }

  /// Creates the target table if it is missing.
  func prepare() async throws -> TablePair {
    let tags: [JSONValue]? = onlyCompares ? [] : try await readTags()
    let free: [JSONValue] = (tags ?? []).filter { $0["Key"]?.text?.hasPrefix("aws:") == false }
    if existing == nil { try await create(tags: free) }
    let target: TableBlueprint = try await run.target.writableTable(targetName)
    let pair: TablePair = TablePair(
      run, blueprint: source, target: target, expiry: try await source.expiryAttribute(),
      onlyCompares: onlyCompares)
    let first: CopyCheckpoint = CopyCheckpoint(source: source.identity, target: target.identity, needsSweep: hasItems)
    run.folder.tables.withLock { $0[source.table.name] = saved ?? first }
    if onlyCompares { return pair }
    if saved != nil { pair.expectLateWrites() }
    if existing == nil {
      pair.note(
        "created \(target.place)\(source.isProvisioned ? ", with the same provisioned capacity" : "")")
    }
    var lost: [String] = source.indexNames.filter { !target.indexNames.contains($0) }.map { "the index \($0)" }
    let present: [JSONValue] = existing == nil || free.isEmpty ? free : (try? await target.tags()) ?? []
    let lostTags: [JSONValue] = (tags ?? []).filter { tag in !present.contains { $0["Key"] == tag["Key"] } }
    lost +=
      tags == nil ? ["tags (the source refuses to list them)"] : lostTags.map { "the tag \($0["Key"]?.text ?? "")" }
    pair.leaveBehind(lost + (await source.settingsLeftBehind()))
    return pair
  }

  /// DynamoDB Local has no tags.
  private func readTags() async throws -> [JSONValue]? {
    do { return try await source.tags() } catch is CopyRefusal { return nil }
  }

  private func create(tags: [JSONValue]) async throws {
    var isRepeated: Bool = false
    do {
      _ = try await run.target.send("CreateTable", source.creation(as: targetName, tags: tags).serialized) {
        isRepeated = true
      }
    } catch let refusal as CopyRefusal {
      guard isRepeated, refusal.code == "ResourceInUseException" else {
        throw CopyError("\(refusal); create the table \(targetName) yourself with the same keys, and run this again")
      }
    }
  }
}

extension CopySide {
  /// Waits for a table that is being created.
  func writableTable(_ name: String) async throws -> TableBlueprint {
    let start: ContinuousClock.Instant = .now
    var attempt: Int = 0
    while .now - start < patience {
      if let table: TableBlueprint = try await TableBlueprint(name, at: self), table.isWritable { return table }
      attempt += 1
      try await pause(after: attempt, "until the table \(name) is active")
    }
    throw CopyError("the \(role) table \(name) does not become active")
  }
}

extension TablePair {
  /// Turns on the stream and the time to live. Any earlier, the stream would carry the whole copy, and the target would
  /// delete items by itself.
  func handOver() async throws {
    let now: TableBlueprint = try await run.target.writableTable(target.name)
    // A copy may take days, and the source's settings may have changed meanwhile.
    let origin: TableBlueprint = try await TableBlueprint(source.name, at: run.source) ?? blueprint
    let known: [String] = blueprint.indexNames + now.indexNames
    leaveBehind(origin.indexNames.filter { !known.contains($0) }.map { "the index \($0)" })
    if let expiry: [UInt8] = try await origin.expiryAttribute().map({ Array($0.utf8) }),
      try await now.expiryAttribute().map({ Array($0.utf8) }) != expiry
    {
      let setting: JSONValue = JSONValue(fields: ["Enabled": .bool(true), "AttributeName": .string(expiry)])
      try await turnOn("the time to live", "UpdateTimeToLive", ["TimeToLiveSpecification": setting])
    }
    if let viewType: String = blueprint.viewType, now.viewType != viewType {
      let setting: JSONValue = JSONValue(fields: [
        "StreamEnabled": .bool(true), "StreamViewType": .text(viewType),
      ])
      try await turnOn("the stream", "UpdateTable", ["StreamSpecification": setting])
    }
  }

  private func turnOn(_ name: String, _ operation: String, _ setting: KeyValuePairs<String, JSONValue?>) async throws {
    do {
      _ = try await run.target.call(operation, target.request.setting(setting))
    } catch let refusal as CopyRefusal {
      leaveBehind(["\(name) (\(refusal))"])
    }
  }
}

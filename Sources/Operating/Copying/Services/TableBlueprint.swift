internal import Bytes
internal import Client
internal import Items
internal import Streams

/// A table's description, and what it takes to make the same table elsewhere.
struct TableBlueprint: Sendable {
  let table: RemoteTable
  private let json: JSONValue

  /// Nil if there is no such table.
  init?(_ name: String, at side: CopySide) async throws {
    do {
      json = try await side.call("DescribeTable", ["TableName": .text(name)])["Table"] ?? .null
    } catch let refusal as CopyRefusal where refusal.code == "ResourceNotFoundException" {
      return nil
    }
    let names: [[UInt8]] = (json["KeySchema"]?.elements ?? []).map { Array(($0["AttributeName"]?.text ?? "").utf8) }
    guard !names.isEmpty else { throw side.unreadable("DescribeTable") }
    table = RemoteTable(side: side, name: name, keyNames: names.sorted { $0.lexicographicallyPrecedes($1) })
  }

  var arn: String { json["TableArn"]?.text ?? table.name }

  /// Tells the user the account and the service. Two clusters may give their tables the same ARN.
  var place: String { "\(arn.printable) at \(table.side.service.client.endpoint)" }

  /// The same under any URL, and another for a table that was deleted and created again.
  var identity: String {
    let id: JSONValue? = json["TableId"] ?? json["CreationDateTime"]
    return "\(arn) \(id?.text ?? id?.compact ?? "")"
  }

  var isWritable: Bool { ["ACTIVE", "UPDATING"].contains(json["TableStatus"]?.text) }

  /// Nil while the stream is off.
  var stream: String? { viewType == nil ? nil : json["LatestStreamArn"]?.text }

  var viewType: String? {
    json["StreamSpecification"]?["StreamEnabled"]?.bool == true
      ? json["StreamSpecification"]?["StreamViewType"]?.text : nil
  }

  /// Amazon's may be six hours old.
  var itemCount: Int { json["ItemCount"]?.integer ?? 0 }

  var replicaRegions: [String] { (json["Replicas"]?.elements ?? []).compactMap { $0["RegionName"]?.text } }

  var isProvisioned: Bool {
    json["BillingModeSummary"]?["BillingMode"]?.text != "PAY_PER_REQUEST"
      && json["ProvisionedThroughput"]?["WriteCapacityUnits"]?.integer ?? 0 > 0
  }

  /// Names, roles and types of the key attributes.
  var keys: [String] {
    (json["KeySchema"]?.elements ?? []).map { (key: JSONValue) -> String in
      let type: JSONValue? = json["AttributeDefinitions"]?.elements?.first {
        $0["AttributeName"] == key["AttributeName"]
      }
      return [key["KeyType"], key["AttributeName"], type?["AttributeType"]].compactMap { $0?.text }.joined(
        separator: " ")
    }.sorted()
  }

  var indexNames: [String] { (globalIndexes + localIndexes + vectorIndexes).compactMap { $0["IndexName"]?.text } }

  private var globalIndexes: [JSONValue] { json["GlobalSecondaryIndexes"]?.elements ?? [] }
  private var localIndexes: [JSONValue] { json["LocalSecondaryIndexes"]?.elements ?? [] }
  private var vectorIndexes: [JSONValue] { json["VectorIndexes"]?.elements ?? [] }

  /// A target may refuse more than the quota, although the source has it.
  private static func exceedsQuota(_ units: JSONValue?) -> Bool { units?.integer ?? 0 > ThroughputQuota.unitsMax }

  private var exceedsQuota: Bool {
    let throughputs = ([json] + globalIndexes).compactMap { $0["ProvisionedThroughput"] }
    return throughputs.flatMap { [$0["ReadCapacityUnits"], $0["WriteCapacityUnits"]] }.contains(
      where: Self.exceedsQuota)
  }

  /// The request of `CreateTable`. The stream and the time to live follow when the copy is complete.
  func creation(as name: String, tags: [JSONValue]) -> JSONValue {
    func list(_ elements: [JSONValue]) -> JSONValue? { elements.isEmpty ? nil : .array(elements) }
    func capacity(_ part: JSONValue) -> JSONValue? {
      guard isProvisioned, let units: JSONValue = part["ProvisionedThroughput"] else { return nil }
      func limited(_ figure: JSONValue?) -> JSONValue? {
        Self.exceedsQuota(figure) ? .integer(ThroughputQuota.unitsMax) : figure
      }
      return JSONValue(fields: [
        "ReadCapacityUnits": limited(units["ReadCapacityUnits"]),
        "WriteCapacityUnits": limited(units["WriteCapacityUnits"]),
      ])
    }
    func index(_ part: JSONValue) -> JSONValue {
      JSONValue(fields: [
        "IndexName": part["IndexName"], "KeySchema": part["KeySchema"], "Projection": part["Projection"],
        "VectorAttribute": part["VectorAttribute"], "Dimensions": part["Dimensions"],
        "DistanceFunction": part["DistanceFunction"], "SearchSchema": list(part["SearchSchema"]?.elements ?? []),
      ])
    }
    return JSONValue(fields: [
      "TableName": .text(name), "KeySchema": json["KeySchema"], "AttributeDefinitions": list(usedAttributes),
      "BillingMode": .text(isProvisioned ? "PROVISIONED" : "PAY_PER_REQUEST"),
      "ProvisionedThroughput": capacity(json), "LocalSecondaryIndexes": list(localIndexes.map(index)),
      "GlobalSecondaryIndexes": list(globalIndexes.map { index($0).setting(["ProvisionedThroughput": capacity($0)]) }),
      "VectorIndexes": list(vectorIndexes.map(index)), "Tags": list(tags),
    ])
  }

  /// A description may keep the attributes of an index that was deleted, and `CreateTable` refuses those.
  private var usedAttributes: [JSONValue] {
    let parts = [json] + globalIndexes + localIndexes + vectorIndexes
    let keys = parts.flatMap { ($0["KeySchema"] ?? $0["SearchSchema"])?.elements ?? [] }
    return (json["AttributeDefinitions"]?.elements ?? []).filter { attribute in
      keys.contains { $0["AttributeName"] == attribute["AttributeName"] }
    }
  }

  /// The attribute of the time to live; nil if that is off.
  func expiryAttribute() async throws -> String? {
    let setting: JSONValue? = try await table.side.call("DescribeTimeToLive", table.request)["TimeToLiveDescription"]
    return ["ENABLED", "ENABLING"].contains(setting?["TimeToLiveStatus"]?.text) ? setting?["AttributeName"]?.text : nil
  }

  func tags() async throws -> [JSONValue] {
    var tags: [JSONValue] = []
    var token: JSONValue?
    repeat {
      let page: JSONValue = try await table.side.call(
        "ListTagsOfResource", ["ResourceArn": json["TableArn"], "NextToken": token])
      tags += page["Tags"]?.elements ?? []
      token = page["NextToken"]
    } while token?.text != nil
    return tags
  }

  /// Settings that belong to the source's account or service, and that the copy does not get.
  func settingsLeftBehind() async -> [String] {
    let policy: JSONValue? = try? await table.side.call("GetResourcePolicy", ["ResourceArn": json["TableArn"]])
    let backups: JSONValue? = try? await table.side.call("DescribeContinuousBackups", table.request)
    let recovery: JSONValue? = backups?["ContinuousBackupsDescription"]?["PointInTimeRecoveryDescription"]
    let settings: [(name: String, isSet: Bool)] = [
      ("replicas in other regions", !replicaRegions.isEmpty),
      ("the KMS key", json["SSEDescription"]?["KMSMasterKeyArn"]?.text != nil),
      ("deletion protection", json["DeletionProtectionEnabled"]?.bool == true),
      ("the table class", json["TableClassSummary"]?["TableClass"]?.text ?? "STANDARD" != "STANDARD"),
      (
        "limits of on-demand throughput",
        json["OnDemandThroughput"]?.fields.contains { $0.value.integer ?? 0 > 0 } == true
      ),
      ("throughput above \(ThroughputQuota.unitsMax) units", exceedsQuota),
      ("the resource policy", policy?["Policy"]?.text != nil),
      ("point-in-time recovery", recovery?["PointInTimeRecoveryStatus"]?.text == "ENABLED"),
    ]
    return settings.filter(\.isSet).map(\.name)
  }
}

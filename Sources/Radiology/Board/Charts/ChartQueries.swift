internal import Items
internal import OS
internal import Records
internal import Streams

/// The board's reads of the table.
struct ChartQueries: Sendable {
  struct StatusIndex {
    let name: String
    let hasAllAttributes: Bool
  }

  let service: ServiceConnection
  let table: String

  /// Orders that were finished before this time have left the board.
  private var horizon: String { EpochTime.text(ms: EpochTime.nowMs - BoardLimits.finishedOrderMs) }

  /// The index of orders by status.
  func statusIndex() async throws -> StatusIndex {
    let answer: JSONValue = try await service.call(
      "DescribeTable", JSONValue(fields: ["TableName": .text(table)]))
    for index in answer["Table"]?["GlobalSecondaryIndexes"]?.elements ?? [] {
      let keys: [String] = (index["KeySchema"]?.elements ?? []).compactMap { $0["AttributeName"]?.text }
      if keys == ["GSI1PK", "GSI1SK"], let name: String = index["IndexName"]?.text {
        return StatusIndex(name: name, hasAllAttributes: index["Projection"]?["ProjectionType"]?.text == "ALL")
      }
    }
    throw BoardError("the table \(table) needs a global index with the keys GSI1PK and GSI1SK")
  }

  /// The patients who belong on the board; those with open orders come first.
  func patients(in index: StatusIndex) async throws -> (ids: [String], isPartial: Bool) {
    var (ids, seen, isPartial): ([String], Set<String>, Bool) = ([], [], false)
    for status in BoardChart.openStatuses + ["COMPLETED", "CANCELLED"] {
      let since: JSONValue? = BoardChart.openStatuses.contains(status) ? nil : Self.value(horizon)
      let request: JSONValue = JSONValue(fields: [
        "IndexName": .text(index.name), "ProjectionExpression": .text("PK"),
        "KeyConditionExpression": .text(since == nil ? "GSI1PK = :s" : "GSI1PK = :s AND GSI1SK >= :t"),
        "ExpressionAttributeValues": JSONValue(fields: [":s": Self.value("STATUS#\(status)"), ":t": since]),
        "ScanIndexForward": .bool(false),
      ])
      let orders: [JSONValue] = try await query(request, itemsMax: BoardLimits.patientsMax)
      isPartial = isPartial || orders.count >= BoardLimits.patientsMax
      ids += orders.compactMap(\.boardPatient).filter { seen.insert($0).inserted }
    }
    return (Array(ids.prefix(BoardLimits.patientsMax)), isPartial || ids.count > BoardLimits.patientsMax)
  }

  /// A page of the patients whose older examinations may be unread, or were reported lately.
  ///
  /// - Parameter request: nil for the first page, and then what the page before has returned.
  func olderPatients(in index: StatusIndex, by request: JSONValue?) async throws -> (ids: [String], next: JSONValue?) {
    let filter = JSONValue.text("attribute_not_exists(reportedAt) OR updatedAt >= :t")
    let request =
      request
      ?? JSONValue(fields: [
        "TableName": .text(table), "IndexName": .text(index.name),
        "KeyConditionExpression": .text("GSI1PK = :s AND GSI1SK < :t"),
        "FilterExpression": index.hasAllAttributes ? filter : nil, "ProjectionExpression": .text("PK"),
        "ExpressionAttributeValues": JSONValue(fields: [
          ":s": Self.value("STATUS#COMPLETED"), ":t": Self.value(horizon),
        ]),
        "ScanIndexForward": .bool(false), "Limit": .integer(BoardLimits.olderOrdersPerPage),
      ])
    let page = try await service.call("Query", request)
    let last = page["LastEvaluatedKey"]
    let next = last?.fields.isEmpty == false ? request.setting(["ExclusiveStartKey": last]) : nil
    return ((page["Items"]?.elements ?? []).compactMap(\.boardPatient), next)
  }

  /// Orders that a merge has not moved yet already bear the survivor's name.
  func cards(of id: String) async throws -> BoardCards? {
    var chart: BoardChart = try await chart(of: id)
    if chart.mergedInto != nil { chart.profile = try await survivor(of: chart).profile }
    return chart.cards(since: horizon)
  }

  func timeline(of id: String, withVersions: Bool) async throws -> JSONValue {
    try await survivor(of: chart(of: id, withVersions: withVersions), withVersions: withVersions).timeline
  }

  /// One item or none. The board needs no right to `GetItem`.
  func items(of id: String, key: String) async throws -> [JSONValue] {
    let request = JSONValue.members([
      "KeyConditionExpression": .text("PK = :p AND SK = :s"), "ConsistentRead": .bool(true),
      "ExpressionAttributeValues": .members([":p": Self.value(BoardChart.keyPrefix + id), ":s": Self.value(key)]),
    ])
    return try await query(request, itemsMax: 1)
  }

  /// The newest studies that match no order.
  func review() async throws -> JSONValue {
    let shown = BoardLimits.reviewedStudiesMax
    let request = JSONValue.members([
      "KeyConditionExpression": .text("PK = :p"), "ConsistentRead": .bool(true), "ScanIndexForward": .bool(false),
      "ExpressionAttributeValues": .members([":p": Self.value(StudyReview.partition)]), "Limit": .integer(shown + 1),
    ])
    let items = try await query(request, itemsMax: shown + 1)
    return .members([
      "studies": .array(items.prefix(shown).map(BoardStudies.reviewEntry)), "more": .bool(items.count > shown),
    ])
  }

  private func survivor(of first: BoardChart, withVersions: Bool = false) async throws -> BoardChart {
    var last: BoardChart = first
    for _ in 0..<BoardLimits.mergesFollowedMax {
      guard let next: String = last.mergedInto else { break }
      last = try await chart(of: next, withVersions: withVersions)
    }
    return last
  }

  /// Versions of reports sort after all else that the board shows.
  private func chart(of id: String, withVersions: Bool = false) async throws -> BoardChart {
    let request: JSONValue = JSONValue(fields: [
      "KeyConditionExpression": .text(withVersions ? "PK = :p" : "PK = :p AND SK < :v"),
      "ConsistentRead": .bool(true),
      "ExpressionAttributeValues": JSONValue(fields: [
        ":p": Self.value(BoardChart.keyPrefix + id), ":v": withVersions ? nil : Self.value("VERSION#"),
      ]),
    ])
    return BoardChart(id: id, items: try await query(request, itemsMax: BoardLimits.chartItemsMax))
  }

  private func query(_ request: JSONValue, itemsMax: Int) async throws -> [JSONValue] {
    var items: [JSONValue] = []
    var next: JSONValue?
    repeat {
      let page: JSONValue = try await service.call(
        "Query", request.setting(["TableName": .text(table), "ExclusiveStartKey": next]))
      items += page["Items"]?.elements ?? []
      next = page["LastEvaluatedKey"]
    } while next?.fields.isEmpty == false && items.count < itemsMax
    return items
  }

  private static func value(_ text: String) -> JSONValue { JSONValue(fields: ["S": .text(text)]) }
}

import Items
import Testing

@testable import Load

@Suite struct ForecastTests {
  private static let table = JSONValue(filled: TableRequests.patients("ttt"))
  private static let index = SourceName(table: "ttt", index: TableRequests.statusBoard)

  /// Only updates, of which each takes 2 units from the table and 4 from the index of statuses.
  private func forecast(of table: JSONValue = table, patient: (Int) -> Int, status: (Int) -> Int) -> ThrottlingForecast?
  {
    var report = ReportSamples.report()
    report.operations[1].errors = 0
    report.total.count = report.operations[1].count
    report.billedCalls = [
      BilledCalls(
        method: "UpdateItem", succeeded: report.total.count, samples: 10, kind: 1, splitSamples: 10,
        unitsBySource: [SourceName(table: "ttt"): 20, Self.index: 40])
    ]
    report.samples = (0..<1_000).map { number in
      let body = #"""
        {"TableName":"ttt","Key":{"PK":{"S":"P\#(patient(number))"},"SK":{"S":"a"}},
         "UpdateExpression":"SET GSI1PK = :s","ExpressionAttributeValues":{":s":{"S":"STATUS#\#(status(number))"}}}
        """#
      return OperationSample(kind: 1, calls: [WireCall("UpdateItem", body: Array(body.utf8))], latencyMs: 1)
    }
    return ThrottlingForecast(report, tables: [table], isOfGantry: true)
  }

  @Test func aHotKeyIsThrottledAtOnePartitionsUnits() throws {
    let limit = try #require(forecast(patient: { _ in 7 }, status: { $0 })?.limits.first)
    #expect(limit.key == "P7" && limit.source.index == nil && abs(limit.rate - 500) < 0.01)
  }

  @Test func aHotKeyOfAnIndexCountsWithItsShare() throws {
    let found = try #require(forecast(patient: { $0 }, status: { $0 % 2 == 0 ? 0 : $0 }))
    #expect(found.limits[0].key == "STATUS#0" && found.limits[0].source == Self.index)
    #expect(
      found.sentences[0]
        == "Amazon would throttle from about 500 operations a second, so it would not take this run's 1000.")
  }

  @Test func aSmallHotItemDoesNotPayForALargeOneInItsTransaction() {
    var report = ReportSamples.report()
    report.operations[1].errors = 0
    report.total.count = 100
    report.billedCalls = [
      BilledCalls(succeeded: 100, samples: 1, kind: 1, splitSamples: 1, unitsBySource: [SourceName(table: "ttt"): 20])
    ]
    report.samples = (0..<100).map { number in
      let note = String(repeating: "x", count: 9_000)
      let body = #"""
        {"TransactItems":[{"Put":{"TableName":"ttt","Item":{"id":{"S":"\#(number)"},"note":{"S":"\#(note)"}}}},
         {"Delete":{"TableName":"ttt","Key":{"id":{"S":"hot"}}}}]}
        """#
      return OperationSample(kind: 1, calls: [WireCall("TransactWriteItems", body: Array(body.utf8))], latencyMs: 1)
    }
    let limits = ThrottlingForecast(report, tables: [JSONValue(filled: TableRequests.simple("ttt"))], isOfGantry: true)?
      .limits
    #expect(limits?.map { $0.rate.rounded() } == [200, 500] && limits?[1].key == "hot")
  }

  @Test func spreadKeysMeetTheLimitsOfTablesAndIndexes() {
    let spread = forecast(patient: { $0 }, status: { $0 })
    #expect(spread?.limits.map(\.rate) == [1_000, 2_000] && spread?.limits[0].kind == .onDemandStart)
    for (group, name, kind) in [
      ("ProvisionedThroughput", "WriteCapacityUnits", ThrottlingForecast.Limit.Kind.provisioned),
      ("OnDemandThroughput", "MaxWriteRequestUnits", .onDemandMaximum),
    ] {
      let units = JSONValue(filled: Array(#"{"\#(group)":{"\#(name)":50}}"#.utf8))
      let limit = forecast(of: .object(Self.table.fields + units.fields), patient: { $0 }, status: { $0 })?.limits[0]
      #expect(limit?.kind == kind && limit?.rate == 25)
    }
  }
}

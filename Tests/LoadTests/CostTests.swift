import Client
import Foundation
import Settings
import Testing

@testable import Load

@Suite struct CostTests {
  private static let file = URL(filePath: #filePath).deletingLastPathComponent().path() + "/../../Cluster/prices.yaml"

  private func units(_ calls: BilledCalls, regions: Int = 1) -> BilledUnits? {
    CostEstimate(calls: [calls], seconds: 1, regions: regions, prices: .builtIn)?.units
  }

  private func run(_ workload: String, _ operations: Int, _ server: LoadServer) throws -> RunReport {
    let wire = HTTPWireSettings(endpoints: [server.endpoint])
    return try WorkloadRun(WorkloadPlan(Workload.load(workload), wire, Loads.closed(operations: operations))).run()
  }

  @Test(arguments: [("date", "soon"), ("currency", "<b>"), ("region", "A B"), ("reads", "-1"), ("writes", "nan")])
  func aWrongValueIsRefusedByName(key: String, value: String) throws {
    let lines = try TextFile.read(Self.file).split(separator: "\n").filter { !$0.hasPrefix(key) }
    let text = lines.joined(separator: "\n") + "\n\(key): \(value)\n"
    let error = #expect(throws: SettingsError.self) {
      try PriceList(section: SettingsSection.parse(text, file: "p.yaml", keys: PriceList.keys))
    }
    #expect(error?.message.contains("'\(key)'") == true)
  }

  @Test func sizesAreRoundedUpToWholeUnits() {
    #expect(BilledUnits.read(bytes: 0, isConsistent: false).reads == 0.5)
    #expect(BilledUnits.read(bytes: 4_096, isConsistent: true).reads == 1)
    #expect(BilledUnits.read(bytes: 4_097, isConsistent: true, isTransactional: true).reads == 4)
    #expect(BilledUnits.write(bytes: 1_024, isTransactional: true).writes == 2)
    #expect(BilledUnits.write(bytes: 1_025).replicated(regions: 3) == BilledUnits(replicatedWrites: 6))
  }

  @Test func refusalsAreBilledButNotReplicated() {
    let puts = BilledCalls(method: "PutItem", succeeded: 10, failedConditions: 5, samples: 2, sampledUnits: 6)
    #expect(units(puts) == BilledUnits(writes: 35))
    #expect(units(puts, regions: 3) == BilledUnits(replicatedWrites: 95))
    let transfers = BilledCalls(method: "TransactWriteItems", succeeded: 10, cancelled: 5, samples: 1, sampledUnits: 4)
    #expect(units(transfers) == BilledUnits(writes: 60))
    #expect(units(transfers, regions: 2) == BilledUnits(replicatedWrites: 80))
  }

  @Test func everyFormOfAReportEndsWithTheCost() throws {
    var report = ReportSamples.report()
    var cost = CostEstimate(BilledUnits(reads: 8e6, writes: 8e6, streamReads: 5e6), seconds: 86_400)
    cost.prices.source = "<img>"
    report.cost = cost
    let line = "Cost on Amazon DynamoDB: 7.00 USD, or 210.00 USD for 30 days at this rate"
    let table = cost.text(showsTable: true)
    #expect(report.summary().hasSuffix("\n\(line) (requests only; --cost shows details)\n"))
    #expect(table.hasPrefix("\(line)\n") && table.contains("USD/million") && table.contains("Not counted: storage"))
    #expect(report.summary(showsCostTable: true).hasSuffix(table))
    #expect(report.html.contains(cost.html + "</main>") && cost.html.contains("&lt;img&gt;"))
    #expect(try RunReport(parsing: report.json) == report)
  }

  @Test func aFewSamplesStandForAllRequests() throws {
    let server = try LoadServer { request in
      let asks = request.body.contains("ReturnConsumedCapacity")
      return .reply(LoadServer.Reply(body: asks ? #"{"ConsumedCapacity":{"CapacityUnits":3}}"# : "{}"))
    }
    defer { server.stop() }
    let report = try run("put", 1_001, server)
    #expect(report.cost?.units == BilledUnits(writes: 3_003))
    #expect(report.consumedCapacity == nil)
    #expect(server.requests.filter { $0.body.contains("ReturnConsumedCapacity") }.count == 101)
  }

  @Test func aRepeatedSampleIsTheSameRequest() throws {
    let server = try LoadServer { .reply($0.number == 0 ? .failure(500, "InternalServerError") : .ok) }
    defer { server.stop() }
    #expect(try run("transact-put", 1, server).cost == nil)
    let bodies = server.requests.map(\.body)
    #expect(bodies.count == 2 && Set(bodies).count == 1)
  }
}

import Items
import Testing

@testable import Load

private let orders = """
  kind: key-value
  table: orders
  records: 300
  mix: {read: 0.3, update: 0.3, insert: 0.1, put: 0.1, scan: 0.1, readModifyWrite: 0.1}
  key: [PK, SK]
  attributes:
    - {name: PK, pattern: "CUSTOMER#{number/10:4}"}
    - {name: SK, pattern: "ORDER#{number%10}"}
    - {name: status, choices: [OPEN, PAID, SENT]}
    - {name: GSI1PK, pattern: "STATUS#{status}"}
    - {name: amount, type: N, range: 1.00..999.99}
    - {name: orderedAt, time: -30d..now}
    - {name: note, length: 5..40, share: 0.5}

  """

/// Items of one's own shape: every request is one that the API takes, on items that are as the shape says.
@Suite struct WorkloadShapeTests {
  private func workload() throws -> Workload { try Workload.parse(orders, source: "o.yaml", nowMs: 1_790_000_000_000) }

  @Test func operationsKeepItemsInTheirShape() throws {
    var table = WorkloadTable(keys: "PK", "SK")
    for call in try workload().rows(seed: 1) { _ = try table.run(call) }
    #expect(table.items.count == 300)
    var source = try workload().source(seed: 1, thread: 0, threads: 1)
    for _ in 0..<3_000 {
      let operation = source.next()
      for call in [operation.call, operation.then].compactMap(\.self) {
        let answer = try table.run(call)
        #expect(answer != .item(nil), "\(String(decoding: call.body, as: UTF8.self))")
      }
    }
    #expect(table.items.count > 300)
    for item in table.items.values {
      let status = try #require(item.text("status"))
      #expect(item.text("GSI1PK") == "STATUS#\(status)", "attributes that belong together change together")
      #expect(item.text("orderedAt").map { $0 > "2026-08-20" && $0 < "2026-09-22" } == true)
      #expect([6, 7].contains(item.count))
    }
  }

  @Test func theExampleIsOneThatCanBeRun() throws {
    var table = WorkloadTable(keys: "PK", "SK")
    let workload = try Workload.load("orders")
    for call in workload.rows(seed: 1) { _ = try table.run(call) }
    #expect(table.items.count == 1_000)
    var source = workload.source(seed: 1, thread: 0, threads: 1)
    for _ in 0..<1_000 {
      let answer = try table.run(source.next().call)
      #expect(answer != .item(nil))
    }
  }

  @Test func theTableHasTheKeysOfTheItems() throws {
    let request = try JSONValue(parsing: try #require(try workload().tables.first).request)
    let keys = try #require(request["KeySchema"]?.elements)
    #expect(keys.map { $0["AttributeName"]?.text } == ["PK", "SK"])
    #expect(keys.map { $0["KeyType"]?.text } == ["HASH", "RANGE"])
    #expect(request["AttributeDefinitions"]?.elements?.map { $0["AttributeType"]?.text } == ["S", "S"])
  }
}

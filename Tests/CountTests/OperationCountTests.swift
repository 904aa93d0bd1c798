import CAllocations
import Environment
import NIOCore
import NIOEmbedded
import Simulation
import Testing

/// Counts the work of an operation from its HTTP request to three nodes, on virtual time. The table has two global indexes
/// and a stream. The counts include the timers' work, and the allocations of the simulated network and disks.
@Suite struct OperationCountTests {
  enum Kind: String, CaseIterable {
    case get = "GetItem"
    case put = "PutItem"
    case update = "UpdateItem"
    case transaction = "TransactWriteItems"

    /// For one operation. Frames are those that nodes receive. The limits are about 5 % above the counts.
    var limits: (entries: Double, frames: Double, syncs: Double, allocations: Double) {
      switch self {
      case .get: (entries: 0, frames: 1.7, syncs: 0, allocations: 51)
      case .put: (entries: 4.1, frames: 10.2, syncs: 2, allocations: 290)
      case .update: (entries: 2.8, frames: 7.7, syncs: 1.4, allocations: 270)
      case .transaction: (entries: 12.9, frames: 18.8, syncs: 3.2, allocations: 820)
      }
    }

    /// Each batch's puts move their items in both indexes.
    func request(client: Int, batch: Int) -> ByteBuffer {
      let key = #""TableName":"orders","Key":{"PK":{"S":"\#(client)-0"}}"#
      let puts = (0..<3).map { number in
        let group = #"{"S":"\#(client)-\#(number)-\#(batch)"}"#
        return #"{"TableName":"orders","Item":{"PK":{"S":"\#(client)-\#(number)"},"one":\#(group),"two":\#(group)}}"#
      }
      let actions = puts.map { #"{"Put":\#($0)}"# }.joined(separator: ",")
      let update = #""UpdateExpression":"ADD n :n","ExpressionAttributeValues":{":n":{"N":"1"}}"#
      let body =
        switch self {
        case .get: #"{\#(key),"ConsistentRead":true}"#
        case .put: puts[0]
        case .update: #"{\#(key),\#(update),"ConditionExpression":"attribute_exists(PK)"}"#
        case .transaction: #"{"ClientRequestToken":"\#(client)-\#(batch)","TransactItems":[\#(actions)]}"#
        }
      let head = "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.\(rawValue)\r\n"
      return ByteBuffer(string: head + "Content-Length: \(body.utf8.count)\r\n\r\n" + body)
    }
  }

  @Test(arguments: Kind.allCases) func anOperationStaysWithinItsLimits(kind: Kind) throws {
    let target = try SimulatedTarget()
    let clients = try target.connect(clients: 20)
    var allocations = 0
    func run(_ kind: Kind, batches: Range<Int>) throws {
      for batch in batches {
        let requests = clients.indices.map { kind.request(client: $0, batch: batch) }
        allocations -= gantry_allocations()
        for (client, request) in zip(clients, requests) { try client.writeInbound(request) }
        target.cluster.run(for: .milliseconds(50))
        for client in clients { client.embeddedEventLoop.run() }
        allocations += gantry_allocations()
        for client in clients {
          var answer = ""
          while let bytes = try client.readOutbound(as: ByteBuffer.self) { answer += String(buffer: bytes) }
          try #require(answer.hasPrefix("HTTP/1.1 200"))
        }
      }
    }
    // The first batches make the items, and fill the caches of the process.
    try run(.put, batches: 0..<1)
    try run(kind, batches: 1..<4)
    let before = target.counts
    allocations = 0
    let batches = 4..<14
    try run(kind, batches: batches)
    func expect(_ name: String, _ count: Int, atMost limit: Double) {
      let measured = Double(count) / Double(clients.count * batches.count)
      #expect(measured <= limit, "\(kind.rawValue) takes \(measured) \(name)")
    }
    expect("log entries", target.counts.entries - before.entries, atMost: kind.limits.entries)
    expect("frames", target.counts.frames - before.frames, atMost: kind.limits.frames)
    expect("syncs", target.counts.syncs - before.syncs, atMost: kind.limits.syncs)
    #expect(allocations >= clients.count * batches.count, "The counter of allocations does not count.")
    #if !DEBUG
      expect("allocations", allocations, atMost: kind.limits.allocations)
    #endif
    for client in clients { _ = try client.finish(acceptAlreadyClosed: true) }
  }
}

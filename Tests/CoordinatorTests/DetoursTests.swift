import Bytes
import Messages
import Testing

/// A link passes small messages and loses large ones.
@Suite struct DetoursTests {
  private struct Network {
    var detours = Detours<String>()
    var directBytesMax = 1_400
    /// Large messages are lost only on the way back. Otherwise they are lost only on the way there.
    var losesAnswers = false
    private var number: UInt64 = 0

    init() { detours.doubt("far") }

    /// Small answers keep coming directly, unless the connection has stalled.
    mutating func run(rounds: Int, isStalled: Bool = false) {
      for _ in 0..<rounds {
        var next = number
        let pings = detours.nextRound(
          relays: { _ in ["near"] },
          number: {
            next += 1
            return next
          })
        number = next
        if !isStalled { detours.heard("far") }
        for ping in pings {
          let response = Response(id: ping.request.id, term: 0, answer: .refused(ping.request.refusalWithoutReplica))
          if ping.relay != nil || (!isStalled && fits(ping.request, response)) { detours.answered(response) }
        }
      }
    }

    private func fits(_ request: Request, _ response: Response) -> Bool {
      var writer = ByteWriter()
      if losesAnswers { response.encode(into: &writer) } else { request.encode(into: &writer) }
      return writer.bytes.count <= directBytesMax
    }
  }

  @Test(arguments: [false, true]) func aDetourOpensAndStaysUntilTheLinkCarriesSomethingLarge(losesAnswers: Bool) {
    var network = Network()
    network.losesAnswers = losesAnswers
    network.run(rounds: 16)
    for _ in 0..<40 {
      network.run(rounds: 1)
      #expect(network.detours.relay(for: "far") == "near" && network.detours.cutPeers == ["far"])
    }
    network.directBytesMax = .max
    network.run(rounds: 2)
    #expect(network.detours.relay(for: "far") == nil && network.detours.cutPeers.isEmpty)
  }

  @Test func aNewConnectionEndsADetourOnlyOnceItHasCarriedAPing() {
    var network = Network()
    network.run(rounds: 12, isStalled: true)
    network.detours.linkUp("far")
    network.run(rounds: 2)
    #expect(network.detours.relay(for: "far") == "near" && network.detours.cutPeers == ["far"])
    network.run(rounds: 12, isStalled: true)
    network.directBytesMax = .max
    network.detours.linkUp("far")
    network.run(rounds: 2)
    #expect(network.detours.relay(for: "far") == nil)
  }

  @Test func aWholeLinkGetsNoDetour() {
    var network = Network()
    network.directBytesMax = .max
    for _ in 0..<20 {
      network.run(rounds: 1)
      #expect(network.detours.relay(for: "far") == nil)
    }
  }
}

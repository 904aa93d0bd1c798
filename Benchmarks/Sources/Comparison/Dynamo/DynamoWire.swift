internal import Load
internal import NIOCore

/// The DynamoDB API over HTTP/1.1. An answer with status 200 counts as an error if the work was not all done.
final class DynamoWire: Wire {
  private var wire: HTTPWire!
  private var methods: [String]

  init(
    _ settings: HTTPWireSettings, clients: [Int], on loop: any EventLoop,
    answered: @escaping (_ client: Int, _ answer: borrowing WireAnswer) -> Void
  ) {
    methods = clients.map { _ in "" }
    wire = HTTPWire(settings, clients: clients, on: loop) { [unowned self] client, answer in
      if answer.failure == nil, let failure = Self.shortfall(of: answer.body, to: methods[client]) {
        answered(client, WireAnswer(failure))
      } else {
        answered(client, answer)
      }
    }
  }

  /// Judges by the length and the end of an answer, because reading all of it would slow the driver.
  static func shortfall(of body: ByteBuffer, to method: String) -> WireFailure? {
    let holdsValue: Bool = body.readableBytes > ComparisonSource.valueBytes
    switch method {
    case "GetItem": return holdsValue ? nil : .missing
    case "BatchWriteItem": return holdsValue ? WireFailure("unprocessed", effect: .unknown, isTransient: true) : nil
    case "Query":
      let end = String(decoding: body.readableBytesView.suffix(200), as: UTF8.self)
      return end.utf8.firstRange(of: #""Count":\#(PartitionedTable.partitionItems),"#.utf8) == nil ? .missing : nil
    default: return nil
    }
  }

  var isConnecting: Bool { wire.isConnecting }

  func open() -> EventLoopFuture<Void> { wire.open() }

  func open(first count: Int) -> EventLoopFuture<Void> { wire.open(first: count) }

  func send(_ call: WireCall, client: Int) {
    methods[client] = call.method
    wire.send(call, client: client)
  }

  func flush() { wire.flush() }

  func abandon(client: Int) { wire.abandon(client: client) }

  func close() -> EventLoopFuture<Void> { wire.close() }
}

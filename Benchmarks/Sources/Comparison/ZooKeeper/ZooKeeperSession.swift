internal import Client
internal import Load
internal import NIOCore

/// One session of ZooKeeper. Requests leave without waiting for earlier answers, and the server answers in order.
final class ZooKeeperSession: WireSession {
  private static let timeoutMs: Int32 = 40_000
  private static let frameBytesMax: Int32 = 1 << 20
  private static let noNode: Int32 = -101

  private struct Request {
    var slot: Int
    var isMulti: Bool
    /// False for the `sync` before a read.
    var endsCall: Bool
  }

  /// By `xid`.
  private var requests: [Int32: Request] = [:]
  /// The `xid`s of each slot's call.
  private var calls: [Range<Int32>?]
  private var nextXID: Int32 = 1
  private var isConnected: Bool = false
  private var input = ByteBuffer()
  private var output = ByteBuffer()

  /// Begins with `ConnectRequest { protocolVersion, lastZxidSeen, timeOut, sessionId, passwd, readOnly }`.
  init(slots: Int, endpoint: Endpoint) {
    calls = Array(repeating: nil, count: slots)
    output.writeInteger(Int32(45))
    output.writeInteger(Int32(0))
    output.writeInteger(Int64(0))
    output.writeInteger(Self.timeoutMs)
    output.writeInteger(Int64(0))
    output.writeInteger(Int32(16))
    output.writeRepeatingByte(0, count: 17)
  }

  func isBusy(_ slot: Int) -> Bool { calls[slot] != nil }

  /// A read follows its `sync` at once: the server keeps a session's order, so no round trip lies between them.
  func submit(_ call: WireCall, slot: Int) {
    let first: Int32 = nextXID
    if call.method == ZooKeeperCalls.syncedRead {
      send(ZooKeeperCalls.sync, Request(slot: slot, isMulti: false, endsCall: false))
    }
    send(call.body, Request(slot: slot, isMulti: call.method == ZooKeeperCalls.multi, endsCall: true))
    calls[slot] = first..<nextXID
  }

  func cancel(slot: Int) {
    for xid in calls[slot] ?? 0..<0 { requests[xid] = nil }
    calls[slot] = nil
  }

  func produce(into bytes: inout ByteBuffer) -> Bool {
    bytes.writeBuffer(&output)
    output.clear()
    return true
  }

  func receive(_ bytes: ByteBuffer, answers: inout [SlotAnswer]) -> Bool {
    input.writeImmutableBuffer(bytes)
    defer { input.discardReadBytes() }
    while let length: Int32 = input.getInteger(at: input.readerIndex) {
      guard (0...Self.frameBytesMax).contains(length) else { return false }
      guard let frame = input.readLengthPrefixedSlice(as: Int32.self) else { break }
      guard take(frame, &answers) else { return false }
    }
    return true
  }

  private func send(_ body: [UInt8], _ request: Request) {
    output.writeInteger(Int32(4 + body.count))
    output.writeInteger(nextXID)
    output.writeBytes(body)
    requests[nextXID] = request
    nextXID += 1
  }

  /// The first frame is the `ConnectResponse`. All others begin with `ReplyHeader { xid, zxid, err }`.
  private func take(_ frame: ByteBuffer, _ answers: inout [SlotAnswer]) -> Bool {
    var frame: ByteBuffer = frame
    guard isConnected else {
      isConnected = true
      let grantedMs: Int32? = frame.getInteger(at: frame.readerIndex + 4)
      return grantedMs ?? 0 > 0
    }
    // A reply begins with the request's number, the server's last transaction and an error code.
    guard let xid: Int32 = frame.readInteger(), frame.readInteger(as: Int64.self) != nil,
      let code: Int32 = frame.readInteger()
    else { return false }
    guard let request = requests.removeValue(forKey: xid) else { return true }
    let failure: WireFailure? = Self.failure(code, frame, isMulti: request.isMulti)
    guard request.endsCall || failure != nil else { return true }
    cancel(slot: request.slot)
    answers.append(SlotAnswer(slot: request.slot, answer: failure.map { WireAnswer($0) } ?? WireAnswer(body: frame)))
    return true
  }

  /// A `multi` that failed may have no error in its header. Its results then have the type -1.
  private static func failure(_ code: Int32, _ body: ByteBuffer, isMulti: Bool) -> WireFailure? {
    if code == noNode { return .missing }
    if code != 0 { return WireFailure("zookeeper\(code)", effect: .unknown, isTransient: false) }
    guard isMulti, body.getInteger(at: body.readerIndex, as: Int32.self) == -1 else { return nil }
    return WireFailure("rolled back", effect: .none, isTransient: false)
  }
}

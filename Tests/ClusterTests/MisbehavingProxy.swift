import Dispatch
import Glibc
import OS
import Synchronization

/// Stands between clients and a coordinator, and does one thing wrong with a few answers in a thousand: with one in forty
/// reads of single items.
final class MisbehavingProxy: Sendable {
  enum Fault: String, Sendable, CaseIterable {
    /// The answer never comes.
    case loses
    case delays
    /// The answer before it comes once more.
    case repeats
    /// Two clients get each other's answers.
    case swaps
    /// A number in it is another one.
    case falsifies
  }

  /// An answer that waits for the one that it is swapped with.
  private final class Parcel: Sendable {
    let answer: Mutex<[UInt8]>
    let isSwapped = DispatchSemaphore(value: 0)

    init(_ answer: [UInt8]) { self.answer = Mutex(answer) }
  }

  private struct State {
    var reads = 0
    var faults = 0
    var last: [UInt8] = []
    var waiting: Parcel?
  }

  private static let readsForOneFault = 40
  /// Less than a client's time-out.
  private static let delayMs: UInt32 = 9_000

  private let fault: Fault?
  private let upstream: UInt16
  private let listener: Int32
  private let state = Mutex(State())
  let port: UInt16

  /// - Parameters:
  ///   - fault: nil: it does nothing wrong.
  ///   - upstream: a port on loopback.
  init(_ fault: Fault?, before upstream: UInt16) {
    self.fault = fault
    self.upstream = upstream
    let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    var address = Self.address(port: 0)
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    port = withUnsafeMutablePointer(to: &address) { address in
      address.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        guard bind(listener, address, length) == 0, listen(listener, 128) == 0,
          getsockname(listener, address, &length) == 0
        else { fatalError("A test finds a free port on loopback.") }
      }
      return UInt16(bigEndian: address.pointee.sin_port)
    }
    self.listener = listener
    BackgroundThread.start { [self] in
      while case let client = accept(listener, nil, nil), client >= 0 { BackgroundThread.start { self.serve(client) } }
    }
  }

  /// Answers that something was done to.
  var faults: Int { state.withLock { $0.faults } }

  func stop() { shutdown(listener, Int32(SHUT_RDWR)) }

  private static func address(port: UInt16) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    return address
  }

  // MARK: One connection

  private func serve(_ client: Int32) {
    let server = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { for end in [client, server] { close(end) } }
    var address = Self.address(port: upstream)
    let isConnected = withUnsafePointer(to: &address) { address in
      address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(server, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
    guard isConnected else { return }
    while let request = Self.message(from: client), Self.send(request, to: server),
      let answer = Self.message(from: server)
    {
      let isRead = Self.text(request).contains(".GetItem\r\n")
      guard let sent = isRead ? spoil(answer) : answer else {
        // Until the client has lost its patience.
        _ = Self.message(from: client)
        return
      }
      guard Self.send(sent, to: client) else { return }
    }
  }

  /// Nil: the answer is lost.
  private func spoil(_ answer: [UInt8]) -> [UInt8]? {
    let (isChosen, last, partner) = state.withLock { state in
      defer { state.last = answer }
      state.reads += 1
      let isChosen = fault != nil && state.reads.isMultiple(of: Self.readsForOneFault)
      if isChosen { state.faults += 1 }
      defer { state.waiting = nil }
      return (isChosen, state.last, state.waiting)
    }
    if let partner {
      defer { partner.isSwapped.signal() }
      return partner.answer.withLock { other in
        defer { other = answer }
        return other
      }
    }
    guard isChosen, let fault else { return answer }
    switch fault {
    case .loses: return nil
    case .delays:
      usleep(Self.delayMs * 1_000)
      return answer
    case .repeats: return last
    case .swaps:
      let parcel = Parcel(answer)
      state.withLock { $0.waiting = parcel }
      parcel.isSwapped.wait()
      return parcel.answer.withLock { $0 }
    case .falsifies: return Self.falsified(answer)
    }
  }

  /// With another first digit of its number.
  private static func falsified(_ answer: [UInt8]) -> [UInt8] {
    let name = Array(#""N":""#.utf8)
    guard let place = answer.indices.first(where: { answer[$0...].starts(with: name) }) else { return answer }
    var answer = answer
    let digit = place + name.count
    answer[digit] = answer[digit] == UInt8(ascii: "9") ? UInt8(ascii: "1") : answer[digit] + 1
    return answer
  }

  // MARK: HTTP

  private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

  /// A whole request or answer; nil where the connection has ended.
  private static func message(from connection: Int32) -> [UInt8]? {
    var bytes: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 16_384)
    while true {
      if let length = length(of: bytes), bytes.count >= length { return bytes }
      let count = recv(connection, &chunk, chunk.count, 0)
      guard count > 0 else { return nil }
      bytes += chunk[..<count]
    }
  }

  /// Of head and body together; nil before the head is whole.
  private static func length(of bytes: [UInt8]) -> Int? {
    let end = Array("\r\n\r\n".utf8)
    guard let place = bytes.indices.first(where: { bytes[$0...].starts(with: end) }) else { return nil }
    let name = "content-length: "
    let line = text(Array(bytes[..<place])).lowercased().split(separator: "\r\n").first { $0.hasPrefix(name) }
    return place + end.count + (line.flatMap { Int($0.dropFirst(name.count)) } ?? 0)
  }

  private static func send(_ bytes: [UInt8], to connection: Int32) -> Bool {
    var sent = 0
    while sent < bytes.count {
      let count = bytes[sent...].withUnsafeBytes {
        Glibc.send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
      }
      guard count > 0 else { return false }
      sent += count
    }
    return true
  }
}

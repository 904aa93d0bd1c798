internal import Bytes
internal import Environment
internal import ItemFiles
internal import Items
internal import TableAPI

/// Lines that a job writes over time. Objects cannot grow, so each flush makes the next numbered file. The job's progress
/// holds their count, and a successor replaces what was written after that.
struct NumberedFiles {
  private static let bufferBytesMax: Int = 4 << 20

  private let store: any ObjectStore
  private let start: String
  private let suffix: String
  private var buffer: [UInt8] = []

  /// - Parameter suffix: with `.gz` the files are compressed.
  init(in store: any ObjectStore, _ start: String, _ suffix: String) {
    self.store = store
    self.start = start
    self.suffix = suffix
  }

  var isFull: Bool { buffer.count >= Self.bufferBytesMax }

  mutating func add(_ members: (inout JSONWriter) -> Void) {
    buffer += JSONWriter.answer(members)
    buffer.append(UInt8(ascii: "\n"))
  }

  /// Empties the buffer, also if it fails.
  mutating func flush(count: inout UInt64) throws(ObjectStoreError) {
    guard !buffer.isEmpty else { return }
    defer { buffer = [] }
    try store.replace(name(count), suffix.hasSuffix(".gz") ? Gzip.pack(buffer) : buffer)
    count += 1
  }

  /// The first files and the buffer as one text.
  func joined(count: UInt64) throws(ObjectStoreError) -> [UInt8] {
    var text: [UInt8] = []
    for number: UInt64 in 0..<count { text += try store.get(name(number)) }
    return text + buffer
  }

  /// A file that stays does no harm, so a bucket may refuse this.
  func delete(_ numbers: ClosedRange<UInt64>) {
    for number: UInt64 in numbers { try? store.delete(name(number)) }
  }

  private func name(_ number: UInt64) -> String { start + number.digits(5, radix: 10) + suffix }
}

extension ObjectStore {
  /// For names that belong to one job, which may have written them before a crash.
  func replace(_ name: String, _ bytes: [UInt8]) throws(ObjectStoreError) {
    do { try put(name, bytes) } catch {
      guard error.kind == .exists else { throw error }
      if try get(name) == bytes { return }
      try delete(name)
      try put(name, bytes)
    }
  }
}

/// When a zone changes its clocks, as a file of tzdata tells it (RFC 9636, version 2 and later).
///
/// The C library knows one zone at a time, named by the environment. So threads cannot use it for several.
struct ZoneChanges: Sendable {
  private struct Header {
    static let bytes = 44

    let changeCount: Int
    let typeCount: Int
    private let leapCount: Int
    /// Of abbreviations and flags.
    private let otherBytes: Int

    init?(_ file: ArraySlice<UInt8>) {
      guard file.count >= Self.bytes, file.starts(with: "TZif".utf8) else { return nil }
      let counts = (0..<6).map { file.number(at: 20 + 4 * $0, bytes: 4) }
      guard counts.allSatisfy({ $0 >= 0 }), counts[4] > 0 else { return nil }
      leapCount = counts[2]
      changeCount = counts[3]
      typeCount = counts[4]
      otherBytes = counts[0] + counts[1] + counts[5]
    }

    func dataBytes(timeBytes: Int) -> Int {
      changeCount * (timeBytes + 1) + typeCount * ZoneChanges.typeBytes + leapCount * (timeBytes + 4) + otherBytes
    }
  }

  private static let typeBytes = 6

  /// Before all changes.
  private let first: Int
  /// In the order of time.
  private var listed: [(start: Int, offset: Int)] = []
  /// After the listed changes.
  private var yearly: YearlyChanges?

  init(first: Int) { self.first = first }

  init?(file: [UInt8]) {
    // The first block is for old readers. The second has the same with longer times.
    guard let old = Header(file[...]) else { return nil }
    let block = file.dropFirst(Header.bytes + old.dataBytes(timeBytes: 4))
    guard let header = Header(block) else { return nil }
    let data = block.dropFirst(Header.bytes)
    let end = header.dataBytes(timeBytes: 8)
    guard data.count > end else { return nil }

    let offsets = (0..<header.typeCount).map { data.number(at: header.changeCount * 9 + $0 * Self.typeBytes, bytes: 4) }
    first = offsets[0]
    for index in 0..<header.changeCount {
      let type = Int(data[data.startIndex + header.changeCount * 8 + index])
      guard type < offsets.count else { return nil }
      listed.append((data.number(at: index * 8, bytes: 8), offsets[type]))
    }
    let footer = String(decoding: data.dropFirst(end + 1).dropLast(), as: UTF8.self)
    // Without a comma the zone has no daylight saving time any more, and its last offset stays.
    guard footer.contains(",") else { return }
    guard let rule = YearlyChanges(footer) else { return nil }
    yearly = rule
  }

  func offset(at second: Int) -> Int {
    if let yearly, second >= listed.last?.start ?? .min { return yearly.offset(at: second) }
    return listed.last { $0.start <= second }?.offset ?? first
  }
}

extension ArraySlice<UInt8> {
  /// Signed, with the highest byte first.
  fileprivate func number(at offset: Int, bytes: Int) -> Int {
    let part = dropFirst(offset).prefix(bytes)
    return part.reduce(part.first ?? 0 < 0x80 ? 0 : -1) { $0 << 8 | Int($1) }
  }
}

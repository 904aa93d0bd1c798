internal import Glibc

extension [UInt8] {
  func position(of part: [UInt8], from start: Int = 0) -> Int? {
    withUnsafeBytes { raw in
      guard let base = raw.baseAddress else { return nil }
      var next = start
      while next + part.count <= count, let hit = memchr(base + next, Int32(part[0]), count - part.count - next + 1) {
        if memcmp(hit, part, part.count) == 0 { return UnsafeRawPointer(hit) - base }
        next = UnsafeRawPointer(hit) - base + 1
      }
      return nil
    }
  }
}

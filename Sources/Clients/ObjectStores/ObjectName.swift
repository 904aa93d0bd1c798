internal import Bytes
internal import Environment

enum ObjectName {
  private static let partBytesMax: Int = 255

  /// The parts between the slashes. Refuses a name that a file system would take for another place.
  static func parts(_ name: String) throws(ObjectStoreError) -> [String] {
    let parts: [String] = name.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard parts.allSatisfy(isPart) else {
      throw ObjectStoreError(
        .refused,
        "'\(name.printable)' is not allowed as a name: each part between slashes takes 1 to \(partBytesMax) bytes, "
          + "and is not '.' or '..'")
    }
    return parts
  }

  private static func isPart(_ part: String) -> Bool {
    (1...partBytesMax).contains(part.utf8.count) && part != "." && part != ".." && !part.utf8.contains(0)
  }
}

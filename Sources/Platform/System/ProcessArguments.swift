internal import Glibc

/// This process's arguments as the list of processes (`ps`) shows them.
public enum ProcessArguments {
  /// Puts `new` in the place of every `old` there; nothing happens where the system does not say where they are.
  ///
  /// The program's own copy of its arguments stays as it is. Other users may have read the old text before.
  ///
  /// - Parameter new: as long as `old`, in bytes.
  public static func replace(_ old: String, with new: String) {
    let (old, new) = (Array(old.utf8), Array(new.utf8))
    precondition(old.count == new.count, "Arguments can be overwritten but not moved.")
    guard !old.isEmpty, let arguments = memory(), arguments.count >= old.count else { return }
    var place = 0
    while place <= arguments.count - old.count {
      if arguments[place..<(place + old.count)].elementsEqual(old) {
        for (index, byte) in new.enumerated() { arguments[place + index] = byte }
        place += old.count
      } else {
        place += 1
      }
    }
  }

  /// Where the kernel reads them from: fields 48 and 49 of `/proc/self/stat` (proc(5)).
  private static func memory() -> UnsafeMutableBufferPointer<UInt8>? {
    guard let text = statusLine(), let name = text.lastIndex(of: ")") else { return nil }
    // The name of the program, which may hold anything, is field 2.
    let fields = text[text.index(after: name)...].split(separator: " ")
    guard fields.count > 46, let start = UInt(fields[45]), let end = UInt(fields[46]), start > 0, end > start else {
      return nil
    }
    return UnsafeMutableBufferPointer(start: UnsafeMutablePointer(bitPattern: start), count: Int(end - start))
  }

  private static func statusLine() -> String? {
    let descriptor = open("/proc/self/stat", O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 4_096)
    let count = bytes.withUnsafeMutableBytes { read(descriptor, $0.baseAddress, $0.count) }
    return count > 0 ? String(decoding: bytes[..<count], as: UTF8.self) : nil
  }
}

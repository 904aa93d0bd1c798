internal import Glibc

enum Files {
  /// The whole of a small text file; nil where it cannot be read.
  static func text(_ path: String) -> String? { bytes(path).map { String(decoding: $0, as: UTF8.self) } }

  /// The end of a program's output, for an error's message.
  static func lastLines(_ path: String) -> String {
    (text(path) ?? "").split(separator: "\n").suffix(5).joined(separator: "\n")
  }

  static func makeFolder(_ path: String) throws(ComparisonError) {
    guard mkdir(path, 0o700) == 0 else { throw .system("cannot make \(path)", errno) }
  }

  /// The regular files in a folder and in all folders below it.
  static func paths(below folder: String) -> [String] {
    guard let stream: OpaquePointer = opendir(folder) else { return [] }
    defer { closedir(stream) }
    var found: [String] = []
    while let entry: UnsafeMutablePointer<dirent> = readdir(stream) {
      let name: String = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      if entry.pointee.d_type == DT_REG { found.append("\(folder)/\(name)") }
      if entry.pointee.d_type == DT_DIR, name != ".", name != ".." { found += paths(below: "\(folder)/\(name)") }
    }
    return found
  }

  static func bytes(_ path: String) -> [UInt8]? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = read(descriptor, &buffer, buffer.count)
      guard count >= 0 else { return nil }
      if count == 0 { return bytes }
      bytes += buffer[..<count]
    }
  }

  static func write(_ text: String, to path: String) throws(ComparisonError) {
    let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw .system("cannot write \(path)", errno) }
    defer { close(descriptor) }
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      guard count > 0 else { throw .system("cannot write \(path)", errno) }
      rest = rest.dropFirst(count)
    }
  }
}

import Glibc
import Testing

@testable import OS
@testable import Topology

@Suite struct LogFollowerTests {
  @Test func eachNewLineIsReadOnce() throws {
    let path = try temporaryFolder().folder(of: "log")
    func append(_ text: String) throws {
      let descriptor = open(path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
      defer { close(descriptor) }
      try Files.write(Array(text.utf8), to: descriptor, path)
    }
    try append("earlier\n")
    let log = try LogFollower(path, mustExist: true)
    func lines(after text: String) throws -> [String] {
      try append(text)
      var lines: [String] = []
      try log.readLines { lines.append(String(decoding: $0, as: UTF8.self)) }
      return lines
    }
    log.skipToEnd()
    #expect(try lines(after: "one\ntw") == ["one"])
    #expect(try lines(after: "o\n") == ["two"])
    try append("before the rotation\n")
    rename(path, path + ".1")
    #expect(try lines(after: "after the rotation\n") == ["before the rotation", "after the rotation"])
    truncate(path, 0)
    #expect(try lines(after: "emptied\n") == ["emptied"])
  }
}

import Foundation
import Testing

@testable import PostgreSQL
@testable import Sink

@Suite struct PasswordFileTests {
  private let text = "# a comment\r\nother:5432:*:u:no\nh\\:1:*:d:u:a\\:b\\\\:rest\n*:5432:d:v:second\nbroken:line\n"

  @Test(arguments: [
    ("h:1", "7", "d", "u", "a:b\\"), ("x", "5432", "d", "v", "second"), ("x", "5433", "d", "v", nil),
    ("broken", "line", "", "", nil), ("other", "5432", "any", "u", "no"),
  ])
  func theFirstLineThatFitsDecides(
    _ host: String, _ port: String, _ database: String, _ user: String, _ password: String?
  ) {
    #expect(PasswordFile.password(in: text, host: host, port: port, database: database, user: user) == password)
  }

  @Test("The file that a URL names counts more than PGPASSWORD, which may be for another server", .needsPostgres)
  func environment() throws {
    let file = FileManager.default.temporaryDirectory.appending(path: "gantry-pgpass-\(UUID().uuidString)").path()
    try "127.0.0.1:*:gantry:gantry:right\n".write(toFile: file, atomically: true, encoding: .utf8)
    defer { try? FileManager.default.removeItem(atPath: file) }
    func password(_ url: String, _ variable: String?) throws -> String? {
      let target = try PostgresTarget(
        url, environment: { $0 == "PGPASSWORD" ? variable : nil }, fileExists: { _ in false })
      return target.keywords.last { $0.name == "password" }?.value
    }
    let url = "postgresql://gantry@127.0.0.1:5000/gantry?passfile=\(file)"
    #expect(try password(url, "of another server") == "right")
    #expect(try password(url, nil) == nil, "libpq reads the file.")
    #expect(try password("postgresql://gantry@127.0.0.1:5000/gantry", "theirs") == nil, "libpq reads the variable.")
    #expect(try password("\(url)&password=given", "theirs") == "given")
  }
}

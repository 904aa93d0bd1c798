import Foundation
import OS

@testable import PostgreSQL
@testable import Sink

/// A PgBouncer on loopback that pools transactions over two connections to ``TestServer``. `GANTRY_PGBOUNCER` may name
/// the program.
struct Pooler {
  static let program: String? =
    ([ProcessInfo.processInfo.environment["GANTRY_PGBOUNCER"]] + ["/usr/sbin/pgbouncer", "/usr/bin/pgbouncer"])
    .compactMap { $0 }.first { FileManager.default.isExecutableFile(atPath: $0) }

  static var isInstalled: Bool { program != nil && TestServer.isInstalled }

  private let process = Process()
  private let folder: String
  private let port: Int
  private let database: String

  init(database: String) throws {
    self.database = database
    port = try Ports.pick(except: [TestServer.shared.port])
    folder = "/tmp/gantry-pooler-\(getpid())-\(port)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try """
    [databases]
    \(database) = host=\(TestServer.shared.file("")) port=\(TestServer.shared.port)
    [pgbouncer]
    listen_addr = 127.0.0.1
    listen_port = \(port)
    unix_socket_dir =
    auth_type = trust
    auth_file = \(folder)/users
    pool_mode = transaction
    default_pool_size = 2
    server_round_robin = 1

    """.write(toFile: "\(folder)/pgbouncer.ini", atomically: true, encoding: .utf8)
    try "\"tester\" \"\"\n".write(toFile: "\(folder)/users", atomically: true, encoding: .utf8)
    // It refuses root, and ends with this process however that ends. It may have inherited blocked signals.
    let script = """
      cd /
      \(geteuid() == 0 ? "setpriv --reuid=postgres --regid=postgres --clear-groups" : "") \(Self.program!) -q \
        \(folder)/pgbouncer.ini &
      while kill -0 \(getpid()) && test -e \(folder); do sleep 0.1; done
      kill -KILL $!
      wait
      """
    process.executableURL = URL(fileURLWithPath: "/bin/sh")
    process.arguments = ["-c", script]
    process.standardInput = FileHandle.nullDevice
    process.standardOutput = FileHandle.nullDevice
    process.standardError = FileHandle.nullDevice
    try process.run()
  }

  func target() throws -> PostgresTarget {
    try PostgresTarget(
      "postgresql://tester@127.0.0.1:\(port)/\(database)", environment: { _ in nil }, fileExists: { _ in false })
  }

  func stop() {
    try? FileManager.default.removeItem(atPath: folder)
    process.waitUntilExit()
  }
}

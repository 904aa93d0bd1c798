import Foundation
import Testing

extension RealProcesses {
  @Suite(.serialized, .sideBySide) struct SinkProcess {
    /// A port of this test's own where calls are taken and never answered.
    private final class SilentServer {
      private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
      let port: Int

      init() throws {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        let descriptor = descriptor
        let result = withUnsafeMutablePointer(to: &address) { pointer in
          pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { general in
            bind(descriptor, general, size) + listen(descriptor, 8) + getsockname(descriptor, general, &size)
          }
        }
        try #require(result == 0)
        port = Int(UInt16(bigEndian: address.sin_port))
      }

      deinit { close(descriptor) }
    }

    @Test func aPasswordIsHiddenAndSIGTERMEndsAWaitingSink() async throws {
      let server = try SilentServer()
      let sink = try Background([
        "sink", "--endpoint", "http://127.0.0.1:\(server.port)", "--table", "t", "--postgres",
        "postgresql://u:s3cr3t@127.0.0.1:\(server.port)/x",
      ])
      try await sink.wait { $0.errors.contains("sink started") || !$0.isRunning }
      try #require(sink.isRunning, "\(sink.errors)")
      let arguments = try String(contentsOfFile: "/proc/\(sink.pid)/cmdline", encoding: .utf8)
      #expect(arguments.contains("postgresql://u:xxxxxx@127.0.0.1:\(server.port)/x") && !arguments.contains("s3cr3t"))
      #expect(sink.errors.contains("put it into the variable PGPASSWORD") && !sink.errors.contains("s3cr3t"))
      kill(sink.pid, SIGTERM)
      try await sink.waitForEnd()
      #expect(sink.code == 0)
      #expect(sink.errors.contains("sink stops") && !sink.errors.contains("CancellationError"))
    }
  }
}

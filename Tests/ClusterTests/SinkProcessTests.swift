import Foundation
import Testing

extension RealProcesses {
  @Suite(.serialized) struct SinkProcess {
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
      let errors = FileManager.default.temporaryDirectory.appending(path: "gantry-sink-\(UUID().uuidString)")
      try Data().write(to: errors)
      defer { try? FileManager.default.removeItem(at: errors) }
      let sink = Process()
      sink.executableURL = URL(filePath: TestCluster.binary)
      sink.arguments = [
        "sink", "--endpoint", "http://127.0.0.1:\(server.port)", "--table", "t", "--postgres",
        "postgresql://u:s3cr3t@127.0.0.1:\(server.port)/x",
      ]
      sink.standardError = try FileHandle(forWritingTo: errors)
      try sink.run()
      defer { if sink.isRunning { kill(sink.processIdentifier, SIGKILL) } }
      func text() throws -> String { try String(contentsOf: errors, encoding: .utf8) }
      let deadline = ContinuousClock.now + .seconds(60)
      while try !text().contains("sink started") {
        try #require(sink.isRunning && ContinuousClock.now < deadline, "the sink does not start")
        try await Task.sleep(for: .milliseconds(20))
      }
      let arguments = try String(contentsOfFile: "/proc/\(sink.processIdentifier)/cmdline", encoding: .utf8)
      #expect(arguments.contains("postgresql://u:xxxxxx@127.0.0.1:\(server.port)/x") && !arguments.contains("s3cr3t"))
      #expect(try text().contains("put it into the variable PGPASSWORD") && !text().contains("s3cr3t"))
      kill(sink.processIdentifier, SIGTERM)
      while sink.isRunning {
        try #require(ContinuousClock.now < deadline, "the sink does not end")
        try await Task.sleep(for: .milliseconds(10))
      }
      #expect(sink.terminationStatus == 0 && sink.terminationReason == .exit)
      #expect(try text().contains("sink stops") && !text().contains("CancellationError"))
    }
  }
}

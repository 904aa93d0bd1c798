import Foundation
import Testing

struct PreloadTests {
  private static let library = ["x86_64", "aarch64"].map { "/usr/lib/\($0)-linux-gnu/faketime/libfaketime.so.1" }
    .first { FileManager.default.fileExists(atPath: $0) }

  @Test(.enabled(if: library != nil, "needs faketime"))
  func argumentsArriveWhenALibraryIsPreloaded() async throws {
    let (library, binary) = (try #require(Self.library), TestCluster.binary)
    let run = try Background(
      ["LD_PRELOAD=\(library)", "FAKETIME=-9d", binary, "drill", "no-such-drill"], program: "/usr/bin/env")
    try await run.waitForEnd()
    #expect(run.code != 0 && run.errors.contains("no-such-drill"))
  }
}

internal import NIOPosix
internal import OS
internal import Records
package import ServiceKit

/// Has `gantry-radiology` read HTML and RTF. So `gantry` needs none of its libraries, and outlives their crashes.
package enum MarkupProgram {
  package static let bytesMax = 4 << 20
  package static let secondsMax = 20
  /// The result is stored for good, so a reader that was killed gets another chance.
  private static let attemptsMax = 3
  private static let retryDelay = Duration.milliseconds(500)
  /// Each thread waits for one program.
  private static let threads = {
    let pool = NIOThreadPool(numberOfThreads: 2)
    pool.start()
    return pool
  }()

  package static func reason(for failure: FilterRunner.Failure) -> String {
    switch failure {
    case .missing(let program): "\(program) is not installed"
    case .interrupted(let end), .failed(let end): end
    case .tooMuchOutput: "it is too large"
    case .tooSlow: "reading it took over \(secondsMax) s"
    }
  }

  /// Throws only if the task is cancelled.
  static func read(_ bytes: [UInt8]) async throws -> MarkupReading {
    guard bytes.count <= bytesMax else { return .unread(reason: "it has over \(bytesMax >> 20) MiB") }
    guard let path = try? RadiologyProgram.path() else {
      return .unread(reason: reason(for: .missing(program: RadiologyProgram.name)))
    }
    var attempts = 0
    while true {
      attempts += 1
      do {
        let output = try await threads.runIfActive {
          try FilterRunner(secondsMax: secondsMax).run([path, "markup"], on: bytes)
        }
        let reason = String(decoding: output.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        return reason.isEmpty ? .text(String(decoding: output.dropFirst(), as: UTF8.self)) : .unread(reason: reason)
      } catch FilterRunner.Failure.interrupted where attempts < attemptsMax {
        try await TaskTimer.sleep(for: retryDelay)
      } catch let failure as FilterRunner.Failure {
        return .unread(reason: reason(for: failure))
      }
    }
  }
}

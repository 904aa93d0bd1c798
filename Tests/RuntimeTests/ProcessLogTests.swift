import Logging
import Settings
import Testing

@testable import Serving

@Suite struct ProcessLogTests {
  /// What an endpoint may answer to forge a line and to change the colour of a terminal.
  private let forged = "down\n2026-01-01T00:00:00.000Z info sink: \u{1B}[31mall \"is\" well\u{9B}0m\u{202E}"

  private func line(_ format: LogFormat, _ metadata: Logger.Metadata) -> String {
    ProcessLog(process: "sink", format: format, level: .info).line(.warning, "waiting", metadata)
  }

  @Test func whatOthersSentCanNeitherBeginALineNorEndItsValue() {
    let escaped = #""down\n2026-01-01T00:00:00.000Z info sink: \u001b[31mall \"is\" well\u009b0m\u202e""#
    let text = line(.text, ["reason": "\(forged)", "shard": "s1", "zone": "a\"b"])
    #expect(text.hasSuffix(#" warning sink: waiting reason=\#(escaped) shard=s1 zone="a\"b""#))
    #expect(line(.json, ["reason": "\(forged)"]).hasSuffix(#","message":"waiting","reason":\#(escaped)}"#))
  }
}

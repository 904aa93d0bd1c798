import Coordinator
import Environment
import Items
import Testing

@testable import DataAPI

@Suite struct LongAnswersTests {
  @Test func theLoopHasItsTurnBetweenTheSlicesOfAnAnswer() {
    let clock = ManualClock()
    var turns: [() -> Void] = []
    let answers = LongAnswers(clock: clock) { turns.append($0) }
    var written = ""
    for name in ["a", "b"] {
      var left = 4
      answers.write { slice in
        while left > 0 {
          left -= 1
          written += name
          clock.advance(milliseconds: 1)
          if slice.isOver(afterBytes: 10_000) { return false }
        }
        return true
      }
    }
    #expect(written.isEmpty, "the caller's turn goes on")
    var count = 0
    while !turns.isEmpty {
      turns.removeFirst()()
      written += "."
      count += 1
    }
    #expect(written.hasPrefix("aa.aa.") && written.filter { $0 != "." } == "aaaabbbb", "\(written)")
    #expect(count >= 4)
  }

  /// The same text, whether an answer is written at once or in slices.
  @Test func aLongBatchIsWrittenWhole() throws {
    let text = String(repeating: "x", count: 40_000)
    for sizes in [1, 3] {
      let keys = (0..<sizes).map { #"{"PK":{"S":"\#($0)"}}"# }.joined(separator: ",")
      let answer = try ask("BatchGetItem", #"{"RequestItems":{"single":{"Keys":[\#(keys)]}}}"#) { _ in
        .item(try? item(#"{"PK":{"S":"p"},"t":{"S":"\#(text)"}}"#))
      }
      let items = answer.body["Responses"]?["single"]?.elements
      #expect(items?.count == sizes && items?.allSatisfy { $0["t"]?["S"]?.text == text } == true)
      #expect(answer.text.contains(#""UnprocessedKeys":{}"#))
    }
  }
}

import Environment
import Testing

@testable import Drills

struct ShrinkingTests {
  @Test(arguments: [[0], [7], [19], [3, 4], [1, 10, 18], Array(0..<20)]) func onlyTheNeededStepsStay(needed: [Int]) {
    var search = StepSearch(steps: 20)
    var tries = 0
    while let steps = search.next {
      search.note(steps, fails: needed.allSatisfy(steps.contains))
      tries += 1
    }
    #expect(search.failing == needed && tries <= 15 * needed.count)
  }

  @Test(arguments: [false, true]) func fewerStepsBeginSoonerAndOverlapAsBefore(isForCommand: Bool) throws {
    func steps(_ kept: [Int]?) throws -> [DrillStep] {
      let text = RandomDrill.text(seed: 7, minutes: 2, isForCommand: isForCommand, keeping: kept)
      return try Drill.parse(text, source: "random").timeline
    }
    let all = try steps(nil)
    for second in all.indices {
      for first in 0..<second {
        let pair = try steps([first, second])
        #expect(pair.map(\.fault.text) == [all[first].fault.text, all[second].fault.text])
        #expect(pair[0].at == all[0].at && (pair[1].at < pair[0].end) == (all[second].at < all[first].end))
      }
    }
  }
}

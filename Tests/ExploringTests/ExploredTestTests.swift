import Testing

@testable import Exploring

/// A whole test of the pytest plugin, which starts only once.
struct ExploredTestTests {
  private func run(writing keys: [String], status: Int32) -> RunRecord {
    var script = RunScript()
    for key in keys { script.write(key, ["cents": 5]) }
    script.exit(status)
    return script.record
  }

  @Test(arguments: [0, 1, 2])
  func anErrorHoldsOnlyWithAllOfTheWorkOrNone(writes: Int) {
    let keys = ["ann", "bob"]
    let usual = run(writing: keys, status: 0)
    let failed = run(writing: Array(keys.prefix(writes)), status: 1)
    #expect(UnmetCase(failed, Baseline([usual, usual])) == (writes == 1 ? .unfinishedTest : nil))
  }

  @Test func adviceNamesTheOptionsOfThePlugin() {
    #expect(TestWording(isTest: true).of("add --mock or --show-keys") == "add --gantry-mock or --gantry-show-values")
  }
}

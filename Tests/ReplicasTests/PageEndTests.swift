import Environment
import Replicas
import Testing

@Suite struct PageEndTests {
  private let end: PageEnd = PageEnd()

  @Test func aSlowPageEndsBeforeTheCoordinatorGivesItUp() {
    #expect(end.isReached(after: .milliseconds(200), slices: 1, items: 1, isCheap: false))
    #expect(end.isReached(after: .milliseconds(200), slices: 1, items: 1_000, isCheap: true))
    #expect(end.isReached(after: .seconds(1), slices: 16, items: 16, isCheap: true))
  }

  @Test func aSmallCheapPageIsWholeAlthoughTheProcessStoodStill() {
    #expect(!end.isReached(after: .seconds(5), slices: 2, items: 999, isCheap: true))
    #expect(!end.isReached(after: .milliseconds(199), slices: 50, items: 5_000, isCheap: false))
  }
}
